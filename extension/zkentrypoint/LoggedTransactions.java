package zkentrypoint;

import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.apache.zookeeper.server.Request;
import org.apache.zookeeper.server.util.ZxidUtils;

/** What this JVM has replayed from its transaction log or appended to it. It spares a failover from reading the log. */
final class LoggedTransactions {
  /** The appended transactions that have not been applied yet, oldest first. */
  final Queue<Request> unapplied = new ConcurrentLinkedQueue<>();
  /** Maps the first transaction of each epoch to the zxid that was logged before it. */
  private final Map<Long, Long> predecessors = new ConcurrentHashMap<>();
  /** Within each epoch, the log has no gap after this zxid. */
  private volatile long continuousFrom;
  private volatile long last = -1;

  void add(long zxid) {
    if (zxid <= last) return;
    if (ZxidUtils.getCounterFromZxid(zxid) == 1) predecessors.put(zxid, last);
    else if (zxid != last + 1) continuousFrom = zxid - 1;
    last = zxid;
  }

  void forgetUpTo(long appliedZxid) {
    for (Request oldest; (oldest = unapplied.peek()) != null && oldest.getHdr().getZxid() <= appliedZxid; ) unapplied.remove(oldest);
  }

  /** Checks whether every transaction that was applied after the snapshot was also logged. */
  boolean covers(long snapshotZxid, long lastApplied, Map<Long, Long> appliedPredecessors) {
    for (Map.Entry<Long, Long> applied : appliedPredecessors.entrySet()) {
      if (applied.getKey() <= snapshotZxid) continue;
      Long logged = predecessors.get(applied.getKey());
      if (logged == null || (applied.getValue() > snapshotZxid && !logged.equals(applied.getValue()))) return false;
    }
    return continuousFrom <= snapshotZxid && last == lastApplied;
  }
}
