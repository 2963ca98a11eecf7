import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.Watcher.Event.KeeperState;
import org.apache.zookeeper.ZooKeeper;

/**
 * Usage: Sessions COUNT TIMEOUT_MS CONNECTION_STRING
 *
 * <p>Opens sessions that each write twice a second, or as the property writeIntervalMs says, and prints
 * "ready". When its input ends, it waits until each session
 * has written once more or is lost, and prints the longest pause of each kept session, in milliseconds, as a JSON array.
 */
public final class Sessions {
  private static final long WRITE_INTERVAL_MS = Long.getLong("writeIntervalMs", 500);
  /** A session that has not written for this many timeouts has expired, even if no server could tell its client. */
  private static final int TIMEOUTS_UNTIL_LOST = 3;

  public static void main(String[] args) throws Exception {
    int timeoutMs = Integer.parseInt(args[1]);
    List<Client> clients = new ArrayList<>();
    while (clients.size() < Integer.parseInt(args[0])) clients.add(new Client(args[2], timeoutMs));
    clients.forEach(Thread::start);
    if (awaitNextWrite(clients, timeoutMs).size() < clients.size()) throw new IllegalStateException("cannot connect");
    for (Client client : clients) client.longestPauseMs = 0;
    System.out.println("ready");
    System.in.readAllBytes();
    List<Client> kept = awaitNextWrite(clients, timeoutMs);
    System.out.println(kept.stream().map(client -> client.longestPauseMs).collect(Collectors.toList()));
    System.exit(0);
  }

  /** Returns the clients that complete a write which begins from now on. */
  private static List<Client> awaitNextWrite(List<Client> clients, int timeoutMs) throws InterruptedException {
    long startMs = now();
    long deadlineMs = startMs + (long) TIMEOUTS_UNTIL_LOST * timeoutMs;
    List<Client> kept = new ArrayList<>();
    for (Client client : clients) {
      while (client.lastSentMs <= startMs && !client.hasExpired && now() < deadlineMs) Thread.sleep(50);
      if (client.lastSentMs > startMs && !client.hasExpired) kept.add(client);
    }
    return kept;
  }

  private static long now() {
    return System.nanoTime() / 1_000_000;
  }

  private static final class Client extends Thread {
    private final ZooKeeper zooKeeper;
    volatile boolean hasExpired;
    /** When the last successful write was sent. */
    volatile long lastSentMs = Long.MIN_VALUE;
    volatile long longestPauseMs;

    Client(String servers, int timeoutMs) throws Exception {
      zooKeeper = new ZooKeeper(servers, timeoutMs, event -> hasExpired |= event.getState() == KeeperState.Expired);
      setDaemon(true);
    }

    @Override
    public void run() {
      long acknowledgedMs = now();
      while (!hasExpired) {
        try {
          Thread.sleep(WRITE_INTERVAL_MS);
          long sentMs = now();
          zooKeeper.setData("/", new byte[1], -1);
          longestPauseMs = Math.max(longestPauseMs, now() - acknowledgedMs);
          acknowledgedMs = now();
          lastSentMs = sentMs;
        } catch (KeeperException | InterruptedException error) {
          // The client reconnects by itself.
        }
      }
    }
  }
}
