import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.Set;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;

/**
 * Usage: Ledger CONNECTION_STRING
 *
 * <p>Creates znodes in one session of 20 s until /tmp/stop exists, and then reads them from each server. It fails if the
 * session expires or an acknowledged znode is missing.
 */
public final class Ledger {
  private static final int SESSION_TIMEOUT_MS = 20_000;

  public static void main(String[] args) throws Exception {
    ZooKeeper writer = new ZooKeeper(args[0], SESSION_TIMEOUT_MS, event -> {});
    Set<String> acknowledged = new HashSet<>();
    for (boolean isLast = false; !isLast; Thread.sleep(200)) {
      try {
        acknowledged.add(create(writer).substring(1));
        if (acknowledged.size() == 1) System.out.println("writing");
        isLast = Files.exists(Path.of("/tmp/stop"));
      } catch (KeeperException.ConnectionLossException error) {
        // The client reconnects by itself.
      }
    }
    for (String server : args[0].split(",")) {
      ZooKeeper reader = new ZooKeeper(server, SESSION_TIMEOUT_MS, event -> {});
      // A write makes the server catch up.
      create(reader);
      if (!new HashSet<>(reader.getChildren("/", false)).containsAll(acknowledged)) {
        throw new IllegalStateException(server + " has lost writes");
      }
    }
    System.out.println("kept " + acknowledged.size() + " writes");
    System.exit(0);
  }

  private static String create(ZooKeeper client) throws KeeperException, InterruptedException {
    return client.create("/entry-", new byte[0], ZooDefs.Ids.CREATOR_ALL_ACL, CreateMode.PERSISTENT_SEQUENTIAL);
  }
}
