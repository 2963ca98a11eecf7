package zkentrypoint.server;

import java.util.function.LongSupplier;
import org.apache.zookeeper.server.quorum.LearnerHandler;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import zkentrypoint.failover.Link;
import zkentrypoint.failover.StepDown;
import zkentrypoint.heap.ArraySize;
import zkentrypoint.support.ZooKeeperInternals;

/**
 * Keeps a leader's heap from filling with transactions for a learner, or for its own log, that is slower than the
 * quorum. Writes slow down once a learner is far behind. If it still falls behind, it is disconnected and syncs again.
 *
 * <p>Threads: only the PrepRequestProcessor calls it.
 */
final class ProposalPacer {
    private static final Logger LOG = LoggerFactory.getLogger(ProposalPacer.class);
    private static final int CHECK_INTERVAL_BYTES = 64 << 10;
    /** The leader's log queue holds the request and the packet of each transaction too. */
    private static final int LOG_COPIES = 2;

    private static final int PACKET_OVERHEAD_BYTES = 64;

    private final ExtendedLeader leader;
    private final ExtendedPeer peer;
    private final LogBacklog log;
    private long uncheckedBytes;

    ProposalPacer(ExtendedLeader leader, ExtendedPeer peer) {
        this.leader = leader;
        this.peer = peer;
        log = new LogBacklog(peer.heap.logBacklog, leader.server.database::getFlushedZxid);
    }

    /**
     * Call this before a proposal. ZooKeeper passes a transaction to the log only after proposing it, so during a wait in
     * between, the followers could commit a write that a leader which then stops would apply, but never log.
     */
    void waitForRoom() {
        waitForLog();
        if (uncheckedBytes < CHECK_INTERVAL_BYTES) return;
        // At this rate, a learner that reads nothing fills its share when its timeout has passed.
        double share = (double) uncheckedBytes / (peer.heap.learnerQueue.getLimitBytes() / 2);
        uncheckedBytes = 0;
        for (long waitedMs = 0; waitedMs < share * checkLearners(); waitedMs += LogBacklog.POLL_INTERVAL_MS) {
            LogBacklog.pause();
        }
    }

    void record(long zxid, int bytes) {
        log.add(zxid, LOG_COPIES * ArraySize.of(bytes));
        uncheckedBytes += LogBacklog.OVERHEAD_BYTES + bytes;
    }

    private void waitForLog() {
        for (long waitedMs = 0; log.isFull() && leader.server.isRunning(); waitedMs += LogBacklog.POLL_INTERVAL_MS) {
            if (peer.stepDown.checkStalledLog(waitedMs, leader)) waitedMs = 0;
            LogBacklog.pause();
        }
    }

    /** Returns the longest timeout in milliseconds of any slow learner, or 0 if there is none. */
    private long checkLearners() {
        long timeoutMs = 0;
        long slowingBytes = peer.heap.learnerQueue.getLimitBytes() / 2;
        // Clients that fill the other shares slow writes down earlier, but must not cost a learner its connection.
        long maxBytes = peer.heap.learnerQueue.getLargestLimitBytes();
        LongSupplier longestQueue = () -> 0;
        for (LearnerHandler learner : leader.getLearners()) {
            LongSupplier queue = createQueueMeter(learner);
            long bytes = queue.getAsLong();
            if (bytes > longestQueue.getAsLong()) longestQueue = queue;
            if (bytes > maxBytes) {
                LOG.warn(
                        "Disconnecting the member at {}, which is {} MiB of transactions behind. It will sync again",
                        learner.getSocket().getRemoteSocketAddress(),
                        bytes >> 20);
                Link.disconnect(learner);
            } else if (bytes > slowingBytes) {
                boolean isSyncing = leader.server.lease.isSyncing(learner);
                timeoutMs = Math.max(timeoutMs, isSyncing ? peer.getInitLimitMs() : peer.getSyncLimitMs());
            }
        }
        // The learners share their packets, so only the longest queue counts. It can drain while no write arrives.
        peer.heap.learnerQueue.track(longestQueue);
        return Math.min(timeoutMs, StepDown.MAX_STALL_MS);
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
