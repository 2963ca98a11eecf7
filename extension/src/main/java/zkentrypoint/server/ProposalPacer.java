package zkentrypoint.server;

import java.util.Map;
import java.util.WeakHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import javax.annotation.concurrent.GuardedBy;
import org.apache.zookeeper.server.quorum.LearnerHandler;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import zkentrypoint.failover.Link;
import zkentrypoint.heap.ArraySize;
import zkentrypoint.support.Daemons;
import zkentrypoint.support.ZooKeeperInternals;

/**
 * Keeps a leader's heap from filling with transactions for a learner, or for its own log, that is slower than the
 * quorum. Writes slow down once a learner is far behind. It is disconnected only when its time is up.
 *
 * <p>The writes wait before ZooKeeper's processors, through which the reads and pings of the leader's clients pass too.
 *
 * <p>Threads: the PrepRequestProcessor records the proposals, and a thread of its own runs while writes are held.
 */
final class ProposalPacer {
    private static final Logger LOG = LoggerFactory.getLogger(ProposalPacer.class);
    /** The leader's log queue holds the request and the packet of each transaction too. */
    private static final int LOG_COPIES = 2;

    private static final int PACKET_OVERHEAD_BYTES = 64;

    private final ExtendedLeader leader;
    private final ExtendedPeer peer;
    private final LogBacklog log;

    @GuardedBy("this")
    private double nextWriteMs;

    @GuardedBy("this")
    private boolean isQueueFull;

    /** When each learner was last seen to keep up or to sync. */
    @GuardedBy("this")
    private final Map<LearnerHandler, Long> excusedMs = new WeakHashMap<>();

    private volatile AtomicBoolean hold = new AtomicBoolean();

    ProposalPacer(ExtendedLeader leader, ExtendedPeer peer) {
        this.leader = leader;
        this.peer = peer;
        log = new LogBacklog(peer.heap.logBacklog, leader.server.database::getFlushedZxid);
    }

    /** Says whether a write that arrives now must still wait. No later hold affects it, so no sender starves. */
    BooleanSupplier getHold() {
        return hold::get;
    }

    synchronized void record(long zxid, int bytes) {
        log.add(zxid, LOG_COPIES * ArraySize.of(bytes));
        long timeoutMs = checkLearners();
        // At this rate, a learner that reads nothing fills its share when its timeout has passed.
        double part = (PACKET_OVERHEAD_BYTES + bytes) / (peer.heap.learnerQueue.getLimitBytes() / 2.0);
        nextWriteMs = timeoutMs == 0 ? 0 : Math.max(nextWriteMs, peer.nowMs()) + part * timeoutMs;
        // A follower answers a client's pings only after its write, and the shortest session lasts for two ticks.
        nextWriteMs = Math.min(nextWriteMs, peer.nowMs() + peer.getTickTime() / 2.0);
        if (hold.get() || (timeoutMs == 0 && !log.isFull())) return;
        hold = new AtomicBoolean(true);
        Daemons.start("ProposalPacer", this::holdWrites);
    }

    private void holdWrites() {
        long stalledMs = 0;
        while (keepsHolding()) {
            stalledMs = log.isFull() ? stalledMs + LogBacklog.POLL_INTERVAL_MS : 0;
            if (peer.stepDown.checkStalledLog(stalledMs, leader)) stalledMs = 0;
            LogBacklog.pause();
        }
        leader.server.lease.waiting.releaseAll();
    }

    private synchronized boolean keepsHolding() {
        boolean isPaced = checkLearners() > 0 && (peer.nowMs() < nextWriteMs || isQueueFull);
        hold.set(leader.server.isRunning() && (isPaced || log.isFull()));
        return hold.get();
    }

    /** Returns the longest timeout in milliseconds of any slow learner, or 0 if there is none. */
    @GuardedBy("this")
    private long checkLearners() {
        long timeoutMs = 0;
        long nowMs = peer.nowMs();
        long stallLimitMs = peer.stepDown.getStallLimitMs();
        long slowingBytes = peer.heap.learnerQueue.getLimitBytes() / 2;
        // Clients that fill the other shares slow writes down earlier, but must not cost a learner its connection.
        long maxBytes = peer.heap.learnerQueue.getLargestLimitBytes();
        LongSupplier longestQueue = () -> 0;
        for (LearnerHandler learner : leader.getLearners()) {
            LongSupplier queue = createQueueMeter(learner);
            long bytes = queue.getAsLong();
            if (bytes > longestQueue.getAsLong()) longestQueue = queue;
            // This ends after initLimit.
            boolean isSyncing = leader.server.lease.isSyncing(learner);
            if (isSyncing || bytes <= slowingBytes) excusedMs.put(learner, nowMs);
            if (bytes > maxBytes && nowMs - excusedMs.computeIfAbsent(learner, unused -> nowMs) > stallLimitMs) {
                LOG.warn(
                        "Disconnecting the member at {}, which has held up writes for too long, and is {} MiB behind",
                        learner.getSocket().getRemoteSocketAddress(),
                        bytes >> 20);
                Link.disconnect(learner);
            } else if (bytes > slowingBytes) {
                timeoutMs = Math.max(timeoutMs, isSyncing ? peer.getInitLimitMs() : stallLimitMs);
            }
        }
        isQueueFull = longestQueue.getAsLong() > maxBytes;
        // The learners share their packets, so only the longest queue counts. It can drain while no write arrives.
        peer.heap.learnerQueue.track(longestQueue);
        return timeoutMs;
    }

    private static LongSupplier createQueueMeter(LearnerHandler learner) {
        Number queuedBytes = ZooKeeperInternals.getQueuedBytes(learner);
        return () -> {
            long packets = learner.getQueuedPackets().size();
            // ZooKeeper goes on counting the packets of a DIFF that it has discarded (LearnerHandler.syncFollower).
            return packets == 0 || !learner.isAlive() ? 0 : queuedBytes.longValue() + PACKET_OVERHEAD_BYTES * packets;
        };
    }
}
