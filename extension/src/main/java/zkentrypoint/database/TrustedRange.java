package zkentrypoint.database;

/**
 * The part of the transaction log that was written since this server's data was last replaced. Only a learner whose
 * last zxid is in this range may be synced from the log.
 *
 * <p>Threads: the thread that applies transactions writes it, and LearnerHandlers read it.
 */
final class TrustedRange {
    static final long UNKNOWN = -1;
    private static final long EMPTY = Long.MAX_VALUE;

    /** The oldest zxid in the range. The supervisor passes the first value. */
    private volatile long start;

    TrustedRange(long start) {
        this.start = start;
    }

    boolean includes(long zxid) {
        return zxid >= start;
    }

    /** Trusts nothing that was logged so far. */
    void clear() {
        start = EMPTY;
    }

    /** Without a value from the supervisor, the range begins at the end of the loaded data. */
    void recordLoad(long loadedZxid) {
        if (start == UNKNOWN) start = loadedZxid;
    }

    /** An empty range begins anew with the next transaction that enters the commit log. */
    void recordCommit(long zxid) {
        if (start == EMPTY) start = zxid;
    }
}
