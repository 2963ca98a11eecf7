package org.apache.zookeeper.server;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.CancelledKeyException;
import java.nio.channels.SelectionKey;
import java.nio.channels.SocketChannel;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.jute.Record;
import org.apache.zookeeper.data.Stat;
import org.apache.zookeeper.proto.ReplyHeader;
import org.apache.zookeeper.server.NIOServerCnxnFactory.SelectorThread;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import zkentrypoint.flow.Flow;
import zkentrypoint.flow.NioReplies;
import zkentrypoint.flow.Transport;
import zkentrypoint.flow.WrongData;

/**
 * An NIO connection with a {@link Flow}. ZooKeeper reads its first message, and this class all later ones. It is in
 * ZooKeeper's package because it overrides methods that are not public. Check it against each new release.
 *
 * <p>Threads: a selector or worker thread and the factory's resumer read it, under {@link #inputLock}. Any thread may
 * send a reply.
 */
final class NioConnection extends NIOServerCnxn implements Transport {
    private static final Logger LOG = LoggerFactory.getLogger(NIOServerCnxn.class);
    private static final ThreadLocal<ByteBuffer> INPUT =
            ThreadLocal.withInitial(() -> ByteBuffer.allocateDirect(SLICE_BYTES));
    /** How many slices are read before other connections get their turn. */
    private static final int SLICES_PER_TURN = 8;

    private final SocketChannel socket;
    private final SelectionKey key;
    private final ExtendedNioFactory factory;
    private final SelectorThread selector;
    final Flow flow;
    private final NioReplies replies;
    private final Object inputLock = new Object();
    private final AtomicBoolean isResuming = new AtomicBoolean();
    private final AtomicBoolean isThrottled = new AtomicBoolean();
    /** Set while the greeter has the connection. */
    private volatile boolean isGreeting;
    /** Guarded by {@link #inputLock}. */
    private boolean hasSubmitted;
    /** 0 until the client has asked for a session. */
    private volatile int sessionTimeoutMs;

    NioConnection(
            ZooKeeperServer server,
            SocketChannel socket,
            SelectionKey key,
            ExtendedNioFactory factory,
            SelectorThread selector)
            throws IOException {
        super(server, socket, key, factory, selector);
        this.socket = socket;
        this.key = key;
        this.factory = factory;
        this.selector = selector;
        flow = new Flow(this, (InetSocketAddress) socket.getRemoteAddress());
        replies = new NioReplies(socket, flow, this::packetSent);
    }

    @Override
    public void setSessionTimeout(int timeoutMs) {
        super.setSessionTimeout(timeoutMs);
        sessionTimeoutMs = timeoutMs;
    }

    @Override
    public boolean isSelectable() {
        return !isGreeting && super.isSelectable();
    }

    @Override
    public int getInterestOps() {
        if (!isSelectable()) return 0;
        boolean reads = flow.wantsBytes() && !isThrottled();
        return (reads ? SelectionKey.OP_READ : 0) | (replies.isEmpty() ? 0 : SelectionKey.OP_WRITE);
    }

    private void updateInterest() {
        if (isSelectable()) selector.addInterestOpsUpdateRequest(key);
    }

    @Override
    void doIO(SelectionKey selected) {
        if (isGreeting) return;
        if (sessionTimeoutMs == 0) {
            closeOnError(this::receiveFirstMessage);
            return;
        }
        closeOnError(() -> {
            if (selected.isWritable()) send();
            if (!selected.isReadable()) return;
            read();
            if (!replies.isEmpty()) send();
        });
    }

    private void receiveFirstMessage() throws IOException {
        if (!isZKServerRunning() && asksForSession()) {
            // ZooKeeper would log a stack trace for each client, which takes CPU time away from the election.
            close(DisconnectReason.SERVER_SHUTDOWN);
            return;
        }
        if (WrongData.refusesSession(
                        socket.socket().getInetAddress(), socket.socket().getLocalAddress(), this)
                && asksForSession()) {
            abort();
            return;
        }
        isGreeting = true;
        factory.greeter.execute(this::greet);
    }

