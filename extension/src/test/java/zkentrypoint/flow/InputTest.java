package zkentrypoint.flow;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import org.apache.zookeeper.ZooDefs.OpCode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class InputTest {
    private static final ByteBuffer PING = ByteBuffer.allocate(8).putInt(0, -2).putInt(4, OpCode.ping);

    private final Input input = new Input(1_000);

    @ParameterizedTest
    @ValueSource(ints = {1, 3, 100, 5_000})
    void requestsSurviveAnySplitTheReuseOfTheBufferAndTheRemovalOfPings(int maxSliceBytes) throws IOException {
        Random random = new Random(maxSliceBytes);
        List<ByteBuffer> sent = new ArrayList<>();
        ByteBuffer stream = ByteBuffer.allocate(210_000);
        while (sent.size() < 200) {
            byte[] request = new byte[random.nextInt(8, 1_001)];
            random.nextBytes(request);
            if (random.nextInt(4) == 0) request = PING.array();
            sent.add(ByteBuffer.wrap(request));
            stream.putInt(request.length).put(request);
        }
        stream.flip();
        List<ByteBuffer> received = new ArrayList<>();
        List<ByteBuffer> pings = new ArrayList<>();
        byte[] slice = new byte[maxSliceBytes];
        ByteBuffer next = null;
        while (stream.hasRemaining()) {
            int count = Math.min(stream.remaining(), 1 + random.nextInt(maxSliceBytes));
            stream.get(slice, 0, count);
            input.borrow(ByteBuffer.wrap(slice, 0, count));
            // At random, the next request has to wait.
            while (!stream.hasRemaining() || random.nextBoolean()) {
                if (next == null && input.peekLength() >= 0) next = input.beginRequest();
                if (next == null || !input.fill(next)) break;
                received.add(next.flip());
                next = null;
            }
            input.returnBuffer();
            if (next == null && input.removePing() instanceof ByteBuffer ping) pings.add(ping);
            Arrays.fill(slice, (byte) 0);
        }
        assertEquals(Collections.frequency(sent, PING), Collections.frequency(received, PING) + pings.size());
        assertEquals(Collections.nCopies(pings.size(), PING), pings);
        sent.removeIf(PING::equals);
        received.removeIf(PING::equals);
        assertEquals(sent, received);
    }

    @ParameterizedTest
    @ValueSource(ints = {-1, 7, 1_001})
    void anInvalidLengthIsAnError(int length) {
        input.borrow(ByteBuffer.allocate(Integer.BYTES).putInt(0, length));
        assertThrows(IOException.class, input::peekLength);
    }
}
