package zkentrypoint.server;

import org.apache.zookeeper.server.quorum.Election;
import org.apache.zookeeper.server.quorum.QuorumPeer.LearnerType;
import org.apache.zookeeper.server.quorum.QuorumPeer.ServerState;
import org.apache.zookeeper.server.quorum.Vote;
import zkentrypoint.database.Truncation;
import zkentrypoint.support.Supervisor;

/**
 * An election that is repeated until the {@link Supervisor} accepts its winner.
 *
 * <p>Threads: the QuorumPeer runs it. It has no mutable state.
 */
final class SupervisedElection implements Election {
    private static final long RETRY_DELAY_MS = 1_000;

    private final Election election;
    private final ExtendedPeer peer;

    SupervisedElection(Election election, ExtendedPeer peer) {
        this.election = election;
        this.peer = peer;
    }

    @Override
    public Vote lookForLeader() throws InterruptedException {
        Truncation truncation = peer.getTruncation();
        truncation.recordDisconnect();
        if (truncation.needsSnapshot()) {
            // An election would not end if the leader is waiting for this server to complete its quorum.
            peer.setPeerState(
                    peer.getLearnerType() == LearnerType.OBSERVER ? ServerState.OBSERVING : ServerState.FOLLOWING);
            return peer.getCurrentVote();
        }
        peer.supervisor.reportCommitted();
        while (true) {
            Vote vote = vote();
            if (vote == null || !peer.isRunning()) return vote;
            // The other servers may ask for this server's vote in the meantime.
            peer.setCurrentVote(vote);
            if (peer.supervisor.allowsLeader(vote.getId(), peer)) return vote;
            peer.setPeerState(ServerState.LOOKING);
            Thread.sleep(RETRY_DELAY_MS);
        }
    }

    private Vote vote() throws InterruptedException {
        Vote oldVote = peer.getCurrentVote();
        // An observer would take the old vote for a new one, and wait for the dead leader. It ignores the zxid -1.
        if (oldVote != null) peer.setCurrentVote(new Vote(oldVote.getId(), -1));
        Thread.sleep(peer.candidacy.getStandAsideMs());
        return peer.candidacy.lookForLeader(election, oldVote == null ? 0 : oldVote.getId());
    }

    @Override
    public void shutdown() {
        election.shutdown();
    }
}
