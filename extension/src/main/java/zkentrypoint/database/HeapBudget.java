package zkentrypoint.database;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import javax.annotation.concurrent.GuardedBy;
import org.apache.jute.Record;
import org.apache.zookeeper.server.quorum.LearnerHandler;
import zkentrypoint.heap.Heap;
import zkentrypoint.heap.ObjectMeter;

/**
 * The heap that the commit log and all syncs from the transaction log may use together.
 *
 * <p>Threads: the thread that applies transactions resizes the commit log, and each LearnerHandler uses its own claim.
 * The monitor of the budget guards its fields and those of its claims, except for the volatile ones.
 */
final class HeapBudget {
    private final Heap.Share share;
    private final long maxCommitLogBytes;

    @GuardedBy("this")
    private final List<Claim> claims = new ArrayList<>();

    @GuardedBy("this")
    private long commitLogBytes;

    private volatile long usedBytes;

    HeapBudget(Heap.Share share, long maxCommitLogBytes) {
        this.share = share;
        this.maxCommitLogBytes = maxCommitLogBytes;
        share.track(() -> usedBytes);
    }

    /** Estimates the heap that a transaction retains, with the request or the packets that refer to it. */
    static long measure(Record txn) {
        ObjectMeter meter = new ObjectMeter();
        try {
            if (txn != null) txn.serialize(meter, "txn");
        } catch (IOException impossible) {
            throw new UncheckedIOException(impossible);
        }
        return meter.bytes;
    }

    @GuardedBy("this")
    private long updateUsedBytes() {
        long bytes = commitLogBytes;
        claims.removeIf(Claim::hasEnded);
        for (Claim claim : claims) {
            bytes += claim.bytes;
        }
        usedBytes = bytes;
        return bytes;
    }

    /** Records the size of the commit log, and returns false if it must shrink. It leaves most of the share to syncs. */
    synchronized boolean resizeCommitLog(long bytes) {
        commitLogBytes = bytes;
        long limitBytes = share.getLimitBytes();
        return updateUsedBytes() <= limitBytes && bytes <= Math.min(maxCommitLogBytes, limitBytes / 4);
    }

    /** Opens the claim of the sync that runs in the current thread, for transactions of at most {@code maxBytes}. */
    synchronized Claim openClaim(long maxBytes) {
        Claim claim = new Claim(maxBytes);
        claims.add(claim);
        return claim;
    }

    /** The part of the budget that one sync uses. It ends by itself, so that no error in the sync can leak it. */
    final class Claim {
        private final Thread owner = Thread.currentThread();

        @GuardedBy("HeapBudget.this")
        private long remainingBytes;

        private long bytes;
        private volatile boolean isQueued;

        private Claim(long maxBytes) {
            remainingBytes = maxBytes;
        }

        /** Returns false, and gives up the whole claim, if the transaction does not fit. */
        boolean add(Record txn) {
            long txnBytes = measure(txn);
            synchronized (HeapBudget.this) {
                remainingBytes -= txnBytes;
                // After the log, the learner gets a copy of the commit log.
                if (bytes == 0) bytes = commitLogBytes;
                bytes += txnBytes;
                if (remainingBytes >= 0 && updateUsedBytes() <= share.getLimitBytes()) return true;
                claims.remove(this);
                updateUsedBytes();
                return false;
            }
        }

        /** Called when ZooKeeper has queued the transactions for the learner, or has discarded them. */
        void markQueued() {
            isQueued = true;
        }

        private boolean hasEnded() {
            if (!owner.isAlive()) return true;
            return isQueued
                    && owner instanceof LearnerHandler handler
                    && handler.getQueuedPackets().isEmpty();
        }
    }
}
