package zkentrypoint.failover;

import java.util.function.LongPredicate;
import org.apache.zookeeper.server.quorum.Election;
import org.apache.zookeeper.server.quorum.Vote;

/**
 * Keeps a server that should not lead from winning an election.
 *
 * <p>Threads: any thread may call {@link #yieldsTies}. The QuorumPeer calls the other methods.
 */
public final class Candidacy {
    /** How long a former leader stays out of the election. That is far longer than an election takes. */
    private static final long STAND_ASIDE_MS = 3_000;

    private final Member member;
    private final LongPredicate allowsWinningTies;
    private volatile boolean yieldsTies;
    private long votesAgainAtMs;
    /** A leader that was elected by an understated zxid may never get its quorum, so the next vote has the true one. */
    private boolean mayYield = true;

    /** {@code allowsWinningTies} gets the id of the former leader. */
    public Candidacy(Member member, LongPredicate allowsWinningTies) {
        this.member = member;
        this.allowsWinningTies = allowsWinningTies;
        votesAgainAtMs = member.nowMs();
    }

    /**
     * True during an election that this server should win only if it has more transactions than the others. Its vote
     * then understates its zxid by one. That loses nothing, because a leader does not count a follower that is ahead of
     * it (Leader.waitForEpochAck).
     */
    public boolean yieldsTies() {
        return yieldsTies;
    }

    /** The followers may have left because they cannot connect to this server. It would still win, with its zxid. */
    public void recordEndOfLeadership(LeaseKeeper lease, boolean wasDismissed) {
        if (wasDismissed || (member.detectsDeadNodes() && !lease.isLeaderNeeded())) {
            votesAgainAtMs = member.nowMs() + STAND_ASIDE_MS;
        }
    }

    public void recordStartOfService() {
        mayYield = true;
    }

    /** Returns how long this server must still stay out of the election. */
    public long getStandAsideMs() {
        return Math.max(0, votesAgainAtMs - member.nowMs());
    }

    public Vote lookForLeader(Election election, long formerLeaderId) throws InterruptedException {
        yieldsTies = mayYield && !allowsWinningTies.test(formerLeaderId);
        if (yieldsTies) mayYield = false;
        try {
            return election.lookForLeader();
        } finally {
            yieldsTies = false;
        }
    }
}
