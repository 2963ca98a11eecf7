package zkentrypoint.database;

import java.io.File;
import java.io.IOException;
import java.util.Iterator;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.apache.jute.InputArchive;
import org.apache.jute.Record;
import org.apache.zookeeper.server.DataTree;
import org.apache.zookeeper.server.DataTree.ProcessTxnResult;
import org.apache.zookeeper.server.Request;
import org.apache.zookeeper.server.SyncRequestProcessor;
import org.apache.zookeeper.server.persistence.FileTxnSnapLog;
import org.apache.zookeeper.server.persistence.SnapshotInfo;
import org.apache.zookeeper.server.persistence.TxnLog.TxnIterator;
import org.apache.zookeeper.server.persistence.Util;
import org.apache.zookeeper.server.quorum.Leader.Proposal;
import org.apache.zookeeper.server.quorum.QuorumPeer;
import org.apache.zookeeper.txn.TxnDigest;
import org.apache.zookeeper.txn.TxnHeader;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import zkentrypoint.heap.Heap;
import zkentrypoint.support.Supervisor;

/**
 * A database that records which transactions it has applied and logged. {@link LogSync}, {@link LeaderSnapshot} and
 * {@link SnapshotSchedule} decide from these records. docs/design/extension.md explains why they are sufficient.
 *
 * <p>Threads: the main thread loads it at startup. The QuorumPeer reloads, syncs and fast-forwards it while the server
 * does not serve. While it serves, the SyncRequestProcessor appends, the CommitProcessor applies, and LearnerHandlers
 * read. The lock order is ZKDatabase.logLock, then {@link #appendLock}.
 */
public final class TrackedDatabase extends BoundedDatabase implements SnapshotSchedule.Log {
    private static final Logger LOG = LoggerFactory.getLogger(TrackedDatabase.class);
    /** ZooKeeper pads each log file, so this much of it may be empty. */
    static final long LOG_PADDING_BYTES = 64 << 20;
    /** Before 3.9.4, a learner leaves what it applies during a sync out of the commit log (ZOOKEEPER-4925). */
    private static final boolean SYNC_SKIPS_COMMIT_LOG = IS_BEFORE_3_9_4;

    final AppliedTransactions applied = new AppliedTransactions();
    final TrustedRange trustedRange;
    final DatabaseSettings settings;
    final SnapshotSchedule schedule = new SnapshotSchedule(this, SyncRequestProcessor::getSnapCount);
    public final LogSync logSync = new LogSync(this);
    public final LeaderSnapshot leaderSnapshot;
    public final Truncation truncation;
    private final FastForward fastForward;
    private final QuorumPeer peer;
    private final Supervisor supervisor;
    /** The QuorumPeer replaces it when it clears the database. */
    private volatile LoggedTransactions logged = new LoggedTransactions();
    /**
     * Keeps a reader from listing a log file that has no header yet, which FileTxnIterator would delete. A sync takes it
     * while it holds logLock, so its holder must not wait for that.
     */
    private final Object appendLock = new Object();

    /** {@code beforeWait} runs before a shutdown of the server waits for a snapshot in progress. */
    public TrackedDatabase(
            FileTxnSnapLog files,
            DatabaseSettings settings,
            Heap heap,
            QuorumPeer peer,
            Supervisor supervisor,
            Runnable beforeWait) {
        super(files, settings, heap);
        this.settings = settings;
        this.supervisor = supervisor;
        trustedRange = new TrustedRange(settings.logTrustedFrom());
        this.peer = peer;
        leaderSnapshot = new LeaderSnapshot(this, files, peer);
        fastForward = new FastForward(this, files, peer, beforeWait);
        truncation = new Truncation(files);
        if (!settings.keepsSizeFactor()) setSnapshotSizeFactor(DEFAULT_SNAPSHOT_SIZE_FACTOR);
        LOG.info("The zk-entrypoint extension is active");
    }

    @Override
    public DataTree createDataTree() {
        return new PacedTree();
    }

    PacedTree getPacedTree() {
        return (PacedTree) dataTree;
    }

    LoggedTransactions getLogged() {
        return logged;
    }

    // Loading and replacing the data

    @Override
    public long loadDataBase() throws IOException {
        long zxid = SnapshotFallback.load(snapLog, super::loadDataBase, supervisor::confirmFallback);
        applied.recordLoad(zxid);
        getPacedTree().reportLostAcls();
        trustedRange.recordLoad(zxid);
        SnapshotInfo snapshot = snapLog.getLastSnapshotInfo();
        if (snapshot == null) {
            // Even a DIFF sync then does not log (ZooKeeperServer.shouldForceWriteInitialSnapshotAfterLeaderElection).
            trustedRange.clear();
        } else {
            schedule.recordReplayedBytes(measureLogsAfter(snapshot.zxid));
        }
        return zxid;
    }

    private long measureLogsAfter(long zxid) {
        long bytes = 0;
        for (File log : snapLog.getSnapshotLogs(zxid)) {
            if (Util.getZxidFromName(log.getName(), "log") > zxid) bytes += log.length();
        }
        return bytes;
    }

    /** Changes nothing. After the exception, the server leaves its leader. */
    @Override
    public boolean truncateLog(long zxid) throws IOException {
        BooleanSupplier isAllowed = () -> supervisor.allowsTruncation(zxid, peer);
        throw new IOException(
                truncation.request(zxid, getDataTreeLastProcessedZxid(), peer.getAcceptedEpoch(), isAllowed));
    }

