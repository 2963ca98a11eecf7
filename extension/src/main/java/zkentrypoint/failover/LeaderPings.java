package zkentrypoint.failover;

import java.util.function.LongSupplier;
import javax.annotation.concurrent.GuardedBy;

/**
 * What a learner knows from its leader's pings: how old the {@link Lease} is, and when the learner may leave.
 *
 * <p>Threads: the QuorumPeer records the pings, and the {@link DeadNodeWatch} asks.
 */
final class LeaderPings {
    /** Allows for clocks that run at different rates. */
    private static final long LEASE_MARGIN_MS = 300;
    /** A learner leaves no sooner than this, 1,300 ms, after it has read the last ping. */
    private static final long LEAVE_AFTER_PING_MS = Lease.DURATION_MS + LEASE_MARGIN_MS;

    private final LongSupplier clockMs;
    /** The last stamp from the leader, or 0 if it keeps no lease. */
    @GuardedBy("this")
    private long stamp;

    @GuardedBy("this")
    private long stampReadMs;
    /** When the last ping was read that says that the leader hears this learner. */
    @GuardedBy("this")
    private long heardMs;
    /** The stamp of that ping, or 0. */
    @GuardedBy("this")
    private long heardStamp;

    LeaderPings(LongSupplier clockMs) {
        this.clockMs = clockMs;
        heardMs = clockMs.getAsLong();
    }

    synchronized void recordPing(long newStamp) {
        stamp = newStamp;
        stampReadMs = clockMs.getAsLong();
        if (!Ping.hasFlag(stamp, Ping.UNHEARD)) {
            heardMs = stampReadMs;
            heardStamp = stamp;
        } else if (heardStamp != 0) {
            // That ping may have waited for a retransmission. It is at least as old as this one shows.
            heardMs = Math.min(heardMs, stampReadMs - (Ping.getSentMs(stamp) - Ping.getSentMs(heardStamp)));
        }
    }

    synchronized long getLeaseAgeMs() {
        return stamp == 0 ? 0 : Ping.getLeaseAgeMs(stamp) + clockMs.getAsLong() - stampReadMs;
    }

    /** Returns for how long this connection has failed in either direction. */
    synchronized long getSilenceMs() {
        return stamp == 0 ? 0 : clockMs.getAsLong() - heardMs;
    }

    synchronized boolean mayLeave() {
        return Ping.hasFlag(stamp, Ping.MAY_LEAVE);
    }

    /**
     * Closes the connection if the lease from this learner's last answer has ended, and returns whether it did. The
     * monitor keeps the learner from answering another ping in between.
     */
    synchronized boolean leave(Runnable closeConnection) {
        if (!mayLeave() || clockMs.getAsLong() - stampReadMs < LEAVE_AFTER_PING_MS) return false;
        closeConnection.run();
        return true;
    }
}
