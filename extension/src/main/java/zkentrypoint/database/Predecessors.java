package zkentrypoint.database;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.zookeeper.server.util.ZxidUtils;

/**
 * Which transaction came directly before which, in one sequence of transactions. An epoch numbers its transactions
 * consecutively, so only the predecessor of its first one has to be remembered.
 *
 * <p>Threads: one thread at a time records, and any thread may read.
 */
final class Predecessors {
    private final Map<Long, Long> byFirstZxid = new ConcurrentHashMap<>();

    static boolean isFirstOfEpoch(long zxid) {
        return ZxidUtils.getCounterFromZxid(zxid) == 1;
    }

    void record(long firstZxid, long predecessor) {
        byFirstZxid.put(firstZxid, predecessor);
    }

    void clear() {
        byFirstZxid.clear();
    }

    /** For the first transaction of an unknown epoch, the result is the start of that epoch, which is no transaction. */
    long of(long zxid) {
        return byFirstZxid.getOrDefault(zxid, zxid - 1);
    }

    /** Checks whether this sequence has each epoch that {@code other} begins after a snapshot, at the same place. */
    boolean matchesAfter(long snapshotZxid, Predecessors other) {
        for (Map.Entry<Long, Long> entry : other.byFirstZxid.entrySet()) {
            long firstZxid = entry.getKey();
            long expected = entry.getValue();
            if (firstZxid <= snapshotZxid) continue;
            Long actual = byFirstZxid.get(firstZxid);
            if (actual == null) return false;
            boolean isInSnapshot = expected <= snapshotZxid;
            if (!isInSnapshot && actual != expected) return false;
        }
        return true;
    }
}
