package zkentrypoint;

import java.io.File;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;
import org.apache.jute.InputArchive;
import org.apache.jute.Record;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.server.DataTree;
import org.apache.zookeeper.server.DataTree.ProcessTxnResult;
import org.apache.zookeeper.server.Request;
import org.apache.zookeeper.server.SyncRequestProcessor;
import org.apache.zookeeper.server.TxnLogProposalIterator;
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
 * A database that remembers the order in which it applied transactions, and can therefore tell whether its transaction log has
 * a gap. docs/design/extension.md explains why these rules are sufficient.
 */
final class TrackedDatabase extends BoundedDatabase {
  private static final Logger LOG = LoggerFactory.getLogger(TrackedDatabase.class);
  private static final long UNKNOWN = -1;
  private static final long NOTHING = Long.MAX_VALUE;
  /** Set if the user has chosen a snapshotSizeFactor, or if this ZooKeeper version needs the -1 in zoo.cfg even with this class. */
  private static final boolean KEEPS_SIZE_FACTOR = Boolean.getBoolean("zkentrypoint.keepSizeFactor");
  /** With less data, a leader still writes its snapshot, which is quicker than checking the log. Tests set this to 0. */
  private static final long SMALL_DATA_BYTES = Long.getLong("zkentrypoint.smallDataBytes", 1 << 20);
  /** ZooKeeper pads each log file, so this much of it may be empty. */
  private static final long PADDING_BYTES = 64 << 20;
  /** A DIFF of this size is quick, however small the snapshot would be. */
  private static final long SMALL_DIFF_BYTES = 8 << 20;
  /** A new leader reads up to this many transactions before it serves, and a longer log afterwards. Tests set this to 0. */
  private static final long SHORT_LOG_COUNT = Long.getLong("zkentrypoint.shortLogCount", 5_000);
  /** Before 3.9.4, a learner leaves the transactions that it applies during a sync out of the commit log (ZOOKEEPER-4925). */
  private static final boolean SYNC_SKIPS_COMMIT_LOG = IS_BEFORE_3_9_4;

  /** The oldest zxid from which a learner may be synced from the log. The supervisor passes the first value. */
  private volatile long trustedFrom = Long.getLong("zkentrypoint.logTrustedFrom", UNKNOWN);
  /** The zxid of the last transaction that was applied, or of the snapshot if none was applied since. */
  private volatile long lastApplied = UNKNOWN;
  /** Maps the first transaction of each epoch to the zxid that was applied before it. */
  private final Map<Long, Long> predecessors = new ConcurrentHashMap<>();
  /** The number of transactions that were replayed after the newest snapshot. */
  private volatile int replayedCount;
  /** The size of the logs that were begun after that snapshot and before this start. */
  private volatile long replayedBytes;
  private volatile LoggedTransactions logged = new LoggedTransactions();
  private volatile Thread commitThread;
  /** Set if a leader that is already serving has found its log incomplete. */
  private volatile boolean needsSnapshot;
  /**
   * Keeps a reader from listing a log file that has no header yet, which FileTxnIterator would delete. A sync takes it while it holds
   * logLock, so its holder must not wait for that.
   */
  private final Object appendLock = new Object();
  private final ThreadLocal<Iterator<Proposal>> preparedDiff = new ThreadLocal<>();

  private final QuorumPeer peer;

  TrackedDatabase(FileTxnSnapLog files, QuorumPeer peer) {
    super(files);
    this.peer = peer;
    if (!KEEPS_SIZE_FACTOR) setSnapshotSizeFactor(DEFAULT_SNAPSHOT_SIZE_FACTOR);
    LOG.info("The zk-entrypoint extension is active");
  }

  @Override
  public DataTree createDataTree() {
    return new PacedTree();
  }

  @Override
  long estimateTreeBytes() {
    return ((PacedTree) dataTree).estimateBytes();
  }

  /** After the exception, ZooKeeper begins a new election. */
  @Override
  public boolean truncateLog(long zxid) throws IOException {
    if (!Supervisor.allowsTruncation(zxid, peer)) throw new IOException("The leader lacks committed transactions of this server");
    return super.truncateLog(zxid);
  }

  @Override
  public void deserializeSnapshot(InputArchive snapshot) throws IOException {
    if (!Supervisor.allowsSnapshot(peer)) throw new IOException("The data of the sender is known to be wrong");
    super.deserializeSnapshot(snapshot);
  }

