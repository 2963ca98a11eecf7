package zkentrypoint.failover;

import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import javax.annotation.concurrent.GuardedBy;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import zkentrypoint.support.Nullable;

/**
 * Connects a leader's {@link Lease} to its learners: it pings them, records their answers, and keeps their sessions.
 *
 * <p>Threads: each LearnerHandler records the answers of its learner, and the thread that sends to that learner stamps
 * the pings. The {@link DeadNodeWatch} calls {@link #step}. Any thread may call the other methods. The monitor of this
 * object is never held while a waiting request is released.
 */
public final class LeaseKeeper {
    private static final Logger LOG = LoggerFactory.getLogger(LeaseKeeper.class);
    /** A shorter lapse, as in a garbage collection, is not logged. */
    private static final long LOGGED_LAPSE_MS = 2_000;
    /** The default syncLimit, and the two ticks that a leader may take to notice that it has passed. */
    private static final long RECENT_TICKS = 7;

    private static final int STEPS_PER_PING = Ping.INTERVAL_MS / Link.STEP_MS;
    private static final int STEPS_PER_CLEANUP = 5_000 / Link.STEP_MS;

    public final WaitingRequests waiting = new WaitingRequests();
    private final Member member;
    private final Sessions server;
    /** The newest connection of each learner, by server id. */
    private final Map<Long, Contact> contacts = new ConcurrentHashMap<>();

    private final Lease lease;
    /** The learners that would go on serving without the lease. They stay here while they are disconnected. */
    private final Set<Long> plainLearners = ConcurrentHashMap.newKeySet();

    @GuardedBy("this")
    private boolean hasGivenGrace;
    /** Only the DeadNodeWatch uses it. */
    private long steps;
    /** Only the DeadNodeWatch writes it. It counts steps, so that a pause of this JVM does not end its leadership. */
    private volatile long lapsedMs;

    public LeaseKeeper(Member member, Sessions server) {
        this.member = member;
        this.server = server;
        lease = new Lease(member::nowMs, this::couldElectWithout, contacts.values());
    }

    public long now() {
        return lease.now();
    }

    long getAgeMs() {
        return lease.getAgeMs();
    }

    /** Returns for how long this leader has been without the lease. */
    public long getLapsedMs() {
        return lapsedMs;
    }

    /** Checks whether this leader knows that it held the lease at {@code sinceMs}, or at some later time. */
    public boolean wasHeldSince(long sinceMs) {
        return !member.detectsDeadNodes() || lease.wasHeldSince(sinceMs);
    }

    long stampPing(Object handler) {
        boolean mayLeave = plainLearners.stream().noneMatch(member::viewContains);
        Contact contact = findContact(handler);
        boolean isUnheard = contact != null && contact.sessions.markPing();
        return Ping.stamp(now(), getAgeMs()) | (mayLeave ? Ping.MAY_LEAVE : 0) | (isUnheard ? Ping.UNHEARD : 0);
    }

    /** Records that a session is on the learner of {@code owner}, if that is a LearnerHandler. */
    public void recordSession(Object owner, long sessionId, int timeoutMs) {
        Contact contact = member.detectsDeadNodes() ? findContact(owner) : null;
        if (contact != null) contact.sessions.recordReport(sessionId, timeoutMs, now());
    }

    private @Nullable Contact findContact(Object handler) {
        for (Contact contact : contacts.values()) {
            if (contact.connection.handler() == handler) return contact;
        }
        return null;
    }

    /** Called before the sync of a learner. The result must get its answers. */
    public Ping.Listener addLearner(long id, LearnerConnection connection) {
        Contact contact = new Contact(id, connection);
        contact.recordSync(now() + member.getInitLimitMs());
        contacts.put(id, contact);
        renew();
        return contact;
    }

    public boolean isSyncing(Object handler) {
        Contact contact = findContact(handler);
        return contact != null && contact.answeredMs > now();
    }

    public void recordEndOfSync(Object handler) {
        Contact contact = findContact(handler);
        if (contact != null) {
            contact.recordEndOfSync(now());
            contact.sessions.recordAnswer(now());
        }
        renew();
    }

    public void recordClosedConnection(Object handler) {
        Contact contact = findContact(handler);
        if (contact != null) contact.recordClose(now());
        renew();
    }

    /** Called when the voters change. */
    public void renew() {
        lease.renew();
    }

    private boolean couldElectWithout(Set<Long> loyalIds) {
        Set<Long> others = new HashSet<>(member.listVoters());
        others.remove(member.getServerId());
        others.removeAll(loyalIds);
        return member.isQuorum(others);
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
        if (isPingDue) listOpenConnections().forEach(LearnerConnection::ping);
        waiting.releaseAll();
        lapsedMs = getAgeMs() < Lease.DURATION_MS ? 0 : lapsedMs + Link.STEP_MS;
        if (lapsedMs == LOGGED_LAPSE_MS) {
            LOG.warn("No quorum has confirmed this leader in time, so sync and returning sessions have to wait");
        }
        boolean hasGivenUp = StepDown.checkLapse(Math.min(lapsedMs, getAgeMs()), server, this::listOpenConnections);
        if (hasGivenUp) lapsedMs = LOGGED_LAPSE_MS;
    }

    private List<LearnerConnection> listOpenConnections() {
        return contacts.values().stream()
                .filter(contact -> !contact.isClosed)
                .map(contact -> contact.connection)
                .toList();
    }

    /** After an early election, the clients get as long to find this leader as they would have had after syncLimit. */
    public synchronized void giveGrace() {
        int graceMs = member.getGraceMs();
        // A learner that returns to an older leader has ended no leadership.
        if (hasGivenGrace || now() > graceMs) return;
        hasGivenGrace = true;
        server.getFirstTimeouts().forEach((sessionId, timeoutMs) -> server.touch(sessionId, timeoutMs + graceMs));
    }

    /** Checks whether the recent followers need this server for a quorum. Nobody needs a leader that none has reached. */
    boolean isLeaderNeeded() {
        if (contacts.isEmpty()) return false;
        long sinceMs = now() - RECENT_TICKS * member.getTickTime();
        Set<Long> recentIds = new HashSet<>();
        for (Contact contact : contacts.values()) {
            if (contact.answeredMs >= sinceMs) recentIds.add(contact.id);
        }
        return !member.isQuorum(recentIds);
    }

    /** One connection of a learner. */
    private final class Contact extends Lease.Answers implements Ping.Listener {
        final LearnerConnection connection;
        final LearnerSessions sessions = new LearnerSessions(server);

        Contact(long id, LearnerConnection connection) {
            super(id);
            this.connection = connection;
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
            recordAnswer(stamp);
            sessions.recordAnswer(now());
            // The handler of an earlier connection may have been added last.
            contacts.put(id, this);
            renew();
            waiting.releaseAll();
            return stamp;
        }
    }
}
