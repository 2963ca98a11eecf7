package zkentrypoint.database;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.File;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.apache.zookeeper.ZooDefs.OpCode;
import org.apache.zookeeper.server.DataTree;
import org.apache.zookeeper.server.Request;
import org.apache.zookeeper.server.persistence.FileTxnSnapLog;
import org.apache.zookeeper.server.persistence.TxnLog.TxnIterator;
import org.apache.zookeeper.txn.CreateSessionTxn;
import org.apache.zookeeper.txn.TxnHeader;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class TruncationTest {
    private static final long KEPT = 0x100000002L;
    private static final long LAST = 0x100000005L;

    @TempDir
    File directory;

    private FileTxnSnapLog files;
    private Truncation truncation;

    @BeforeEach
    void logFiveTransactionsInTwoFiles() throws IOException {
        files = new FileTxnSnapLog(directory, directory);
        truncation = new Truncation(files);
        for (long zxid = KEPT - 1; zxid <= LAST; zxid++) {
            TxnHeader header = new TxnHeader(zxid, 0, zxid, 0, OpCode.createSession);
            files.append(new Request(zxid, 0, OpCode.createSession, header, new CreateSessionTxn(1), zxid));
            if (zxid == KEPT + 1) files.rollLog();
        }
        files.commit();
    }

    @AfterEach
    void close() throws IOException {
        files.close();
    }

    @Test
    void cutsTheLogOnceTheSnapshotHasArrived() throws IOException {
        reconnect(2, true);
        assertEquals(5, listLogged().size());
        truncation.cutLog();
        assertEquals(List.of(KEPT - 1, KEPT), listLogged());
    }

    @Test
    void keepsWhatTheSupervisorKnowsToBeCommitted() throws IOException {
        reconnect(2, false);
        truncation.cutLog();
        assertEquals(5, listLogged().size());
    }

    @Test
    void keepsTransactionsOfTheLeadersOwnEpochAndAsksOnlyOnce() {
        reconnect(1, true);
        assertFalse(truncation.needsSnapshot());
        truncation.request(KEPT, LAST, 1, () -> {
            throw new AssertionError("the supervisor was asked again");
        });
    }

    @Test
    void getsOneAttemptWithTheSameLeader() {
        reconnect(2, true);
        assertTrue(truncation.needsSnapshot());
        assertThrows(IOException.class, truncation::acceptEpoch);
        truncation.recordDisconnect();
        assertFalse(truncation.needsSnapshot());
    }

    @Test
    void setsSnapshotsWithDiscardedWritesAsideOnlyWhenTheyAreNoLongerNeeded() throws IOException {
        for (long zxid : List.of(KEPT, LAST, 0x200000001L)) {
            DataTree tree = new DataTree();
            tree.lastProcessedZxid = zxid;
            files.save(tree, new ConcurrentHashMap<>(), true);
        }
        reconnect(2, true);
        truncation.finish(() -> assertTrue(listSnapshots().contains("snapshot.100000005")));
        assertEquals(
                List.of("discarded.snapshot.100000005", "snapshot.100000002", "snapshot.200000001"), listSnapshots());
    }

    private void reconnect(long leaderEpoch, boolean isAllowed) {
        truncation.request(KEPT, LAST, leaderEpoch, () -> isAllowed);
        truncation.recordDisconnect();
    }

    private List<String> listSnapshots() {
        return Stream.of(files.getSnapDir().list())
                .filter(name -> name.contains("snapshot"))
                .sorted()
                .toList();
    }

    private List<Long> listLogged() throws IOException {
        List<Long> zxids = new ArrayList<>();
        try (TxnIterator log = files.readTxnLog(0)) {
            do {
                zxids.add(log.getHeader().getZxid());
            } while (log.next());
        }
        return zxids;
    }
}