    @Override
    public void deserializeSnapshot(InputArchive snapshot) throws IOException {
        if (!supervisor.allowsSnapshot(peer)) throw new IOException("The data of the sender is known to be wrong");
        super.deserializeSnapshot(snapshot);
        truncation.cutLog();
    }

    /** Every SNAP sync starts here. It applies transactions without logging them (Learner.syncWithLeader). */
    @Override
    public void clear() {
        trustedRange.clear();
        applied.clear();
        logged = new LoggedTransactions();
        schedule.forgetReplay();
        super.clear();
    }

    /** A SNAP sync tells the zxid of the received snapshot here. */
    @Override
    public void setlastProcessedZxid(long zxid) {
        applied.startAtSnapshot(zxid);
        super.setlastProcessedZxid(zxid);
    }

    // Applying transactions

    /** Called for each transaction that is applied, unless it is replayed from the log. */
    @Override
    public ProcessTxnResult processTxn(TxnHeader header, Record txn, TxnDigest digest) {
        long zxid = header.getZxid();
        fastForward.recordApplyingThread();
        if (peer.getZabState() == QuorumPeer.ZabState.BROADCAST) supervisor.recordCommitted(zxid);
        ProcessTxnResult result = super.processTxn(header, txn, digest);
        // A transaction that throws stays unapplied, so that fastForwardDataBase tries it again.
        recordApplied(zxid);
        boolean isSyncing = Thread.currentThread() == peer;
        if (SYNC_SKIPS_COMMIT_LOG && isSyncing) {
            // As the leader, this server would otherwise skip the transaction in a DIFF, or make a learner truncate it.
            addCommittedProposal(
                    new Request(header.getClientId(), header.getCxid(), header.getType(), header, txn, zxid));
        }
        return result;
    }

    /** Called for each transaction that is replayed or applied. */
    @Override
    public void addCommittedProposal(Request request) {
        // Before 3.9.4, an observer passes 0 or -1. That breaks its syncs if it becomes a voter and then the leader.
        if (request.getHdr() != null) request.zxid = request.getHdr().getZxid();
        if (isInitialized()) {
            trustedRange.recordCommit(request.zxid);
        } else {
            recordReplayed(request.zxid);
        }
        recordApplied(request.zxid);
        super.addCommittedProposal(request);
    }

    private void recordReplayed(long zxid) {
        SnapshotInfo snapshot = snapLog.getLastSnapshotInfo();
        if (snapshot != null) applied.startAtSnapshot(snapshot.zxid);
        schedule.recordReplayedTransaction();
        logged.add(zxid);
    }

    private void recordApplied(long zxid) {
        boolean isNew = applied.add(zxid);
        if (isNew) logged.forgetUpTo(zxid);
    }

    @Override
    public long fastForwardDataBase() throws IOException {
        return fastForward.run(super::fastForwardDataBase);
    }

    /** Flushes and lists them, because this server may vote only with what it has on disk. */
    List<Request> flushUnapplied() throws IOException {
        synchronized (appendLock) {
            if (logged.hasUnapplied()) commit();
            return logged.listUnapplied();
        }
    }

    // Writing and reading the log

    @Override
    public boolean append(Request request) throws IOException {
        synchronized (appendLock) {
            if (!super.append(request)) return false;
            long zxid = request.getHdr().getZxid();
            logged.add(zxid);
            if (zxid > applied.getLastZxid()) logged.addUnapplied(request);
            // A reader can only start at the beginning of a file, so the files stay short while a snapshot is put off.
            boolean isFileFull = countAppended() % Math.max(1, SyncRequestProcessor.getSnapCount()) == 0;
            if (isFileFull && schedule.putsOffSnapshot()) {
                LOG.info("Putting off the snapshot, because the last one is recent");
                snapLog.rollLog();
            }
            return true;
        }
    }

    /**
     * Opens the log at the start of the file that may contain {@code zxid}. The caller skips from there, because that
     * would block appends for too long.
     */
    TxnIterator openLog(long zxid) throws IOException {
        synchronized (appendLock) {
            return snapLog.readTxnLog(zxid, false);
        }
    }

    /** ZooKeeper compares this limit with the size of the files, which includes their padding. */
    @Override
    public long calculateTxnLogSizeLimit() {
        long limit = super.calculateTxnLogSizeLimit();
        return settings.keepsSizeFactor() ? limit : Math.max(limit, 5 * LOG_PADDING_BYTES);
    }

    @Override
    public Iterator<Proposal> getProposalsFromTxnLog(long learnerZxid, long sizeLimit) {
        return logSync.takeDiff(learnerZxid, sizeLimit);
    }

    // What the SyncRequestProcessor asks before it writes a snapshot

    @Override
    public int getTxnCount() {
        return schedule.getReportedCount();
    }

    @Override
    public long getTxnSize() {
        return schedule.getReportedBytes();
    }

    /** ZooKeeper's own count of the transactions that this JVM has appended since its last snapshot. */
    @Override
    public int countAppended() {
        return super.getTxnCount();
    }

    /** The size of those transactions. */
    @Override
    public long measureAppended() {
        return super.getTxnSize();
    }

    @Override
    public boolean putsOffSnapshot(long logCount, long logBytes) {
        return settings.pacesSnapshots() && getPacedTree().putsOffSnapshot(logCount, logBytes, settings.limits());
    }

    /** The SyncRequestProcessor calls this when it begins a snapshot. */
    @Override
    public void rollLog() throws IOException {
        super.rollLog();
        schedule.recordSnapshot();
    }
}
