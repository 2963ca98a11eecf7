import java.lang.instrument.ClassFileTransformer;
import java.lang.instrument.Instrumentation;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.security.ProtectionDomain;
import java.util.Properties;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.zookeeper.server.quorum.QuorumPeer;

/**
 * A Java agent that prints the settings in effect inside a server: each system property at the moment that ZooKeeper reads it,
 * and the fields in which the keys of QuorumPeerConfig end up.
 */
public final class SettingsAgent extends Properties {
  private static final long serialVersionUID = 1;
  private static final Set<String> PRINTED = ConcurrentHashMap.newKeySet();

  private final Properties replaced = System.getProperties();

  public static void premain(String unused, Instrumentation instrumentation) {
    install();
    // The extension replaces the system properties too (FactorySelection), before ZooKeeper's classes are loaded.
    instrumentation.addTransformer(new ClassFileTransformer() {
      @Override
      public byte[] transform(ClassLoader loader, String name, Class<?> type, ProtectionDomain domain, byte[] bytes) {
        if (!(System.getProperties() instanceof SettingsAgent)) install();
        return null;
      }
    });
    Thread thread = new Thread(SettingsAgent::printFieldsOnceServing);
    thread.setDaemon(true);
    thread.start();
  }

  private static void install() {
    Properties properties = new SettingsAgent();
    properties.putAll(System.getProperties());
    System.setProperties(properties);
  }

  @Override
  public synchronized Object setProperty(String name, String value) {
    replaced.setProperty(name, value);
    return super.setProperty(name, replaced.getProperty(name));
  }

  @Override
  public String getProperty(String name) {
    String value = super.getProperty(name);
    if (name.startsWith("zookeeper.")) print(name.substring("zookeeper.".length()), value);
    return value;
  }

  private static void print(String name, Object value) {
    String line = "in effect: " + name + "=" + value + "\n";
    if (PRINTED.add(line)) System.out.print(line);
  }

  private static void printFieldsOnceServing() {
    try {
      for (; ; Thread.sleep(100)) {
        for (Thread thread : Thread.getAllStackTraces().keySet()) {
          // `instanceof` does not initialize ZooKeeper's classes, which would make them read their properties too early.
          if (!(thread instanceof QuorumPeer) || ((QuorumPeer) thread).getZabState() != QuorumPeer.ZabState.BROADCAST) continue;
          printFields(thread);
          print("printed", "all");
          return;
        }
      }
    } catch (ReflectiveOperationException | InterruptedException error) {
      throw new IllegalStateException(error);
    }
  }

  private static void printFields(Object object) throws ReflectiveOperationException {
    for (Class<?> type = object.getClass(); !type.getName().startsWith("java."); type = type.getSuperclass()) {
      if (!type.getName().startsWith("org.apache.")) continue;
      for (Field field : type.getDeclaredFields()) {
        if (Modifier.isStatic(field.getModifiers())) continue;
        field.setAccessible(true);
        Object value = field.get(object);
        if (field.getType().isPrimitive() || value instanceof String) print(type.getSimpleName() + "#" + field.getName(), value);
        else if (value != null && field.getName().matches("cnxnFactory|secureCnxnFactory|jvmPauseMonitor")) printFields(value);
      }
    }
  }
}
