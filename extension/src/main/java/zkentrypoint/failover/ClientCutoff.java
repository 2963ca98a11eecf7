package zkentrypoint.failover;

import java.util.Map;
import java.util.function.LongConsumer;

/** Decides when a member disconnects a client, because the leader or a successor could soon expire its session. */
record ClientCutoff(Member member, Map<Long, Integer> firstTimeouts, LongConsumer disconnect) {
    void checkAsLeader(LeaseKeeper lease) {
        check(lease.getAgeMs(), 0);
    }

    void checkAsLearner(LeaderPings pings) {
        check(pings.getLeaseAgeMs(), pings.getSilenceMs());
    }

    private void check(long leaseAgeMs, long silenceMs) {
        if (Math.max(leaseAgeMs, silenceMs) < Lease.DURATION_MS) return;
        firstTimeouts.forEach((sessionId, timeoutMs) -> {
            // The leader keeps the session for a little longer than this (LearnerSessions).
            boolean leaderMayExpire = silenceMs >= timeoutMs;
            // A client that misses the disconnect gives up by itself after the other two thirds of its timeout.
            boolean successorMayExpire = leaseAgeMs >= member.getGraceMs() + timeoutMs / 3;
            if (leaderMayExpire || successorMayExpire) disconnect.accept(sessionId);
        });
    }
}