    /** Reads the length of the first message into ZooKeeper's buffer. No four-letter command begins with a zero. */
    private boolean asksForSession() throws IOException {
        socket.read(incomingBuffer);
        return incomingBuffer.position() > 0 && incomingBuffer.get(0) == 0;
    }

    private void greet() {
        try {
            super.doIO(key);
        } catch (InterruptedException | RuntimeException error) {
            LOG.warn("Closing the connection of {}", this, error);
            close(DisconnectReason.CLEAN_UP);
        } finally {
            isGreeting = false;
            updateInterest();
        }
    }

    private void read() throws IOException {
        ByteBuffer input = INPUT.get();
        synchronized (inputLock) {
            for (int slice = 0; slice < SLICES_PER_TURN && flow.wantsBytes() && !flow.isClosed(); slice++) {
                int count = socket.read(input.clear());
                if (count < 0) {
                    closeAfterClient();
                    return;
                }
                flow.receive(input.flip());
                if (count < SLICE_BYTES) return;
            }
        }
    }

    private void closeAfterClient() throws IOException {
        flow.end();
        ServerMetrics.getMetrics().CONNECTION_DROP_COUNT.add(1);
        LOG.info("The client has closed its connection: {}", this);
        close(DisconnectReason.UNABLE_TO_READ_FROM_CLIENT);
    }

    @Override
    public void submit(ByteBuffer request) throws IOException {
        packetReceived(Integer.BYTES + request.remaining());
        if (!isZKServerRunning()) throw new IOException("ZooKeeperServer not running");
        if (!hasSubmitted) DirectRequests.install(zkServer);
        hasSubmitted = true;
        incomingBuffer = request;
        readRequest();
        incomingBuffer = null;
    }

    @Override
    public void resume() {
        if (isResuming.compareAndSet(false, true)) factory.resumer.execute(() -> closeOnError(this::receiveAgain));
    }

    private void receiveAgain() throws IOException {
        isResuming.set(false);
        synchronized (inputLock) {
            boolean wantedBytes = flow.wantsBytes();
            flow.receive();
            if (flow.wantsBytes() != wantedBytes) updateInterest();
        }
    }

    @Override
    public void enableRecv() {
        if (!isThrottled.compareAndSet(true, false)) return;
        updateInterest();
        resume();
    }

    @Override
    public void disableRecv(boolean waitsForIt) {
        isThrottled.set(true);
    }

    @Override
    public boolean isThrottled() {
        return isThrottled.get();
    }

    /** ZooKeeper's method only logs a reply that it cannot serialize, for which the client would wait forever. */
    @Override
    public int sendResponse(ReplyHeader header, Record reply, String tag, String cacheKey, Stat stat, int type) {
        if (flow.isClosed()) return 0;
        int length = super.sendResponse(header, reply, tag, cacheKey, stat, type);
        if (length == 0) abort();
        return length;
    }

    @Override
    public void sendBuffer(ByteBuffer... buffers) {
        boolean isClosing = buffers.length == 1 && buffers[0] == ServerCnxnFactory.closeConn;
        boolean needsSelector = isClosing ? replies.end() : replies.add(buffers);
        if (needsSelector) updateInterest();
    }

    private void send() throws IOException {
        if (replies.send()) close(DisconnectReason.CLIENT_CLOSED_CONNECTION);
    }

    private interface Step {
        void run() throws IOException;
    }

    private void closeOnError(Step step) {
        try {
            step.run();
        } catch (CancelledKeyException closed) {
            close(DisconnectReason.CANCELLED_KEY_EXCEPTION);
        } catch (IOException | RuntimeException error) {
            if (socket.isOpen()) LOG.warn("Closing the connection of {}", this, error);
            close(DisconnectReason.IO_EXCEPTION);
        }
    }

    void release() {
        flow.close();
        replies.clear();
    }

    @Override
    public ServerCnxn getConnection() {
        return this;
    }

    @Override
    public ZooKeeperServer getServer() {
        return zkServer;
    }

    @Override
    public int getSessionTimeoutMs() {
        return sessionTimeoutMs;
    }

    @Override
    public void keepOpen() {
        factory.touchCnxn(this);
    }

    @Override
    public void abort() {
        close(DisconnectReason.CONNECTION_CLOSE_FORCED);
    }
}
