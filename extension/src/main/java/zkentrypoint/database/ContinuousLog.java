package zkentrypoint.database;

import java.io.IOException;
import org.apache.jute.Record;
import org.apache.zookeeper.server.persistence.TxnLog.TxnIterator;
import org.apache.zookeeper.txn.TxnDigest;
import org.apache.zookeeper.txn.TxnHeader;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import zkentrypoint.heap.TransactionLimit;

/**
 * Reads the transaction log up to a limit, and stops early at the first gap. ZooKeeper's own iterator silently
 * continues after a gap, a truncated file or a deleted file.
 *
 * <p>Threads: only the thread that has opened it uses it.
 */
final class ContinuousLog implements TxnIterator {
    private static final Logger LOG = LoggerFactory.getLogger(ContinuousLog.class);

    /** Says where the reading ends. */
    interface Limit {
        /** Returns the last zxid to read. It may grow between two calls. */
        long getEndZxid();

        /** Called once for each further transaction. Returns false to stop before it. */
        default boolean admit(Record txn) {
            return true;
        }
    }

    private final TxnIterator log;
    private final Predecessors applied;
    private final Limit limit;

    ContinuousLog(TxnIterator log, Predecessors applied, Limit limit) {
        this.log = log;
        this.applied = applied;
        this.limit = limit;
    }

    /** Advances ZooKeeper's iterator to the first transaction that is not older than {@code zxid}. */
    static void skipTo(TxnIterator log, long zxid) throws IOException {
        while (log.getHeader() != null && log.getHeader().getZxid() < zxid) {
            log.next();
        }
    }

    /** Checks whether the current transaction was applied directly after {@code zxid}. */
    boolean follows(long zxid) {
        TxnHeader header = getHeader();
        return header != null && zxid == applied.of(header.getZxid());
    }

    boolean isAtEnd() {
        return getHeader().getZxid() >= limit.getEndZxid();
    }

    @Override
    public boolean next() {
        long previous = getHeader().getZxid();
        if (isAtEnd()) return false;
        try {
            if (!log.next() || !follows(previous))
                return stop(previous, "the next transaction is not known to follow it");
            if (limit.admit(getTxn())) return true;
            return stop(previous, "the transactions would be larger than a snapshot, or need too much heap");
        } catch (IOException | RuntimeException error) {
            return stop(previous, error.toString());
        }
    }

    private static boolean stop(long zxid, String reason) {
        LOG.info(
                "Using a snapshot, because the transaction log cannot be used after 0x{}: {}",
                Long.toHexString(zxid),
                reason);
        return false;
    }

    @Override
    public TxnHeader getHeader() {
        return log.getHeader();
    }

    @Override
    public Record getTxn() {
        return TransactionLimit.shortenSessionEnd(log.getTxn());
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
