package zkentrypoint.database;

import java.io.File;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.StandardCopyOption;
import java.util.function.BooleanSupplier;
import org.apache.zookeeper.server.persistence.FileTxnLog;
import org.apache.zookeeper.server.persistence.FileTxnSnapLog;
import org.apache.zookeeper.server.persistence.TxnLog.TxnIterator;
import org.apache.zookeeper.server.persistence.Util;
import org.apache.zookeeper.server.util.ZxidUtils;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Replaces ZooKeeper's TRUNC sync, which can keep what it should discard: it reloads a snapshot that has those
 * transactions (ZOOKEEPER-1558), and keeps one of them in a log that lacks the last one to keep (FileTxnLog.truncate).
 * The learner connects to the same leader again, and reports no data, so that it gets a snapshot. Each later step leaves
 * the volume with either the leader's data or a prefix of its old history that has all committed transactions.
 *
 * <p>Threads: the QuorumPeer calls it. On a leader, a LearnerHandler can call {@link #acceptEpoch}.
 */
public final class Truncation {
    private static final Logger LOG = LoggerFactory.getLogger(Truncation.class);
    /** The purge keeps the last files with this prefix (src/storage/data-files.ts). */
    private static final String DISCARDED_PREFIX = "discarded.";

    private enum State {
        NONE,
        REQUESTED,
        RECONNECTED
    }

    private final FileTxnSnapLog files;
    private volatile State state = State.NONE;
    private long lastKeptZxid;
    /** This server's last zxid when it last left a leader to wait for a commit. */
    private long waitingAtZxid = -1;

    Truncation(FileTxnSnapLog files) {
        this.files = files;
    }

    /**
     * Handles the leader's request to discard what follows {@code zxid}, and returns why this server leaves that leader.
     * {@code isAllowed} asks the supervisor.
     */
    String request(long zxid, long lastZxid, long leaderEpoch, BooleanSupplier isAllowed) {
        // A leader discards nothing of its own epoch, and may be counting on this server's acknowledgement of it.
        boolean mustWait = ZxidUtils.getEpochFromZxid(lastZxid) == leaderEpoch;
        // The supervisor keeps a copy for each question, and each copy displaces an older one.
        boolean isRetry = mustWait && lastZxid == waitingAtZxid;
        if (!isRetry && !isAllowed.getAsBoolean()) return "The leader lacks committed transactions of this server";
        if (mustWait) {
            waitingAtZxid = lastZxid;
            return "Leaving the leader until it has committed the transactions that this server has logged";
        }
        lastKeptZxid = zxid;
        state = State.REQUESTED;
        return "Connecting to the leader again, to get a snapshot instead of truncating the log";
    }

    /** Called whenever the server has left its leader. It gets one attempt, and otherwise keeps its data. */
    public void recordDisconnect() {
        state = state == State.REQUESTED ? State.RECONNECTED : State.NONE;
    }

    public boolean needsSnapshot() {
        return state == State.RECONNECTED;
    }

    /** A new leader must be told the real zxid, because it checks that no follower is ahead (Leader.waitForEpochAck). */
    public void acceptEpoch() throws IOException {
        if (needsSnapshot())
            throw new IOException("The leader has begun another epoch since it asked for a truncation");
        state = State.NONE;
    }

    /** Called when the leader's snapshot has arrived in memory, before anything new is logged. */
    void cutLog() throws IOException {
        if (!needsSnapshot()) return;
        files.rollLog();
        files.commit();
        File[] logs = files.getSnapshotLogs(lastKeptZxid);
        // The newest goes first, so that a crash leaves no gap.
        for (int index = logs.length - 1; index >= 0; index--) {
            File log = logs[index];
            if (Util.getZxidFromName(log.getName(), "log") <= lastKeptZxid) {
                cutLastLog(log);
                return;
            }
            Files.delete(log.toPath());
            flushDirectoryOf(log);
        }
    }

    private void cutLastLog(File log) throws IOException {
        long endZxid = -1;
        try (TxnIterator records = files.readTxnLog(lastKeptZxid, false)) {
            while (records.getHeader() != null && records.getHeader().getZxid() <= lastKeptZxid) {
                endZxid = Math.max(endZxid, records.getHeader().getZxid());
                if (!records.next()) return;
            }
        }
        if (endZxid < 0) return;
        try (FileTxnLog txnLog = new FileTxnLog(log.getParentFile());
                FileChannel file = FileChannel.open(log.toPath())) {
            txnLog.truncate(endZxid);
            file.force(true);
        }
    }

    /** Ends a sync. The leader's snapshot is on disk by now, and the leader has not been told yet. */
    public void finish(EpochWriter currentEpoch) throws IOException {
        boolean wasTruncated = needsSnapshot();
        state = State.NONE;
        // With the new epoch, this server could win an election, so it must no longer load a discarded snapshot.
        if (wasTruncated) setSnapshotsAside(files.getLastSnapshotInfo().zxid);
        currentEpoch.write();
        // Until the epoch is written, a start would drop the leader's snapshot, and might need one of these.
        if (wasTruncated) setSnapshotsAside(lastKeptZxid);
    }

    /** A snapshot at the start of an epoch stays, because that epoch has committed all of it. */
    private void setSnapshotsAside(long afterZxid) throws IOException {
        for (File file : files.findNRecentSnapshots(Integer.MAX_VALUE)) {
            long zxid = Util.getZxidFromName(file.getName(), "snapshot");
            boolean isFromLeader = zxid == files.getLastSnapshotInfo().zxid;
            if (zxid <= afterZxid || isFromLeader || ZxidUtils.getCounterFromZxid(zxid) == 0) continue;
            File target = new File(file.getParentFile(), DISCARDED_PREFIX + file.getName());
            flushDirectoryOf(file);
            Files.move(file.toPath(), target.toPath(), StandardCopyOption.ATOMIC_MOVE);
            flushDirectoryOf(file);
            LOG.warn(
                    "Renamed {} to {}, because it has transactions that the leader has discarded",
                    file,
                    target.getName());
        }
    }

    private static void flushDirectoryOf(File file) {
        try (FileChannel directory = FileChannel.open(file.getParentFile().toPath())) {
            directory.force(true);
        } catch (IOException error) {
            // Some network file systems do not support fsync on a directory.
            LOG.debug("The directory of {} cannot be flushed", file, error);
        }
    }

    public interface EpochWriter {
        void write() throws IOException;
    }
}
