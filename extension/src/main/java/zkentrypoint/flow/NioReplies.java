package zkentrypoint.flow;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.util.ArrayDeque;
import java.util.Queue;
import javax.annotation.concurrent.GuardedBy;

/**
 * The unsent replies of an NIO connection. Unlike ZooKeeper's queue, it tells the {@link Flow} what has been sent.
 *
 * <p>Threads: any. The holder of its monitor never blocks or closes the connection.
 */
public final class NioReplies {
    private static final ThreadLocal<ByteBuffer> OUTPUT =
            ThreadLocal.withInitial(() -> ByteBuffer.allocateDirect(64 << 10));
    private static final ByteBuffer END_OF_REPLY = ByteBuffer.allocate(0);

    private final SocketChannel socket;
    private final Flow flow;
    private final Runnable onReplySent;

    @GuardedBy("this")
    private final Queue<ByteBuffer> buffers = new ArrayDeque<>();

    @GuardedBy("this")
    private boolean hasEnded;

    public NioReplies(SocketChannel socket, Flow flow, Runnable onReplySent) {
        this.socket = socket;
        this.flow = flow;
        this.onReplySent = onReplySent;
    }

    /**
     * Queues a reply. If the client waits for no other, it is sent at once, which saves waking the selector. Returns true
     * if the selector must be told to send it.
     */
    public synchronized boolean add(ByteBuffer[] reply) {
        if (hasEnded || flow.isClosed()) return false;
        boolean wasEmpty = buffers.isEmpty();
        int length = 0;
        for (ByteBuffer buffer : reply) {
            length += buffer.remaining();
            buffers.add(buffer);
        }
        buffers.add(END_OF_REPLY);
        // The length is followed by the header, except in the response to a request for a session
        // (ServerCnxn.serialize).
        int xid = reply.length > 1 ? reply[1].getInt(0) : 0;
        flow.recordQueued(xid, length, reply[reply.length - 1].array());
        if (!wasEmpty) return false;
        if (xid == Flow.EVENT_XID || flow.isSubmittingLoneRequest() || flow.ledger.hasRequests()) return true;
        try {
            send();
        } catch (IOException error) {
            // The selector gets the same error, and closes the connection.
            return true;
        }
        return !buffers.isEmpty();
    }

    /** Asks for the connection to be closed after the queued replies. Returns true if the selector must be told. */
    public synchronized boolean end() {
        hasEnded = true;
        return buffers.isEmpty();
    }

    public synchronized boolean isEmpty() {
        return buffers.isEmpty() && !hasEnded;
    }

    /** Sends what the socket takes in one call. Returns true if the connection must be closed now. */
    public synchronized boolean send() throws IOException {
        ByteBuffer output = OUTPUT.get().clear();
        for (ByteBuffer buffer : buffers) {
            output.put(
                    buffer.array(),
                    buffer.arrayOffset() + buffer.position(),
                    Math.min(buffer.remaining(), output.remaining()));
            if (!output.hasRemaining()) break;
        }
        int sent = output.flip().hasRemaining() ? socket.write(output) : 0;
        flow.recordSent(sent);
        while (!buffers.isEmpty() && buffers.element().remaining() <= sent) {
            ByteBuffer buffer = buffers.remove();
            sent -= buffer.remaining();
            if (buffer == END_OF_REPLY) onReplySent.run();
        }
        if (sent > 0) buffers.element().position(buffers.element().position() + sent);
        return hasEnded && buffers.isEmpty();
    }

    public synchronized void clear() {
        buffers.clear();
    }
}
