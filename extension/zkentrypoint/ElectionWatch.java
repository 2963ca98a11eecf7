package zkentrypoint;

import org.apache.zookeeper.server.quorum.QuorumCnxManager;
import org.apache.zookeeper.server.quorum.QuorumPeer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reopens the election connections if an election does not end. They are idle between elections, so a firewall or NAT may have
 * forgotten them. ZooKeeper would send its votes into them until TCP gives up, which takes about 15 minutes (tcp_retries2).
 */
final class ElectionWatch implements Runnable {
  private static final Logger LOG = LoggerFactory.getLogger(ElectionWatch.class);
  private static final int FIRST_SECONDS = 8;
  private static final int REPEAT_SECONDS = 60;

  private final QuorumPeer peer;

  ElectionWatch(QuorumPeer peer) {
    this.peer = peer;
  }

  @Override
  public void run() {
    try {
      for (long seconds = 0; ; Thread.sleep(1_000)) {
        seconds = peer.getZabState() == QuorumPeer.ZabState.ELECTION ? seconds + 1 : 0;
        QuorumCnxManager connections = peer.getQuorumCnxManager();
        if (seconds % REPEAT_SECONDS != FIRST_SECONDS || connections == null || connections.getThreadCount() == 0) continue;
        LOG.info("Reopening the election connections, because there is no leader after {} s", seconds);
        // The next notification opens them again, and the peer then drops its old one (QuorumCnxManager.handleConnection).
        connections.softHalt();
      }
    } catch (InterruptedException | RuntimeException error) {
      LOG.warn("The election connections are no longer watched", error);
    }
  }
}
