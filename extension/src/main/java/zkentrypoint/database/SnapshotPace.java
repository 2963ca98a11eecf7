package zkentrypoint.database;

/**
 * Puts off a snapshot while the last one is recent, and the log since then is no larger than the tree.
 *
 * @param restsUntilMs the end of the pause
 * @param share a factor for both limits. It differs between the members, so that they do not all write at once.
 */
record SnapshotPace(long restsUntilMs, double share) {
    static final SnapshotPace NO_PAUSE = new SnapshotPace(Long.MIN_VALUE, 0);
    /** An estimate of what a znode or a transaction costs in addition to its own bytes. */
    static final int OVERHEAD_BYTES = 512;

    /** The pause is at most {@code factor} times as long as the snapshot took. */
    static SnapshotPace after(long startMs, long endMs, long factor, double share) {
        return new SnapshotPace(endMs + (long) (share * factor * (endMs - startMs + 1)), share);
    }

    boolean putsOffSnapshot(long nowMs, long logCount, long logBytes, long treeBytes) {
        return nowMs < restsUntilMs && logBytes + logCount * OVERHEAD_BYTES < share * treeBytes;
    }
}
