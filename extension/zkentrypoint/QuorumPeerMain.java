package zkentrypoint;

import java.io.File;
import java.lang.reflect.InvocationTargetException;
import java.util.Arrays;
import java.util.Collections;
import java.util.jar.JarEntry;
import java.util.jar.JarFile;

/**
 * Starts ZooKeeper with the extension, or without it if the extension cannot be loaded.
 *
 * <p>The first argument names ZooKeeper's own main class, and the others are passed on. With that argument and the name of this
 * class, {@code pgrep -f}, {@code jps} and {@code jcmd QuorumPeerMain} find the server as usual. This class refers to no other
 * class of the extension or of ZooKeeper directly, so it always links.
 */
public final class QuorumPeerMain {
  private QuorumPeerMain() {}

  public static void main(String[] args) throws Throwable {
    String mainClass = "zkentrypoint.ExtendedServer";
    try (JarFile jar = new JarFile(new File(QuorumPeerMain.class.getProtectionDomain().getCodeSource().getLocation().toURI()))) {
      for (JarEntry entry : Collections.list(jar.entries())) {
        // Listing the methods makes the JVM link the class now, before the server starts. It must not be initialized yet,
        // because its superclass may read system properties that QuorumPeerConfig sets only when it parses zoo.cfg.
        if (entry.getName().endsWith(".class")) load(entry.getName().replace(".class", "").replace('/', '.')).getDeclaredMethods();
      }
      // Ping replaces these fields.
      load("org.apache.zookeeper.server.quorum.Learner").getDeclaredField("leaderIs");
      load("org.apache.zookeeper.server.quorum.LearnerHandler").getDeclaredField("ia");
      load("org.apache.zookeeper.server.quorum.LearnerHandler").getDeclaredField("oa");
    } catch (Exception | LinkageError error) {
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
