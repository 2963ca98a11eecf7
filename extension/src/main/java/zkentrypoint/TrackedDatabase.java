package zkentrypoint;

import java.io.File;
import java.io.IOException;
import java.util.Iterator;
import java.util.List;
import org.apache.jute.InputArchive;
import org.apache.jute.Record;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.server.DataTree;
import org.apache.zookeeper.server.DataTree.ProcessTxnResult;
import org.apache.zookeeper.server.Request;
import org.apache.zookeeper.server.SyncRequestProcessor;
import org.apache.zookeeper.server.persistence.FileTxnSnapLog;
import org.apache.zookeeper.server.persistence.SnapshotInfo;
import org.apache.zookeeper.server.persistence.TxnLog.TxnIterator;
import org.apache.zookeeper.server.persistence.Util;
import org.apache.zookeeper.server.quorum.CommitProcessor;
import org.apache.zookeeper.server.quorum.Leader.Proposal;
import org.apache.zookeeper.server.quorum.QuorumPeer;
import org.apache.zookeeper.server.util.ZxidUtils;
import org.apache.zookeeper.txn.TxnDigest;
import org.apache.zookeeper.txn.TxnHeader;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A database that records which transactions it has applied and logged. {@link LogSync}, {@link LeaderSnapshot} and
 * {@link SnapshotSchedule} decide from these records. docs/design/extension.md explains why they are sufficient.
 *
 * <p>Threads: the main thread loads it at startup. The QuorumPeer reloads, syncs and fast-forwards it while the server
 * does not serve. While it serves, the SyncRequestProcessor appends, the CommitProcessor applies, and LearnerHandlers
 * read. Any thread that shuts the server down fast-forwards it too, such as the PrepRequestProcessor when the zxids of
 * an epoch run out. The lock order is ZKDatabase.logLock, then {@link #appendLock}.
 */
final class TrackedDatabase extends BoundedDatabase {
  private static final Logger LOG = LoggerFactory.getLogger(TrackedDatabase.class);
  /** ZooKeeper pads each log file, so this much of it may be empty. */
  static final long LOG_PADDING_BYTES = 64 << 20;
  /** Set if the user has chosen a snapshotSizeFactor, or if this version needs the -1 in zoo.cfg even with LogSync. */
  private static final boolean KEEPS_SIZE_FACTOR = Boolean.getBoolean("zkentrypoint.keepSizeFactor");
  /** Before 3.9.4, a learner leaves what it applies during a sync out of the commit log (ZOOKEEPER-4925). */
  private static final boolean SYNC_SKIPS_COMMIT_LOG = IS_BEFORE_3_9_4;
  private static final int THREAD_WAIT_TICKS = 5;

  final AppliedTransactions applied = new AppliedTransactions();
  final TrustedRange trustedRange = new TrustedRange();
  final SnapshotSchedule schedule = new SnapshotSchedule(this);
  final LogSync logSync = new LogSync(this);
  final LeaderSnapshot leaderSnapshot;
  final Truncation truncation;
  private final QuorumPeer peer;
  /** The QuorumPeer replaces it when it clears the database. */
  private volatile LoggedTransactions logged = new LoggedTransactions();
  /** The CommitProcessor sets it, and the QuorumPeer clears it before an election. */
  private volatile Thread commitThread;
  /** This server's last zxid when it last left a leader to wait for a commit. Only the QuorumPeer uses it. */
  private long waitingAtZxid = -1;
  /**
   * Keeps a reader from listing a log file that has no header yet, which FileTxnIterator would delete. A sync takes it
   * while it holds logLock, so its holder must not wait for that.
   */
  private final Object appendLock = new Object();

  TrackedDatabase(FileTxnSnapLog files, QuorumPeer peer) {
    super(files);
    this.peer = peer;
    leaderSnapshot = new LeaderSnapshot(this, files, peer);
    truncation = new Truncation(files);
    if (!KEEPS_SIZE_FACTOR) setSnapshotSizeFactor(DEFAULT_SNAPSHOT_SIZE_FACTOR);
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
    long zxid = loadAndConfirmFallback();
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

  /** ZooKeeper silently loads an older snapshot if it cannot read the newest (FileSnap.deserialize). */
  private long loadAndConfirmFallback() throws IOException {
    SnapshotInfo previous = snapLog.getLastSnapshotInfo();
    long newestZxid = Math.max(findNewestSnapshotZxid(), previous == null ? -1 : previous.zxid);
    try {
      return super.loadDataBase();
    } finally {
      // A gap can also make the replay fail, with an error that does not name the snapshot.
      SnapshotInfo loaded = snapLog.getLastSnapshotInfo();
      if (loaded != null && loaded.zxid < newestZxid) Supervisor.confirmFallback(loaded.zxid);
    }
  }

  /**
   * Skips a file that is truncated or gone, because the supervisor has checked for those at startup. One that it has
   * hidden counts, so that the digests of the logs before it are checked before the server votes.
   */
  private long findNewestSnapshotZxid() throws IOException {
    File newest = snapLog.findMostRecentSnapshot();
    for (File file : snapLog.findNRecentSnapshots(Integer.MAX_VALUE)) {
      if (file.equals(newest) || file.getName().contains(".corrupt")) {
        return Util.getZxidFromName(file.getName(), "snapshot");
      }
    }
    return -1;
  }

  private long measureLogsAfter(long zxid) {
    long bytes = 0;
    for (File log : snapLog.getSnapshotLogs(zxid)) {
      if (Util.getZxidFromName(log.getName(), "log") > zxid) bytes += log.length();
    }
    return bytes;
  }

  /** Changes nothing. After each of the exceptions, the server leaves its leader. */
  @Override
  public boolean truncateLog(long zxid) throws IOException {
    long lastZxid = getDataTreeLastProcessedZxid();
    // A leader discards nothing of its own epoch, and may be counting on this server's acknowledgement of it.
    boolean mustWait = ZxidUtils.getEpochFromZxid(lastZxid) == peer.getAcceptedEpoch();
    // The supervisor keeps a copy for each question, and each copy displaces an older one.
    boolean isRetry = mustWait && lastZxid == waitingAtZxid;
    if (!isRetry && !Supervisor.allowsTruncation(zxid, peer)) {
      throw new IOException("The leader lacks committed transactions of this server");
    }
    if (mustWait) {
      waitingAtZxid = lastZxid;
      throw new IOException("Leaving the leader until it has committed the transactions that this server has logged");
    }
    truncation.request(zxid);
    throw new IOException("Connecting to the leader again, to get a snapshot instead of truncating the log");
  }

  @Override
  public void deserializeSnapshot(InputArchive snapshot) throws IOException {
    if (!Supervisor.allowsSnapshot(peer)) throw new IOException("The data of the sender is known to be wrong");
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
    if (Thread.currentThread() instanceof CommitProcessor) commitThread = Thread.currentThread();
    if (peer.getZabState() == QuorumPeer.ZabState.BROADCAST) Supervisor.recordCommitted(zxid);
    ProcessTxnResult result = super.processTxn(header, txn, digest);
    // A transaction that throws stays unapplied, so that fastForwardDataBase tries it again.
    recordApplied(zxid);
    boolean isSyncing = Thread.currentThread() == peer;
    if (SYNC_SKIPS_COMMIT_LOG && isSyncing) {
      // As the leader, this server would otherwise skip the transaction in a DIFF, or make a learner truncate it.
      addCommittedProposal(new Request(header.getClientId(), header.getCxid(), header.getType(), header, txn, zxid));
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

  /**
   * Applies what is logged but not committed, before an election. ZooKeeper's method reads the whole newest log file to
   * find that (FileTxnSnapLog.fastForwardFromEdits).
   */
  @Override
  public long fastForwardDataBase() throws IOException {
    boolean knowsUnapplied = isInitialized() && waitForCommitThread();
    if (!knowsUnapplied) {
      SnapshotThread.waitForEnd(peer);
      return super.fastForwardDataBase();
    }
    List<Request> requests;
    synchronized (appendLock) {
      // This server may vote only with what it has on disk.
      if (logged.hasUnapplied()) commit();
      requests = logged.listUnapplied();
    }
    if (!requests.isEmpty()) SnapshotThread.waitForEnd(peer);
    for (Request request : requests) {
      if (request.getHdr().getZxid() > getDataTreeLastProcessedZxid()) applyLogged(request);
    }
    logged.forgetUpTo(getDataTreeLastProcessedZxid());
    return getDataTreeLastProcessedZxid();
  }

  private void applyLogged(Request request) throws IOException {
    try {
      snapLog.processTransaction(request.getHdr(), dataTree, sessionsWithTimeouts, request.getTxn());
    } catch (KeeperException error) {
      throw new IOException(error);
    }
    compareDigest(request.getHdr(), request.getTxn(), request.getTxnDigest());
    addCommittedProposal(request);
  }

  /**
   * CommitProcessor.shutdown does not wait for its thread, which may still be applying a transaction. Returns false if
   * that thread hangs.
   */
  private boolean waitForCommitThread() {
    Thread thread = commitThread;
    if (thread == null) return true;
    commitThread = null;
    try {
      // A pause of this JVM uses up only one of the waits.
      for (int tick = 0; tick < THREAD_WAIT_TICKS; tick++) {
        thread.join(peer.getTickTime());
      }
      if (thread.isAlive()) LOG.warn("The thread {} has not ended", thread.getName());
      return !thread.isAlive();
    } catch (InterruptedException error) {
      Thread.currentThread().interrupt();
      return false;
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
    return KEEPS_SIZE_FACTOR ? limit : Math.max(limit, 5 * LOG_PADDING_BYTES);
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
  int countAppended() {
    return super.getTxnCount();
  }

  /** The size of those transactions. */
  long measureAppended() {
    return super.getTxnSize();
  }

  /** The SyncRequestProcessor calls this when it begins a snapshot. */
  @Override
  public void rollLog() throws IOException {
    super.rollLog();
    schedule.recordSnapshot();
  }
}
