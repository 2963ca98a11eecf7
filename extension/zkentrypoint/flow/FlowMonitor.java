package zkentrypoint.flow;

import java.io.IOException;
import java.util.Comparator;
import java.util.IdentityHashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.zookeeper.metrics.Counter;
import org.apache.zookeeper.proto.ReplyHeader;
import org.apache.zookeeper.server.ServerCnxn;
import org.apache.zookeeper.server.ServerMetrics;
import org.apache.zookeeper.server.ZooKeeperServer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import zkentrypoint.ClientLog;

/**
 * Looks at every {@link Flow} a few times a second. It keeps the sessions of slowed clients alive, closes connections
 * that make no progress, and names both. It counts its own steps, so a pause of the JVM is not held against a client.
 *
 * <p>Threads: one of its own, which never waits for a client.
 */
public final class FlowMonitor {
  private static final Logger LOG = LoggerFactory.getLogger(FlowMonitor.class);
  private static final int STEP_MS = 250;
  private static final int PING_XID = -2;
  /** How long a client with a very long session timeout, or none, may keep memory from the others. */
  private static final int MAX_STALL_MS = 30_000;
  /** A client is named once it has been slowed down for this long, and then at most once in each period. */
  private static final int REPORTED_DELAY_MS = 500;
  private static final int REPORT_PERIOD_MS = 60_000;
  /** ZooKeeper is assumed to have finished the requests of a closed connection after this time. */
  private static final int CLOSED_MS = 500;

  private static final Set<Flow> FLOWS = ConcurrentHashMap.newKeySet();
  private static final Counter DISCONNECTED =
      ServerMetrics.getMetrics().getMetricsProvider().getRootContext().getCounter("slow_clients_disconnected");
  private static final ClientLog SLOWED_LOG = new ClientLog(5);
  private static final ClientLog CLOSED_LOG = new ClientLog(10);
  private static final ClientLog REFUSED_LOG = new ClientLog(5);
  private static final AtomicBoolean IS_DROPPING_WATCHER = new AtomicBoolean();
  private static final ScheduledExecutorService THREAD = Executors.newSingleThreadScheduledExecutor(task -> {
    Thread thread = new Thread(task, "FlowMonitor");
    thread.setDaemon(true);
    return thread;
  });

  static {
    THREAD.scheduleWithFixedDelay(FlowMonitor::step, STEP_MS, STEP_MS, TimeUnit.MILLISECONDS);
  }

  /** The connection's threads set the two flags, and `top` reads the total. The rest belongs to the monitor. */
  static final class Notes {
    volatile boolean hasSent;
    volatile boolean hasReceived;
    private volatile long slowedMs;
    private int recentlySlowedMs;
    private int periodMs;
    private int silentMs;
    private int stalledMs;
    private int closedMs;
  }

  private FlowMonitor() {}

  static void watch(Flow flow) {
    FLOWS.add(flow);
  }

  /** Returns for how long each connection has been slowed down in total. */
  public static Map<ServerCnxn, Long> listSlowedMs() {
    Map<ServerCnxn, Long> result = new IdentityHashMap<>();
    for (Flow flow : FLOWS) {
      result.put(flow.transport.getConnection(), flow.notes.slowedMs);
    }
    return result;
  }

  private static void step() {
    for (Flow flow : FLOWS) {
      try {
        check(flow);
      } catch (IOException | RuntimeException error) {
        LOG.warn("Cannot check the connection of {}", ClientLog.format(flow.client), error);
      }
    }
  }

  private static void check(Flow flow) throws IOException {
    Notes notes = flow.notes;
    if (flow.isClosed()) {
      notes.closedMs += STEP_MS;
      if (notes.closedMs < CLOSED_MS && flow.account.hasRequests()) return;
      flow.account.releaseRequests();
      FLOWS.remove(flow);
      return;
    }
    if (flow.isHoldingRequests()) touch(flow.transport);
    checkSilence(flow);
    checkDelay(flow);
    checkProgress(flow);
  }

