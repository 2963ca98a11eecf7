package zkentrypoint.failover;

import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;

/**
 * Decides when a learner leaves a leader whose host does not answer, and remembers that it has.
 *
 * <p>Threads: the {@link DeadNodeWatch} calls it. Any thread may call {@link #hasLeftEarly} and {@link #answer}.
 */
final class Departure {
    /**
     * The voters are asked in the middle of each round of probes, so the second half, which takes 400 ms, shows that
     * only the leader is silent.
     */
    private static final int HALF_ROUND = Link.PROBES_PER_ROUND / 2;
    /** After a wider outage, the leader gets longer than ARP's retry interval of 1 s to come back too (arp(7)). */
    private static final int PROBES_AFTER_OUTAGE = 1_500 / Link.STEP_MS;

    private static final int UNDECIDED = 0;

    private final Member member;
    /** The voters that have accepted a connection in this round. The VoterProbe threads add to it. */
    private final Set<Long> reachableVoters = ConcurrentHashMap.newKeySet();
    /** Until then, a leader that this server has left early would have served in plain ZooKeeper. */
    private volatile long leftEarlyUntilMs = Long.MIN_VALUE;
    /** The number of unanswered probes at which this learner leaves, or UNDECIDED while no quorum is within reach. */
    private int leavesAtProbe = UNDECIDED;

    Departure(Member member) {
        this.member = member;
    }

    /** Called at each step. {@code probeVoters} adds the voters that are within reach to a set, now or later. */
    boolean isDue(int unansweredProbes, Consumer<Set<Long>> probeVoters) {
        plan(unansweredProbes, probeVoters);
        return leavesAtProbe != UNDECIDED
                && unansweredProbes >= leavesAtProbe
                && unansweredProbes > Link.PROBES_PER_ROUND;
    }

    /** Sets {@link #leavesAtProbe} once a quorum is within reach, and resets it when the leader has answered. */
    private void plan(int probes, Consumer<Set<Long>> probeVoters) {
        if (probes < HALF_ROUND) {
            leavesAtProbe = UNDECIDED;
            return;
        }
        if (leavesAtProbe != UNDECIDED) return;
        if (probes % Link.PROBES_PER_ROUND == HALF_ROUND) {
            reachableVoters.clear();
            probeVoters.accept(reachableVoters);
        } else if (member.isQuorum(reachableVoters)) {
            boolean isFirstRound = probes <= Link.PROBES_PER_ROUND;
            leavesAtProbe = probes + (isFirstRound ? HALF_ROUND : PROBES_AFTER_OUTAGE);
        }
    }

    void recordLeaving() {
        leftEarlyUntilMs = member.nowMs() + member.getGraceMs();
    }

    boolean hasLeftEarly() {
        return member.nowMs() < leftEarlyUntilMs;
    }

    /** Sets this learner's flags in the stamp that ZooKeeper sends back. */
    long answer(long stamp, boolean isObserverMaster) {
        // The observers behind an ObserverMaster learn nothing about the lease.
        return stamp | (isObserverMaster ? 0 : Ping.KEEPS_LEASE) | (hasLeftEarly() ? Ping.LEFT_EARLY : 0);
    }
}
