package zkentrypoint.database;

import java.io.IOException;
import java.util.Iterator;
import org.apache.jute.Record;
import org.apache.zookeeper.server.TxnLogProposalIterator;
import org.apache.zookeeper.server.persistence.TxnLog.TxnIterator;
import org.apache.zookeeper.server.quorum.Leader.Proposal;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import zkentrypoint.support.Nullable;

/**
 * Decides whether a learner can be synced from the transaction log, and reads the transactions that it needs.
 *
 * <p>Threads: each LearnerHandler calls it for its own learner. They share no mutable state here.
 */
public final class LogSync {
    private static final Logger LOG = LoggerFactory.getLogger(LogSync.class);
    /** A DIFF of this size is quick, however small the snapshot would be. */
    private static final long SMALL_DIFF_BYTES = 8 << 20;

    private final TrackedDatabase database;
    private final ThreadLocal<Iterator<Proposal>> preparedDiff = new ThreadLocal<>();

    LogSync(TrackedDatabase database) {
        this.database = database;
    }

    /** Reads the log for the learner that the current thread is about to sync, while commits can continue. */
    public void prepare(long learnerZxid) {
        if (!database.isTxnLogSyncEnabled() || Boolean.getBoolean("zookeeper.forceSnapshotSync")) return;
        if (learnerZxid >= database.getminCommittedLog()) return;
        preparedDiff.set(readDiff(learnerZxid, database.calculateTxnLogSizeLimit()));
    }

    /**
     * Returns the logged transactions from the learner's last zxid to the start of the commit log. If the result is empty
     * or ends earlier, LearnerHandler.syncFollower discards it and sends a snapshot.
     */
    Iterator<Proposal> takeDiff(long learnerZxid, long sizeLimit) {
        Iterator<Proposal> diff = preparedDiff.get();
        preparedDiff.remove();
        return diff != null ? diff : readDiff(learnerZxid, sizeLimit);
    }

    private Iterator<Proposal> readDiff(long learnerZxid, long sizeLimit) {
        if (database.trustedRange.includes(learnerZxid) && learnerZxid < database.getminCommittedLog()) {
            try {
                LogDiff diff = openDiff(learnerZxid, sizeLimit);
                if (diff != null) return diff;
            } catch (IOException | RuntimeException error) {
                LOG.warn("The transaction log cannot be read", error);
            }
        }
        LOG.info(
                "Using a snapshot, because 0x{} is not in the usable part of the transaction log",
                Long.toHexString(learnerZxid));
        return TxnLogProposalIterator.EMPTY_ITERATOR;
    }

    /** Returns null if the log is too large, or lacks the learner's last transaction. */
    private @Nullable LogDiff openDiff(long learnerZxid, long sizeLimit) throws IOException {
        TxnIterator log = database.openLog(learnerZxid);
        LogDiff diff = null;
        try {
            if (!seek(log, learnerZxid, sizeLimit)) return null;
            // A DIFF should cost less than a snapshot.
            long maxBytes = Math.max(database.getPacedTree().estimateBytes(), SMALL_DIFF_BYTES);
            HeapBudget.Claim claim = database.budget.openClaim(maxBytes);
            diff = new LogDiff(new ContinuousLog(log, database.applied.predecessors, new DiffLimit(claim)), claim);
            return diff;
        } finally {
            if (diff == null) log.close();
        }
    }

    /**
     * Advances to exactly the learner's last transaction. ZooKeeper would also accept the start of an epoch or a zxid
     * between two transactions, but neither shows that the learner has the same history.
     */
    private static boolean seek(TxnIterator log, long zxid, long sizeLimit) throws IOException {
        if (sizeLimit > 0 && log.getStorageSize() > sizeLimit) return false;
        ContinuousLog.skipTo(log, zxid);
        return log.getHeader() != null && log.getHeader().getZxid() == zxid;
    }

    /** A DIFF ends where the commit log begins, which advances with each commit, or when its claim is used up. */
    private final class DiffLimit implements ContinuousLog.Limit {
        private final HeapBudget.Claim claim;

        DiffLimit(HeapBudget.Claim claim) {
            this.claim = claim;
        }

        @Override
        public long getEndZxid() {
            return database.getminCommittedLog();
        }

        @Override
        public boolean admit(Record txn) {
            return claim.add(txn);
        }
    }
}
