package zkentrypoint;

import java.util.Properties;

/**
 * System properties in which ExtendedNettyFactory stands in for ZooKeeper's Netty factory. ZooKeeper copies the name of
 * the factory from zoo.cfg into a property just before it creates one, and a standalone server offers no hook in
 * between. This way, zoo.cfg stays valid without the extension. Any other factory is left alone.
 */
final class FactorySelection extends Properties {
  private static final String EXTENDED_FACTORY = "org.apache.zookeeper.server.ExtendedNettyFactory";
  private static final String NETTY_FACTORY = "org.apache.zookeeper.server.NettyServerCnxnFactory";
  private static final String KEY = "zookeeper.serverCnxnFactory";
  private static final long serialVersionUID = 1;

  private FactorySelection() {}

  static void install() {
    Properties properties = new FactorySelection();
    properties.putAll(System.getProperties());
    // ZooKeeper 3.10 chooses Netty for a TLS port if no factory is named.
    properties.setProperty(KEY, properties.getProperty(KEY, NETTY_FACTORY));
    System.setProperties(properties);
  }

  @Override
  public synchronized Object setProperty(String key, String value) {
    return super.setProperty(key, key.equals(KEY) && value.equals(NETTY_FACTORY) ? EXTENDED_FACTORY : value);
  }
}
