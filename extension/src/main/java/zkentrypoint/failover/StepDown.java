package zkentrypoint.failover;

import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongPredicate;
import java.util.function.Supplier;
import javax.annotation.concurrent.GuardedBy;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import zkentrypoint.failover.Member.Leadership;
import zkentrypoint.support.Nullable;

/**
 * Decides when this server gives up its leadership, and ends it.
 *
 * <p>Threads: any.
 */
public final class StepDown {
    private static final Logger LOG = LoggerFactory.getLogger(StepDown.class);
    /** Caps syncLimit wherever writes wait for it. The tutorial's syncLimit is over an hour. */
    private static final long MAX_STALL_MS = 20_000;

    private static final long DISCONNECT_INTERVAL_NANOS = 20_000_000;

    private final Member member;
    private final Executor threads;
    /** The leader that has been asked to give way. */
    private volatile @Nullable Leadership dismissed;
    /** The transaction whose commit a learner waits for, and since when. */
    @GuardedBy("this")
    private long awaitedZxid;

    @GuardedBy("this")
    private long awaitedSinceMs;

    public StepDown(Member member, Executor threads) {
        this.member = member;
        this.threads = threads;
    }

    /** The supervisor asks for this, and so does a leader that must wait for a snapshot before it can shut down. */
    public void start() {
        threads.execute(this::disconnectLearners);
    }

    /**
     * {@code Leader.shutdown} would first wait for the thread that writes the log, which may hang. A learner can
     * reconnect until the leader notices that it has lost its quorum, which takes up to one tick.
     */
    private void disconnectLearners() {
        Leadership leader = member.getLeadership();
        dismissed = leader;
        long endMs = member.nowMs() + 2L * member.getTickTime();
        while (leader != null && member.getLeadership() == leader && member.nowMs() < endMs) {
            leader.disconnectLearners();
            LockSupport.parkNanos(DISCONNECT_INTERVAL_NANOS);
        }
    }

    /** Called when a leadership ends. Returns true if this class has ended it. */
    public boolean takeDismissal() {
        boolean wasDismissed = dismissed == member.getLeadership();
        dismissed = null;
        return wasDismissed;
    }

    /**
     * Gives up once this leader has been without its lease for so long that it has disconnected every client. With the
     * Kubernetes tutorial's syncLimit, it would stay for an hour.
     */
    static boolean checkLapse(long lapsedMs, Sessions server, Supplier<List<LearnerConnection>> learners) {
        if (lapsedMs < server.getMaxSessionTimeout()) return false;
        LOG.warn("Giving up the leadership, because no quorum has answered for the longest session timeout");
        learners.get().forEach(LearnerConnection::disconnect);
        return true;
    }

    /** No write is proposed while the log is full, so a leader whose log hangs gives way if the others can do without it. */
    public boolean checkStalledLog(long stalledMs, Leadership leader) {
        if (stalledMs <= getStallLimitMs()
                || !leader.hasLearners()
                || leader.getLease().isLeaderNeeded()) return false;
        LOG.warn("This leader gives way, because its transaction log has stalled");
        disconnectLearners();
        return true;
    }

    /**
     * A learner that has logged an outstanding transaction stays away until it commits (TrackedDatabase.truncateLog). If
     * this leader's log hangs, that may take the learner's own acknowledgement, so the others must elect a new leader.
     */
    public synchronized void checkLearnerAhead(long zxid, LongPredicate isOutstanding) {
        if (!isOutstanding.test(zxid)) return;
        long nowMs = member.nowMs();
        if (!isOutstanding.test(awaitedZxid)) {
            awaitedZxid = zxid;
            awaitedSinceMs = nowMs;
        } else if (nowMs - awaitedSinceMs > getStallLimitMs()) {
            LOG.warn(
                    "This leader gives way, because it cannot commit the transaction 0x{}",
                    Long.toHexString(awaitedZxid));
            awaitedSinceMs = nowMs;
            start();
        }
    }

    public long getStallLimitMs() {
        return Math.min(member.getSyncLimitMs(), MAX_STALL_MS);
    }
}
