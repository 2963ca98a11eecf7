package zkentrypoint.flow;

import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.function.LongSupplier;
import javax.annotation.concurrent.GuardedBy;
import zkentrypoint.heap.ArraySize;

/**
 * Divides one share of the heap among the connections. A connection may hold a multiple of what is still free, so one
 * alone gets most of the share, and those that hold the most are the first to wait. Network switches divide their
 * buffers in this way (Choudhury and Hahne, "Dynamic queue length thresholds for shared-memory packet switches").
 *
 * <p>Threads: any. Its monitor guards it and its accounts. The holder neither blocks nor takes a lock of ZooKeeper.
 */
final class Budget {
    /** Each connection may hold this much outside the budget, so a small request never waits for other clients. */
    static final long ALLOWANCE_BYTES = 16 << 10;

    private static final int HELD_TO_FREE_RATIO = 8;

    private final LongSupplier limitBytes;
    /** The connections that hold next to nothing, and still find no room. */
    @GuardedBy("this")
    private final Queue<Account> waiting = new PriorityQueue<>(Comparator.comparingLong(account -> account.turn));
    /** What all accounts hold beyond their allowances, with each shared array once. */
    private volatile long totalBytes;

    private final SharedArrays allArrays = new SharedArrays();
    /**
     * A request's turn is this clock plus its cost, so a small one overtakes large ones. Each grant advances the clock,
     * so that none starves. Serving the longest queue so far advances it by half of one request's cost.
     */
    @GuardedBy("this")
    private long clock;

    @GuardedBy("this")
    private int longestQueue;

    Budget(LongSupplier limitBytes) {
        this.limitBytes = limitBytes;
    }

    long getTotalBytes() {
        return totalBytes;
    }

    long getSharedBytes() {
        return allArrays.bytes;
    }

    long getFreeBytes() {
        return limitBytes.getAsLong() - totalBytes;
    }

    /** Serves the waiting connections for which there is room, and returns true if none is left. */
    synchronized boolean serveWaiting() {
        while (!waiting.isEmpty() && (hasRoom(0, waiting.element().wantedBytes) || isNearlyEmpty())) {
            Account next = waiting.remove();
            clock += 1 + next.wantedBytes / (2 * longestQueue);
            next.change(next.wantedBytes);
            next.state = State.GRANTED;
            next.resume.run();
        }
        return waiting.isEmpty();
    }

    private boolean hasRoom(long heldBytes, long cost) {
        return heldBytes + cost <= HELD_TO_FREE_RATIO * (getFreeBytes() - cost);
    }

    /** Any request may run then, so that one which exceeds the budget does not wait for the last slow client. */
    private boolean isNearlyEmpty() {
        return totalBytes <= limitBytes.getAsLong() / HELD_TO_FREE_RATIO;
    }

    private enum State {
        RUNNING,
        /** It holds too much, and asks again when it has released something. */
        OVER_THRESHOLD,
        QUEUED,
        /** It has had its turn, and has not asked again yet. */
        GRANTED,
        CLOSED
    }

    /** Counts the references to arrays, which are compared by identity. */
    private static final class SharedArrays {
        final Map<byte[], Integer> references = new HashMap<>();
        volatile long bytes;

        /** Adds or removes references, and returns by how much that changes the size. */
        long count(byte[] array, int added) {
            Integer count = references.merge(array, added, (old, more) -> old + more == 0 ? null : old + more);
            long addedBytes = count == null || count == added ? Integer.signum(added) * ArraySize.of(array.length) : 0;
            bytes += addedBytes;
            return addedBytes;
        }
    }

    /** What one connection holds. */
    final class Account {
        /** Makes the connection ask again, in another thread. */
        private final Runnable resume;

        private final SharedArrays arrays = new SharedArrays();
        private volatile State state = State.RUNNING;
        private volatile long bytes;
        private long wantedBytes;
        private long turn;

        Account(Runnable resume) {
            this.resume = resume;
        }

        /** Charges the cost, or returns false. In that case, ask for the same cost again when the connection is resumed. */
        boolean take(long cost) {
            synchronized (Budget.this) {
                if (state == State.RUNNING || state == State.OVER_THRESHOLD) ask(cost);
                if (state == State.GRANTED) state = State.RUNNING;
                return state == State.RUNNING;
            }
        }

        @GuardedBy("Budget.this")
        private void ask(long cost) {
            if (getBytes() + cost <= ALLOWANCE_BYTES || (waiting.isEmpty() && hasRoom(getBytes(), cost))) {
                change(cost);
                state = State.RUNNING;
            } else if (getBytes() > ALLOWANCE_BYTES) {
                state = State.OVER_THRESHOLD;
            } else {
                state = State.QUEUED;
                wantedBytes = cost;
                turn = clock + cost;
                longestQueue = waiting.isEmpty() ? 1 : Math.max(longestQueue, waiting.size() + 1);
                waiting.add(this);
                serveWaiting();
            }
        }

        /** Charges what could not be held back, or releases something if the number is negative. */
        void adjust(long addedBytes) {
            if (addedBytes == 0) return;
            synchronized (Budget.this) {
                change(addedBytes);
                if (addedBytes > 0) return;
                serveWaiting();
                if (state == State.OVER_THRESHOLD) resume.run();
            }
        }

        /** Adds or removes references to an array that other connections may hold too. It wakes nobody. */
        void share(byte[] array, int references) {
            synchronized (Budget.this) {
                arrays.count(array, references);
                totalBytes += allArrays.count(array, references);
            }
        }

        private void change(long addedBytes) {
            totalBytes += Math.max(0, bytes + addedBytes - ALLOWANCE_BYTES) - Math.max(0, bytes - ALLOWANCE_BYTES);
            bytes += addedBytes;
        }

        /** Takes nothing more, and releases everything but {@code keptBytes}. */
        void close(long keptBytes) {
            synchronized (Budget.this) {
                if (state == State.QUEUED) waiting.remove(this);
                state = State.CLOSED;
                change(keptBytes - bytes);
                serveWaiting();
            }
        }

        long getBytes() {
            return bytes + arrays.bytes;
        }

        long getSharedBytes() {
            return arrays.bytes;
        }

        boolean isSlowed() {
            State current = state;
            return current == State.OVER_THRESHOLD || current == State.QUEUED;
        }
    }
}
