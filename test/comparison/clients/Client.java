import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.zip.Adler32;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.framework.recipes.cache.ChildData;
import org.apache.curator.framework.recipes.cache.CuratorCache;
import org.apache.curator.framework.recipes.cache.CuratorCacheListener;
import org.apache.curator.retry.RetryForever;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.Op;
import org.apache.zookeeper.Watcher;
import org.apache.zookeeper.ZooDefs.Ids;
import org.apache.zookeeper.ZooDefs.Perms;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.data.ACL;
import org.apache.zookeeper.data.Id;

/** Runs the requests of ../client.ts with Apache Curator, and the Java client inside it. */
record Client(String id, String operation, String path, int bytes, int seed, int mode, int ttlMs, int count) {
  private static final Watcher WATCHER = event -> {
    if (event.getPath() != null) System.out.println("event " + event.getType().getIntValue() + " " + event.getPath());
  };

  public static void main(String[] arguments) throws Exception {
    if (arguments.length > 2) useTls(arguments[2]);
    var builder = CuratorFrameworkFactory.builder().connectString(arguments[0]).retryPolicy(new RetryForever(200));
    // The tracker would replace the address of a link with those of the members.
    try (var curator = builder.sessionTimeoutMs(Integer.parseInt(arguments[1])).ensembleTracker(false).build()) {
      curator.getConnectionStateListenable().addListener((client, state) -> System.out.println(switch (state) {
        case SUSPENDED -> "state disconnected";
        case LOST -> "state expired";
        default -> "state connected";
      }));
      curator.start();
      var input = new BufferedReader(new InputStreamReader(System.in, UTF_8));
      for (String line; (line = input.readLine()) != null; ) {
        String[] words = line.split(" ");
        int[] numbers = IntStream.range(3, 8).map(index -> Integer.parseInt(words[index])).toArray();
        new Client(words[0], words[1], words[2], numbers[0], numbers[1], numbers[2], numbers[3], numbers[4]).send(curator);
      }
    }
    System.exit(0);
  }

  private static void useTls(String directory) {
    System.setProperty("zookeeper.client.secure", "true");
    System.setProperty("zookeeper.clientCnxnSocket", "org.apache.zookeeper.ClientCnxnSocketNetty");
    System.setProperty("zookeeper.ssl.keyStore.location", directory + "/keys.pem");
    System.setProperty("zookeeper.ssl.trustStore.location", directory + "/trusted.pem");
    System.setProperty("zookeeper.ssl.sslProvider", "OPENSSL");
  }

  private void send(CuratorFramework curator) throws Exception {
    ZooKeeper zk = curator.getZookeeperClient().getZooKeeper();
    switch (operation) {
      case "create" -> zk.create(path, data(), acl(), CreateMode.fromFlag(mode),
          (code, p, context, name, stat) -> answer(code, () -> ""), null, ttlMs > 0 ? ttlMs : -1);
      case "set" -> zk.setData(path, data(), -1, (code, p, context, stat) -> answer(code, () -> stat.getVersion()), null);
      case "get", "watch" -> zk.getData(path, operation.equals("watch") ? WATCHER : null,
          (code, p, context, data, stat) -> answer(code, () -> describe(data)), null);
      case "children" -> zk.getChildren(path, false, (code, p, context, names) -> answer(code, () -> names.size()), null);
      case "acl" -> zk.getACL(path, null, (code, p, context, acl, stat) -> answer(code, () -> acl.size()), null);
      case "delete" -> zk.delete(path, -1, (code, p, context) -> answer(code, () -> ""), null);
      case "sync" -> zk.sync(path, (code, p, context) -> answer(code, () -> ""), null);
      case "auth" -> {
        zk.addAuthInfo("digest", path.getBytes(UTF_8));
        answer(0, () -> "");
      }
      case "multi" -> zk.multi(listCreates(), (code, p, context, results) -> answer(code, () -> ""), null);
      case "cache", "replica" -> loadCache(curator);
      default -> throw new IllegalArgumentException(operation);
    }
  }

  private void loadCache(CuratorFramework curator) {
    CuratorCache cache = CuratorCache.build(curator, path);
    Runnable report = () -> {
      answer(0, () -> cache.size() + " " + cache.stream().mapToLong(this::hash).sum());
      cache.close();
    };
    cache.listenable().addListener(CuratorCacheListener.builder().forInitialized(report).build());
    cache.start();
  }

  private long hash(ChildData znode) {
    return (znode.getPath() + describe(znode.getData()) + (operation.equals("replica") ? znode.getStat() : "")).hashCode();
  }

  private List<Op> listCreates() {
    return IntStream.range(0, count)
        .mapToObj(index -> Op.create(path + "/" + index, new byte[0], Ids.CREATOR_ALL_ACL, CreateMode.PERSISTENT))
        .toList();
  }

  private byte[] data() {
    byte[] data = new byte[bytes];
    for (int index = 0; index < bytes; index++) data[index] = (byte) ((seed + index) % 251);
    return data;
  }

  private List<ACL> acl() {
    var acl = new ArrayList<>(Ids.OPEN_ACL_UNSAFE);
    for (int index = 0; index < count; index++) acl.add(new ACL(Perms.READ, new Id("digest", "user-" + index + ":hash")));
    return acl;
  }

  private static String describe(byte[] data) {
    if (data == null) return "null";
    var checksum = new Adler32();
    checksum.update(data);
    return data.length + " " + checksum.getValue();
  }

  private void answer(int code, Supplier<Object> result) {
    System.out.println(id + " " + code + " " + (code == 0 ? result.get() : ""));
  }
}