  /** Every SNAP and TRUNC sync starts here. Both apply transactions without logging them (Learner.syncWithLeader). */
  @Override
  public void clear() {
    trustedFrom = NOTHING;
    lastApplied = UNKNOWN;
    predecessors.clear();
    logged = new LoggedTransactions();
    replayedCount = 0;
    replayedBytes = 0;
    super.clear();
  }

  @Override
  public long loadDataBase() throws IOException {
    long zxid = super.loadDataBase();
    lastApplied = zxid;
    ((PacedTree) dataTree).reportLostAcls();
    if (trustedFrom == UNKNOWN) trustedFrom = zxid;
    // Without a snapshot, even a DIFF sync does not log (ZooKeeperServer.shouldForceWriteInitialSnapshotAfterLeaderElection).
    SnapshotInfo snapshot = snapLog.getLastSnapshotInfo();
    if (snapshot == null) trustedFrom = NOTHING;
    else replayedBytes = measureLogsAfter(snapshot.zxid);
    return zxid;
  }

  private long measureLogsAfter(long zxid) {
    long bytes = 0;
    for (File log : snapLog.getSnapshotLogs(zxid)) {
      if (Util.getZxidFromName(log.getName(), "log") > zxid) bytes += log.length();
    }
    return bytes;
  }

  /** A SNAP sync tells the zxid of the received snapshot here. */
  @Override
  public void setlastProcessedZxid(long zxid) {
    if (lastApplied == UNKNOWN) lastApplied = zxid;
    super.setlastProcessedZxid(zxid);
  }

  /** Called for each transaction that is applied, unless it is replayed from the log. */
  @Override
  public ProcessTxnResult processTxn(TxnHeader header, Record txn, TxnDigest digest) {
    if (Thread.currentThread() instanceof CommitProcessor) commitThread = Thread.currentThread();
    if (peer.getZabState() == QuorumPeer.ZabState.BROADCAST) Supervisor.committed = header.getZxid();
    ProcessTxnResult result = super.processTxn(header, txn, digest);
    // A transaction that throws stays unapplied, so that fastForwardDataBase tries it again.
    recordApplied(header.getZxid());
    // As the leader, this server would otherwise skip the transaction in a DIFF, or make a learner truncate it.
    if (SYNC_SKIPS_COMMIT_LOG && Thread.currentThread() == peer) {
      addCommittedProposal(new Request(header.getClientId(), header.getCxid(), header.getType(), header, txn, header.getZxid()));
    }
    return result;
  }

  /** Called for each transaction that is replayed or applied. */
  @Override
  public void addCommittedProposal(Request request) {
    // Before 3.9.4, an observer passes 0 or -1. That breaks its syncs if it becomes a voter and then the leader.
    if (request.getHdr() != null) request.zxid = request.getHdr().getZxid();
    if (isInitialized()) {
      if (trustedFrom == NOTHING) trustedFrom = request.zxid;
    } else {
      SnapshotInfo snapshot = snapLog.getLastSnapshotInfo();
      if (lastApplied == UNKNOWN && snapshot != null) lastApplied = snapshot.zxid;
      replayedCount++;
      logged.add(request.zxid);
    }
    recordApplied(request.zxid);
    super.addCommittedProposal(request);
  }

  private void recordApplied(long zxid) {
    if (zxid <= lastApplied) return;
    if (ZxidUtils.getCounterFromZxid(zxid) == 1) predecessors.put(zxid, lastApplied);
    lastApplied = zxid;
    logged.forgetUpTo(zxid);
  }

  @Override
  public boolean append(Request request) throws IOException {
    synchronized (appendLock) {
      if (!super.append(request)) return false;
      logged.add(request.getHdr().getZxid());
      if (request.getHdr().getZxid() > lastApplied) logged.unapplied.add(request);
      // A reader can only start at the beginning of a file, so the files stay short while a snapshot is put off.
      if (super.getTxnCount() % Math.max(1, SyncRequestProcessor.getSnapCount()) == 0 && putsOffSnapshot()) {
        LOG.info("Putting off the snapshot, because the last one is recent");
        snapLog.rollLog();
      }
      return true;
    }
  }

