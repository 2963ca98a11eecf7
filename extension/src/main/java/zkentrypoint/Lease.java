package zkentrypoint;

import java.util.Collection;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.zookeeper.common.Time;
import org.apache.zookeeper.server.quorum.LeaderZooKeeperServer;
import org.apache.zookeeper.server.quorum.LearnerHandler;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The time during which a leader assumes that it has no successor. A follower does not leave early until DURATION_MS
 * after it has answered a ping, so the lease lasts until the voters whose answers have run out are a quorum.
 *
 * <p>The assumption fails if a clock stops, or if a follower votes sooner without the leader noticing: after its
 * connection was reset on its side only, or after it has restarted behind a partition. docs/design/extension.md has the
 * whole rule with all exceptions, and test/unit/quorum/lease-model.ts checks it.
 *
 * <p>Threads: each LearnerHandler records the answers of its learner, and the thread that sends to that learner stamps
 * the pings. The {@link DeadNodeWatch} calls {@link #step}. Any thread may call the other methods. The monitor of this
 * object is never held while a waiting request is released.
 */
final class Lease {
  private static final Logger LOG = LoggerFactory.getLogger(Lease.class);
  /** How long the answer to a ping is valid, counted from when the ping was sent. */
  static final long DURATION_MS = 1_000;
  /** A shorter lapse, as in a garbage collection, is not logged. */
  private static final long LOGGED_LAPSE_MS = 2_000;
  /** The default syncLimit, and the two ticks that a leader may take to notice that it has passed. */
  private static final long RECENT_TICKS = 7;
  private static final int STEPS_PER_PING = Ping.INTERVAL_MS / Link.STEP_MS;
  private static final int STEPS_PER_CLEANUP = 5_000 / Link.STEP_MS;

  final WaitingRequests waiting = new WaitingRequests();
  private final ExtendedPeer peer;
  private final LeaderZooKeeperServer server;
  private final long originMs = Time.currentElapsedTime();
  /** The newest connection of each learner, by server id. */
  private final Map<Long, Contact> contacts = new ConcurrentHashMap<>();
  /** The learners that would go on serving without the lease. They stay here while they are disconnected. */
  private final Set<Long> plainLearners = ConcurrentHashMap.newKeySet();
  /** When the last ping was sent that enough voters have answered. Written under the monitor. */
  private volatile long confirmedMs;
  /** Guarded by the monitor. */
  private boolean hasGivenGrace;
  /** Only the DeadNodeWatch uses it. */
  private long steps;
  /** Only the DeadNodeWatch writes it. It counts steps, so that a pause of this JVM does not end its leadership. */
  private volatile long lapsedMs;

  Lease(ExtendedPeer peer, LeaderZooKeeperServer server) {
    this.peer = peer;
    this.server = server;
  }

  /** The clock of this lease, which starts at 0 so that its times fit into a stamp. */
  long now() {
    return Time.currentElapsedTime() - originMs;
  }

  long getAgeMs() {
    return Math.max(0, now() - confirmedMs);
  }

  /** Returns for how long this leader has been without the lease. */
  long getLapsedMs() {
    return lapsedMs;
  }

  /** Checks whether this leader knows that it held the lease at {@code sinceMs}, or at some later time. */
  boolean wasHeldSince(long sinceMs) {
    return !DeadNodeWatch.IS_ON || confirmedMs > sinceMs - DURATION_MS;
  }

  long stampPing(LearnerHandler handler) {
    boolean mayLeave = plainLearners.stream().noneMatch(peer::viewContains);
    Contact contact = findContact(handler);
    boolean isUnheard = contact != null && contact.sessions.markPing();
    return Ping.stamp(now(), getAgeMs()) | (mayLeave ? Ping.MAY_LEAVE : 0) | (isUnheard ? Ping.UNHEARD : 0);
  }

  /** Records that a session is on the learner of {@code owner}, if that is a LearnerHandler. */
  void recordSession(Object owner, long sessionId, int timeoutMs) {
    Contact contact = DeadNodeWatch.IS_ON ? findContact(owner) : null;
    if (contact != null) contact.sessions.recordReport(sessionId, timeoutMs, now());
  }

  private Contact findContact(Object handler) {
    for (Contact contact : contacts.values()) {
      if (contact.handler == handler) return contact;
    }
    return null;
  }

  /** Called before the sync of a learner, which answers no ping meanwhile, and does not leave early either. */
  void addLearner(long id, LearnerHandler handler) {
    Contact contact = new Contact(id, handler);
    contact.answeredMs = now() + peer.getInitLimitMs() - DURATION_MS;
    contacts.put(id, contact);
    renew();
    Ping.listenToLearner(handler, contact);
  }

  boolean isSyncing(LearnerHandler handler) {
    Contact contact = findContact(handler);
    return contact != null && contact.answeredMs > now();
  }

  /** From now on, only the learner's answers count. */
  void recordEndOfSync(Thread handler) {
    Contact contact = findContact(handler);
    if (contact != null) {
      contact.limitToPresent();
      contact.sessions.recordAnswer(now());
    }
    renew();
  }

  /** The follower may vote at once, so its last answer is no longer valid. */
  void recordClosedConnection(LearnerHandler handler) {
    Contact contact = findContact(handler);
    if (contact != null) {
      contact.isClosed = true;
      contact.limitToPresent();
    }
    renew();
  }

  /** Computes the lease from the answers so far. Also called when the voters change. */
  synchronized void renew() {
    // If no answer is recent enough, or its connection has closed, the lease ends now at the latest.
    long newestMs = Math.min(confirmedMs, now() - DURATION_MS);
    boolean needsNoFollower = !couldElectWithout(Set.of());
    if (needsNoFollower) newestMs = Long.MAX_VALUE;
    for (Contact contact : contacts.values()) {
      long answeredMs = contact.answeredMs;
      if (answeredMs > newestMs && !couldElectWithout(listConnectedSince(answeredMs))) newestMs = answeredMs;
    }
    confirmedMs = newestMs;
  }

  /** Checks whether the voters are a quorum without this leader and the given followers. */
  private boolean couldElectWithout(Collection<Long> loyalIds) {
    Set<Long> others = new HashSet<>(peer.getVotingView().keySet());
    others.remove(peer.myId);
    others.removeAll(loyalIds);
    return peer.isQuorum(others);
  }

  /** Lists the learners that have answered a ping from that time or later, and are still connected. */
  private Set<Long> listConnectedSince(long sinceMs) {
    Set<Long> ids = new HashSet<>();
    for (Contact contact : contacts.values()) {
      if (contact.answeredMs >= sinceMs && !contact.isClosed) ids.add(contact.id);
    }
    return ids;
  }

  /** Called every Link.STEP_MS. */
  void step() {
    boolean isPingDue = steps % STEPS_PER_PING == 0;
    for (Contact contact : contacts.values()) {
      // A closed connection counts too, because its learner may not have noticed.
      contact.sessions.step(now(), contact.answeredMs);
      if (steps % STEPS_PER_CLEANUP == 0) contact.sessions.forgetQuiet(contact.answeredMs);
    }
    steps++;
    if (isPingDue) pingLearners();
    waiting.releaseAll();
    lapsedMs = getAgeMs() < DURATION_MS ? 0 : lapsedMs + Link.STEP_MS;
    if (lapsedMs == LOGGED_LAPSE_MS) {
      LOG.warn("No quorum has confirmed this leader in time, so sync and returning sessions have to wait");
    }
    if (Math.min(lapsedMs, getAgeMs()) >= server.getMaxSessionTimeout()) giveUpLeadership();
  }

  private void pingLearners() {
    for (Contact contact : contacts.values()) {
      if (!contact.isClosed) contact.handler.ping();
    }
  }

  /** This leader has disconnected every client. With the Kubernetes tutorial's syncLimit, it would stay for an hour. */
  private void giveUpLeadership() {
    LOG.warn("Giving up the leadership, because no quorum has answered for the longest session timeout");
    for (Contact contact : contacts.values()) {
      if (!contact.isClosed) Link.disconnect(contact.handler);
    }
    lapsedMs = LOGGED_LAPSE_MS;
  }

  /** After an early election, the clients get as long to find this leader as they would have had after syncLimit. */
  synchronized void giveGrace() {
    int graceMs = peer.deadNodeWatch.getGraceMs();
    // A learner that returns to an older leader has ended no leadership.
    if (hasGivenGrace || now() > graceMs) return;
    hasGivenGrace = true;
    Map<Long, Integer> timeoutsBySession = server.getZKDatabase().getSessionWithTimeOuts();
    timeoutsBySession.forEach((sessionId, timeoutMs) -> server.touch(sessionId, timeoutMs + graceMs));
  }

  /** Checks whether the recent followers need this server for a quorum. Nobody needs a leader that none has reached. */
  boolean isLeaderNeeded() {
    if (contacts.isEmpty()) return false;
    long sinceMs = now() - RECENT_TICKS * peer.getTickTime();
    Set<Long> recentIds = new HashSet<>();
    for (Contact contact : contacts.values()) {
      if (contact.answeredMs >= sinceMs) recentIds.add(contact.id);
    }
    return !peer.isQuorum(recentIds);
  }

  /** One connection of a learner. Its handler writes the fields, and so does a thread that shuts the handler down. */
  private final class Contact implements Ping.Listener {
    final long id;
    final LearnerHandler handler;
    final LearnerSessions sessions = new LearnerSessions(server);
    /** When the last ping was sent that this learner has answered. During its sync, this is in the future. */
    volatile long answeredMs;
    volatile boolean isClosed;

    Contact(long id, LearnerHandler handler) {
      this.id = id;
      this.handler = handler;
    }

    void limitToPresent() {
      answeredMs = Math.min(answeredMs, now());
    }

    /** Records the answer to a ping. */
    @Override
    public long onStamp(long stamp) {
      if (Ping.hasFlag(stamp, Ping.LEFT_EARLY)) giveGrace();
      if (Ping.hasFlag(stamp, Ping.KEEPS_LEASE)) {
        plainLearners.remove(id);
      } else {
        plainLearners.add(id);
      }
      answeredMs = Ping.getSentMs(stamp);
      sessions.recordAnswer(now());
      // The handler of an earlier connection may have been added last.
      contacts.put(id, this);
      renew();
      waiting.releaseAll();
      return stamp;
    }
  }
}
