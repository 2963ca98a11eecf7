package zkentrypoint.database;

import static org.junit.jupiter.api.Assertions.*;

import java.io.File;
import java.io.IOException;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.stream.Stream;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.server.persistence.FileTxnSnapLog;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What a leader concludes from its log: whether it can sync a learner from it, and skip its own snapshot. */
class LogSyncTest {
    private static final List<Long> HISTORY = Volume.HISTORY;

    @TempDir
    File directory;

    @ParameterizedTest
    @CsvSource({"0, 5000", "63, 5000", "10, 0"})
    void aLogIsUsedExactlyAsFarAsItHasNoGap(int endsOfFiles, long shortLogCount) throws IOException {
        for (int bits = 0; bits < 64; bits++) {
            List<Long> logged = Volume.select(bits);
            Volume volume = new Volume(directory);
            volume.shortLogCount = shortLogCount;
            volume.restart();
            volume.write(logged, Volume.select(endsOfFiles));
            for (int index = 0; index < HISTORY.size() - 1; index++) {
                List<Long> needed = HISTORY.subList(index, HISTORY.size());
                volume.database.logSync.prepare(needed.getFirst());
                assertEquals(
                        logged.containsAll(needed) ? needed : List.of(), volume.sync(needed.getFirst()), "" + logged);
            }
            for (long unknown : List.of(0L, Volume.zxid(1, 4), Volume.zxid(2, 0), Volume.zxid(3, 1)))
                assertEquals(List.of(), volume.sync(unknown));
            assertEquals(logged.equals(HISTORY), volume.database.leaderSnapshot.canSkip(), "" + logged);
            volume.apply(volume.create("/unlogged", 0));
            assertFalse(volume.database.leaderSnapshot.canSkip());
        }
    }

    @Test
    void aProposalThatWasNeverCommittedIsAGap() throws IOException {
        Volume volume = new Volume(directory);
        long committed = volume.commit("/a");
        long discarded = volume.log(volume.create("/x", 0)).zxid;
        volume.lastZxid = Volume.zxid(2, 0);
        List<Long> later = List.of(volume.commit("/b"), volume.commit("/c"));
        assertEquals(
                List.of(List.of(), List.of(), later),
                Stream.of(committed, discarded, later.getFirst())
                        .map(volume::sync)
                        .toList());
    }

    @ParameterizedTest
    @CsvSource({"snapshot, 4", "restart, 3", "supervisor, 2"})
    void onlyTheLogSinceTheDataWasReplacedIsTrusted(String event, int oldestCounter) throws Exception {
        Volume volume = new Volume(directory);
        for (String path : List.of("/a", "/b", "/c")) volume.commit(path);
        if (event.equals("supervisor")) volume.trustedFrom = Volume.zxid(1, 2);
        if (event.equals("snapshot")) volume.receiveSnapshot(volume.lastZxid);
        else volume.restart();
        for (String path : List.of("/d", "/e")) volume.commit(path);
        assertEquals(List.of(), volume.sync(Volume.zxid(1, oldestCounter - 1)));
        assertEquals(
                6 - oldestCounter, volume.sync(Volume.zxid(1, oldestCounter)).size());
    }

    @ParameterizedTest
    @ValueSource(strings = {"log", "snapshot", "newer snapshot", "unreadable", "ephemeral"})
    void aLeaderWritesItsSnapshotIfARestartWouldLoadOtherData(String damage) throws Exception {
        Volume volume = new Volume(directory).write(HISTORY, List.of());
        switch (damage) {
            case "log" -> volume.files.getSnapshotLogs(0)[0].delete();
            case "snapshot" -> volume.files.findMostRecentSnapshot().delete();
            case "newer snapshot" ->
                new FileTxnSnapLog(volume.directory, volume.directory)
                        .save(volume.database.getDataTree(), volume.database.getSessionWithTimeOuts(), false);
            case "unreadable" -> volume.onLogRead = () -> List.of().getFirst();
            default ->
                volume.database.getDataTree().createNode("/lock", null, ZooDefs.Ids.OPEN_ACL_UNSAFE, 7, -1, 1, 0);
        }
        assertFalse(volume.database.leaderSnapshot.canSkip());
        assertEquals(
                Set.of("log", "unreadable").contains(damage),
                volume.sync(HISTORY.getFirst()).isEmpty());
        volume.database.getSessionWithTimeOuts().put(7L, 1_000);
        assertEquals(damage.equals("ephemeral"), volume.database.leaderSnapshot.canSkip());
    }

    @Test
    void aLongLogIsCheckedWhileTheLeaderTakesWrites() throws Exception {
        Volume volume = new Volume(directory);
        volume.shortLogCount = 0;
        volume.restart();
        volume.write(HISTORY, HISTORY).files.getSnapshotLogs(0)[3].delete();
        CountDownLatch isReading = new CountDownLatch(1), isWritten = new CountDownLatch(1);
        volume.onLogRead = Executors.callable(() -> {
            isReading.countDown();
            assertDoesNotThrow(() -> isWritten.await());
        });
        assertTrue(volume.database.leaderSnapshot.canSkip());
        isReading.await();
        volume.commit("/meanwhile");
        isWritten.countDown();
        while (volume.database.getTxnCount() != Integer.MAX_VALUE) Thread.sleep(1);
        assertFalse(volume.database.leaderSnapshot.canSkip());
    }

    @Test
    void aSyncHoldsItsPartOfTheHeapUntilItsThreadEnds() throws Exception {
        Volume volume = new Volume(directory);
        long learnerZxid = volume.commit("/a");
        for (int index = 0; index < 20; index++) volume.apply(volume.log(volume.create("/" + index, 100_000)));
        Thread[] handler = new Thread[1];
        try (ExecutorService other = Executors.newSingleThreadExecutor(task -> handler[0] = new Thread(task))) {
            assertEquals(21, other.submit(() -> volume.sync(learnerZxid)).get().size());
            assertEquals(List.of(), volume.sync(learnerZxid));
        }
        handler[0].join();
        assertEquals(21, volume.sync(learnerZxid).size());
    }
}