  /**
   * Applies what is logged but not committed, before an election. ZooKeeper's method reads the whole newest log file to find that
   * (FileTxnSnapLog.fastForwardFromEdits).
   */
  @Override
  public long fastForwardDataBase() throws IOException {
    if (!isInitialized() || !waitForCommitThread()) return super.fastForwardDataBase();
    List<Request> requests;
    synchronized (appendLock) {
      // This server may vote only with what it has on disk.
      if (!logged.unapplied.isEmpty()) commit();
      // Each one leaves the queue only once it has been applied.
      requests = new ArrayList<>(logged.unapplied);
    }
    for (Request request : requests) {
      TxnHeader header = request.getHdr();
      if (header.getZxid() <= getDataTreeLastProcessedZxid()) continue;
      try {
        snapLog.processTransaction(header, dataTree, sessionsWithTimeouts, request.getTxn());
      } catch (KeeperException error) {
        throw new IOException(error);
      }
      compareDigest(header, request.getTxn(), request.getTxnDigest());
      addCommittedProposal(request);
    }
    logged.forgetUpTo(getDataTreeLastProcessedZxid());
    return getDataTreeLastProcessedZxid();
  }

  /** CommitProcessor.shutdown does not wait for its thread, which may still be applying a transaction. Returns false if it hangs. */
  private boolean waitForCommitThread() {
    Thread thread = commitThread;
    if (thread == null) return true;
    commitThread = null;
    try {
      // A pause of this JVM uses up only one of the waits.
      for (int tick = 0; tick < 5; tick++) thread.join(peer.getTickTime());
      if (thread.isAlive()) LOG.warn("The thread {} has not ended", thread.getName());
      return !thread.isAlive();
    } catch (InterruptedException error) {
      Thread.currentThread().interrupt();
      return false;
    }
  }

  /** Opens the log at the start of the file that may contain {@code zxid}. Skipping from there would block appends for too long. */
  private TxnIterator openLog(long zxid) throws IOException {
    synchronized (appendLock) {
      return snapLog.readTxnLog(zxid, false);
    }
  }

  private static void skipTo(TxnIterator log, long zxid) throws IOException {
    while (log.getHeader() != null && log.getHeader().getZxid() < zxid) log.next();
  }

  @Override
  public long calculateTxnLogSizeLimit() {
    long limit = super.calculateTxnLogSizeLimit();
    return KEEPS_SIZE_FACTOR ? limit : Math.max(limit, 5 * PADDING_BYTES);
  }

  /** Reads the log for the learner that the current thread is about to sync, while commits can continue. */
  void prepareDiff(long learnerZxid) {
    if (!isTxnLogSyncEnabled() || Boolean.getBoolean("zookeeper.forceSnapshotSync") || learnerZxid >= getminCommittedLog()) return;
    preparedDiff.set(readDiff(learnerZxid, calculateTxnLogSizeLimit()));
  }

  /**
   * Returns the logged transactions from the learner's last zxid to the start of the in-memory commit log. If the result is empty
   * or ends earlier, LearnerHandler.syncFollower discards it and sends a snapshot.
   */
  @Override
  public Iterator<Proposal> getProposalsFromTxnLog(long learnerZxid, long sizeLimit) {
    Iterator<Proposal> diff = preparedDiff.get();
    preparedDiff.remove();
    return diff != null ? diff : readDiff(learnerZxid, sizeLimit);
  }

  private Iterator<Proposal> readDiff(long learnerZxid, long sizeLimit) {
    LongSupplier end = this::getminCommittedLog;
    if (learnerZxid >= trustedFrom && learnerZxid < end.getAsLong()) {
      try {
        TxnIterator log = openLog(learnerZxid);
        LogDiff diff = null;
        try {
          if (seek(log, learnerZxid, sizeLimit)) {
            // A DIFF should cost less than a snapshot.
            HeapBudget.Claim claim = budget.openClaim(Math.max(estimateTreeBytes(), SMALL_DIFF_BYTES));
            diff = new LogDiff(new ContinuousLog(log, predecessors, end, claim::add), end, claim);
            return diff;
          }
        } finally {
          if (diff == null) log.close();
        }
      } catch (IOException | RuntimeException error) {
        LOG.warn("The transaction log cannot be read", error);
      }
    }
    LOG.info("Using a snapshot, because 0x{} is not in the usable part of the transaction log", Long.toHexString(learnerZxid));
    return TxnLogProposalIterator.EMPTY_ITERATOR;
  }

  /**
   * Advances to exactly the learner's last transaction. ZooKeeper would also accept the start of an epoch or a zxid between two
   * transactions, but neither shows that the learner has the same history.
   */
  private static boolean seek(TxnIterator log, long zxid, long sizeLimit) throws IOException {
    if (sizeLimit > 0 && log.getStorageSize() > sizeLimit) return false;
    skipTo(log, zxid);
    return log.getHeader() != null && log.getHeader().getZxid() == zxid;
  }

