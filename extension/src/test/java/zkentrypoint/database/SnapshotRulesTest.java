package zkentrypoint.database;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class SnapshotRulesTest implements SnapshotSchedule.Log {
    private static final long EPOCH_1 = 1L << 32;
    private static final long EPOCH_2 = 2L << 32;

    private final SnapshotSchedule schedule = new SnapshotSchedule(this, () -> 100);
    private int appended;
    private long lastZxid = EPOCH_1 + 1;
    private boolean isRecent;

    @Test
    void replayedTransactionsCountBeyondAnAllowanceButNotAtTheStartOfAnEpoch() {
        for (int count = 0; count < 80; count++) schedule.recordReplayedTransaction();
        appended = 5;
        assertEquals(35, schedule.getReportedCount());
        lastZxid = EPOCH_2;
        assertEquals(5, schedule.getReportedCount());
    }

    @Test
    void aRecentSnapshotPutsOffTheNextUnlessTheLogHasAGap() {
        appended = 200;
        isRecent = true;
        assertEquals(0, schedule.getReportedCount());
        schedule.demandSnapshot();
        assertEquals(Integer.MAX_VALUE, schedule.getReportedCount());
        schedule.recordSnapshot();
        isRecent = false;
        assertEquals(200, schedule.getReportedCount());
    }

    @Test
    void thePauseEndsWithItsTimeOrWhenTheLogOutgrowsTheTree() {
        SnapshotPace pace = SnapshotPace.after(1, 1_000, 40, 0.5);
        assertTrue(pace.putsOffSnapshot(20_999, 0, 499, 1_000));
        assertFalse(pace.putsOffSnapshot(21_000, 0, 0, 1_000));
        assertFalse(pace.putsOffSnapshot(1_000, 0, 500, 1_000));
        assertFalse(pace.putsOffSnapshot(1_000, 1, 0, 1_000));
    }

    @Test
    void aLeaderSkipsItsSnapshotOnlyIfTheLogHasAllThatWasApplied() {
        AppliedTransactions applied = new AppliedTransactions();
        applied.startAtSnapshot(EPOCH_1 + 1);
        LongStream.of(EPOCH_1 + 2, EPOCH_1 + 3, EPOCH_2 + 1, EPOCH_2 + 2).forEach(applied::add);
        assertTrue(covers(applied, EPOCH_1 + 2, EPOCH_1 + 3, EPOCH_2 + 1, EPOCH_2 + 2));
        assertFalse(covers(applied, EPOCH_1 + 3, EPOCH_2 + 1, EPOCH_2 + 2), "its beginning is missing");
        assertFalse(covers(applied, EPOCH_1 + 2, EPOCH_2 + 1, EPOCH_2 + 2), "the end of an epoch is missing");
        assertFalse(covers(applied, EPOCH_1 + 2, EPOCH_1 + 3, EPOCH_2 + 1), "its end is missing");
    }

    private static boolean covers(AppliedTransactions applied, long... loggedZxids) {
        LoggedTransactions logged = new LoggedTransactions();
        LongStream.of(loggedZxids).forEach(logged::add);
        return logged.covers(EPOCH_1 + 1, applied.getLastZxid(), applied.predecessors);
    }

    @Override
    public int countAppended() {
        return appended;
    }

    @Override
    public long measureAppended() {
        return 0;
    }

    @Override
    public long getDataTreeLastProcessedZxid() {
        return lastZxid;
    }

    @Override
    public boolean putsOffSnapshot(long logCount, long logBytes) {
        return isRecent;
    }
}
