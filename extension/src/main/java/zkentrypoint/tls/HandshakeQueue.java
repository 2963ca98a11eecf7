package zkentrypoint.tls;

import io.netty.channel.EventLoop;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.TimeUnit;

/**
 * Starts one handshake in each turn of an event loop, so that its open connections are served in between. This limits
 * the work and not the number of handshakes, so a client that stalls in its own holds nobody up.
 *
 * <p>The newest connection goes first, because its client is the least likely to give up before it has a session. Only
 * connections from the member's own address, such as probes, go before it.
 *
 * <p>Threads: only its event loop.
 */
final class HandshakeQueue {
    /** After this long, a client has a better chance with another member. */
    private static final long MAX_WAIT_NANOS = TimeUnit.SECONDS.toNanos(4);
    /** Without a quorum, only a four-letter command has anything to wait for. */
    private static final long MAX_WAIT_WITHOUT_QUORUM_NANOS = TimeUnit.SECONDS.toNanos(1);

    private static final long PAUSE_CHECK_MS = 20;

    private final TlsPort port;
    private final EventLoop loop;
    /** The newest is last. */
    private final Deque<WaitingConnection> remote = new ArrayDeque<>();

    private final Deque<WaitingConnection> local = new ArrayDeque<>();
    private boolean isScheduled;

    HandshakeQueue(TlsPort port, EventLoop loop) {
        this.port = port;
        this.loop = loop;
    }

    void add(WaitingConnection connection) {
        (connection.isLocal() ? local : remote).addLast(connection);
        scheduleTurn(0);
    }

    /** Unlike a task that is executed, a scheduled one does not run before the loop has handled its sockets again. */
    private void scheduleTurn(long delayMs) {
        if (isScheduled) return;
        isScheduled = true;
        loop.schedule(this::takeTurn, delayMs, TimeUnit.MILLISECONDS);
    }

    private void takeTurn() {
        isScheduled = false;
        WaitingConnection next = takeNewest(local);
        if (next == null && !port.isPaused()) next = takeNewest(remote);
        turnAwayOldest(local, MAX_WAIT_NANOS);
        if (port.factory.isServing()) {
            turnAwayOldest(remote, MAX_WAIT_NANOS);
        } else if (!port.wasPausedWithin(MAX_WAIT_WITHOUT_QUORUM_NANOS)) {
            turnAwayOldest(remote, MAX_WAIT_WITHOUT_QUORUM_NANOS);
        }
        if (!local.isEmpty() || !remote.isEmpty()) scheduleTurn(next == null ? PAUSE_CHECK_MS : 0);
        if (next != null) next.startHandshake();
    }

    /** Skips the connections whose clients have left. */
    private static WaitingConnection takeNewest(Deque<WaitingConnection> queue) {
        WaitingConnection connection = queue.pollLast();
        while (connection != null && !connection.isOpen()) connection = queue.pollLast();
        return connection;
    }

    private static void turnAwayOldest(Deque<WaitingConnection> queue, long maxWaitNanos) {
        while (!queue.isEmpty() && queue.getFirst().getWaitNanos() > maxWaitNanos)
            queue.removeFirst().turnAway();
    }
}
