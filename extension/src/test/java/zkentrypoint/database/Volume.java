package zkentrypoint.database;

import static org.junit.jupiter.api.Assertions.fail;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.File;
import java.io.IOException;
import java.io.PrintStream;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import org.apache.jute.BinaryInputArchive;
import org.apache.jute.BinaryOutputArchive;
import org.apache.jute.Record;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooDefs.OpCode;
import org.apache.zookeeper.server.DataTree;
import org.apache.zookeeper.server.Request;
import org.apache.zookeeper.server.TxnLogProposalIterator;
import org.apache.zookeeper.server.ZKDatabase;
import org.apache.zookeeper.server.persistence.FileTxnSnapLog;
import org.apache.zookeeper.server.persistence.TxnLog.TxnIterator;
import org.apache.zookeeper.server.quorum.QuorumPeer;
import org.apache.zookeeper.server.quorum.Vote;
import org.apache.zookeeper.txn.CreateTxn;
import org.apache.zookeeper.txn.TxnHeader;
import zkentrypoint.heap.Heap;
import zkentrypoint.support.Supervisor;

/** The real database of a member on real files. Its commit log keeps only the last transaction. */
final class Volume {
    /** A history whose third epoch has no transaction. */
    static final List<Long> HISTORY = List.of(zxid(1, 1), zxid(1, 2), zxid(1, 3), zxid(2, 1), zxid(2, 2), zxid(4, 1));

    final File directory;
    final ByteArrayOutputStream questions = new ByteArrayOutputStream();
    Supervisor supervisor = new Supervisor(false, System.err, () -> {});
    long leaderEpoch = 9, lastZxid = zxid(1, 0), trustedFrom = TrustedRange.UNKNOWN, shortLogCount = 5_000;
    /** Runs whenever a reader advances in the transaction log. */
    volatile Callable<?> onLogRead = () -> null;

    FileTxnSnapLog files;
    TrackedDatabase database;

    Volume(File parent) throws IOException {
        directory = Files.createTempDirectory(parent.toPath(), "").toFile();
        restart();
    }

    static long zxid(long epoch, long counter) {
        return epoch << 32 | counter;
    }

    /** Selects the transactions of the history whose bits are set. */
    static List<Long> select(int bits) {
        return HISTORY.stream()
                .filter(zxid -> (bits >> HISTORY.indexOf(zxid) & 1) == 1)
                .toList();
    }

    void restart() throws IOException {
        files = new FileTxnSnapLog(directory, directory) {
            public TxnIterator readTxnLog(long from, boolean skipsAhead) throws IOException {
                TxnIterator log = super.readTxnLog(from, skipsAhead);
                return (TxnIterator) Proxy.newProxyInstance(
                        getClass().getClassLoader(), new Class<?>[] {TxnIterator.class}, (_, method, args) -> {
                            if (method.getName().equals("next")) onLogRead.call();
                            return method.invoke(log, args);
                        });
            }
        };
        QuorumPeer peer = new QuorumPeer() {
            public long getAcceptedEpoch() {
                return leaderEpoch;
            }
        };
        peer.setTickTime(1);
        peer.setInitLimit(1_000_000);
        peer.setCurrentVote(new Vote(2, 0));
        var limits = new DatabaseSettings.Limits(0, shortLogCount, 0, DatabaseSettings.Limits.SIZE_OF_TREE, 40);
        database = new TrackedDatabase(
                files,
                new DatabaseSettings(false, trustedFrom, true, limits),
                new Heap(16 << 20),
                peer,
                supervisor,
                () -> {});
        database.loadDataBase();
    }

    /** Restarts with a supervisor that gives this answer to every question. */
    void supervise(String answer) throws IOException {
        supervisor = new Supervisor(true, new PrintStream(questions), () -> fail("halted"));
        supervisor.listen(
                new ByteArrayInputStream("1 %s\n2 %<s\n".formatted(answer).getBytes()), Map.of());
        restart();
    }

    /** Applies the whole history, but logs only a part of it, and begins a new file after some transactions. */
    Volume write(List<Long> logged, List<Long> endsOfFiles) throws IOException {
        for (long zxid : HISTORY) {
            lastZxid = zxid - 1;
            Request request = create("/" + zxid, 0);
            if (logged.contains(zxid)) log(request);
            apply(request);
            if (endsOfFiles.contains(zxid)) files.rollLog();
        }
        return this;
    }

    Request create(String path, int bytes) {
        return propose(OpCode.create, new CreateTxn(path, new byte[bytes], ZooDefs.Ids.OPEN_ACL_UNSAFE, false, -1));
    }

    Request propose(int type, Record txn) {
        return new Request(1, 0, type, new TxnHeader(1, 0, ++lastZxid, 0, type), txn, lastZxid);
    }

    Request log(Request request) throws IOException {
        database.append(request);
        database.commit();
        return request;
    }

    long apply(Request request) {
        database.processTxn(request.getHdr(), request.getTxn(), null);
        database.addCommittedProposal(request);
        return request.zxid;
    }

    long commit(String path) throws IOException {
        return apply(log(create(path, 0)));
    }

    void saveSnapshot() throws IOException {
        files.save(database.getDataTree(), database.getSessionWithTimeOuts(), false);
    }

    /** Takes the first steps of a SNAP sync (Learner.syncWithLeader). */
    void receiveSnapshot(long zxid, String... names) throws Exception {
        ZKDatabase leader = new ZKDatabase(files);
        for (String name : names)
            leader.getDataTree().createNode("/" + name, new byte[0], ZooDefs.Ids.OPEN_ACL_UNSAFE, 0, -1, 1, 0);
        ByteArrayOutputStream snapshot = new ByteArrayOutputStream();
        leader.serializeSnapshot(BinaryOutputArchive.getArchive(snapshot));
        database.deserializeSnapshot(BinaryInputArchive.getArchive(new ByteArrayInputStream(snapshot.toByteArray())));
        database.setlastProcessedZxid(zxid);
    }

    /** Returns the zxids that LearnerHandler.syncFollower would send from the log, or none if it would send a snapshot. */
    List<Long> sync(long learnerZxid) {
        var proposals = (TxnLogProposalIterator) database.getProposalsFromTxnLog(learnerZxid, Long.MAX_VALUE);
        List<Long> zxids = new ArrayList<>();
        // A proposal has different accessors in each version.
        proposals.forEachRemaining(
                proposal -> zxids.add(Long.valueOf(proposal.toString().split(", ")[1])));
        proposals.close();
        return zxids.contains(database.getminCommittedLog()) ? zxids : List.of();
    }

    List<Long> listLogged() throws IOException {
        List<Long> zxids = new ArrayList<>();
        try (TxnIterator log = files.readTxnLog(0)) {
            for (; log.getHeader() != null; log.next())
                zxids.add(log.getHeader().getZxid());
        }
        return zxids;
    }

    /** Returns the znodes that plain ZooKeeper would load from the files. */
    String load() throws IOException {
        DataTree tree = new DataTree();
        new FileTxnSnapLog(directory, directory).restore(tree, new HashMap<>(), (_, _, _) -> {});
        return String.join(
                " ",
                tree.getNode("/").getChildren().stream()
                        .filter(name -> !name.equals("zookeeper"))
                        .sorted()
                        .toList());
    }
}
