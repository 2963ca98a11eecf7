package zkentrypoint;

import java.lang.reflect.InvocationTargetException;
import java.util.Arrays;

/**
 * Starts ZooKeeper with the extension, or without it if the extension cannot be loaded.
 *
 * <p>The first argument names ZooKeeper's own main class, and the others are passed on. With that argument and the name of this
 * class, {@code pgrep -f}, {@code jps} and {@code jcmd QuorumPeerMain} find the server as usual. This class refers to no other
 * class of the extension or of ZooKeeper directly, so it always links.
 */
public final class QuorumPeerMain {
  private static final String[] CLASSES = {
    "BoundedDatabase",
    "BoundedDatabase$Entry",
    "ContinuousLog",
    "DeadNodeWatch",
    "ElectionWatch",
    "ExtendedLeader",
    "ExtendedLeader$Server",
    "ExtendedServer",
    "ExtendedServer$Peer",
    "HeapBudget",
    "HeapBudget$Claim",
    "HeapBudget$Meter",
    "Lease",
    "Lease$Contact",
    "Link",
    "LogDiff",
    "LoggedTransactions",
    "PacedTree",
    "Ping",
    "Ping$1",
    "StepDown",
    "Supervisor",
    "Supervisor$1",
    "TolerantTree",
    "TrackedDatabase",
  };

  private QuorumPeerMain() {}

  public static void main(String[] args) throws Throwable {
    String mainClass = "zkentrypoint.ExtendedServer";
    try {
      for (String name : CLASSES) {
        // Listing the methods makes the JVM link the class now, before the server starts. It must not be initialized yet,
        // because its superclass may read system properties that QuorumPeerConfig sets only when it parses zoo.cfg.
        load("zkentrypoint.".concat(name)).getDeclaredMethods();
      }
      // Ping.listen replaces these fields.
      load("org.apache.zookeeper.server.quorum.Learner").getDeclaredField("leaderIs");
      load("org.apache.zookeeper.server.quorum.LearnerHandler").getDeclaredField("ia");
    } catch (ReflectiveOperationException | LinkageError error) {
      // The supervisor looks for this line (src/config/extension.ts).
      System.err.println("the zk-entrypoint extension was not loaded: " + error);
      mainClass = args[0];
    }
    Object serverArgs = Arrays.copyOfRange(args, 1, args.length);
    try {
      Class.forName(mainClass).getMethod("main", String[].class).invoke(null, serverArgs);
    } catch (InvocationTargetException error) {
      throw error.getCause();
    }
  }

  private static Class<?> load(String name) throws ClassNotFoundException {
    return Class.forName(name, false, QuorumPeerMain.class.getClassLoader());
  }
}
