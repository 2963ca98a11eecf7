package zkentrypoint.database;

/**
 * The settings of a database.
 *
 * @param keepsSizeFactor set if the user has chosen a snapshotSizeFactor, or if this version needs the -1 in zoo.cfg
 *     even with {@link LogSync}
 * @param logTrustedFrom the start of the {@link TrustedRange}, as the supervisor has computed it
 * @param pacesSnapshots false if the user has set a snapCount, which then keeps its meaning
 */
public record DatabaseSettings(boolean keepsSizeFactor, long logTrustedFrom, boolean pacesSnapshots, Limits limits) {
    /** Call this after zoo.cfg has been parsed, because QuorumPeerConfig turns snapCount into a property. */
    public static DatabaseSettings read() {
        Limits limits = Limits.read();
        return new DatabaseSettings(
                Boolean.getBoolean("zkentrypoint.keepSizeFactor"),
                Long.getLong("zkentrypoint.logTrustedFrom", TrustedRange.UNKNOWN),
                limits.pacedLogBytes != Limits.SIZE_OF_TREE || System.getProperty("zookeeper.snapCount") == null,
                limits);
    }

    /**
     * The sizes at which a database changes its method. The torture test lowers them, so that real servers use every
     * method within a short run.
     *
     * @param smallDataBytes with less data, writing a leader's snapshot is quicker than checking the log
     * @param shortLogCount a new leader reads a shorter log before it serves, and any other afterwards
     * @param commitLogBytes a limit for the commit log in addition to its share of the heap
     * @param pacedLogBytes a snapshot is put off only while the log is smaller
     * @param pauseFactor the pause after a snapshot is at most this many times as long as the snapshot took
     */
    public record Limits(
            long smallDataBytes, long shortLogCount, long commitLogBytes, long pacedLogBytes, long pauseFactor) {
        static final long SIZE_OF_TREE = -1;

        private static Limits read() {
            return new Limits(
                    Long.getLong("zkentrypoint.smallDataBytes", 1 << 20),
                    Long.getLong("zkentrypoint.shortLogCount", 5_000),
                    Long.getLong("zkentrypoint.commitLogBytes", Long.MAX_VALUE),
                    Long.getLong("zkentrypoint.pacedLogBytes", SIZE_OF_TREE),
                    Long.getLong("zkentrypoint.snapshotPauseFactor", 40));
        }
    }
}
