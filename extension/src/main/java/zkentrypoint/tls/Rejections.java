package zkentrypoint.tls;

import io.netty.handler.ssl.NotSslRecordException;
import java.net.InetSocketAddress;
import org.apache.zookeeper.metrics.Counter;
import org.apache.zookeeper.server.ServerCnxnFactory;
import org.apache.zookeeper.server.ServerMetrics;
import org.apache.zookeeper.server.ZooKeeperServer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import zkentrypoint.support.ClientLog;

/**
 * Counts the TLS clients that do not get in, and logs one line for each, at a limited rate.
 *
 * <p>Threads: all event loops.
 */
final class Rejections {
    private static final Logger LOG = LoggerFactory.getLogger(Rejections.class);

    private final ServerCnxnFactory factory;
    /** Unlike ZooKeeper's unsuccessful_handshake, this means the same on every server that has it. */
    private final Counter rejected =
            ServerMetrics.getMetrics().getMetricsProvider().getRootContext().getCounter("tls_handshake_rejected");

    private final ClientLog rejectionLog = new ClientLog(10);
    private final ClientLog overloadLog = new ClientLog(1);

    Rejections(ServerCnxnFactory factory) {
        this.factory = factory;
    }

    /** Records a failed handshake, also in the counters in which ZooKeeper would have recorded it. */
    void recordFailure(InetSocketAddress client, Throwable cause) {
        ServerMetrics.getMetrics().UNSUCCESSFUL_HANDSHAKE.add(1);
        ZooKeeperServer server = factory.getZooKeeperServer();
        if (server != null) server.serverStats().incrementAuthFailedCount();
        recordRejection(client, cause);
    }

    void recordRejection(InetSocketAddress client, Throwable cause) {
        rejected.add(1);
        String omitted = rejectionLog.admit();
        if (omitted == null) return;
        String certificate = ClientLog.formatSubject(ClientSubject.find(cause));
        String address = ClientLog.format(client);
        LOG.warn("Rejected the TLS client {}{}: {}{}", address, certificate, ClientLog.escape(explain(cause)), omitted);
        LOG.debug("The cause of that rejection", cause);
    }

    void recordOverload(InetSocketAddress client) {
        ServerMetrics.getMetrics().TLS_HANDSHAKE_EXCEEDED.add(1);
        String omitted = overloadLog.admit();
        if (omitted == null) return;
        String address = ClientLog.format(client);
        LOG.warn("Turned away the TLS client {}: too many handshakes are waiting for CPU time{}", address, omitted);
    }

    private static String explain(Throwable error) {
        // The message of this exception contains what the client has sent, which may be a password.
        if (error instanceof NotSslRecordException) return "it does not use TLS";
        String reason = String.valueOf(error.getMessage());
        Throwable root = error;
        while (root.getCause() != null) root = root.getCause();
        String detail = String.valueOf(root.getMessage());
        if (reason.startsWith("General OpenSslEngine problem") && error.getCause() != null)
            return explain(error.getCause());
        return reason.contains(detail) ? reason : reason + ": " + detail;
    }
}
