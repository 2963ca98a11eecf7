package zkentrypoint.support;

import java.io.InputStream;
import java.lang.reflect.Field;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import org.apache.jute.BinaryInputArchive;
import org.apache.jute.BinaryOutputArchive;
import org.apache.jute.InputArchive;
import org.apache.zookeeper.server.ConnectionBean;
import org.apache.zookeeper.server.DataTree;
import org.apache.zookeeper.server.NodeHashMap;
import org.apache.zookeeper.server.RequestThrottler;
import org.apache.zookeeper.server.ResponseCache;
import org.apache.zookeeper.server.ServerCnxn;
import org.apache.zookeeper.server.ZooKeeperServer;
import org.apache.zookeeper.server.ZooKeeperServerBean;
import org.apache.zookeeper.server.quorum.Learner;
import org.apache.zookeeper.server.quorum.LearnerHandler;
import org.apache.zookeeper.server.watch.IWatchManager;

/**
 * Everything that depends on members of ZooKeeper's classes that a subclass cannot access. Check this class against
 * each new release. It has no state.
 */
public final class ZooKeeperInternals {
    /** Leader.PING, the type of the packets that a leader and its learners exchange to show that they are alive. */
    public static final int PING = 5;
    /** The packets that carry a transaction to a follower and to an observer. */
    public static final int PROPOSAL = 2;

    public static final int INFORM = 8;

    /** The archive from which a learner reads the packets of its leader. */
    private static final String LEARNER_INPUT = "leaderIs";
    /** The archives through which the leader exchanges packets with one learner. */
    private static final String HANDLER_INPUT = "ia";

    private static final String HANDLER_OUTPUT = "oa";
    /** The stream below the first of them, which a login between members also reads. */
    private static final String HANDLER_STREAM = "bufferedInput";
    /** The size of the packets that the leader has yet to send to one learner. */
    private static final String HANDLER_QUEUE_SIZE = "queuedPacketsSize";
    /** The caches of serialized replies, in ZooKeeperServer. */
    private static final String DATA_CACHE = "readResponseCache";

    private static final String CHILDREN_CACHE = "getChildrenResponseCache";
    /** Where a ZooKeeperServer passes each request first. */
    private static final String THROTTLER = "requestThrottler";
    /** The paths of the znodes that ZooKeeper deletes by itself, in DataTree. */
    private static final String EPHEMERALS = "ephemerals";

    private static final String CONTAINERS = "containers";
    private static final String TTLS = "ttls";
    /** The znodes by their paths, and the two managers of watches, in DataTree. */
    private static final String ZNODES = "nodes";

    private static final List<String> WATCH_MANAGERS = List.of("dataWatches", "childWatches");

    private ZooKeeperInternals() {}

    /** Throws unless the fields exist that the server needs. {@link QuorumPeerMain} calls this before it starts. */
    public static void checkServerFields() throws NoSuchFieldException {
        Learner.class.getDeclaredField(LEARNER_INPUT);
        LearnerHandler.class.getDeclaredField(HANDLER_INPUT);
        LearnerHandler.class.getDeclaredField(HANDLER_OUTPUT);
        LearnerHandler.class.getDeclaredField(HANDLER_STREAM);
        LearnerHandler.class.getDeclaredField(HANDLER_QUEUE_SIZE);
        ZooKeeperServer.class.getDeclaredField(DATA_CACHE);
        ZooKeeperServer.class.getDeclaredField(CHILDREN_CACHE);
        ZooKeeperServer.class.getDeclaredField(THROTTLER);
        DataTree.class.getDeclaredField(EPHEMERALS);
        DataTree.class.getDeclaredField(CONTAINERS);
        DataTree.class.getDeclaredField(TTLS);
        DataTree.class.getDeclaredField(ZNODES);
        for (String manager : WATCH_MANAGERS) {
            DataTree.class.getDeclaredField(manager);
        }
    }

    public static NodeHashMap getZnodes(DataTree tree) {
        return (NodeHashMap) readChecked(DataTree.class, ZNODES, tree);
    }

    public static List<IWatchManager> listWatchManagers(DataTree tree) {
        List<IWatchManager> managers = new ArrayList<>();
        for (String manager : WATCH_MANAGERS) {
            managers.add((IWatchManager) readChecked(DataTree.class, manager, tree));
        }
        return managers;
    }

    public static void forgetExpiringZnodes(DataTree tree) {
        ((Map<?, ?>) readChecked(DataTree.class, EPHEMERALS, tree)).clear();
        ((Collection<?>) readChecked(DataTree.class, CONTAINERS, tree)).clear();
        ((Collection<?>) readChecked(DataTree.class, TTLS, tree)).clear();
    }

