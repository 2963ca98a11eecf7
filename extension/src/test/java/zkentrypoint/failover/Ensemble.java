package zkentrypoint.failover;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.stream.LongStream;

/** The real rules of a leader with the id 0 and of its learners, on a simulated clock and network. */
final class Ensemble implements Member, Member.Leadership, Sessions {
    long nowMs;
    /** The servers with lower ids vote. */
    int voters;

    boolean hasLease = true;
    final List<Learner> learners = new ArrayList<>();
    /** Each server has one client, whose session has the server's id. */
    final Map<Long, Integer> timeouts = new HashMap<>();

    final Map<Long, Long> expiries = new HashMap<>();
    final Set<Long> connectedClients = new HashSet<>();
    final LeaseKeeper lease = new LeaseKeeper(this, this);

    Ensemble(int voters, int observers, int timeoutMs) {
        this.voters = voters;
        for (long id = 0; id < voters + observers; id++) {
            timeouts.put(id, timeoutMs);
            touch(id, timeoutMs);
            connectedClients.add(id);
            if (id > 0) learners.add(new Learner(id));
        }
        lease.renew();
    }

    void run(long durationMs) {
        for (long endMs = nowMs + durationMs; nowMs < endMs; ) {
            nowMs += Link.STEP_MS;
            lease.step();
            createCutoff(0).checkAsLeader(lease);
            if (connectedClients.contains(0L)) touch(0, timeouts.get(0L));
            learners.forEach(Learner::step);
        }
    }

    private ClientCutoff createCutoff(long id) {
        return new ClientCutoff(this, Map.of(id, timeouts.get(id)), connectedClients::remove);
    }

    private record Packet(long stamp, long arrivesMs, boolean reportsSession) {}

    final class Learner implements LearnerConnection {
        final long id;
        final LeaderPings pings = new LeaderPings(() -> nowMs);
        final Departure departure = new Departure(Ensemble.this);
        final Ping.Listener answers;
        final Queue<Packet> inbound = new ArrayDeque<>(), outbound = new ArrayDeque<>();
        boolean isCutIn, isCutOut, isEager, hasLeft, isClosed, isObserverMaster, hasHeardClient;
        long delayMs;

        Learner(long id) {
            this.id = id;
            answers = lease.addLearner(id, this);
            lease.recordEndOfSync(this);
            lease.recordSession(this, id, timeouts.get(id));
        }

        private void step() {
            hasHeardClient |= connectedClients.contains(id) && nowMs % (timeouts.get(id) / 3) == 0;
            while (!hasLeft && !isCutIn && hasArrived(inbound)) {
                long stamp = inbound.remove().stamp;
                pings.recordPing(stamp);
                outbound.add(new Packet(departure.answer(stamp, isObserverMaster), nowMs + delayMs, hasHeardClient));
                hasHeardClient = false;
            }
            while (!isClosed && !isCutOut && hasArrived(outbound)) {
                answers.onStamp(outbound.element().stamp);
                if (!outbound.remove().reportsSession) continue;
                lease.recordSession(this, id, timeouts.get(id));
                touch(id, timeouts.get(id));
            }
            if (isEager) pings.leave(() -> hasLeft = true);
            if (hasLeft) connectedClients.remove(id);
            createCutoff(id).checkAsLearner(pings);
        }

        private boolean hasArrived(Queue<Packet> packets) {
            return !packets.isEmpty() && packets.element().arrivesMs <= nowMs;
        }

        public Object handler() {
            return this;
        }

        public void ping() {
            inbound.add(new Packet(lease.stampPing(this), nowMs + delayMs, false));
        }

        public void disconnect() {
            hasLeft = isClosed = true;
            lease.recordClosedConnection(this);
        }
    }

    public boolean touch(long sessionId, int timeoutMs) {
        return expiries.getOrDefault(sessionId, Long.MAX_VALUE) > nowMs
                && expiries.put(sessionId, nowMs + timeoutMs) != null;
    }

    public boolean isQuorum(Collection<Long> ids) {
        return 2 * ids.stream().filter(id -> id < voters).count() > voters;
    }

    public Set<Long> listVoters() {
        return Set.copyOf(LongStream.range(0, voters).boxed().toList());
    }

    public boolean viewContains(Long id) {
        return timeouts.containsKey(id);
    }

    public long nowMs() {
        return nowMs;
    }

    public long getServerId() {
        return 0;
    }

    public int getTickTime() {
        return 500;
    }

    public int getInitLimit() {
        return 20;
    }

    public int getSyncLimit() {
        return 4;
    }

    public int getMaxSessionTimeout() {
        return 60_000;
    }

    public Map<Long, Integer> getFirstTimeouts() {
        return timeouts;
    }

    public boolean detectsDeadNodes() {
        return hasLease;
    }

    public Leadership getLeadership() {
        return this;
    }

    public LeaseKeeper getLease() {
        return lease;
    }

    public boolean hasLearners() {
        return learners.stream().anyMatch(learner -> !learner.isClosed);
    }

    public void disconnectLearners() {
        learners.forEach(Learner::disconnect);
        nowMs += 2 * getTickTime();
    }
}
