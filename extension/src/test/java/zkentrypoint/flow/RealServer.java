package zkentrypoint.flow;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.File;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.function.BooleanSupplier;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.Watcher;
import org.apache.zookeeper.ZooDefs.Ids;
import org.apache.zookeeper.data.Stat;
import org.apache.zookeeper.server.ExtendedNettyFactory;
import org.apache.zookeeper.server.ExtendedNioFactory;
import org.apache.zookeeper.server.Request;
import org.apache.zookeeper.server.ServerCnxnFactory;
import org.apache.zookeeper.server.ZooKeeperServer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.ValueSource;
import zkentrypoint.database.BoundedDatabase;
import zkentrypoint.database.DatabaseSettings;
import zkentrypoint.heap.Heap;

/** Runs each test against a real server in this JVM. TLS connections use the Netty classes too. */
@ParameterizedClass
@ValueSource(strings = {"NIO", "Netty"})
abstract class RealServer {
    @Parameter
    String transport;

    final List<RawClient> clients = new ArrayList<>();
    /** The log is flushed only while this has its permit. Meanwhile, ZooKeeper's processors answer nothing. */
    final Semaphore volume = new Semaphore(1);
    /** The thread that has received a request runs this before ZooKeeper gets it. */
    volatile Runnable beforeRequest = () -> {};
    /** Runs when a value has been read and its watch has been set. */
    volatile Runnable afterRead = () -> {};

    ZooKeeperServer server;
    BoundedDatabase database;
    ServerCnxnFactory factory;

    @BeforeEach
    void start(@TempDir File directory) throws Exception {
        server = new ZooKeeperServer(directory, directory, 3_000) {
            @Override
            public void submitRequest(Request request) {
                beforeRequest.run();
                super.submitRequest(request);
            }
        };
        database = new BoundedDatabase(server.getTxnLogFactory(), DatabaseSettings.read(), new Heap(256 << 20)) {
            @Override
            public void commit() throws IOException {
                volume.acquireUninterruptibly();
                volume.release();
                super.commit();
            }

            @Override
            public byte[] getData(String path, Stat stat, Watcher watcher) throws KeeperException.NoNodeException {
                byte[] data = super.getData(path, stat, watcher);
                afterRead.run();
                return data;
            }
        };
        server.setZKDatabase(database);
        factory = transport.equals("NIO") ? new ExtendedNioFactory() : new ExtendedNettyFactory();
        factory.configure(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        factory.startup(server);
    }

    @AfterEach
    void stop() throws Exception {
        volume.release();
        for (RawClient client : clients) client.socket.close();
        factory.shutdown();
        Heap.OF_JVM.trackData(() -> 0);
        waitUntil("nothing has leaked", () -> Flow.REPLIES.getTotalBytes() + Flow.WRITES.getTotalBytes() == 0);
    }

    RawClient connect(int timeoutMs) throws IOException {
        clients.add(new RawClient(factory.getLocalAddress(), timeoutMs));
        return clients.getLast();
    }

    void create(String path, int bytes) throws KeeperException {
        server.getZKDatabase().getDataTree().createNode(path, new byte[bytes], Ids.OPEN_ACL_UNSAFE, 0, -1, 1, 1);
    }

    static void waitUntil(String description, BooleanSupplier condition) throws InterruptedException {
        for (int step = 0; step < 1_500 && !condition.getAsBoolean(); step++) Thread.sleep(10);
        assertTrue(condition.getAsBoolean(), description);
    }
}
