package zkentrypoint.database;

import java.io.IOException;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.apache.zookeeper.server.DataNode;
import org.apache.zookeeper.server.DataTree;
import org.apache.zookeeper.server.ZKDatabase;
import org.apache.zookeeper.server.watch.IWatchManager;
import org.apache.zookeeper.server.watch.WatchManager;
import org.apache.zookeeper.server.watch.WatchesSummary;
import org.slf4j.LoggerFactory;
import zkentrypoint.flow.FlowMonitor;
import zkentrypoint.heap.ArraySize;
import zkentrypoint.heap.Heap;
import zkentrypoint.heap.ObjectMeter;
import zkentrypoint.support.Daemons;
import zkentrypoint.support.ZooKeeperInternals;

/**
 * Estimates the heap that the znodes, ACLs, watches and connections take. The JVM's own figure would include garbage,
 * and so would hold clients back on a heap that has room.
 *
 * <p>Threads: any may read the estimate. A thread of its own updates the parts that are too slow for each request.
 */
public final class DataSize {
    /** What a server without data takes. */
    private static final long SERVER_BYTES = 8 << 20;
    /** The objects around each of these. */
    private static final long ZNODE_BYTES = 350;

    private static final long WATCH_BYTES = 150;
    private static final long CONNECTION_BYTES = 12 << 10;
    /** The znodes are examined again once their size has changed by this much. */
    private static final long CHANGE_BYTES = Runtime.getRuntime().maxMemory() / 32;

    private final ZKDatabase database;
    private long examinedZnodeBytes;
    private int examinedAcls;
    /** What only a visit to each znode reveals. */
    private volatile long hiddenBytes;

    private volatile long clientBytes;

    private DataSize(ZKDatabase database) {
        this.database = database;
    }

    public static void track(ZKDatabase database, Heap heap) {
        DataSize size = new DataSize(database);
        heap.trackData(
                () -> SERVER_BYTES + estimateZnodes(database.getDataTree()) + size.hiddenBytes + size.clientBytes);
        Daemons.start("DataSize", () -> {
            LockSupport.parkNanos(TimeUnit.SECONDS.toNanos(1));
            while (true) {
                long startNanos = System.nanoTime();
                size.update();
                // With large data, an update takes a while, and must not become a load of its own.
                LockSupport.parkNanos(TimeUnit.SECONDS.toNanos(1) + 20 * (System.nanoTime() - startNanos));
            }
        });
    }

    private static long estimateZnodes(DataTree tree) {
        return tree.cachedApproximateDataSize() + ZNODE_BYTES * tree.getNodeCount();
    }

    private void update() {
        DataTree tree = database.getDataTree();
        try {
            clientBytes = WATCH_BYTES * countWatchEntries(tree) + CONNECTION_BYTES * FlowMonitor.countConnections();
            long znodeBytes = estimateZnodes(tree);
            int acls = tree.aclCacheSize();
            if (Math.abs(znodeBytes - examinedZnodeBytes) < CHANGE_BYTES
                    && Math.abs(acls - examinedAcls) < 100 + acls / 8) return;
            hiddenBytes = examine(tree);
            examinedZnodeBytes = znodeBytes;
            examinedAcls = acls;
        } catch (IOException | RuntimeException error) {
            LoggerFactory.getLogger(DataSize.class).warn("Cannot estimate the size of the data", error);
        }
    }

    /** WatchManagerOptimized needs only one bit for each further watcher of a path. */
    private static long countWatchEntries(DataTree tree) {
        long count = 0;
        for (IWatchManager manager : ZooKeeperInternals.listWatchManagers(tree)) {
            WatchesSummary summary = manager.getWatchesSummary();
            count += 2L * summary.getNumPaths() + (manager instanceof WatchManager ? summary.getTotalWatches() : 0);
        }
        return count;
    }

    /** Adds up what G1 adds to large values, the names that the parents hold, and the distinct ACLs. */
    private static long examine(DataTree tree) throws IOException {
        ObjectMeter acls = new ObjectMeter();
        tree.serializeAcls(acls);
        long bytes = acls.bytes;
        for (Map.Entry<String, DataNode> znode :
                ZooKeeperInternals.getZnodes(tree).entrySet()) {
            byte[] value = znode.getValue().getData();
            if (value != null) bytes += ArraySize.of(value.length) - ArraySize.HEADER_BYTES - value.length;
            bytes += znode.getKey().length() - znode.getKey().lastIndexOf('/');
        }
        return bytes;
    }
}
