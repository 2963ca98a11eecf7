package zkentrypoint.failover;

import java.util.Collection;
import java.util.HashSet;
import java.util.Set;
import java.util.function.LongSupplier;

/**
 * The time during which a leader assumes that it has no successor. A follower does not leave early until DURATION_MS
 * after it has answered a ping, so the lease lasts until the voters whose answers have run out are a quorum.
 *
 * <p>The assumption fails if a clock stops, or if a follower votes sooner without the leader noticing: after its
 * connection was reset on its side only, or after it has restarted behind a partition. docs/design/extension.md has the
 * whole rule with all exceptions.
 *
 * <p>Threads: any. The handler of a learner records its answers, and so does a thread that shuts the handler down.
 */
final class Lease {
    /** How long the answer to a ping is valid, counted from when the ping was sent. */
    static final long DURATION_MS = 1_000;

    interface Voters {
        /** Checks whether the voters are a quorum without the leader and the given followers. */
        boolean couldElectWithout(Set<Long> loyalIds);
    }

    private final LongSupplier clockMs;
    private final long originMs;
    private final Voters voters;
    private final Collection<? extends Answers> learners;
    /** When the last ping was sent that enough voters have answered. Written under the monitor. */
    private volatile long confirmedMs;

    /** {@code learners} is a live view of the newest connection of each learner. */
    Lease(LongSupplier clockMs, Voters voters, Collection<? extends Answers> learners) {
        this.clockMs = clockMs;
        this.voters = voters;
        this.learners = learners;
        originMs = clockMs.getAsLong();
    }

    /** The clock of this lease, which starts at 0 so that its times fit into a stamp. */
    long now() {
        return clockMs.getAsLong() - originMs;
    }

    long getAgeMs() {
        return Math.max(0, now() - confirmedMs);
    }

    /** Checks whether the leader knows that it held the lease at {@code sinceMs}, or at some later time. */
    boolean wasHeldSince(long sinceMs) {
        return confirmedMs > sinceMs - DURATION_MS;
    }

    /** Computes the lease from the answers so far. Call this after each change of them, or of the voters. */
    synchronized void renew() {
        // If no answer is recent enough, or its connection has closed, the lease ends now at the latest.
        long newestMs = Math.min(confirmedMs, now() - DURATION_MS);
        boolean needsNoFollower = !voters.couldElectWithout(Set.of());
        if (needsNoFollower) newestMs = Long.MAX_VALUE;
        for (Answers learner : learners) {
            long answeredMs = learner.answeredMs;
            if (answeredMs > newestMs && !voters.couldElectWithout(listConnectedSince(answeredMs)))
                newestMs = answeredMs;
        }
        confirmedMs = newestMs;
    }

    /** Lists the learners that have answered a ping from that time or later, and are still connected. */
    private Set<Long> listConnectedSince(long sinceMs) {
        Set<Long> ids = new HashSet<>();
        for (Answers learner : learners) {
            if (learner.answeredMs >= sinceMs && !learner.isClosed) ids.add(learner.id);
        }
        return ids;
    }

    /** What a learner has answered on one connection. Times are those of {@link #now}. */
    static class Answers {
        final long id;
        /** When the last ping was sent that this learner has answered. During its sync, this is in the future. */
        volatile long answeredMs;

        volatile boolean isClosed;

        Answers(long id) {
            this.id = id;
        }

        /** A learner answers no ping during its sync, and does not leave early either. */
        void recordSync(long deadlineMs) {
            answeredMs = deadlineMs - DURATION_MS;
        }

        /** From now on, only the learner's answers count. */
        void recordEndOfSync(long nowMs) {
            answeredMs = Math.min(answeredMs, nowMs);
        }

        void recordAnswer(long stamp) {
            answeredMs = Ping.getSentMs(stamp);
        }

        /** The follower may vote at once, so its last answer is no longer valid. */
        void recordClose(long nowMs) {
            isClosed = true;
            recordEndOfSync(nowMs);
        }
    }
}
