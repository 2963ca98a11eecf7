package zkentrypoint.top;

import java.io.IOException;
import java.io.Writer;
import java.lang.management.ManagementFactory;
import java.net.InetSocketAddress;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.cert.Certificate;
import java.security.cert.X509Certificate;
import java.util.Collection;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.management.JMException;
import javax.management.MBeanServer;
import javax.management.MBeanServerDelegate;
import javax.management.MBeanServerNotification;
import javax.management.Notification;
import javax.management.NotificationListener;
import org.apache.zookeeper.jmx.MBeanRegistry;
import org.apache.zookeeper.jmx.ZKMBeanInfo;
import org.apache.zookeeper.server.ConnectionBean;
import org.apache.zookeeper.server.DataTree;
import org.apache.zookeeper.server.ServerCnxn;
import org.apache.zookeeper.server.ZooKeeperServer;
import org.apache.zookeeper.server.ZooKeeperServerBean;
import zkentrypoint.flow.FlowMonitor;
import zkentrypoint.setup.FactorySelection;
import zkentrypoint.support.Daemons;
import zkentrypoint.support.ZooKeeperInternals;

/**
 * Reports the counters of each client connection to {@code zk-entrypoint top}, which loads this class into the running
 * server as a Java agent. It only reads, and its thread ends soon after the last request.
 *
 * <p>The command creates {@code NAME.request} in a private directory, and gets {@code NAME.sample} in return.
 * src/health/top/sample.ts parses the format.
 *
 * <p>Threads: one thread of its own answers the requests. Each thread that registers a connection counts it in a
 * concurrent map.
 */
public final class ClientSampler {
    private static final long POLL_INTERVAL_MS = 50;
    private static final long IDLE_TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(15);
    private static final AtomicBoolean IS_RUNNING = new AtomicBoolean();
    private static final int MAX_ADDRESSES = 10_000;
    /** The end of a ConnectionBean's name. An IPv6 address is quoted. */
    private static final Pattern CONNECTION_NAME = Pattern.compile("=Connections,name\\d+=\"?([^,\"]+)");

    private static final Map<String, Long> OPENED_BY_ADDRESS = new ConcurrentHashMap<>();
    private static final NotificationListener LISTENER = (notification, unused) -> countConnection(notification);

    private ClientSampler() {}

    public static void agentmain(String directory) {
        if (!IS_RUNNING.compareAndSet(false, true)) return;
        Daemons.start("zk-entrypoint-top", () -> serve(Path.of(directory)));
    }

    private static void serve(Path directory) {
        try {
            MBeanServer beans = ManagementFactory.getPlatformMBeanServer();
            beans.addNotificationListener(MBeanServerDelegate.DELEGATE_NAME, LISTENER, null, null);
            try {
                answerUntilIdle(directory);
            } finally {
                beans.removeNotificationListener(MBeanServerDelegate.DELEGATE_NAME, LISTENER);
                OPENED_BY_ADDRESS.clear();
            }
        } catch (IOException | InterruptedException | JMException | RuntimeException | LinkageError error) {
            // An uncaught exception would reach ZooKeeper's handler, which logs it as the death of a server thread.
            System.err.println("zk-entrypoint top cannot report the clients: " + error);
        } finally {
            IS_RUNNING.set(false);
        }
    }

    private static void answerUntilIdle(Path directory) throws IOException, InterruptedException {
        long lastRequest = System.nanoTime();
        while (System.nanoTime() - lastRequest < IDLE_TIMEOUT_NANOS) {
            try (DirectoryStream<Path> requests = Files.newDirectoryStream(directory, "*.request")) {
                for (Path request : requests) {
                    answer(request);
                    lastRequest = System.nanoTime();
                }
            }
            Thread.sleep(POLL_INTERVAL_MS);
        }
    }

