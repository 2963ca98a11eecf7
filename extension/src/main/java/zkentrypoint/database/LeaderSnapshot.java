package zkentrypoint.database;

import java.io.File;
import java.io.IOException;
import org.apache.zookeeper.server.persistence.FileTxnSnapLog;
import org.apache.zookeeper.server.persistence.SnapshotInfo;
import org.apache.zookeeper.server.persistence.TxnLog.TxnIterator;
import org.apache.zookeeper.server.persistence.Util;
import org.apache.zookeeper.server.quorum.QuorumPeer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import zkentrypoint.support.Daemons;

/**
 * Decides whether a new leader can skip the snapshot that ZooKeeper writes before it serves.
 *
 * <p>Threads: the QuorumPeer calls it. A long log is then read in the thread LogCheck. It has no mutable state.
 */
public final class LeaderSnapshot {
    private static final Logger LOG = LoggerFactory.getLogger(LeaderSnapshot.class);

    private final TrackedDatabase database;
    private final FileTxnSnapLog files;
    private final QuorumPeer peer;

    LeaderSnapshot(TrackedDatabase database, FileTxnSnapLog files, QuorumPeer peer) {
        this.database = database;
        this.files = files;
        this.peer = peer;
    }

    /** Checks whether a restart would rebuild the current data from the newest snapshot and the log. */
    public boolean canSkip() {
        if (!database.isInitialized() || database.schedule.isSnapshotDemanded()) return false;
        if (database.getDataTree().cachedApproximateDataSize()
                < database.settings.limits().smallDataBytes()) return false;
        // A new leader deletes ephemeral znodes that have no session. No transaction records that, only its snapshot.
        if (!database.getSessionWithTimeOuts().keySet().containsAll(database.getSessions())) return false;
        try {
            // The newest snapshot must be one that this JVM has loaded or written completely.
            SnapshotInfo snapshot = files.getLastSnapshotInfo();
            File file = files.findMostRecentSnapshot();
            if (snapshot == null || file == null) return false;
            if (Util.getZxidFromName(file.getName(), "snapshot") != snapshot.zxid) return false;
            if (isLogMuchLarger(snapshot, file) || !checkLogAfter(snapshot)) return false;
            LOG.info(
                    "Leading without a new snapshot, because {} and the transaction log have all the data",
                    file.getName());
            return true;
        } catch (IOException | RuntimeException error) {
            LOG.warn("The transaction log cannot be read", error);
            return false;
        }
    }

    /** Writing a snapshot is quicker than checking a log that is much larger. */
    private boolean isLogMuchLarger(SnapshotInfo snapshot, File snapshotFile) {
        long logBytes = 0;
        for (File log : files.getSnapshotLogs(snapshot.zxid)) {
            logBytes += Math.max(0, log.length() - TrackedDatabase.LOG_PADDING_BYTES);
        }
        return logBytes > snapshotFile.length() + TrackedDatabase.LOG_PADDING_BYTES;
    }

    /** Returns false if the log has a gap. For a long log, the record in memory decides, and the files are read later. */
    private boolean checkLogAfter(SnapshotInfo snapshot) throws IOException {
        long endZxid = database.applied.getLastZxid();
        boolean isLong = database.schedule.countSinceSnapshot()
                >= database.settings.limits().shortLogCount();
        if (isLong && database.getLogged().covers(snapshot.zxid, endZxid, database.applied.predecessors)) {
            Daemons.start("LogCheck", () -> checkWhileServing(snapshot, endZxid));
            return true;
        }
        return isLoggedBetween(snapshot.zxid, endZxid);
    }

    /** Finds log files that were deleted or damaged after this JVM had written them. */
    private void checkWhileServing(SnapshotInfo snapshot, long endZxid) {
        try {
            Thread.sleep(peer.getTickTime());
            if (isLoggedBetween(snapshot.zxid, endZxid)) return;
        } catch (IOException | InterruptedException | RuntimeException error) {
            LOG.warn("The transaction log cannot be read", error);
        }
        boolean isStillNewest = files.getLastSnapshotInfo() == snapshot;
        if (isStillNewest) database.schedule.demandSnapshot();
    }

    /** Checks whether the log files have every transaction that was applied after {@code zxid}, up to the end. */
    private boolean isLoggedBetween(long zxid, long endZxid) throws IOException {
        if (zxid == endZxid) return true;
        TxnIterator records = database.openLog(zxid + 1);
        ContinuousLog.Limit limit = () -> endZxid;
        try (ContinuousLog log = new ContinuousLog(records, database.applied.predecessors, limit)) {
            ContinuousLog.skipTo(records, zxid + 1);
            if (!log.follows(zxid)) return false;
            while (log.getHeader().getZxid() != endZxid) {
                if (!log.next()) return false;
            }
            return true;
        }
    }
}
