package zkentrypoint;

import java.util.concurrent.locks.LockSupport;
import org.apache.zookeeper.common.Time;
import org.apache.zookeeper.server.quorum.Leader;
import org.apache.zookeeper.server.quorum.LearnerHandler;
import org.apache.zookeeper.server.quorum.QuorumPeer;

/** Ends this server's leadership at the supervisor's request, and keeps a former leader from winning again at once. */
final class StepDown {
  private static final long DISCONNECT_INTERVAL_NANOS = 20_000_000;
  /** Far longer than an election takes. */
  private static final long STAND_ASIDE_MS = 3_000;

  private final QuorumPeer peer;
  private volatile Leader dismissed;
  private long votesAgainAtMs = Time.currentElapsedTime();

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

  void standAside() throws InterruptedException {
    Thread.sleep(Math.max(0, votesAgainAtMs - Time.currentElapsedTime()));
  }
}
