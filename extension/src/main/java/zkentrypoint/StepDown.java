package zkentrypoint;

import java.util.concurrent.locks.LockSupport;
import org.apache.zookeeper.common.Time;
import org.apache.zookeeper.server.quorum.Election;
import org.apache.zookeeper.server.quorum.Leader;
import org.apache.zookeeper.server.quorum.LearnerHandler;
import org.apache.zookeeper.server.quorum.QuorumPeer;
import org.apache.zookeeper.server.quorum.Vote;

/**
 * Ends this server's leadership, and keeps a server that should not lead from winning.
 *
 * <p>Threads: any thread may call {@link #start}, {@link #disconnectLearners} and {@link #yieldsTies}. The QuorumPeer
 * calls the other methods, and alone uses the fields that are not volatile.
 */
final class StepDown {
  private static final long DISCONNECT_INTERVAL_NANOS = 20_000_000;
  /** How long a former leader stays out of the election. That is far longer than an election takes. */
  private static final long STAND_ASIDE_MS = 3_000;

  private final QuorumPeer peer;
  /** The leader that has been asked to give way. */
  private volatile Leader dismissed;
  private volatile boolean yieldsTies;
  private long votesAgainAtMs = Time.currentElapsedTime();
  /** A leader that was elected by an understated zxid may never get its quorum, so the next vote has the true one. */
  private boolean mayYield = true;

  StepDown(QuorumPeer peer) {
    this.peer = peer;
  }

  /**
   * True during an election that this server should win only if it has more transactions than the others. Its vote
   * then understates its zxid by one. That loses nothing, because a leader does not count a follower that is ahead of
   * it (Leader.waitForEpochAck).
   */
  boolean yieldsTies() {
    return yieldsTies;
  }

  void start() {
    Daemons.start("StepDown", this::disconnectLearners);
  }

  /**
   * {@code Leader.shutdown} would first wait for the thread that writes the log, which may hang. A learner can
   * reconnect until the leader notices that it has lost its quorum, which takes up to one tick.
   */
  void disconnectLearners() {
    Leader leader = peer.leader;
    dismissed = leader;
    long endMs = Time.currentElapsedTime() + 2L * peer.getTickTime();
    while (leader != null && peer.leader == leader && Time.currentElapsedTime() < endMs) {
      for (LearnerHandler learner : leader.getLearners()) {
        Link.disconnect(learner);
      }
      LockSupport.parkNanos(DISCONNECT_INTERVAL_NANOS);
    }
  }

  /** The followers may have left because they cannot connect to this server. It would still win, with its zxid. */
  void recordEndOfLeadership(Lease lease) {
    boolean wasDismissed = dismissed == peer.leader;
    if (wasDismissed || (DeadNodeWatch.IS_ON && !lease.isLeaderNeeded())) {
      votesAgainAtMs = Time.currentElapsedTime() + STAND_ASIDE_MS;
    }
    dismissed = null;
  }

  void recordStartOfService() {
    mayYield = true;
  }

  Vote lookForLeader(Election election) throws InterruptedException {
    // An observer would take the old vote for a new one, and wait initLimit for the dead leader. It ignores zxid -1.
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
