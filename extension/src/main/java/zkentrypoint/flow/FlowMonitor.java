package zkentrypoint.flow;

import java.util.Comparator;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.ToLongFunction;
import org.apache.zookeeper.server.ServerCnxn;
import org.apache.zookeeper.server.ZooKeeperServer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import zkentrypoint.heap.Heap;
import zkentrypoint.support.Daemons;

/**
 * Looks at every {@link Flow} a few times a second. It keeps the sessions of slowed clients alive, and takes memory
 * back from stalled ones when others need it. It counts its own steps, so a pause of the JVM is not held against a client.
 *
 * <p>Threads: one of its own, which never waits for a client.
 */
public final class FlowMonitor {
    private static final Logger LOG = LoggerFactory.getLogger(FlowMonitor.class);
    private static final int STEP_MS = 250;
    /** How long a client with a very long session timeout, or none, may keep memory for which others wait. */
    private static final int MAX_STALL_MS = 30_000;
    /** A client is named once it has been slowed down for this long, and then at most once in each period. */
    private static final int REPORTED_DELAY_MS = 500;

    private static final int REPORT_PERIOD_MS = 60_000;

    private static final Set<Flow> FLOWS = ConcurrentHashMap.newKeySet();
    private static final AtomicBoolean IS_ENDING_OVERFLOW = new AtomicBoolean();
    private static final ScheduledExecutorService THREAD =
            Executors.newSingleThreadScheduledExecutor(Daemons.createFactory("FlowMonitor"));

    static {
        FlowLog.registerMetrics();
        THREAD.scheduleWithFixedDelay(() -> runLogged(FlowMonitor::step), STEP_MS, STEP_MS, TimeUnit.MILLISECONDS);
    }

    /** The connection's threads share the three flags, and `top` reads the total. The rest belongs to the monitor. */
    static final class Notes {
        final AtomicBoolean hasSent = new AtomicBoolean();
        final AtomicBoolean hasReceived = new AtomicBoolean();
        volatile boolean mayPassPing;
        private volatile long slowedMs;
        private int recentlySlowedMs;
        private int periodMs;
        private long notReadingMs;
        private long notSendingMs;
        private int closedMs;
        private long zxid;
    }

    private FlowMonitor() {}

    static void watch(Flow flow) {
        FLOWS.add(flow);
    }

    public static int countConnections() {
        return FLOWS.size();
    }

    /** Returns for how long each connection has been slowed down in total. */
    public static Map<ServerCnxn, Long> listSlowedMs() {
        Map<ServerCnxn, Long> result = new IdentityHashMap<>();
        FLOWS.forEach(flow -> result.put(flow.transport.getConnection(), flow.notes.slowedMs));
        return result;
    }

    private static void runLogged(Runnable task) {
        try {
            task.run();
        } catch (RuntimeException error) {
            LOG.warn("Cannot check the connection of a client", error);
        }
    }

    private static void step() {
        FLOWS.forEach(flow -> runLogged(() -> check(flow)));
        reclaim(Flow.UPLOADS, ledger -> ledger.upload.getBytes());
        reclaim(Flow.REPLIES, Ledger::getUnsentBytes);
        // A limit also grows when the data or another share shrinks.
        Flow.WRITES.serveWaiting();
        checkOverflow();
    }

    private static void check(Flow flow) {
        Notes notes = flow.notes;
        if (flow.isClosed()) {
            if (hasUnfinishedWrites(flow)) return;
            flow.ledger.releaseWrites();
            FLOWS.remove(flow);
            return;
        }
        boolean hasSent = notes.hasSent.getAndSet(false);
        boolean hasReceived = notes.hasReceived.getAndSet(false);
        notes.notReadingMs = hasSent || flow.ledger.getUnsentBytes() == 0 ? 0 : notes.notReadingMs + STEP_MS;
        notes.notSendingMs = hasReceived || !flow.awaitsRestOfUpload() ? 0 : notes.notSendingMs + STEP_MS;
        if (flow.isHoldingRequests) {
            // While nothing is read from the client, it counts as alive unless it has stopped reading too.
            if (hasReceived || (!flow.wantsBytes() && notes.notReadingMs == 0)) touch(flow.transport);
            notes.mayPassPing = true;
            flow.transport.resume();
        }
        checkDelay(flow);
        // Netty closes the connection of an ended session only after its replies, for which it would wait forever.
        if (notes.notReadingMs > MAX_STALL_MS && flow.transport.getConnection().isStale()) flow.abort();
    }

