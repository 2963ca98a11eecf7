package zkentrypoint.database;

import static org.junit.jupiter.api.Assertions.*;

import java.io.ByteArrayOutputStream;
import java.io.File;
import java.io.IOException;
import java.io.PrintStream;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.FutureTask;
import org.apache.jute.BinaryOutputArchive;
import org.apache.zookeeper.ZooDefs.OpCode;
import org.apache.zookeeper.data.Stat;
import org.apache.zookeeper.server.Request;
import org.apache.zookeeper.txn.CreateTxn;
import org.apache.zookeeper.txn.MultiTxn;
import org.apache.zookeeper.txn.SetDataTxn;
import org.apache.zookeeper.txn.Txn;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import zkentrypoint.support.Supervisor;

/** Orders of events that a running ensemble reaches only by chance. */
class TrackedDatabaseTest {
    private Volume volume;

    @BeforeEach
    void open(@TempDir File directory) throws IOException {
        volume = new Volume(directory);
    }

    private static <T> FutureTask<T> start(String name, Callable<T> step) {
        FutureTask<T> task = new FutureTask<>(step);
        Thread.ofPlatform().daemon().name(name).start(task);
        return task;
    }

    @Test
    void appliesATransactionAgainAfterItHasThrown() throws Exception {
        List<String> paths = List.of("/a", "/b", "/c");
        for (String path : paths) volume.commit(path);
        List<Request> logged = new ArrayList<>();
        for (String path : paths)
            logged.add(volume.log(volume.propose(OpCode.setData, new SetDataTxn(path, new byte[1], 1))));
        for (String path : paths.subList(0, 2))
            volume.database.getDataTree().statNode(path, _ -> List.of().getFirst());
        assertThrows(RuntimeException.class, () -> volume.apply(logged.getFirst()));
        assertThrows(RuntimeException.class, volume.database::fastForwardDataBase);
        assertEquals(volume.lastZxid, volume.database.fastForwardDataBase());
        for (String path : paths) assertEquals(1, volume.database.getData(path, new Stat(), null).length);
        assertEquals(volume.lastZxid, volume.database.getmaxCommittedLog());
    }

    @Test
    void votesOnlyWithWhatIsOnDiskAndKeepsItOutOfASnapshotInProgress() throws Exception {
        volume.database.append(volume.create("/uncommitted", 0));
        Thread election = Thread.currentThread();
        var snapshot = start("Snapshot Thread", () -> {
            while (election.getState() == Thread.State.RUNNABLE) Thread.sleep(1);
            return volume.database.getNode("/uncommitted");
        });
        assertEquals(volume.lastZxid, volume.database.fastForwardDataBase());
        assertNull(snapshot.get());
        assertEquals("uncommitted", volume.load());
    }

    /** In 3.9.0 to 3.9.3, a snapshot begins by taking the monitor of the server, which its shutdown holds. */
    @Test
    synchronized void doesNotWaitForASnapshotThatWaitsForTheShutdown() throws IOException {
        volume.log(volume.create("/a", 0));
        start("Snapshot Thread", () -> {
            synchronized (this) {
                return null;
            }
        });
        assertEquals(volume.lastZxid, volume.database.fastForwardDataBase());
    }

    @Test
    void doesNotDeadlockIfTheQuorumIsLostDuringASync() throws Exception {
        List<Long> zxids = List.of(volume.commit("/a"), volume.commit("/b"));
        volume.log(volume.create("/c", 0));
        volume.database.getLogLock().readLock().lock();
        var catchUp = start("shutdown", volume.database::fastForwardDataBase);
        while (!volume.database.getLogLock().hasQueuedThreads()) Thread.sleep(1);
        assertEquals(zxids, volume.sync(zxids.getFirst()));
        volume.database.getLogLock().readLock().unlock();
        assertEquals(volume.lastZxid, catchUp.get());
    }

    /** ZooKeeper 3.8.0 by itself drops the rest of such a multi. */
    @Test
    void appliesAndReplaysAllOfAMultiWithCreate2() throws IOException {
        List<Txn> parts = new ArrayList<>();
        for (int type : List.of(OpCode.create, OpCode.create2, OpCode.create)) {
            ByteArrayOutputStream bytes = new ByteArrayOutputStream();
            volume.create("/" + parts.size(), 0).getTxn().serialize(BinaryOutputArchive.getArchive(bytes), "");
            parts.add(new Txn(type, bytes.toByteArray()));
        }
        volume.apply(volume.log(volume.propose(OpCode.multi, new MultiTxn(parts))));
        assertNotNull(volume.database.getNode("/2"));
        volume.restart();
        assertNotNull(volume.database.getNode("/2"));
    }

    @Test
    void thePaddingOfTheLogOverwritesNoTransaction() throws IOException {
        for (int index = 0; index < 40; index++) {
            Request request = volume.create("/" + index, 20_000 + 500 * index);
            Arrays.fill(((CreateTxn) request.getTxn()).getData(), (byte) 1);
            volume.database.append(request);
            if (index % 2 == 1) volume.database.commit();
        }
        assertEquals(40, assertDoesNotThrow(volume::listLogged).size());
    }

    @Test
    void needsTheSupervisorsConsentToLoadAnOlderSnapshotOrAnotherMembers() throws Exception {
        volume.commit("/a");
        volume.saveSnapshot();
        volume.supervise("no");
        assertThrows(IOException.class, () -> volume.receiveSnapshot(0));
        volume.files.findMostRecentSnapshot().delete();
        volume.database.clear();
        assertEquals(
                "halted",
                assertThrows(AssertionError.class, volume.database::loadDataBase)
                        .getMessage());
        assertEquals(
                "zk-entrypoint question 1: snapshot 2\nzk-entrypoint question 2: fallback 0\n", "" + volume.questions);
    }

    @Test
    void haltsAfterAFallbackIfTheSupervisorHasDied() {
        PrintStream brokenPipe = new PrintStream(volume.questions);
        brokenPipe.close();
        brokenPipe.println();
        assertThrows(AssertionError.class, () -> new Supervisor(true, brokenPipe, () -> fail()).confirmFallback(0));
    }
}
