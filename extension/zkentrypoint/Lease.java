package zkentrypoint;

import java.net.Socket;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import org.apache.zookeeper.common.Time;
import org.apache.zookeeper.server.ServerCnxn.DisconnectReason;
import org.apache.zookeeper.server.ServerCnxnFactory;
import org.apache.zookeeper.server.ZooKeeperServer;
import org.apache.zookeeper.server.quorum.LearnerHandler;
import org.slf4j.LoggerFactory;

/**
 * Tracks when a leader last heard from a quorum. A successor is elected later than that, and gives every session its full timeout.
 * A leader that hears nobody may therefore keep its role, if it drops each client before that timeout has passed.
 */
final class Lease {
  /** The default syncLimit, and the two ticks that a leader may take to notice that it has passed. */
  private static final long RECENT_TICKS = 7;

  private final ExtendedServer.Peer peer;
  private final ZooKeeperServer server;
  private final Map<Long, Contact> contacts = new ConcurrentHashMap<>();
  private final ThreadLocal<Contact> currentContact = new ThreadLocal<>();
  /** Counted in steps of the watch, so that a pause of this JVM does not end its leadership. */
  private long silentMs;

  Lease(ExtendedServer.Peer peer, ZooKeeperServer server) {
    this.peer = peer;
    this.server = server;
  }

  /** Called by a LearnerHandler before it syncs its learner. */
  void addLearner(long id, LearnerHandler handler) {
    currentContact.set(new Contact(handler.getSocket()));
    contacts.put(id, currentContact.get());
  }

  void recordPacket() {
    Contact contact = currentContact.get();
    if (contact == null) return;
    contact.heardMs = Time.currentElapsedTime();
    contact.isSyncing = false;
  }

  /** Checks whether no successor can have expired a session with this timeout. A tenth is left as a margin. */
  boolean covers(int sessionTimeoutMs) {
    // Idle followers are silent for half a tick.
    Set<Long> ids = listHeard(Math.max(peer.getTickTime(), sessionTimeoutMs - sessionTimeoutMs / 10));
    ids.add(peer.myId);
    return !DeadNodeWatch.IS_ON || DeadNodeWatch.isQuorum(peer, ids);
  }

  void enforce() {
    silentMs = covers(0) ? 0 : silentMs + Link.STEP_MS;
    if (silentMs == 0) return;
    Map<Integer, Boolean> isCovered = new HashMap<>();
    server.getZKDatabase().getSessionWithTimeOuts().forEach((session, timeoutMs) -> {
      if (isCovered.computeIfAbsent(timeoutMs, this::covers)) return;
      for (ServerCnxnFactory clients : new ServerCnxnFactory[] {server.getServerCnxnFactory(), server.getSecureServerCnxnFactory()}) {
        if (clients != null) clients.closeSession(session, DisconnectReason.CONNECTION_CLOSE_FORCED);
      }
    });
    // Such a leader serves nobody. With the syncLimit of the Kubernetes tutorial, it would stay for an hour.
    if (silentMs < server.getMaxSessionTimeout()) return;
    LoggerFactory.getLogger(Lease.class).warn("Giving up the leadership, because no quorum has answered for the longest session timeout");
    for (Contact contact : contacts.values()) DeadNodeWatch.abort(contact.socket);
    silentMs = 0;
  }

  /** Checks whether the recent followers need this server for a quorum. Nobody needs a leader that no follower could reach. */
  boolean isNeeded() {
    return !contacts.isEmpty() && !DeadNodeWatch.isQuorum(peer, listHeard(RECENT_TICKS * peer.getTickTime()));
  }

  private Set<Long> listHeard(long withinMs) {
    long sinceMs = Time.currentElapsedTime() - withinMs;
    return contacts.keySet().stream().filter(id -> contacts.get(id).isHeardSince(sinceMs)).collect(Collectors.toSet());
  }

  private static final class Contact {
    final Socket socket;
    volatile long heardMs = Time.currentElapsedTime();
    volatile boolean isSyncing = true;

    Contact(Socket socket) {
      this.socket = socket;
    }

    /** A learner sends nothing during its sync, and does not leave early either. */
    boolean isHeardSince(long timeMs) {
      return heardMs >= timeMs || (isSyncing && !socket.isClosed());
    }
  }
}
