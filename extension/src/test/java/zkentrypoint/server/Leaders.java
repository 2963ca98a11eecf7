package zkentrypoint.server;

import java.io.File;
import java.util.Optional;
import java.util.Properties;
import java.util.function.LongSupplier;
import org.apache.zookeeper.server.persistence.FileTxnSnapLog;
import org.apache.zookeeper.server.quorum.QuorumPeer;
import org.apache.zookeeper.server.quorum.flexible.QuorumMaj;
import zkentrypoint.database.DatabaseSettings;
import zkentrypoint.heap.Heap;
import zkentrypoint.support.Supervisor;

/** Creates real leaders without a network. */
final class Leaders {
    private Leaders() {}

    /** Returns server 1 of five voters, which has just won an election. */
    static ExtendedPeer elect(File directory, Heap heap, LongSupplier clockMs) throws Exception {
        var settings = new ServerSettings(Optional.of(0), false, false, DatabaseSettings.read());
        var peer = new ExtendedPeer(settings, heap, new Supervisor(false, System.err, () -> {}), clockMs);
        peer.setMyid(1);
        peer.setTickTime(2_000);
        peer.setInitLimit(10);
        peer.setMinSessionTimeout(-1);
        peer.setMaxSessionTimeout(600_000);
        setVoters(peer, 1, 2, 3, 4, 5);
        peer.setTxnFactory(new FileTxnSnapLog(directory, directory));
        peer.setZKDatabase(null);
        peer.initialize();
        peer.setPeerState(QuorumPeer.ServerState.LEADING);
        peer.setLeader(peer.makeLeader(peer.getTxnFactory()));
        return peer;
    }

    static void setVoters(ExtendedPeer peer, int... ids) throws Exception {
        Properties servers = new Properties();
        for (int id : ids) servers.put("server." + id, "127.0.0.1:0:" + id);
        QuorumMaj voters = new QuorumMaj(servers);
        voters.setVersion(peer.nowMs());
        peer.setQuorumVerifier(voters, false);
    }
}
