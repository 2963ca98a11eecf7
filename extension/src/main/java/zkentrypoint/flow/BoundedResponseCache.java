package zkentrypoint.flow;

import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import javax.annotation.concurrent.GuardedBy;
import org.apache.zookeeper.data.Stat;
import org.apache.zookeeper.server.ResponseCache;
import zkentrypoint.heap.ArraySize;
import zkentrypoint.heap.Heap;
import zkentrypoint.support.Nullable;

/**
 * A cache of serialized replies that is bounded in bytes too. ZooKeeper's keeps 400 of any size, so one client that
 * reads all znodes can double the heap that they take.
 *
 * <p>Threads: any.
 */
public final class BoundedResponseCache extends ResponseCache {
    /** The least recently used entry comes first. */
    @GuardedBy("this")
    private final Map<String, Cached> entries = new LinkedHashMap<>(16, 0.75f, true);

    private volatile long bytes;

    public BoundedResponseCache(int maxEntries, String requestType) {
        super(maxEntries, requestType);
    }

    public long getBytes() {
        return bytes;
    }

    @Override
    public synchronized void put(String path, byte[] data, Stat stat) {
        Cached replaced = entries.put(path, new Cached(data, stat));
        bytes += ArraySize.of(data.length) - (replaced == null ? 0 : ArraySize.of(replaced.data.length));
        // A server has two of these caches.
        long maxBytes = Heap.OF_JVM.responseCaches.getLimitBytes() / 2;
        Iterator<Cached> oldest = entries.values().iterator();
        while (oldest.hasNext() && (bytes > maxBytes || entries.size() > getCacheSize())) {
            bytes -= ArraySize.of(oldest.next().data.length);
            oldest.remove();
        }
    }

    @Override
    public synchronized @Nullable byte[] get(String path, Stat stat) {
        Cached entry = entries.get(path);
        return entry != null && entry.stat.equals(stat) ? entry.data : null;
    }

    private static final class Cached {
        final byte[] data;
        final Stat stat;

        Cached(byte[] data, Stat stat) {
            this.data = data;
            this.stat = stat;
        }
    }
}
