package zkentrypoint.heap;

import java.util.ArrayList;
import java.util.List;
import java.util.function.LongSupplier;

/**
 * Everything that can grow on the heap beside the data. Each may take a fraction of what the data and the others leave,
 * so whichever is in use gets much of the heap, and together they stay within it.
 *
 * <p>Threads: any. It takes no lock.
 */
public final class Heap {
    /** ZooKeeper creates the connection factories without arguments, so they find the heap here. */
    public static final Heap OF_JVM = new Heap(Runtime.getRuntime().maxMemory());

    final List<Share> shares = new ArrayList<>();
    /** Replies and watch events that are being made, or have not been sent. */
    public final Share replies = new Share(7.0 / 8);
    /** Long requests that are arriving, or wait to be admitted. */
    public final Share uploads = new Share(1.0 / 2);
    /** Writes in progress. The leader holds those of all members. */
    public final Share writes = new Share(1.0 / 4);
    /** The transactions that a leader has yet to send to its slowest learner. */
    public final Share learnerQueue = new Share(1.0 / 3);
    /** The commit log, and the syncs from the transaction log. A sync must fit into the learner's queue. */
    public final Share history = new Share(1.0 / 4);
    /** The transactions that wait for this member's log. */
    public final Share logBacklog = new Share(1.0 / 2);

    /** The rest is for the garbage collector, and for what the estimates miss. */
    private final long usableBytes;
    /** This much of that rest is always divided, so that a member with a full heap keeps serving. */
    private final long minRoomBytes;

    private volatile LongSupplier dataBytes = () -> 0;

    public Heap(long bytes) {
        usableBytes = bytes - bytes / 8;
        minRoomBytes = bytes / 16;
    }

    /** Sets how the size of the data is found. The supplier must be quick, and must not block. */
    public void trackData(LongSupplier bytes) {
        dataBytes = bytes;
    }

    /** Returns what the data leaves for all shares together. */
    public long getRoomBytes() {
        return Math.max(minRoomBytes, usableBytes - dataBytes.getAsLong());
    }

    /** Checks whether the data leaves the shares only their minimum. */
    public boolean isFull() {
        return getRoomBytes() == minRoomBytes;
    }

    /** One of the things that can grow. */
    public final class Share {
        private final double fraction;
        private volatile LongSupplier usedBytes = () -> 0;

        private Share(double fraction) {
            this.fraction = fraction;
            shares.add(this);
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

        /** Returns all that the data and the other shares leave, including the part for the garbage collector. */
        public long getSpareBytes() {
            return 2 * minRoomBytes + Math.max(0, usableBytes - dataBytes.getAsLong()) - measureOthers();
        }

        /** Returns the size at which this share would exhaust the heap. The largest listing stays below it. */
        public long getOverflowBytes() {
            return Math.max(
                    (getSpareBytes() + minRoomBytes) / 2, Math.min(getRoomBytes(), getLeftBytes() + minRoomBytes));
        }

        private long getLeftBytes() {
            return Math.max(minRoomBytes, getRoomBytes() - measureOthers());
        }

        private long measureOthers() {
            long bytes = 0;
            for (Share other : shares) {
                if (other != this) bytes += other.usedBytes.getAsLong();
            }
            return bytes;
        }
    }
}
