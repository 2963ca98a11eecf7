package zkentrypoint;

import java.util.concurrent.locks.LockSupport;
import org.apache.zookeeper.common.Time;
import org.apache.zookeeper.server.quorum.Election;
import org.apache.zookeeper.server.quorum.Leader;
import org.apache.zookeeper.server.quorum.LearnerHandler;
import org.apache.zookeeper.server.quorum.QuorumPeer;
import org.apache.zookeeper.server.quorum.Vote;

/** Ends this server's leadership at the supervisor's request, and keeps a server that should not lead from winning. */
final class StepDown {
  private static final long DISCONNECT_INTERVAL_NANOS = 20_000_000;
  /** Far longer than an election takes. */
  private static final long STAND_ASIDE_MS = 3_000;

  private final QuorumPeer peer;
  private volatile Leader dismissed;
  private long votesAgainAtMs = Time.currentElapsedTime();
  /**
   * Set during an election that this server should win only if it has more transactions than the others. Its vote then understates
   * its zxid by one. That loses nothing, because a leader does not count a follower that is ahead of it (Leader.waitForEpochAck).
   */
  volatile boolean yieldsTies;
  /** Such a leader may never get its quorum, so the next election uses the true zxid. */
  private boolean mayYield = true;

  StepDown(QuorumPeer peer) {
    this.peer = peer;
  }

  /**
   * {@code Leader.shutdown} would first wait for the thread that writes the log, which may hang. A learner can reconnect until the
   * leader notices that it has lost its quorum, which takes up to one tick.
   */
  void disconnectLearners() {
    Leader leader = dismissed = peer.leader;
    long endMs = Time.currentElapsedTime() + 2L * peer.getTickTime();
    while (leader != null && peer.leader == leader && Time.currentElapsedTime() < endMs) {
      for (LearnerHandler learner : leader.getLearners()) learner.shutdown();
      LockSupport.parkNanos(DISCONNECT_INTERVAL_NANOS);
    }
  }

  /** The followers may have left because they cannot connect to this server. It would still win, with the highest zxid. */
  void recordEndOfLeadership(Lease lease) {
    if (dismissed == peer.leader || (DeadNodeWatch.IS_ON && !lease.isNeeded())) votesAgainAtMs = Time.currentElapsedTime() + STAND_ASIDE_MS;
    dismissed = null;
  }

  void recordStartOfService() {
    mayYield = true;
  }

  Vote lookForLeader(Election election) throws InterruptedException {
    // An observer would take the old vote for a new one, and wait initLimit for the dead leader. It ignores the zxid -1.
    Vote oldVote = peer.getCurrentVote();
    if (oldVote != null) peer.setCurrentVote(new Vote(oldVote.getId(), -1));
    Thread.sleep(Math.max(0, votesAgainAtMs - Time.currentElapsedTime()));
    yieldsTies = mayYield && !Supervisor.allowsWinningTies(oldVote == null ? 0 : oldVote.getId());
    if (yieldsTies) mayYield = false;
    try {
      return election.lookForLeader();
    } finally {
      yieldsTies = false;
    }
  }
}
