package zkentrypoint.database;

/**
 * Puts off a snapshot while the last one is recent, and the log since then is no larger than the tree.
 *
 * @param startMs when the last snapshot began
 * @param endMs when it ended
 * @param share a factor for both limits. It differs between the members, so that they do not all write at once.
 */
record SnapshotPace(long startMs, long endMs, double share) {
    static final SnapshotPace NO_PAUSE = new SnapshotPace(0, 0, 0);
    /** An estimate of what a znode or a transaction costs in addition to its own bytes. */
    static final int OVERHEAD_BYTES = 512;

    /** The pause is at most {@code factor} times as long as the snapshot took. */
    boolean isResting(long nowMs, long factor) {
        return nowMs < endMs + (long) (share * factor * (endMs - startMs + 1));
    }

    boolean hasRoom(long logCount, long logBytes, long treeBytes) {
        return logBytes + logCount * OVERHEAD_BYTES < share * treeBytes;
    }
}
