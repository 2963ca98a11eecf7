package org.apache.zookeeper.server;

import java.io.IOException;
import java.nio.channels.SelectionKey;
import java.nio.channels.SocketChannel;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import zkentrypoint.setup.FewerThreads;
import zkentrypoint.setup.ServerSetup;
import zkentrypoint.support.Daemons;

/** ZooKeeper's NIO connection factory, whose connections have flow control. */
public final class ExtendedNioFactory extends NIOServerCnxnFactory {
    static {
        FewerThreads.applyDefaults();
    }

    /** Continues with connections that have waited. */
    final ExecutorService resumer = createPool("NIOResumer", 1);
    /** Reads the first message of each connection. Four-letter commands block, so no selector thread may run them. */
    final ExecutorService greeter =
            createPool("NIOGreeter", Math.max(4, 2 * Runtime.getRuntime().availableProcessors()));

    private static ExecutorService createPool(String name, int size) {
        return Executors.newFixedThreadPool(size, Daemons.createFactory(name));
    }

    @Override
    public void startup(ZooKeeperServer server, boolean startsServer) throws IOException, InterruptedException {
        if (startsServer) ServerSetup.prepareStandalone(server);
        super.startup(server, startsServer);
    }

    @Override
    protected NIOServerCnxn createConnection(SocketChannel socket, SelectionKey key, SelectorThread selector)
            throws IOException {
        ZooKeeperServer server = zkServer;
        ServerSetup.boundResponseCaches(server);
        return new NioConnection(server, socket, key, this, selector);
    }

    /** Every way of closing a connection passes through here. */
    @Override
    public boolean removeCnxn(NIOServerCnxn connection) {
        ((NioConnection) connection).release();
        return super.removeCnxn(connection);
    }
}
