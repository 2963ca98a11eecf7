package zkentrypoint;

import java.io.BufferedReader;
import java.io.File;
import java.io.IOException;
import java.io.InputStreamReader;
import java.lang.reflect.InvocationTargetException;
import java.net.URISyntaxException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Collections;
import java.util.jar.JarEntry;
import java.util.jar.JarFile;

/**
 * Starts ZooKeeper with the extension, or without it if the extension cannot be loaded.
 *
 * <p>The first argument names ZooKeeper's own main class, and the others are passed on. With that argument and the name
 * of this class, {@code pgrep -f}, {@code jps} and {@code jcmd QuorumPeerMain} find the server as usual. This class
 * refers to no other class of the extension or of ZooKeeper directly, so it always links.
 */
public final class QuorumPeerMain {
  private QuorumPeerMain() {}

  public static void main(String[] args) throws Throwable {
    String mainClass = "zkentrypoint.ExtendedServer";
    try {
      linkAllClasses();
      checkServerFields();
    } catch (Exception | LinkageError error) {
      Throwable cause = error instanceof InvocationTargetException ? error.getCause() : error;
      // The supervisor looks for this line (src/config/extension.ts).
      System.err.println("the zk-entrypoint extension was not loaded: " + cause);
      mainClass = args[0];
      if (Boolean.getBoolean("zkentrypoint.asksSupervisor")) awaitSnapshotCheck();
    }
    Object serverArgs = Arrays.copyOfRange(args, 1, args.length);
    try {
      Class.forName(mainClass).getMethod("main", String[].class).invoke(null, serverArgs);
    } catch (InvocationTargetException error) {
      throw error.getCause();
    }
  }

  /** Without the extension, nothing reports a fallback to an older snapshot, so the supervisor has to predict it. */
  private static void awaitSnapshotCheck() throws IOException {
    System.err.print("zk-entrypoint question 1: unextended 0\n");
    BufferedReader input = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.US_ASCII));
    if (!"1 yes".equals(input.readLine())) System.exit(1);
  }

  /**
   * Listing the methods of a class makes the JVM link it now, before the server starts. It must not be initialized yet,
   * because its superclass may read system properties that QuorumPeerConfig sets only when it parses zoo.cfg.
   */
  private static void linkAllClasses() throws IOException, URISyntaxException, ClassNotFoundException {
    File file = new File(QuorumPeerMain.class.getProtectionDomain().getCodeSource().getLocation().toURI());
    try (JarFile jar = new JarFile(file)) {
      for (JarEntry entry : Collections.list(jar.entries())) {
        if (!entry.getName().endsWith(".class")) continue;
        String className = entry.getName().replace(".class", "").replace('/', '.');
        load(className).getDeclaredMethods();
      }
    }
  }

  private static void checkServerFields() throws ReflectiveOperationException {
    load("zkentrypoint.ZooKeeperInternals").getDeclaredMethod("checkServerFields").invoke(null);
  }

  private static Class<?> load(String name) throws ClassNotFoundException {
    return Class.forName(name, false, QuorumPeerMain.class.getClassLoader());
  }
}
