package zkentrypoint.heap;

import java.util.function.LongSupplier;

/**
 * Everything that can grow on the heap beside the data. Each may take a fraction of what the data and the others leave,
 * so whichever is in use gets much of the heap, and together they stay within it.
 *
 * <p>Threads: any. It takes no lock.
 */
public enum HeapShare {
    /** Replies and watch events that are being made, or have not been sent. */
    REPLIES(7.0 / 8),
    /** Long requests that are arriving, or wait to be admitted. */
    UPLOADS(1.0 / 2),
    /** Writes in progress. The leader holds those of all members. */
    WRITES(1.0 / 4),
    /** The transactions that a leader has yet to send to its slowest learner. */
    LEARNER_QUEUE(1.0 / 3),
    /** The commit log, and the syncs from the transaction log. A sync must fit into the learner's queue. */
    HISTORY(1.0 / 4),
    /** The transactions that wait for this member's log. */
    LOG_BACKLOG(1.0 / 8),
    RESPONSE_CACHES(1.0 / 16);

    private static final HeapShare[] ALL = values();
    private static final long HEAP_BYTES = Runtime.getRuntime().maxMemory();
    /** The rest is for the garbage collector, and for what the estimates miss. */
    private static final long USABLE_BYTES = HEAP_BYTES - HEAP_BYTES / 8;
    /** This much of that rest is always divided, so that a member with a full heap keeps serving. */
    private static final long MIN_ROOM_BYTES = HEAP_BYTES / 16;

    private static volatile LongSupplier dataBytes = () -> 0;

    private final double fraction;
    private volatile LongSupplier usedBytes = () -> 0;

    HeapShare(double fraction) {
        this.fraction = fraction;
    }

    /** Sets how the size of the data is found. The supplier must be quick, and must not block. */
    public static void trackData(LongSupplier bytes) {
        dataBytes = bytes;
    }

    /** Sets how the use of this share is found. The supplier must be quick, and must not block. */
    public void track(LongSupplier bytes) {
        usedBytes = bytes;
    }

    /** Returns how much this share may hold now, including what it already holds. */
    public long getLimitBytes() {
        return (long) (fraction * getLeftBytes());
    }

    /** Returns what the limit would be if no other share were in use. */
    public long getLargestLimitBytes() {
        return (long) (fraction * getRoomBytes());
    }

    /** Returns the size at which this share would exhaust the heap. */
    public long getOverflowBytes() {
        return Math.min(getRoomBytes(), getLeftBytes() + MIN_ROOM_BYTES);
    }

    private long getLeftBytes() {
        long bytes = getRoomBytes();
        for (HeapShare other : ALL) {
            if (other != this) bytes -= other.usedBytes.getAsLong();
        }
        return Math.max(MIN_ROOM_BYTES, bytes);
    }

    /** Returns what the data leaves for all shares together. */
    public static long getRoomBytes() {
        return Math.max(MIN_ROOM_BYTES, USABLE_BYTES - dataBytes.getAsLong());
    }
}
