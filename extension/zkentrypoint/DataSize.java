package zkentrypoint;

import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.apache.zookeeper.server.DataNode;
import org.apache.zookeeper.server.DataTree;
import org.apache.zookeeper.server.ZKDatabase;
import zkentrypoint.heap.ArraySize;
import zkentrypoint.heap.HeapShare;

/**
 * Estimates the heap that the znodes, ACLs and watches take. The JVM's own figure would include garbage, and so would
 * hold clients back on a heap that has room.
 *
 * <p>Threads: any may read the estimate. A thread of its own updates the parts that are too slow for each request.
 */
final class DataSize {
  /** What a server without data takes. */
  private static final long SERVER_BYTES = 8 << 20;
  /** The objects around a znode, a distinct ACL or a watch. */
  private static final int ENTRY_BYTES = 300;
  /** The znodes are examined again once their size has changed by this much. */
  private static final long CHANGE_BYTES = Runtime.getRuntime().maxMemory() / 32;

  private final ZKDatabase database;
  private long examinedAtBytes;
  /** What G1 adds to the values of the znodes. */
  private volatile long paddingBytes;
  private volatile long aclAndWatchBytes;

  private DataSize(ZKDatabase database) {
    this.database = database;
  }

  static void track(ZKDatabase database) {
    DataSize size = new DataSize(database);
    HeapShare.trackData(size::estimateBytes);
    Daemons.start("DataSize", () -> {
      while (true) {
        LockSupport.parkNanos(TimeUnit.SECONDS.toNanos(1));
        size.update();
      }
    });
  }

  private long estimateBytes() {
    DataTree tree = database.getDataTree();
    long znodeBytes = tree.cachedApproximateDataSize() + (long) ENTRY_BYTES * tree.getNodeCount();
    return SERVER_BYTES + znodeBytes + paddingBytes + aclAndWatchBytes;
  }

  private void update() {
    DataTree tree = database.getDataTree();
    aclAndWatchBytes = ENTRY_BYTES * (tree.aclCacheSize() + ZooKeeperInternals.countWatches(tree));
    long bytes = tree.cachedApproximateDataSize();
    if (Math.abs(bytes - examinedAtBytes) < CHANGE_BYTES) return;
    examinedAtBytes = bytes;
    paddingBytes = measurePadding(tree);
  }

  private static long measurePadding(DataTree tree) {
    long bytes = 0;
    for (Map.Entry<String, DataNode> znode : ZooKeeperInternals.getZnodes(tree).entrySet()) {
      byte[] value = znode.getValue().getData();
      if (value != null) bytes += ArraySize.of(value.length) - value.length;
    }
    return bytes;
  }
}
