package zkentrypoint;

import java.io.File;
import org.apache.zookeeper.server.quorum.Leader;
import org.apache.zookeeper.server.quorum.LearnerHandler;
import org.apache.zookeeper.server.quorum.QuorumPeer;

/**
 * Ends this server's leadership when the supervisor creates a file, because the volume has hung (stall-monitor.ts).
 *
 * <p>{@code Leader.shutdown} cannot do that: it waits for the thread that writes the log before it disconnects the learners.
 */
final class StepDown extends Thread {
  private static final int POLL_MS = 1000;
  private static final int DISCONNECT_MS = 20;

  private final QuorumPeer peer;
  private final File request;

  static void watch(QuorumPeer peer) {
    String path = System.getenv("ZKENTRYPOINT_STEP_DOWN_FILE");
    if (path != null) new StepDown(peer, new File(path)).start();
  }

  private StepDown(QuorumPeer peer, File request) {
    super("zk-entrypoint step-down");
    this.peer = peer;
    this.request = request;
    setDaemon(true);
  }

  @Override
  public void run() {
    try {
      // This discards a request that was meant for an earlier JVM.
      request.delete();
      while (true) {
        Thread.sleep(POLL_MS);
        if (request.delete()) disconnectLearners(peer.leader);
      }
    } catch (InterruptedException error) {
      interrupt();
    }
  }

  /** A learner can reconnect until the leader notices that it has lost its quorum, which takes up to one tick. */
  private void disconnectLearners(Leader leader) throws InterruptedException {
    if (leader == null) return;
    for (int ms = 0; ms < 2 * peer.getTickTime() && peer.leader == leader; ms += DISCONNECT_MS) {
      for (LearnerHandler learner : leader.getLearners()) learner.shutdown();
      Thread.sleep(DISCONNECT_MS);
    }
  }
}
