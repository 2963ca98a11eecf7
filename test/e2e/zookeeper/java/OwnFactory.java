package own;

import org.apache.zookeeper.server.OpenNettyFactory;

/** A user's connection factory. */
public final class OwnFactory extends OpenNettyFactory {}
