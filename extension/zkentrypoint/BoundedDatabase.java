package zkentrypoint;

import java.io.DataOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.util.ArrayDeque;
import java.util.Queue;
import org.apache.jute.BinaryOutputArchive;
import org.apache.zookeeper.server.Request;
import org.apache.zookeeper.server.ZKDatabase;
import org.apache.zookeeper.server.persistence.FileTxnSnapLog;

/** A database whose commit log, the cache of recent transactions, is bounded in bytes as well as in entries (ZOOKEEPER-4801). */
class BoundedDatabase extends ZKDatabase {
  /** An entry takes about twice its size in the heap. Tests set a lower limit. */
  private static final long MAX_BYTES = Long.getLong("zkentrypoint.commitLogBytes", Runtime.getRuntime().maxMemory() / 16);

  /** Mirrors the commit log, whose entries have different accessors in each version. Guarded by logLock. */
  private final Queue<Entry> entries = new ArrayDeque<>();
  private long totalBytes;

  BoundedDatabase(FileTxnSnapLog files) {
    super(files);
  }

  /** A sync holds the read lock for as long as it uses the commit log (LearnerHandler.syncFollower). */
  @Override
  public void addCommittedProposal(Request request) {
    Entry entry = new Entry(request);
    logLock.writeLock().lock();
    try {
      // Newer versions ignore a transaction that they already have.
      Object oldest = committedLog.peek();
      int count = committedLog.size();
      super.addCommittedProposal(request);
      if (committedLog.size() == count && committedLog.peek() == oldest) return;
      entries.add(entry);
      totalBytes += entry.bytes;
      while (entries.size() > committedLog.size()) totalBytes -= entries.remove().bytes;
      while (totalBytes > MAX_BYTES && entries.size() > 1) {
        totalBytes -= entries.remove().bytes;
        committedLog.remove();
        minCommittedLog = entries.element().zxid;
      }
    } finally {
      logLock.writeLock().unlock();
    }
  }

  private static final class Entry {
    final long zxid;
    final int bytes;

    Entry(Request request) {
      DataOutputStream counter = new DataOutputStream(OutputStream.nullOutputStream());
      try {
        if (request.getTxn() != null) request.getTxn().serialize(new BinaryOutputArchive(counter), "txn");
      } catch (IOException impossible) {
        throw new UncheckedIOException(impossible);
      }
      zxid = request.zxid;
      bytes = counter.size();
    }
  }
}
