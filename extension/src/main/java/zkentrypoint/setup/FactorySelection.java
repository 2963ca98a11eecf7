package zkentrypoint.setup;

import java.util.Properties;

/**
 * System properties in which the extension's connection factories stand in for ZooKeeper's. ZooKeeper copies the name
 * of the factory from zoo.cfg into a property just before it creates one, and a standalone server offers no hook in
 * between. This way, zoo.cfg stays valid without the extension. Any other factory is left alone.
 */
public final class FactorySelection extends Properties {
    private static final String PACKAGE = "org.apache.zookeeper.server.";
    private static final String NETTY_FACTORY = PACKAGE + "NettyServerCnxnFactory";
    private static final String NIO_FACTORY = PACKAGE + "NIOServerCnxnFactory";
    private static final String KEY = "zookeeper.serverCnxnFactory";
    private static final long serialVersionUID = 1;

    private final boolean usesNetty;

    private FactorySelection(boolean usesNetty) {
        this.usesNetty = usesNetty;
    }

    public static void install(boolean usesNetty) {
        Properties properties = new FactorySelection(usesNetty);
        properties.putAll(System.getProperties());
        // ZooKeeper 3.10 chooses Netty for a TLS port if no factory is named.
        properties.setProperty(KEY, properties.getProperty(KEY, usesNetty ? NETTY_FACTORY : NIO_FACTORY));
        System.setProperties(properties);
    }

    @Override
    public synchronized Object setProperty(String key, String value) {
        return super.setProperty(key, key.equals(KEY) ? select(value) : value);
    }

    private String select(String factory) {
        if (factory.equals(NIO_FACTORY)) return PACKAGE + "ExtendedNioFactory";
        return usesNetty && factory.equals(NETTY_FACTORY) ? PACKAGE + "ExtendedNettyFactory" : factory;
    }
}