    private static boolean hasUnfinishedWrites(Flow flow) {
        ZooKeeperServer server = flow.transport.getServer();
        if (server == null || !server.isRunning() || server.getInProcess() == 0) return false;
        // ZooKeeper drops some writes without a trace, as for a moved session, so enough commits end the wait.
        Notes notes = flow.notes;
        if (notes.zxid != server.getLastProcessedZxid()) notes.closedMs += STEP_MS;
        notes.zxid = server.getLastProcessedZxid();
        return notes.closedMs < MAX_STALL_MS
                && flow.ledger.hasWritesAfter(flow.transport.getConnection().getLastCxid());
    }

    private static void touch(Transport transport) {
        transport.keepOpen();
        ZooKeeperServer server = transport.getServer();
        long sessionId = transport.getConnection().getSessionId();
        // A throttled connection may have named a session that is not its own.
        if (server == null || !server.isRunning() || sessionId == 0 || transport.isThrottled()) return;
        server.getSessionTracker().touchSession(sessionId, transport.getSessionTimeoutMs());
    }

    private static void checkDelay(Flow flow) {
        Notes notes = flow.notes;
        if (notes.recentlySlowedMs > 0) notes.periodMs += STEP_MS;
        if (notes.periodMs >= REPORT_PERIOD_MS) {
            notes.periodMs = 0;
            notes.recentlySlowedMs = 0;
        }
        if (!flow.ledger.isSlowed()) return;
        FlowLog.countSlowedMs(STEP_MS);
        notes.slowedMs += STEP_MS;
        notes.recentlySlowedMs += STEP_MS;
        if (notes.recentlySlowedMs != REPORTED_DELAY_MS) return;
        String holdings = flow.ledger.replies.isSlowed() ? "unsent replies" : "large requests";
        long heldMib = (flow.ledger.replies.isSlowed() ? flow.ledger.replies : flow.ledger.writes).getBytes() >> 20;
        FlowLog.recordSlowing(flow, holdings + " fill their share of the heap, of which it holds " + heldMib + " MiB");
    }

    /** Disconnects stalled clients for as long as others wait for the budget. */
    private static void reclaim(Budget budget, ToLongFunction<Ledger> heldBytes) {
        if (budget.serveWaiting()) return;
        for (Flow flow : listLargestHolders(heldBytes)) {
            if (budget.serveWaiting()) return;
            if (flow.notes.notReadingMs > getStallLimitMs(flow)) {
                long seconds = flow.notes.notReadingMs / 1_000;
                disconnect(flow, "it has read no reply for " + seconds + " s, and others need the memory");
            } else if (flow.notes.notSendingMs > getStallLimitMs(flow) && budget == Flow.UPLOADS) {
                disconnect(flow, "it has not sent the rest of a request, and others need the memory");
            }
        }
    }

    /** On a congested link, a healthy client can stall for many seconds. A Java client itself gives up after this long. */
    private static int getStallLimitMs(Flow flow) {
        int timeoutMs = flow.transport.getSessionTimeoutMs();
        return timeoutMs > 0 ? Math.min(MAX_STALL_MS, timeoutMs / 3 * 2) : MAX_STALL_MS;
    }

    /** Nothing holds watch events back, and a reply can be larger than expected, so they can exceed their share. */
    static void checkOverflow() {
        if (Flow.REPLIES.getTotalBytes() <= Heap.OF_JVM.replies.getOverflowBytes()) return;
        if (!IS_ENDING_OVERFLOW.compareAndSet(false, true)) return;
        THREAD.execute(() -> {
            runLogged(FlowMonitor::endOverflow);
            IS_ENDING_OVERFLOW.set(false);
        });
    }

    private static void endOverflow() {
        List<Flow> holders = listLargestHolders(Ledger::getUnsentBytes);
        long unsharedBytes =
                holders.stream().mapToLong(flow -> flow.ledger.unsharedBytes).sum();
        for (Flow flow : holders) {
            if (unsharedBytes + Flow.REPLIES.getSharedBytes() <= Heap.OF_JVM.replies.getOverflowBytes()) return;
            unsharedBytes -= flow.ledger.unsharedBytes;
            disconnect(flow, "unsent watch events and replies fill the heap, and it has the most");
        }
    }

    /** Lists the connections that hold more than their allowance, the largest first. */
    private static List<Flow> listLargestHolders(ToLongFunction<Ledger> heldBytes) {
        // The sizes must not change during the sort.
        return FLOWS.stream()
                .map(flow -> Map.entry(flow, heldBytes.applyAsLong(flow.ledger)))
                .filter(holder -> holder.getValue() > Budget.ALLOWANCE_BYTES)
                .sorted(Map.Entry.comparingByValue(Comparator.reverseOrder()))
                .map(Map.Entry::getKey)
                .toList();
    }

    private static void disconnect(Flow flow, String reason) {
        FlowLog.recordDisconnect(flow, reason);
        flow.abort();
    }
}
