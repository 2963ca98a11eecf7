package zkentrypoint.flow;

import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import org.apache.zookeeper.data.Stat;
import org.apache.zookeeper.server.ResponseCache;

/**
 * A cache of serialized replies that is bounded in bytes too. ZooKeeper's keeps 400 of any size, so one client that
 * reads all znodes can double the heap that they take.
 *
 * <p>Threads: any. Its monitor guards its fields.
 */
public final class BoundedResponseCache extends ResponseCache {
  private static final long MAX_BYTES = Account.HEAP_BYTES / 32;

  /** The least recently used entry comes first. */
  private final Map<String, Cached> entries = new LinkedHashMap<>(16, 0.75f, true);
  private long bytes;

  public BoundedResponseCache(int maxEntries, String requestType) {
    super(maxEntries, requestType);
  }

  @Override
  public synchronized void put(String path, byte[] data, Stat stat) {
    Cached replaced = entries.put(path, new Cached(data, stat));
    bytes += data.length - (replaced == null ? 0 : replaced.data.length);
    Iterator<Cached> oldest = entries.values().iterator();
    while (oldest.hasNext() && (bytes > MAX_BYTES || entries.size() > getCacheSize())) {
      bytes -= oldest.next().data.length;
      oldest.remove();
    }
  }

  @Override
  public synchronized byte[] get(String path, Stat stat) {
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
