package zkentrypoint.setup;

import org.apache.zookeeper.server.ResponseCache;
import org.apache.zookeeper.server.ZooKeeperServer;
import zkentrypoint.database.BoundedDatabase;
import zkentrypoint.database.DataSize;
import zkentrypoint.database.DatabaseSettings;
import zkentrypoint.flow.WeakResponseCache;
import zkentrypoint.heap.Heap;
import zkentrypoint.support.Nullable;
import zkentrypoint.support.ZooKeeperInternals;

/**
 * Bounds the caches of the servers that ZooKeeper creates itself. The connection factories call it, because every kind
 * of server passes through them.
 */
public final class ServerSetup {
    private ServerSetup() {}

    /** Call this before a standalone server loads its data. */
    public static void prepareStandalone(ZooKeeperServer server) {
        if (server.getZKDatabase() != null) return;
        BoundedDatabase database = new BoundedDatabase(server.getTxnLogFactory(), DatabaseSettings.read(), Heap.OF_JVM);
        DataSize.track(database, Heap.OF_JVM);
        server.setZKDatabase(database);
    }

    /** Call this for each new connection. The server is null if the member has no quorum. */
    public static synchronized void boundResponseCaches(@Nullable ZooKeeperServer server) {
        if (server == null) return;
        ResponseCache data = server.getReadResponseCache();
        ResponseCache children = server.getGetChildrenResponseCache();
        if (data == null || children == null || data instanceof WeakResponseCache) return;
        ZooKeeperInternals.setResponseCaches(
                server,
                new WeakResponseCache(data.getCacheSize(), "getData"),
                new WeakResponseCache(children.getCacheSize(), "getChildren"));
    }
}
