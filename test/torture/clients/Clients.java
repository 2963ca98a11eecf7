import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.Semaphore;
import org.apache.zookeeper.AddWatchMode;
import org.apache.zookeeper.AsyncCallback;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException.Code;
import org.apache.zookeeper.WatchedEvent;
import org.apache.zookeeper.Watcher;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.client.HostProvider;

/**
 * Runs applications on ZooKeeper's own client library until stdin closes, and prints what they see (history.ts).
 * Usage: Clients ROOT TASK,SESSION_TIMEOUT_MS,HOST:PORT[,HOST:PORT...]...
 *
 * <p>Every session holds a lock: an ephemeral child of ROOT that is named after it. The version of ROOT counts the writes. All calls
 * are asynchronous, because only then does the library deliver results and watch events in the server's order.
 */
public final class Clients {
  private static final long PAUSE_MS = 250;
  private static final int BURST_WRITES = 100;
  /** The end of a burst ends every pause, so that the clients read while their members may still be applying it. */
  private static final Object PAUSE = new Object();
  /** A burst follows a sync, so that a busy member never falls further and further behind. */
  private static final Object SYNCED = new Object();
  private static final double ORIGIN_MS = System.currentTimeMillis() - System.nanoTime() / 1e6;
  private static volatile boolean isStopping;

  private Clients() {}

  public static void main(String[] args) throws Exception {
    List<Thread> threads = new ArrayList<>();
    for (int index = 1; index < args.length; index++) {
      int client = index - 1;
      String[] spec = args[index].split(",");
      threads.add(new Thread(() -> {
        while (!isStopping) new Session(client, args[0], spec).run();
      }));
    }
    threads.forEach(Thread::start);
    System.in.readAllBytes();
    isStopping = true;
    for (Thread thread : threads) thread.join(2_000 / threads.size());
    Runtime.getRuntime().halt(0);
  }

  private static double now() {
    return ORIGIN_MS + System.nanoTime() / 1e6;
  }

  private static void pause() throws InterruptedException {
    synchronized (PAUSE) {
      PAUSE.wait(PAUSE_MS);
    }
  }

  private static final class Session implements Watcher {
    private final int client;
    private final String root;
    private final String[] spec;
    private final Semaphore done = new Semaphore(0);
    private ZooKeeper server;
    private volatile boolean isConnected;
    private volatile boolean hasExpired;
    private volatile boolean hasLock;

    Session(int client, String root, String[] spec) {
      this.client = client;
      this.root = root;
      this.spec = spec;
    }

    void run() {
      try {
        synchronized (this) {
          server = new ZooKeeper(spec[2], Integer.parseInt(spec[1]), this, false, new Servers(spec));
        }
        for (; !isStopping && !hasExpired; pause()) {
          if (!isConnected) continue;
          if (!hasLock) lock();
          else if (spec[0].equals("write")) write();
          else if (spec[0].equals("burst")) writeBurst();
          else if (spec[0].equals("watch")) watchEveryWrite();
          else if (spec[0].equals("sync")) syncAndRead();
          else read("read", now());
          done.acquire();
          if (spec[0].equals("reconnect")) server.getTestable().closeSocket();
        }
        server.close();
      } catch (Exception error) {
        error.printStackTrace();
        Runtime.getRuntime().halt(1);
      }
    }

    private void lock() {
      AsyncCallback.StringCallback ignore = (code, path, context, name) -> {};
      server.create(root, new byte[0], ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT, ignore, null);
      server.create(root + "/" + getId(), new byte[0], ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.EPHEMERAL, (code, path, context, name) -> {
        hasLock = code == 0 || code == Code.NODEEXISTS.intValue();
        if (hasLock) print("locked", now(), "");
        done.release();
      }, null);
    }

    private void write() {
      double startMs = now();
      server.setData(root, new byte[0], -1, (code, path, context, stat) -> {
        if (code == 0) print("write", startMs, stat.getVersion());
        done.release();
      }, null);
    }

    private void writeBurst() throws InterruptedException {
      synchronized (SYNCED) {
        SYNCED.wait();
      }
      for (int count = 0; count < BURST_WRITES; count++) write();
      done.acquire(BURST_WRITES);
      synchronized (PAUSE) {
        PAUSE.notifyAll();
      }
      done.release();
    }

    /** The notifications only keep the member busy. */
    private void watchEveryWrite() {
      server.addWatch(root, event -> {}, AddWatchMode.PERSISTENT, (code, path, context) -> read("read", now()), null);
    }

    private void syncAndRead() {
      double startMs = now();
      server.sync(root, (code, path, context) -> {
        if (code != 0) {
          done.release();
          return;
        }
        server.getChildren(root, false, (AsyncCallback.ChildrenCallback) (listCode, listPath, listContext, locks) -> {
          if (listCode == 0) print("locks", startMs, String.join(",", locks));
          synchronized (SYNCED) {
            SYNCED.notifyAll();
          }
        }, null);
        read("synced-read", startMs);
      }, null);
    }

    private void read(String event, double startMs) {
      server.getData(root, true, (code, path, context, data, stat) -> {
        if (code == 0) print(event, startMs, stat.getVersion());
        // The root is older than this session's lock.
        else if (code == Code.NONODE.intValue()) print(event, startMs, -1);
        done.release();
      }, null);
    }

    @Override
    public synchronized void process(WatchedEvent event) {
      if (event.getType() != Event.EventType.None) {
        print("notified", now(), "");
        return;
      }
      isConnected = event.getState() == Event.KeeperState.SyncConnected;
      if (event.getState() == Event.KeeperState.Expired) hasExpired = true;
      if (server.getSessionId() != 0) print(hasExpired ? "expired" : isConnected ? "connected" : "disconnected", now(), "");
    }

    private String getId() {
      return Long.toHexString(server.getSessionId());
    }

    private void print(String event, double startMs, Object value) {
      System.out.println(event + " " + client + " " + getId() + " " + startMs + " " + now() + " " + value);
    }
  }

  /** Tries the servers in their order, where the library's own list would shuffle them. */
  private static final class Servers implements HostProvider {
    private final List<InetSocketAddress> addresses = new ArrayList<>();
    private int attempts;

    Servers(String[] spec) {
      for (int index = 2; index < spec.length; index++) {
        String[] address = spec[index].split(":");
        addresses.add(new InetSocketAddress(address[0], Integer.parseInt(address[1])));
      }
    }

    @Override
    public int size() {
      return addresses.size();
    }

    @Override
    public InetSocketAddress next(long spinDelayMs) {
      return addresses.get(attempts++ % addresses.size());
    }

    @Override
    public void onConnected() {}

    @Override
    public boolean updateServerList(Collection<InetSocketAddress> servers, InetSocketAddress current) {
      return false;
    }
  }
}
