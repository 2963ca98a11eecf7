package zkentrypoint.setup;

/**
 * Makes ZooKeeper hand each request between fewer threads on a member with few cores. Waking a thread then costs more
 * than the request itself, and no spare core makes up for it (docs/performance.md). Netty keeps all its event
 * loops, because one alone gets too little CPU time for the handshakes after an election. It has no state.
 */
public final class FewerThreads {
    /** Nothing has been measured with more. */
    private static final int MAX_CORES = 2;

    private FewerThreads() {}

    /** The factories call this when they are loaded. By then, the user's zoo.cfg is in the system properties. */
    public static void applyDefaults() {
        if (Runtime.getRuntime().availableProcessors() > MAX_CORES || hasCustomAuthProvider()) return;
        System.getProperties().putIfAbsent("zookeeper.commitProcessor.numWorkerThreads", "0");
        System.getProperties().putIfAbsent("zookeeper.nio.numWorkerThreads", "0");
    }

    /** Such a provider may wait for another service, and without workers, all clients would wait with it. */
    public static boolean hasCustomAuthProvider() {
        for (String key : System.getProperties().stringPropertyNames()) {
            boolean isProvider = key.startsWith("zookeeper.authProvider.");
            if (isProvider && !System.getProperty(key).startsWith("org.apache.zookeeper.")) return true;
        }
        return false;
    }
}
