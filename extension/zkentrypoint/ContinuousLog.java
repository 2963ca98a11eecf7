package zkentrypoint;

import java.io.IOException;
import java.util.Map;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.apache.jute.Record;
import org.apache.zookeeper.server.persistence.TxnLog.TxnIterator;
import org.apache.zookeeper.txn.TxnDigest;
import org.apache.zookeeper.txn.TxnHeader;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads the transaction log up to the zxid {@code end}, and stops early at the first gap. ZooKeeper's own iterator silently
 * continues after a gap, a truncated file or a deleted file.
 */
final class ContinuousLog implements TxnIterator {
  private static final Logger LOG = LoggerFactory.getLogger(ContinuousLog.class);

  private final TxnIterator log;
  private final Map<Long, Long> predecessors;
  private final LongSupplier end;
  private final Predicate<Record> fits;

  /** {@code predecessors} maps the first zxid of an epoch to the zxid before it. The log also ends at a transaction that {@code fits} rejects. */
  ContinuousLog(TxnIterator log, Map<Long, Long> predecessors, LongSupplier end, Predicate<Record> fits) {
    this.log = log;
    this.predecessors = predecessors;
    this.end = end;
    this.fits = fits;
  }

  /** Checks whether the current transaction comes directly after {@code zxid}. An epoch numbers its transactions consecutively. */
  boolean follows(long zxid) {
    TxnHeader header = getHeader();
    return header != null && zxid == predecessors.getOrDefault(header.getZxid(), header.getZxid() - 1);
  }

  @Override
  public boolean next() {
    long previous = getHeader().getZxid();
    if (previous >= end.getAsLong()) return false;
    try {
      if (!log.next() || !follows(previous)) return stop(previous, "the next transaction is not known to follow it");
      return fits.test(getTxn()) || stop(previous, "the transactions would be larger than a snapshot, or need too much heap");
    } catch (IOException | RuntimeException error) {
      return stop(previous, error.toString());
    }
  }

  private static boolean stop(long zxid, String reason) {
    LOG.info("Using a snapshot, because the transaction log cannot be used after 0x{}: {}", Long.toHexString(zxid), reason);
    return false;
  }

  @Override
  public TxnHeader getHeader() {
    return log.getHeader();
  }

  @Override
  public Record getTxn() {
    return log.getTxn();
  }

  @Override
  public TxnDigest getDigest() {
    return log.getDigest();
  }

  @Override
  public long getStorageSize() throws IOException {
    return log.getStorageSize();
  }

  @Override
  public void close() throws IOException {
    log.close();
  }
}
