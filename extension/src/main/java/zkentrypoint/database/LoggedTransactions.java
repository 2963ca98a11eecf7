package zkentrypoint.database;

import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.apache.zookeeper.server.Request;

/**
 * What this JVM has replayed from its transaction log or appended to it. It spares a failover from reading the log.
 *
 * <p>Threads: the thread that loads the database adds to it first. After that, whichever thread appends to the log
 * does so, under the append lock of the {@link TrackedDatabase}. The thread that applies transactions calls
 * {@link #forgetUpTo} without that lock.
 */
final class LoggedTransactions {
    /** The appended transactions that have not been applied yet, oldest first. */
    private final Queue<Request> unapplied = new ConcurrentLinkedQueue<>();

    private final Predecessors predecessors = new Predecessors();
    /** Within each epoch, the log has no gap after this zxid. */
    private volatile long continuousFrom;

    private volatile long lastZxid = -1;

    void add(long zxid) {
        if (zxid <= lastZxid) return;
        if (Predecessors.isFirstOfEpoch(zxid)) {
            predecessors.record(zxid, lastZxid);
        } else if (zxid != lastZxid + 1) {
            continuousFrom = zxid - 1;
        }
        lastZxid = zxid;
    }

    void addUnapplied(Request request) {
        unapplied.add(request);
    }

    boolean hasUnapplied() {
        return !unapplied.isEmpty();
    }

    /** Returns a copy, because a transaction leaves the queue only once it has been applied. */
    List<Request> listUnapplied() {
        return new ArrayList<>(unapplied);
    }

    void forgetUpTo(long appliedZxid) {
        Request oldest = unapplied.peek();
        while (oldest != null && oldest.getHdr().getZxid() <= appliedZxid) {
            unapplied.remove(oldest);
            oldest = unapplied.peek();
        }
    }

    /** Checks whether every transaction that was applied after the snapshot was also logged. */
    boolean covers(long snapshotZxid, long lastAppliedZxid, Predecessors applied) {
        return predecessors.matchesAfter(snapshotZxid, applied)
                && continuousFrom <= snapshotZxid
                && lastZxid == lastAppliedZxid;
    }
}
