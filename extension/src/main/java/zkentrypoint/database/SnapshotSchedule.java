package zkentrypoint.database;

import java.util.function.IntSupplier;
import org.apache.zookeeper.server.util.ZxidUtils;

/**
 * Decides when the next snapshot is due, through the count and the size of the transactions that the database reports
 * to the SyncRequestProcessor. ZooKeeper counts both from 0 after each restart, so without the snapshots of new
 * leaders, a server that restarts often would never write one.
 *
 * <p>Threads: the thread that loads the database records what it replays. After that, the SyncRequestProcessor reads
 * and resets the fields, and so does the QuorumPeer during a sync or before it leads. The LogCheck thread may demand a
 * snapshot.
 */
final class SnapshotSchedule {
    /** What has been appended since the last snapshot of this JVM. */
    interface Log {
        int countAppended();

        long measureAppended();

        long getDataTreeLastProcessedZxid();

        boolean putsOffSnapshot(long logCount, long logBytes);
    }

    private final Log database;
    private final IntSupplier snapCount;
    /** The number of transactions that were replayed after the newest snapshot. */
    private volatile int replayedCount;
    /** The size of the logs that were begun after that snapshot and before this start. */
    private volatile long replayedBytes;
    /** Set if a leader that is already serving has found its log incomplete. */
    private volatile boolean isSnapshotDemanded;

    SnapshotSchedule(Log database, IntSupplier snapCount) {
        this.snapCount = snapCount;
        this.database = database;
    }

    void recordReplayedTransaction() {
        replayedCount++;
    }

    void recordReplayedBytes(long bytes) {
        replayedBytes = bytes;
    }

    void forgetReplay() {
        replayedCount = 0;
        replayedBytes = 0;
    }

    void demandSnapshot() {
        isSnapshotDemanded = true;
    }

    boolean isSnapshotDemanded() {
        return isSnapshotDemanded;
    }

    void recordSnapshot() {
        isSnapshotDemanded = false;
        forgetReplay();
    }

    long countSinceSnapshot() {
        return (long) replayedCount + database.countAppended();
    }

    boolean putsOffSnapshot() {
        return database.putsOffSnapshot(countSinceSnapshot(), getReportedBytes());
    }

    /** SyncRequestProcessor writes a snapshot when this count approaches snapCount. */
    int getReportedCount() {
        // A snapshot is due from half of snapCount. Without this allowance, it would often start in a rolling restart.
        int allowance = snapCount.getAsInt() / 2;
        if (isSnapshotDemanded && !isAtEpochStart()) return Integer.MAX_VALUE;
        int count = database.countAppended();
        if (!isAtEpochStart()) count += Math.max(0, replayedCount - allowance);
        return count > allowance && putsOffSnapshot() ? 0 : count;
    }

    /** The same for snapSizeLimitInKb, which keeps the logs from filling the volume. */
    long getReportedBytes() {
        return database.measureAppended() + (isAtEpochStart() ? 0 : replayedBytes);
    }

    /**
     * A snapshot must wait for the epoch's first transaction. One that is named after the start of an epoch looks like a
     * leader's.
     */
    private boolean isAtEpochStart() {
        return ZxidUtils.getCounterFromZxid(database.getDataTreeLastProcessedZxid()) == 0;
    }
}