    /**
     * A short connection falls between two samples, but it registers a bean too (ServerCnxnFactory.registerConnection).
     */
    private static void countConnection(Notification notification) {
        if (!MBeanServerNotification.REGISTRATION_NOTIFICATION.equals(notification.getType())) return;
        Matcher name = CONNECTION_NAME.matcher(
                ((MBeanServerNotification) notification).getMBeanName().toString());
        if (name.find() && (OPENED_BY_ADDRESS.size() < MAX_ADDRESSES || OPENED_BY_ADDRESS.containsKey(name.group(1)))) {
            OPENED_BY_ADDRESS.merge(name.group(1), 1L, Long::sum);
        }
    }

    private static void answer(Path request) throws IOException {
        try (Writer out = Files.newBufferedWriter(request)) {
            try {
                writeSample(out);
            } catch (ReflectiveOperationException | RuntimeException | LinkageError error) {
                out.write("error " + error + "\n");
            }
        }
        String name = request.getFileName().toString().replace(".request", ".sample");
        Files.move(request, request.resolveSibling(name), StandardCopyOption.ATOMIC_MOVE);
    }

    private static void writeSample(Writer out) throws IOException, ReflectiveOperationException {
        Collection<ZKMBeanInfo> beans = MBeanRegistry.getInstance().getRegisteredBeans();
        ZooKeeperServer server = null;
        for (ZKMBeanInfo bean : beans) {
            if (bean instanceof ZooKeeperServerBean) {
                server = ZooKeeperInternals.getServer((ZooKeeperServerBean) bean);
            }
        }
        if (server == null || !server.isRunning()) return;
        long nowMs = TimeUnit.NANOSECONDS.toMillis(System.nanoTime());
        out.write("server " + nowMs + " " + server.serverStats().getPacketsReceived() + "\n");
        for (Map.Entry<String, Long> opened : OPENED_BY_ADDRESS.entrySet()) {
            out.write("opened " + opened.getKey() + " " + opened.getValue() + "\n");
        }
        Map<ServerCnxn, Long> slowedMs = hasFlowControl() ? FlowMonitor.listSlowedMs() : Map.of();
        for (ZKMBeanInfo bean : beans) {
            if (bean instanceof ConnectionBean) {
                ServerCnxn connection = ZooKeeperInternals.getConnection((ConnectionBean) bean);
                writeConnection(
                        out, connection, server.getZKDatabase().getDataTree(), slowedMs.getOrDefault(connection, 0L));
            }
        }
    }

    /** This agent is also loaded into servers without the extension, where it must start nothing that outlasts it. */
    private static boolean hasFlowControl() {
        return System.getProperties() instanceof FactorySelection;
    }

    private static void writeConnection(Writer out, ServerCnxn connection, DataTree tree, long slowedMs)
            throws IOException {
        InetSocketAddress remote = connection.getRemoteSocketAddress();
        if (remote == null) return;
        out.write(String.format(
                Locale.ROOT,
                "connection %x %s %d %d %d %d %s %d %s\n",
                connection.getSessionId(),
                remote.getAddress().getHostAddress(),
                remote.getPort(),
                connection.getPacketsReceived(),
                connection.getOutstandingRequests(),
                countWatches(tree, connection),
                connection.getLastOperation(),
                slowedMs,
                describeCertificate(connection)));
    }

    /** Returns the names in the client's certificate as a query string, or a dash for plaintext. NIO throws. */
    private static String describeCertificate(ServerCnxn connection) {
        Certificate[] chain;
        try {
            chain = connection.getClientCertificateChain();
        } catch (UnsupportedOperationException error) {
            return "-";
        }
        if (chain == null || chain.length == 0) return connection.isSecure() ? "subject=&issuer=" : "-";
        X509Certificate certificate = (X509Certificate) chain[0];
        String subject = certificate.getSubjectX500Principal().getName();
        String issuer = certificate.getIssuerX500Principal().getName();
        return "subject=" + URLEncoder.encode(subject, StandardCharsets.UTF_8) + "&issuer="
                + URLEncoder.encode(issuer, StandardCharsets.UTF_8);
    }

    /** Returns -1 if the watches cannot be counted by connection. */
    private static long countWatches(DataTree tree, ServerCnxn connection) {
        try {
            return ZooKeeperInternals.countWatches(tree, connection);
        } catch (ReflectiveOperationException error) {
            return -1;
        }
    }
}