  private static void touch(Transport transport) {
    transport.keepOpen();
    ZooKeeperServer server = transport.getServer();
    long sessionId = transport.getConnection().getSessionId();
    // A throttled connection may have named a session that is not its own.
    if (server == null || !server.isRunning() || sessionId == 0 || transport.isThrottled()) return;
    server.getSessionTracker().touchSession(sessionId, transport.getSessionTimeoutMs());
  }

  /**
   * A client that waits for its turn would hear nothing and leave, because its pings are stuck behind its request. It
   * gets the reply to a ping instead, which clients do not match with their requests.
   */
  private static void checkSilence(Flow flow) throws IOException {
    Notes notes = flow.notes;
    notes.silentMs = notes.hasSent ? 0 : notes.silentMs + STEP_MS;
    if (notes.silentMs < flow.transport.getSessionTimeoutMs() / 2 || !flow.account.isWaitingForTurn()) return;
    notes.silentMs = 0;
    flow.transport.getConnection().sendResponse(new ReplyHeader(PING_XID, 0, 0), null, "response");
  }

  private static void checkDelay(Flow flow) {
    Notes notes = flow.notes;
    if (notes.recentlySlowedMs > 0) notes.periodMs += STEP_MS;
    if (notes.periodMs >= REPORT_PERIOD_MS) {
      notes.periodMs = 0;
      notes.recentlySlowedMs = 0;
    }
    if (!flow.account.isSlowed()) return;
    notes.slowedMs += STEP_MS;
    notes.recentlySlowedMs += STEP_MS;
    if (notes.recentlySlowedMs != REPORTED_DELAY_MS) return;
    String reason = flow.account.isWaitingForTurn()
        ? "large requests and replies of several clients fill their share of the heap"
        : "its requests and replies in progress fill its share of the heap";
    report(SLOWED_LOG, "Slowing down", flow, reason);
  }

  /** A Java client gives up on a silent server after the same two thirds of its session timeout. */
  private static void checkProgress(Flow flow) {
    Notes notes = flow.notes;
    boolean isNotReading = flow.account.hasUnsentReplies() && !notes.hasSent;
    boolean isNotSending = flow.awaitsRestOfRequest() && !notes.hasReceived;
    notes.hasSent = false;
    notes.hasReceived = false;
    notes.stalledMs = isNotReading || isNotSending ? notes.stalledMs + STEP_MS : 0;
    int timeoutMs = flow.transport.getSessionTimeoutMs();
    if (notes.stalledMs <= (timeoutMs > 0 ? Math.min(MAX_STALL_MS, timeoutMs / 3 * 2) : MAX_STALL_MS)) return;
    String fault = isNotReading ? "it has read no reply" : "it has not sent the rest of a request";
    disconnect(flow, fault + " for " + Math.round(notes.stalledMs / 1_000.0) + " s");
  }

  /** Nothing slows down the writes that trigger watches, so a client that cannot keep up with them has to go. */
  static void dropSlowestWatcher() {
    if (!IS_DROPPING_WATCHER.compareAndSet(false, true)) return;
    THREAD.execute(() -> {
      try {
        if (!Account.hasTooManyEvents()) return;
        Flow slowest = FLOWS.stream().max(Comparator.comparingLong(flow -> flow.account.getEventBytes())).orElseThrow();
        disconnect(slowest, "it is the furthest behind with its watch events, which fill their share of the heap");
      } finally {
        IS_DROPPING_WATCHER.set(false);
      }
    });
  }

  private static void disconnect(Flow flow, String reason) {
    DISCONNECTED.add(1);
    report(CLOSED_LOG, "Disconnecting", flow, reason);
    flow.close();
    flow.transport.abort();
  }

  static void reportRefusal(Flow flow, String reason) {
    report(REFUSED_LOG, "Refusing a request of", flow, reason);
  }

  private static void report(ClientLog log, String action, Flow flow, String reason) {
    String omitted = log.admit();
    if (omitted == null) return;
    String session = Long.toHexString(flow.transport.getConnection().getSessionId());
    LOG.warn("{} the client {} (session 0x{}): {}{}", action, ClientLog.format(flow.client), session, reason, omitted);
  }
}
