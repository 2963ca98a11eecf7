package org.apache.zookeeper.server;

import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.ZooDefs.OpCode;
import zkentrypoint.database.BoundedDatabase;
import zkentrypoint.flow.Flow;
import zkentrypoint.setup.FewerThreads;
import zkentrypoint.support.ZooKeeperInternals;

/**
 * Stands in for a server's RequestThrottler, and does its work in the thread that has received the request. If nothing
 * of the session is in progress, that thread also answers a small read. docs/design/extension.md has the rules.
 *
 * <p>Threads: those that read the connections. It is never started as a thread itself.
 */
final class DirectRequests extends RequestThrottler {
    private final ZooKeeperServer server;
    private final RequestThrottler throttler;
    private final FinalRequestProcessor finalProcessor;
    /** It is never unset, because a request would then overtake those in the throttler's queue. */
    private volatile boolean usesThrottler = FewerThreads.hasCustomAuthProvider();

    private DirectRequests(ZooKeeperServer server, RequestThrottler throttler) {
        super(server);
        this.server = server;
        this.throttler = throttler;
        finalProcessor = new FinalRequestProcessor(server);
    }

    /** Call this before the first request of each connection. */
    static synchronized void install(ZooKeeperServer server) {
        if (server == null || !server.isRunning()) return;
        RequestThrottler throttler = ZooKeeperInternals.getThrottler(server);
        if (!(throttler instanceof DirectRequests))
            ZooKeeperInternals.setThrottler(server, new DirectRequests(server, throttler));
    }

    @Override
    public void submitRequest(Request request) {
        // JMX can set these limits at any time.
        if (getMaxRequests() > 0 || ZooKeeperServer.getThrottledOpWaitTime() > 0) usesThrottler = true;
        // A new session sends nothing before it is confirmed. An expired one has no connection.
        if (usesThrottler || request.type == OpCode.createSession || request.cnxn == null) {
            throttler.submitRequest(request);
            return;
        }
        if (request.isStale()) ServerMetrics.getMetrics().STALE_REQUESTS.add(1);
        if (!answer(request)) server.submitRequestNow(request);
    }

    /** Returns false if the request must go through ZooKeeper's processors, which also handle an invalid session. */
    private boolean answer(Request request) {
        if (!isSimpleRead(request.type)) return false;
        Flow flow = request.cnxn instanceof NioConnection nio ? nio.flow : NettyConnection.getFlow(request.cnxn);
        if (flow == null || !flow.mayAnswerRead() || !touchSession(request)) return false;
        if (!(server.getZKDatabase() instanceof BoundedDatabase database) || !database.commits.tryBeginRead())
            return false;
        try {
            // A learner closes the connection of an expired session only after it has released the lock.
            if (usesThrottler || !server.getSessionTracker().isTrackingSession(request.sessionId)) return false;
            server.incInProcess();
            finalProcessor.processRequest(request);
            return true;
        } finally {
            database.commits.endRead();
        }
    }

    private static boolean isSimpleRead(int type) {
        return type == OpCode.getData
                || type == OpCode.exists
                || type == OpCode.getChildren
                || type == OpCode.getChildren2;
    }

    private boolean touchSession(Request request) {
        try {
            server.touch(request.cnxn);
            server.getSessionTracker().checkSession(request.sessionId, request.getOwner());
            return true;
        } catch (ZooKeeperServer.MissingSessionException | KeeperException invalid) {
            return false;
        }
    }

    /** ZooKeeper calls this for each reply, so it must not take a lock that all threads share. */
    @Override
    @SuppressWarnings("UnsynchronizedOverridesSynchronized")
    public void throttleWake() {
        if (usesThrottler) throttler.throttleWake();
    }

    @Override
    public int getInflight() {
        return throttler.getInflight();
    }

    /** The server may clear its data next. */
    @Override
    public void shutdown() {
        usesThrottler = true;
        throttler.shutdown();
        if (server.getZKDatabase() instanceof BoundedDatabase database) database.commits.waitForReads();
    }
}
