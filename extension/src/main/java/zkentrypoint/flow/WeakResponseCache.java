package zkentrypoint.flow;

import java.lang.ref.WeakReference;
import java.util.LinkedHashMap;
import java.util.Map;
import javax.annotation.concurrent.GuardedBy;
import org.apache.zookeeper.data.Stat;
import org.apache.zookeeper.server.ResponseCache;
import zkentrypoint.support.Nullable;

/**
 * A cache of serialized replies that keeps each only until it has been sent and collected, so it needs no share of the
 * heap. ZooKeeper's keeps 400 of any size, so one client that reads all znodes can double the heap that they take.
 *
 * <p>Threads: any.
 */
public final class WeakResponseCache extends ResponseCache {
    /** The least recently used entry comes first. */
    @GuardedBy("this")
    private final Map<String, Cached> entries = new LinkedHashMap<>(16, 0.75f, true);

    public WeakResponseCache(int maxEntries, String requestType) {
        super(maxEntries, requestType);
    }

    @Override
    public synchronized void put(String path, byte[] data, Stat stat) {
        entries.put(path, new Cached(new WeakReference<>(data), stat));
        if (entries.size() > getCacheSize())
            entries.remove(entries.keySet().iterator().next());
    }

    @Override
    public synchronized @Nullable byte[] get(String path, Stat stat) {
        Cached entry = entries.get(path);
        return entry != null && entry.stat.equals(stat) ? entry.data.get() : null;
    }

    private record Cached(WeakReference<byte[]> data, Stat stat) {}
}