  /** Checks whether a restart would rebuild the current data from the newest snapshot and the log, so that no new one is needed. */
  boolean canLeadWithoutSnapshot() {
    if (!isInitialized() || needsSnapshot || getDataTree().cachedApproximateDataSize() < SMALL_DATA_BYTES) return false;
    // A new leader deletes ephemeral znodes that have no session. No transaction records that, only its snapshot.
    if (!getSessionWithTimeOuts().keySet().containsAll(getSessions())) return false;
    try {
      // The newest snapshot must be one that this JVM has loaded or written completely.
      SnapshotInfo snapshot = snapLog.getLastSnapshotInfo();
      File file = snapLog.findMostRecentSnapshot();
      if (snapshot == null || file == null || Util.getZxidFromName(file.getName(), "snapshot") != snapshot.zxid) return false;
      // Writing a snapshot is quicker than checking a log that is much larger.
      long logBytes = 0;
      for (File log : snapLog.getSnapshotLogs(snapshot.zxid)) logBytes += Math.max(0, log.length() - PADDING_BYTES);
      if (logBytes > file.length() + PADDING_BYTES) return false;
      long end = lastApplied;
      if (countSinceSnapshot() >= SHORT_LOG_COUNT && logged.covers(snapshot.zxid, end, predecessors)) {
        ExtendedServer.startDaemon("LogCheck", () -> checkWhileServing(snapshot, end));
      } else if (!isLoggedBetween(snapshot.zxid, end)) {
        return false;
      }
      LOG.info("Leading without a new snapshot, because {} and the transaction log have all the data", file.getName());
      return true;
    } catch (IOException | RuntimeException error) {
      LOG.warn("The transaction log cannot be read", error);
      return false;
    }
  }

  /** Finds log files that were deleted or damaged after this JVM had written them. */
  private void checkWhileServing(SnapshotInfo snapshot, long end) {
    try {
      Thread.sleep(peer.getTickTime());
      if (isLoggedBetween(snapshot.zxid, end)) return;
    } catch (IOException | InterruptedException | RuntimeException error) {
      LOG.warn("The transaction log cannot be read", error);
    }
    if (snapLog.getLastSnapshotInfo() == snapshot) needsSnapshot = true;
  }

  /** Checks whether the log files have every transaction that was applied after {@code zxid}, up to {@code end}. */
  private boolean isLoggedBetween(long zxid, long end) throws IOException {
    if (zxid == end) return true;
    TxnIterator files = openLog(zxid + 1);
    try (ContinuousLog log = new ContinuousLog(files, predecessors, () -> end, txn -> true)) {
      skipTo(files, zxid + 1);
      if (!log.follows(zxid)) return false;
      while (log.getHeader().getZxid() != end) {
        if (!log.next()) return false;
      }
      return true;
    }
  }

  private long countSinceSnapshot() {
    return (long) replayedCount + super.getTxnCount();
  }

  private boolean putsOffSnapshot() {
    return ((PacedTree) dataTree).putsOffSnapshot(countSinceSnapshot(), getTxnSize());
  }

  /**
   * SyncRequestProcessor writes a snapshot when this count approaches snapCount. ZooKeeper counts from 0 after each restart, so
   * without the leader's snapshots, a server that restarts often would never write one.
   */
  @Override
  public int getTxnCount() {
    // A snapshot is due from half of snapCount. Without this allowance, it would often start in the middle of a rolling restart.
    int allowance = SyncRequestProcessor.getSnapCount() / 2;
    if (needsSnapshot && !isAtEpochStart()) return Integer.MAX_VALUE;
    int count = super.getTxnCount() + (isAtEpochStart() ? 0 : Math.max(0, replayedCount - allowance));
    return count > allowance && putsOffSnapshot() ? 0 : count;
  }

  /** The same for snapSizeLimitInKb, which keeps the logs from filling the volume. */
  @Override
  public long getTxnSize() {
    return super.getTxnSize() + (isAtEpochStart() ? 0 : replayedBytes);
  }

  /** A snapshot must wait for the epoch's first transaction. One that is named after the start of an epoch looks like a leader's. */
  private boolean isAtEpochStart() {
    return ZxidUtils.getCounterFromZxid(getDataTreeLastProcessedZxid()) == 0;
  }

  @Override
  public void rollLog() throws IOException {
    super.rollLog();
    needsSnapshot = false;
    replayedCount = 0;
    replayedBytes = 0;
  }
}
