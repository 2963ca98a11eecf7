package zkentrypoint.flow;

import java.io.IOException;
import java.nio.ByteBuffer;
import org.apache.zookeeper.ZooDefs.OpCode;
import zkentrypoint.support.Nullable;

/**
 * The bytes that have been read from a client, and not yet taken as requests. Each request follows its length.
 *
 * <p>Threads: one at a time.
 */
final class Input {
    private static final int LENGTH_BYTES = Integer.BYTES;
    /** The xid and the type. */
    private static final int MIN_REQUEST_BYTES = 2 * Integer.BYTES;

    private static final ByteBuffer NO_BYTES = ByteBuffer.allocate(0);

    private final int maxRequestBytes;
    private ByteBuffer bytes = NO_BYTES;
    private boolean isBorrowed;

    Input(int maxRequestBytes) {
        this.maxRequestBytes = maxRequestBytes;
    }

    /** Adds bytes, if possible without a copy. Call {@link #returnBuffer} before their buffer is used again. */
    void borrow(ByteBuffer more) {
        if (!bytes.hasRemaining()) {
            bytes = more;
            isBorrowed = true;
            return;
        }
        int count = more.remaining();
        if (bytes.capacity() - bytes.limit() < count) bytes = copy(2 * bytes.remaining() + count);
        int end = bytes.limit();
        bytes.limit(end + count).duplicate().position(end).put(more);
    }

    void returnBuffer() {
        if (!bytes.hasRemaining()) {
            bytes = NO_BYTES;
        } else if (isBorrowed) {
            bytes = copy(bytes.remaining());
        }
        isBorrowed = false;
    }

    private ByteBuffer copy(int capacity) {
        return ByteBuffer.allocate(capacity).put(bytes).flip();
    }

    int size() {
        return bytes.remaining();
    }

    /** Returns the length of the next request, or -1 if that has not arrived. */
    int peekLength() throws IOException {
        if (bytes.remaining() < LENGTH_BYTES) return -1;
        int length = bytes.getInt(bytes.position());
        if (length >= MIN_REQUEST_BYTES && length <= maxRequestBytes) return length;
        throw new IOException("Len error: the client has sent a request of " + length + " bytes, and jute.maxbuffer is "
                + maxRequestBytes);
    }

    boolean hasWholeRequest(int length) {
        return bytes.remaining() - LENGTH_BYTES >= length;
    }

    /** Takes out the first ping that has arrived, if any. Call this between requests, and after {@link #returnBuffer}. */
    @Nullable
    ByteBuffer removePing() {
        int pingBytes = LENGTH_BYTES + MIN_REQUEST_BYTES;
        int first = bytes.position();
        for (int start = first; start + pingBytes <= bytes.limit(); start += LENGTH_BYTES + bytes.getInt(start)) {
            int length = bytes.getInt(start);
            if (length < MIN_REQUEST_BYTES || length > bytes.limit()) break;
            if (length > MIN_REQUEST_BYTES || bytes.getInt(start + MIN_REQUEST_BYTES) != OpCode.ping) continue;
            ByteBuffer ping = ByteBuffer.allocate(length).put(0, bytes, start + LENGTH_BYTES, length);
            System.arraycopy(bytes.array(), first, bytes.array(), first + pingBytes, start - first);
            bytes.position(first + pingBytes);
            return ping;
        }
        return null;
    }

    /** Returns a buffer for the next request, which {@link #fill} completes. */
    ByteBuffer beginRequest() {
        return ByteBuffer.allocate(bytes.getInt());
    }

    /** Moves as many bytes as fit, and returns true if the request is complete. */
    boolean fill(ByteBuffer request) {
        int count = Math.min(bytes.remaining(), request.remaining());
        if (count > 0) bytes.get(request.array(), request.position(), count);
        request.position(request.position() + count);
        return !request.hasRemaining();
    }
}
