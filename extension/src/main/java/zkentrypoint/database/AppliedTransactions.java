package zkentrypoint.database;

/**
 * The order in which this JVM has applied transactions to its data tree. The transaction log has no gap where it has
 * the same order.
 *
 * <p>Threads: the thread that applies transactions writes it. That is the CommitProcessor while the server serves, and
 * otherwise the thread that loads or syncs the database. The SyncRequestProcessor, the QuorumPeer, LearnerHandlers and
 * the LogCheck thread read it.
 */
final class AppliedTransactions {
    private static final long UNKNOWN = -1;

    final Predecessors predecessors = new Predecessors();
    /** The zxid of the last transaction that was applied, or of the snapshot if none was applied since. */
    private volatile long lastZxid = UNKNOWN;

    long getLastZxid() {
        return lastZxid;
    }

    void clear() {
        lastZxid = UNKNOWN;
        predecessors.clear();
    }

    /** Has no effect once the position is known. */
    void startAtSnapshot(long snapshotZxid) {
        if (lastZxid == UNKNOWN) lastZxid = snapshotZxid;
    }

    void recordLoad(long loadedZxid) {
        lastZxid = loadedZxid;
    }

    /** Returns false if the transaction was already recorded. */
    boolean add(long zxid) {
        if (zxid <= lastZxid) return false;
        if (Predecessors.isFirstOfEpoch(zxid)) predecessors.record(zxid, lastZxid);
        lastZxid = zxid;
        return true;
    }
}
