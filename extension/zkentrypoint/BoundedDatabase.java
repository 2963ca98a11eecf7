package zkentrypoint;

import java.util.ArrayDeque;
import java.util.Map;
import java.util.Queue;
import org.apache.zookeeper.server.Request;
import org.apache.zookeeper.server.ZKDatabase;
import org.apache.zookeeper.server.persistence.FileTxnSnapLog;
import org.apache.zookeeper.version.Info;

/** A database whose commit log, the cache of recent transactions, is bounded in bytes as well as in entries (ZOOKEEPER-4801). */
abstract class BoundedDatabase extends ZKDatabase {
  static final boolean IS_BEFORE_3_9_4 = Info.MINOR < 9 || (Info.MINOR == 9 && Info.MICRO < 4);
  /** Earlier versions also keep each transaction in its serialized form. */
  private static final int COPIES = IS_BEFORE_3_9_4 ? 2 : 1;

  final HeapBudget budget = new HeapBudget(this::estimateTreeBytes);
  /** The zxid and the size of each transaction in the commit log, whose entries have different accessors in each version. Guarded by logLock. */
  private final Queue<Map.Entry<Long, Long>> entries = new ArrayDeque<>();
  private long totalBytes;

  BoundedDatabase(FileTxnSnapLog files) {
    super(files);
  }

  abstract long estimateTreeBytes();

  /** A sync holds the read lock for as long as it uses the commit log (LearnerHandler.syncFollower). */
  @Override
  public void addCommittedProposal(Request request) {
    // The request also refers to the client's connection and message, which is large even if the transaction only records an error.
    Request transaction = new Request(request.sessionId, request.cxid, request.type, request.getHdr(), request.getTxn(), request.zxid);
    transaction.setTxnDigest(request.getTxnDigest());
    long bytes = COPIES * HeapBudget.measure(request.getTxn());
    logLock.writeLock().lock();
    try {
      // Newer versions ignore a transaction that they already have.
      Object oldest = committedLog.peek();
      int count = committedLog.size();
      super.addCommittedProposal(transaction);
      if (committedLog.size() == count && committedLog.peek() == oldest) return;
      entries.add(Map.entry(request.zxid, bytes));
      totalBytes += bytes;
      while (entries.size() > committedLog.size()) totalBytes -= entries.remove().getValue();
      while (!budget.resizeCommitLog(totalBytes) && entries.size() > 1) {
        totalBytes -= entries.remove().getValue();
        committedLog.remove();
        minCommittedLog = entries.element().getKey();
      }
    } finally {
      logLock.writeLock().unlock();
    }
  }
}
