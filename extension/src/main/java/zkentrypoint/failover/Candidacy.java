package zkentrypoint.failover;

import org.apache.zookeeper.common.Time;
import org.apache.zookeeper.server.quorum.Election;
import org.apache.zookeeper.server.quorum.QuorumPeer;
import org.apache.zookeeper.server.quorum.Vote;
import zkentrypoint.support.Supervisor;

/**
 * Keeps a server that should not lead from winning an election.
 *
 * <p>Threads: any thread may call {@link #yieldsTies}. The QuorumPeer calls the other methods.
 */
public final class Candidacy {
    /** How long a former leader stays out of the election. That is far longer than an election takes. */
    private static final long STAND_ASIDE_MS = 3_000;

    private final QuorumPeer peer;
    private volatile boolean yieldsTies;
    private long votesAgainAtMs = Time.currentElapsedTime();
    /** A leader that was elected by an understated zxid may never get its quorum, so the next vote has the true one. */
    private boolean mayYield = true;

    Candidacy(QuorumPeer peer) {
        this.peer = peer;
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
        if (wasDismissed || (DeadNodeWatch.IS_ON && !lease.isLeaderNeeded())) {
            votesAgainAtMs = Time.currentElapsedTime() + STAND_ASIDE_MS;
        }
    }

    public void recordStartOfService() {
        mayYield = true;
    }

    public Vote lookForLeader(Election election) throws InterruptedException {
        // An observer would take the old vote for a new one, and wait initLimit for the dead leader. It ignores zxid
        // -1.
        Vote oldVote = peer.getCurrentVote();
        if (oldVote != null) peer.setCurrentVote(new Vote(oldVote.getId(), -1));
        Thread.sleep(Math.max(0, votesAgainAtMs - Time.currentElapsedTime()));
        long formerLeaderId = oldVote == null ? 0 : oldVote.getId();
        yieldsTies = mayYield && !Supervisor.allowsWinningTies(formerLeaderId);
        if (yieldsTies) mayYield = false;
        try {
            return election.lookForLeader();
        } finally {
            yieldsTies = false;
        }
    }
}
