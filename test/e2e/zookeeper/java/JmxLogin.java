import java.util.Map;
import javax.management.ObjectName;
import javax.management.remote.JMXConnector;
import javax.management.remote.JMXConnectorFactory;
import javax.management.remote.JMXServiceURL;

/** Usage: PORT USER:PASSWORD... Prints what each login may do. An empty argument sends no credentials. */
public class JmxLogin {
  public static void main(String[] args) throws Exception {
    JMXServiceURL url = new JMXServiceURL("service:jmx:rmi:///jndi/rmi://127.0.0.1:" + args[0] + "/jmxrmi");
    for (int index = 1; index < args.length; index++) {
      Map<String, ?> login =
          args[index].isEmpty() ? Map.of() : Map.of(JMXConnector.CREDENTIALS, args[index].split(":"));
      String result = "refused";
      try (JMXConnector connector = JMXConnectorFactory.connect(url, login)) {
        ObjectName memory = new ObjectName("java.lang:type=Memory");
        connector.getMBeanServerConnection().getAttribute(memory, "HeapMemoryUsage");
        result = "read-only";
        connector.getMBeanServerConnection().invoke(memory, "gc", null, null);
        result = "read-write";
      } catch (SecurityException denied) {
        // The result says how far the login got.
      }
      System.out.println(result);
    }
  }
}
