package zkentrypoint.database;

import static org.junit.jupiter.api.Assertions.*;

import java.io.File;
import java.io.IOException;
import java.util.List;
import org.apache.zookeeper.server.Request;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class TruncationTest {
    @TempDir
    File directory;

    /** Takes the leader's request to truncate, and connects again. */
    private static Truncation reconnect(Volume volume, long keptZxid) {
        assertThrows(IOException.class, () -> volume.database.truncateLog(keptZxid));
        volume.database.truncation.recordDisconnect();
        return volume.database.truncation;
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 63, 10})
    void exactlyTheLaterTransactionsAreCutWhereverTheLogHasGaps(int endsOfFiles) throws Exception {
        for (int bits = 0; bits < 32; bits++) {
            for (long keptZxid : Volume.select(15)) {
                List<Long> logged = Volume.select(32 | bits);
                Volume volume = new Volume(directory).write(logged, Volume.select(endsOfFiles));
                reconnect(volume, keptZxid);
                assertEquals(logged, volume.listLogged());
                volume.receiveSnapshot(keptZxid);
                assertEquals(logged.stream().filter(zxid -> zxid <= keptZxid).toList(), volume.listLogged());
            }
        }
    }

    /** A step in capitals reaches the volume in a snapshot instead of the log. The history is kept up to "k". */
    @ParameterizedTest
    @CsvSource({"K x, k, k", "a K x, a k, a k", "k x Y z, k x y, k", "K X, k x, k"})
    void aCrashAtAnyStepLeavesAPrefixOfTheOldHistoryOrTheNewOne(String steps, String prefix, String kept)
            throws Exception {
        Volume volume = new Volume(directory);
        for (String name : steps.split(" ")) {
            Request request = volume.create("/" + name.toLowerCase(), 0);
            boolean isLogged = Character.isLowerCase(name.charAt(0));
            volume.apply(isLogged ? volume.log(request) : request);
            if (!isLogged) volume.saveSnapshot();
        }
        long keptZxid = Volume.zxid(1, kept.split(" ").length);
        Truncation truncation = reconnect(volume, keptZxid);
        volume.receiveSnapshot(keptZxid, kept.split(" "));
        assertEquals(prefix, volume.load());
        volume.saveSnapshot();
        assertEquals(prefix, volume.load());
        truncation.finish(() -> assertEquals(kept, volume.load(), "when the epoch is written"));
        volume.lastZxid = Volume.zxid(2, 0);
        volume.commit("/new");
        assertEquals(kept + " new", volume.load());
    }

    @ParameterizedTest
    @CsvSource({"no, 9, 2", "yes, 1, 1"})
    void keepsWhatIsCommittedOrOfTheLeadersOwnEpoch(String answer, long leaderEpoch, int questions) throws Exception {
        Volume volume = new Volume(directory);
        volume.supervise(answer);
        volume.leaderEpoch = leaderEpoch;
        long keptZxid = volume.commit("/a");
        volume.commit("/b");
        for (int attempt = 0; attempt < 2; attempt++)
            reconnect(volume, keptZxid).cutLog();
        assertEquals("a b", volume.load());
        assertEquals(questions, volume.questions.toString().lines().count());
    }

    @Test
    void getsOneAttemptWithTheSameLeader() throws IOException {
        Truncation truncation = reconnect(new Volume(directory), 0);
        assertThrows(IOException.class, truncation::acceptEpoch);
        truncation.recordDisconnect();
        assertFalse(truncation.needsSnapshot());
    }

    @Test
    void setsSnapshotsWithDiscardedWritesAsideOnlyWhenTheyAreNoLongerNeeded() throws IOException {
        Volume volume = new Volume(directory);
        for (long zxid : List.of(0x100000002L, 0x100000005L, 0x200000000L, 0x200000001L)) {
            volume.database.setlastProcessedZxid(zxid);
            volume.saveSnapshot();
        }
        File snapshots = volume.files.getSnapDir();
        reconnect(volume, 0x100000002L).finish(() -> assertTrue(new File(snapshots, "snapshot.100000005").exists()));
        assertArrayEquals(
                new String[] {"discarded.snapshot.100000005"}, snapshots.list((_, name) -> name.startsWith("d")));
    }
}
