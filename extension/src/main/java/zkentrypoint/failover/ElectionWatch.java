package zkentrypoint.failover;

import org.apache.zookeeper.server.quorum.QuorumCnxManager;
import org.apache.zookeeper.server.quorum.QuorumPeer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reopens the election connections if an election does not end. They are idle between elections, so a firewall or NAT
 * may have forgotten them. ZooKeeper would send its votes into them until TCP gives up, which takes about 15 minutes
 * (tcp_retries2).
 *
 * <p>Threads: it runs in a thread of its own, and shares no state.
 */
public final class ElectionWatch implements Runnable {
    private static final Logger LOG = LoggerFactory.getLogger(ElectionWatch.class);
    private static final int FIRST_SECONDS = 8;
    private static final int REPEAT_SECONDS = 60;

    private final QuorumPeer peer;
    private final long myId;

    public ElectionWatch(QuorumPeer peer, long myId) {
        this.myId = myId;
        this.peer = peer;
    }

    @Override
    public void run() {
        long electionSeconds = 0;
        while (true) {
            try {
                Thread.sleep(1_000);
                boolean isElecting = peer.getZabState() == QuorumPeer.ZabState.ELECTION;
                electionSeconds = isElecting ? electionSeconds + 1 : 0;
                if (electionSeconds % REPEAT_SECONDS == FIRST_SECONDS) reopenConnections(electionSeconds);
            } catch (InterruptedException | RuntimeException error) {
                LOG.warn("The election connections cannot be reopened", error);
            }
        }
    }

    private void reopenConnections(long electionSeconds) {
        QuorumCnxManager connections = peer.getQuorumCnxManager();
        if (connections == null || connections.getThreadCount() == 0) return;
        LOG.info("Reopening the election connections, because there is no leader after {} s", electionSeconds);
        for (QuorumPeer.QuorumServer server : peer.getView().values()) {
            // Only the higher id opens a connection, and it keeps the old one until that has succeeded. A request from
            // the lower id would make it close the old one first (QuorumCnxManager.handleConnection).
            if (server.id >= myId || !connections.connectedToPeer(server.id)) continue;
            server.recreateSocketAddresses();
            connections.initiateConnectionAsync(server.electionAddr, server.id);
        }
    }
}
