import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.apache.zookeeper.Watcher.Event.KeeperState;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.client.ZKClientConfig;
import org.slf4j.LoggerFactory;

/**
 * Usage: NewConnections CONNECTION_STRING DIRECTORY PASSWORD
 *
 * <p>Keeps opening sessions with the files that the directory has at that moment, with PEM files and Java key stores in turn,
 * and prints each result. The client's warnings show a failed handshake even if another server then accepts it.
 */
public final class NewConnections {
  public static void main(String[] args) throws Exception {
    ((Logger) LoggerFactory.getLogger(Logger.ROOT_LOGGER_NAME)).setLevel(Level.WARN);
    while (true) {
      connect(args[0], "PEM", args[1] + "/tls-combined.pem", args[1] + "/ca.crt", "");
      connect(args[0], "JKS", args[1] + "/keystore.jks", args[1] + "/truststore.jks", args[2]);
      Thread.sleep(1000);
    }
  }

  private static void connect(String servers, String type, String keyStore, String trustStore, String password)
      throws Exception {
    ZKClientConfig config = new ZKClientConfig();
    config.setProperty("zookeeper.client.secure", "true");
    config.setProperty("zookeeper.clientCnxnSocket", "org.apache.zookeeper.ClientCnxnSocketNetty");
    config.setProperty("zookeeper.ssl.keyStore.location", keyStore);
    config.setProperty("zookeeper.ssl.trustStore.location", trustStore);
    for (String store : new String[] {"keyStore", "trustStore"}) {
      config.setProperty("zookeeper.ssl." + store + ".type", type);
      config.setProperty("zookeeper.ssl." + store + ".password", password);
    }
    CountDownLatch connected = new CountDownLatch(1);
    ZooKeeper client = new ZooKeeper(servers, 20_000, event -> {
      if (event.getState() == KeeperState.SyncConnected) connected.countDown();
    }, config);
    // This outlasts an election.
    System.out.println("result: " + type + (connected.await(30, TimeUnit.SECONDS) ? " connected" : " failed"));
    client.close();
  }
}