    public static InputStream getStream(LearnerHandler handler) {
        return (InputStream) readChecked(LearnerHandler.class, HANDLER_STREAM, handler);
    }

    /** Returns ZooKeeper's own counter, which goes on changing. */
    public static Number getQueuedBytes(LearnerHandler handler) {
        return (Number) readChecked(LearnerHandler.class, HANDLER_QUEUE_SIZE, handler);
    }

    public static void setResponseCaches(ZooKeeperServer server, ResponseCache data, ResponseCache children) {
        writeChecked(ZooKeeperServer.class, DATA_CACHE, server, data);
        writeChecked(ZooKeeperServer.class, CHILDREN_CACHE, server, children);
    }

    public static RequestThrottler getThrottler(ZooKeeperServer server) {
        return (RequestThrottler) readChecked(ZooKeeperServer.class, THROTTLER, server);
    }

    public static void setThrottler(ZooKeeperServer server, RequestThrottler throttler) {
        writeChecked(ZooKeeperServer.class, THROTTLER, server, throttler);
    }

    // ZooKeeper passes no packet to a method that can be overridden, so Ping and LogBacklog wrap these archives.

    public static InputArchive getInput(Learner learner) {
        return (InputArchive) readChecked(Learner.class, LEARNER_INPUT, learner);
    }

    public static void setInput(Learner learner, InputArchive input) {
        writeChecked(Learner.class, LEARNER_INPUT, learner, input);
    }

    public static InputArchive getInput(LearnerHandler handler) {
        return (InputArchive) readChecked(LearnerHandler.class, HANDLER_INPUT, handler);
    }

    public static void setInput(LearnerHandler handler, BinaryInputArchive input) {
        writeChecked(LearnerHandler.class, HANDLER_INPUT, handler, input);
    }

    public static BinaryOutputArchive getOutput(LearnerHandler handler) {
        return (BinaryOutputArchive) readChecked(LearnerHandler.class, HANDLER_OUTPUT, handler);
    }

    public static void setOutput(LearnerHandler handler, BinaryOutputArchive output) {
        writeChecked(LearnerHandler.class, HANDLER_OUTPUT, handler, output);
    }

    // Only ClientSampler reads the following fields. If one is missing, `zk-entrypoint top` reports less.

    public static ZooKeeperServer getServer(ZooKeeperServerBean bean) throws ReflectiveOperationException {
        return (ZooKeeperServer) read(ZooKeeperServerBean.class, "zks", bean);
    }

    public static ServerCnxn getConnection(ConnectionBean bean) throws ReflectiveOperationException {
        return (ServerCnxn) read(ConnectionBean.class, "connection", bean);
    }

    /**
     * Counts the watches of a connection in place. ZooKeeper's own report copies them all, which could exhaust a heap
     * that they have filled. Throws with WatchManagerOptimized, which does not keep the watches by connection.
     */
    public static long countWatches(DataTree tree, ServerCnxn connection) throws ReflectiveOperationException {
        long count = 0;
        for (String managerName : WATCH_MANAGERS) {
            Object manager = read(DataTree.class, managerName, tree);
            synchronized (manager) {
                Map<?, ?> pathsByWatcher = (Map<?, ?>) read(manager.getClass(), "watch2Paths", manager);
                count += countPaths(pathsByWatcher.get(connection));
            }
        }
        return count;
    }

    /** The paths of a watcher are a set in some versions, and the keys of a map in others. */
    private static int countPaths(@Nullable Object paths) {
        if (paths == null) return 0;
        return paths instanceof Map<?, ?> map ? map.size() : ((Collection<?>) paths).size();
    }

    /** Reads a field that {@link #checkServerFields} has found. */
    private static Object readChecked(Class<?> type, String name, Object owner) {
        try {
            return read(type, name, owner);
        } catch (ReflectiveOperationException impossible) {
            throw new IllegalStateException(impossible);
        }
    }

    /** Writes a field that {@link #checkServerFields} has found. */
    private static void writeChecked(Class<?> type, String name, Object owner, Object value) {
        try {
            open(type, name).set(owner, value);
        } catch (ReflectiveOperationException impossible) {
            throw new IllegalStateException(impossible);
        }
    }

    private static Object read(Class<?> type, String name, Object owner) throws ReflectiveOperationException {
        return open(type, name).get(owner);
    }

    private static Field open(Class<?> type, String name) throws NoSuchFieldException {
        Field field = type.getDeclaredField(name);
        field.setAccessible(true);
        return field;
    }
}
