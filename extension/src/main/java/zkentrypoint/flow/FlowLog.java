package zkentrypoint.flow;

import org.apache.zookeeper.metrics.Counter;
import org.apache.zookeeper.metrics.MetricsContext;
import org.apache.zookeeper.server.ServerMetrics;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import zkentrypoint.heap.Heap;
import zkentrypoint.support.ClientLog;

/**
 * Counts and names the clients that flow control acts on.
 *
 * <p>Threads: any.
 */
final class FlowLog {
    private static final Logger LOG = LoggerFactory.getLogger(FlowMonitor.class);
    private static final MetricsContext METRICS =
            ServerMetrics.getMetrics().getMetricsProvider().getRootContext();
    private static final Counter SLOWED_MS = METRICS.getCounter("clients_slowed_ms");
    private static final Counter DISCONNECTED = METRICS.getCounter("slow_clients_disconnected");
    private static final ClientLog SLOWED_LOG = new ClientLog(5);
    private static final ClientLog CLOSED_LOG = new ClientLog(10);
    private static final ClientLog REFUSED_LOG = new ClientLog(5);

    private FlowLog() {}

    /** This also makes the counters appear before their first event. */
    static void registerMetrics() {
        METRICS.registerGauge("heap_full", () -> Heap.OF_JVM.isFull() ? 1 : 0);
    }

    static void countSlowedMs(long ms) {
        SLOWED_MS.add(ms);
    }

    static void recordSlowing(Flow flow, String reason) {
        write(SLOWED_LOG, "Slowing down", flow, reason);
    }

    static void recordDisconnect(Flow flow, String reason) {
        DISCONNECTED.add(1);
        write(CLOSED_LOG, "Disconnecting", flow, reason);
    }

    static void recordRefusal(Flow flow, String reason) {
        write(REFUSED_LOG, "Refusing a request of", flow, reason);
    }

    private static void write(ClientLog log, String action, Flow flow, String reason) {
        String omitted = log.admit();
        if (omitted == null) return;
        String client = ClientLog.format(flow.client) + ClientLog.formatSubject(flow.transport.getSubject());
        String session = Long.toHexString(flow.transport.getConnection().getSessionId());
        LOG.warn("{} the client {} (session 0x{}): {}{}", action, client, session, reason, omitted);
    }
}
