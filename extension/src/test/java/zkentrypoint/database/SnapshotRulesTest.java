package zkentrypoint.database;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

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
        schedule.recordReplayedBytes(900);
        assertEquals(35, schedule.getReportedCount());
        assertEquals(900, schedule.getReportedBytes());
        lastZxid = EPOCH_2;
        assertEquals(5, schedule.getReportedCount());
        assertEquals(0, schedule.getReportedBytes());
    }

    @Test
    void aRecentSnapshotPutsOffTheNextUnlessTheLogHasAGap() {
        appended = 200;
        isRecent = true;
        assertEquals(0, schedule.getReportedCount());
        schedule.demandSnapshot();
        assertEquals(Integer.MAX_VALUE, schedule.getReportedCount());
        lastZxid = EPOCH_2;
        assertEquals(0, schedule.getReportedCount(), "no snapshot is named after the start of an epoch");
        schedule.recordSnapshot();
        isRecent = false;
        assertEquals(200, schedule.getReportedCount());
    }

    @Test
    void thePauseEndsWithItsTimeOrWhenTheLogOutgrowsTheTree() {
        SnapshotPace pace = new SnapshotPace(1, 1_000, 0.5);
        assertTrue(pace.isResting(20_999, 40) && pace.hasRoom(0, 499, 1_000));
        assertFalse(pace.isResting(21_000, 40));
        assertFalse(pace.hasRoom(0, 500, 1_000));
        assertFalse(pace.hasRoom(1, 0, 1_000));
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
