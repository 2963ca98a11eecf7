package zkentrypoint;

import java.util.Collection;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import org.apache.zookeeper.common.Time;
import org.apache.zookeeper.server.quorum.LeaderZooKeeperServer;
import org.apache.zookeeper.server.quorum.LearnerHandler;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The time during which a leader knows that it has no successor. A follower does not leave early until this long after it has answered
 * a ping, so the lease lasts until the voters whose answers have run out are a quorum. docs/design/extension.md has the whole rule,
 * and test/unit/quorum/lease-model.ts checks it.
 */
final class Lease {
  private static final Logger LOG = LoggerFactory.getLogger(Lease.class);
  static final long DURATION_MS = 1_000;
  /** A shorter lapse, as in a garbage collection, is not logged. */
  private static final long LOGGED_LAPSE_MS = 2_000;
  /** The default syncLimit, and the two ticks that a leader may take to notice that it has passed. */
  private static final long RECENT_TICKS = 7;

  final WaitingRequests waiting = new WaitingRequests();
  private final ExtendedServer.Peer peer;
  private final LeaderZooKeeperServer server;
  private final long originMs = Time.currentElapsedTime();
  private final Map<Long, Contact> contacts = new ConcurrentHashMap<>();
  /** The learners that would go on serving without the lease. They stay here while they are disconnected. */
  private final Set<Long> plainLearners = ConcurrentHashMap.newKeySet();
  /** When the last ping was sent that enough voters have answered. */
  private volatile long confirmedMs;
  private boolean hasGivenGrace;
  private long steps;
  /** Counted in steps of the watch, so that a pause of this JVM does not end its leadership. */
  volatile long lapsedMs;

  Lease(ExtendedServer.Peer peer, LeaderZooKeeperServer server) {
    this.peer = peer;
    this.server = server;
  }

  private long now() {
    return Time.currentElapsedTime() - originMs;
  }

  long getAgeMs() {
    return Math.max(0, now() - confirmedMs);
  }

  /** Returns a check that passes once this leader knows that it held the lease at some time from now on. */
  BooleanSupplier heldFromNow() {
    long sinceMs = now();
    return () -> !DeadNodeWatch.IS_ON || confirmedMs > sinceMs - DURATION_MS;
  }

  long stampPing() {
    boolean mayLeave = plainLearners.stream().noneMatch(peer::viewContains);
    return Ping.stamp(now(), getAgeMs()) | (mayLeave ? Ping.MAY_LEAVE : 0);
  }

  /** Called by a LearnerHandler before it syncs its learner, which answers no ping meanwhile, and does not leave early either. */
  void addLearner(long id, LearnerHandler handler) {
    Contact contact = new Contact(handler);
    contact.answeredMs = now() + (long) peer.getInitLimit() * peer.getTickTime() - DURATION_MS;
    contacts.put(id, contact);
    renew();
    Ping.listen(handler, LearnerHandler.class, "ia", () -> {}, stamp -> {
      if ((stamp & Ping.LEFT_EARLY) != 0) giveGrace();
      if ((stamp & Ping.KEEPS_LEASE) == 0) plainLearners.add(id);
      else plainLearners.remove(id);
      contact.answeredMs = stamp & Ping.SENT_MS_MASK;
      // The handler of an earlier connection may have been added last.
      contacts.put(id, contact);
      renew();
      waiting.releaseAll();
      return stamp;
    });
  }

  /** Called when the sync of a learner ends, and when its connection closes. A follower may vote at once after that. */
  void updateLearner(Thread handler, boolean isClosed) {
    for (Contact contact : contacts.values()) {
      if (contact.handler != handler) continue;
      if (isClosed) contact.isClosed = true;
      contact.answeredMs = Math.min(contact.answeredMs, now());
    }
    renew();
  }

  /** Also called when the voters change. */
  synchronized void renew() {
    // If no answer is recent enough, or its connection has closed, the lease ends now at the latest.
    long newestMs = Math.min(confirmedMs, now() - DURATION_MS);
    if (!couldElect(Set.of())) newestMs = Long.MAX_VALUE;
    for (Contact contact : contacts.values()) {
      long answeredMs = contact.answeredMs;
      if (answeredMs > newestMs && !couldElect(listAnswered(answeredMs, false))) newestMs = answeredMs;
    }
    confirmedMs = newestMs;
  }

  /** Checks whether the other voters are a quorum without the loyal ones. */
  private boolean couldElect(Collection<Long> loyal) {
    Set<Long> others = new HashSet<>(peer.getVotingView().keySet());
    others.remove(peer.myId);
    others.removeAll(loyal);
    return DeadNodeWatch.isQuorum(peer, others);
  }

  private Set<Long> listAnswered(long sinceMs, boolean includesClosed) {
    Set<Long> ids = new HashSet<>();
    contacts.forEach((id, contact) -> {
      if (contact.answeredMs >= sinceMs && (includesClosed || !contact.isClosed)) ids.add(id);
    });
    return ids;
  }

  /** Called at each step of the watch. */
  void step() {
    if (steps++ % (Ping.INTERVAL_MS / Link.STEP_MS) == 0) {
      for (Contact contact : contacts.values()) if (!contact.isClosed) contact.handler.ping();
    }
    waiting.releaseAll();
    lapsedMs = getAgeMs() < DURATION_MS ? 0 : lapsedMs + Link.STEP_MS;
    if (lapsedMs == LOGGED_LAPSE_MS) LOG.warn("No quorum has confirmed this leader in time, so sync and returning sessions have to wait");
    // Such a leader has disconnected every client. With the syncLimit of the Kubernetes tutorial, it would stay for an hour.
    if (Math.min(lapsedMs, getAgeMs()) < server.getMaxSessionTimeout()) return;
    LOG.warn("Giving up the leadership, because no quorum has answered for the longest session timeout");
    for (Contact contact : contacts.values()) DeadNodeWatch.abort(contact.handler.getSocket());
    lapsedMs = LOGGED_LAPSE_MS;
  }

  /** After an early election, the clients get as long to find this leader as they would have had after syncLimit. */
  synchronized void giveGrace() {
    int graceMs = peer.deadNodeWatch.getGraceMs();
    // A learner that returns to an older leader has ended no leadership.
    if (hasGivenGrace || now() > graceMs) return;
    hasGivenGrace = true;
    server.getZKDatabase().getSessionWithTimeOuts().forEach((session, timeoutMs) -> server.touch(session, timeoutMs + graceMs));
  }

  /** Checks whether the recent followers need this server for a quorum. Nobody needs a leader that no follower could reach. */
  boolean isNeeded() {
    return !contacts.isEmpty() && !DeadNodeWatch.isQuorum(peer, listAnswered(now() - RECENT_TICKS * peer.getTickTime(), true));
  }

  private static final class Contact {
    final LearnerHandler handler;
    /** When the last ping was sent that this learner has answered. */
    volatile long answeredMs;
    volatile boolean isClosed;

    Contact(LearnerHandler handler) {
      this.handler = handler;
    }
  }
}
