package zkentrypoint.failover;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.zookeeper.common.Time;
import org.apache.zookeeper.server.ServerCnxn.DisconnectReason;
import org.apache.zookeeper.server.ServerCnxnFactory;
import org.apache.zookeeper.server.ZooKeeperServer;
import org.apache.zookeeper.server.quorum.Learner;
import org.apache.zookeeper.server.quorum.QuorumPeer;
import org.apache.zookeeper.server.quorum.QuorumPeer.QuorumServer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import zkentrypoint.support.Daemons;

/**
 * Leaves a leader on a dead host without waiting for syncLimit, if enough voters are within reach to elect another.
 * ZooKeeper then reacts as it does to a killed process. On every role, it also disconnects the clients that the
 * {@link Lease} no longer covers. docs/design/extension.md explains the rules.
 *
 * <p>Threads: it runs in a thread of its own, which alone uses the fields that say nothing else. The QuorumPeer calls
 * {@link #recordStartOfService}. Any thread may call {@link #hasLeftEarly} and {@link #getGraceMs}.
 */
public final class DeadNodeWatch implements Runnable {
    private static final Logger LOG = LoggerFactory.getLogger(DeadNodeWatch.class);
    /** The health port of the members, or 0 if they have none. Without this property, the watch is off. */
    private static final Integer HEALTH_PORT = Integer.getInteger("zkentrypoint.deadNodeProbePort");

    public static final boolean IS_ON = HEALTH_PORT != null;
    /**
     * The voters are asked in the middle of each round of probes, so the second half, which takes 400 ms, shows that
     * only the leader is silent.
     */
    private static final int HALF_ROUND = Link.PROBES_PER_ROUND / 2;
    /** After a wider outage, the leader gets longer than ARP's retry interval of 1 s to come back too (arp(7)). */
    private static final int PROBES_AFTER_OUTAGE = 1_500 / Link.STEP_MS;
    /** The default of syncLimit. */
    private static final int MAX_GRACE_TICKS = 5;

    private static final int UNDECIDED = 0;

    private final Member peer;
    /** The QuorumPeer writes it. */
    private volatile Link newestLink;
    /** The QuorumPeer writes it. */
    private volatile ZooKeeperServer server;
    /** The voters that have accepted a connection in this round. The VoterProbe threads add to it. */
    private final Set<Long> reachableVoters = ConcurrentHashMap.newKeySet();
    /** Until then, a leader that this server has left early would have served in plain ZooKeeper. Any thread reads it. */
    private volatile long leftEarlyUntilMs = Long.MIN_VALUE;

    private Link link;
    /** The number of unanswered probes at which this learner leaves, or UNDECIDED while no quorum is within reach. */
    private int leavesAtProbe = UNDECIDED;

    DeadNodeWatch(Member peer) {
        this.peer = peer;
    }

    @Override
    public void run() {
        while (IS_ON) {
            try {
                Thread.sleep(Link.STEP_MS);
                step();
            } catch (InterruptedException | RuntimeException error) {
                // The other members rely on this thread to disconnect clients, so it must not end.
                LOG.warn("A step of the watch for dead nodes has failed", error);
            }
        }
    }

    private void step() {
        if (link != null && (link != newestLink || link.socket.isClosed())) link.cancelProbes();
        link = newestLink;
        if (peer.getZabState() != QuorumPeer.ZabState.BROADCAST) return;
        LeaseKeeper lease = peer.lease;
        if (lease != null) stepAsLeader(lease);
        if (link != null && !link.socket.isClosed()) stepAsLearner();
    }

    private void stepAsLeader(LeaseKeeper lease) {
        lease.step();
        disconnectClients(lease.getAgeMs(), 0);
    }

    private void stepAsLearner() {
        link.step();
        disconnectClients(link.pings.getLeaseAgeMs(), link.pings.getSilenceMs());
        int probes = link.getUnansweredProbes();
        planDeparture(probes);
        boolean isDue = leavesAtProbe != UNDECIDED && probes >= leavesAtProbe && probes > Link.PROBES_PER_ROUND;
        if (!isDue) return;
        boolean hasLeft = link.leave();
        if (!hasLeft) return;
        leftEarlyUntilMs = Time.currentElapsedTime() + getGraceMs();
        LOG.warn(
                "Disconnecting from server {}, because it is silent and its host {} does not answer",
                link.leaderId,
                link.socket.getInetAddress());
    }

    /** Sets {@link #leavesAtProbe} once a quorum is within reach, and resets it when the leader has answered. */
    private void planDeparture(int probes) {
        if (probes < HALF_ROUND) {
            leavesAtProbe = UNDECIDED;
            return;
        }
        if (leavesAtProbe != UNDECIDED) return;
        if (probes % Link.PROBES_PER_ROUND == HALF_ROUND) {
            probeVoters();
        } else if (peer.isQuorum(reachableVoters)) {
            boolean isFirstRound = probes <= Link.PROBES_PER_ROUND;
            leavesAtProbe = probes + (isFirstRound ? HALF_ROUND : PROBES_AFTER_OUTAGE);
        }
    }

    private void probeVoters() {
        reachableVoters.clear();
        for (QuorumServer voter : peer.getVotingView().values()) {
            if (voter.id == peer.myId) {
                reachableVoters.add(voter.id);
            } else if (voter.id != link.leaderId) {
                // Each voter gets a thread, because DNS may block.
                Daemons.start("VoterProbe", () -> probeVoter(voter));
            }
        }
    }

    /** Only an accepted connection counts, because a host without a running server cannot vote. */
    private void probeVoter(QuorumServer voter) {
        InetSocketAddress known = voter.electionAddr.getOne();
        // A replaced pod has a new address, which ZooKeeper looks up only when it needs to connect.
        InetSocketAddress current = new InetSocketAddress(known.getHostString(), known.getPort());
        try (Socket socket = new Socket()) {
            socket.connect(current.isUnresolved() ? known : current, Link.PROBES_PER_ROUND * Link.STEP_MS);
            reachableVoters.add(voter.id);
        } catch (IOException error) {
            LOG.debug("Server {} is not within reach", voter.id, error);
        }
    }

    public boolean hasLeftEarly() {
        return Time.currentElapsedTime() < leftEarlyUntilMs;
    }

    /** How long the timeouts of the sessions are put off after an early election: syncLimit, but at most its default. */
    int getGraceMs() {
        return Math.min(peer.getSyncLimit(), MAX_GRACE_TICKS) * peer.getTickTime();
    }

    /** Disconnects the clients whose sessions the leader or a successor could soon expire. */
    private void disconnectClients(long leaseAgeMs, long silenceMs) {
        if (Math.max(leaseAgeMs, silenceMs) < Lease.DURATION_MS) return;
        server.getZKDatabase().getSessionWithTimeOuts().forEach((sessionId, timeoutMs) -> {
            // The leader keeps the session for a little longer than this (LearnerSessions).
            boolean leaderMayExpire = silenceMs >= timeoutMs;
            // A client that misses the disconnect gives up by itself after the other two thirds of its timeout.
            boolean successorMayExpire = leaseAgeMs >= getGraceMs() + timeoutMs / 3;
            if (leaderMayExpire || successorMayExpire) disconnect(sessionId);
        });
    }

    private void disconnect(long sessionId) {
        ServerCnxnFactory[] factories = {server.getServerCnxnFactory(), server.getSecureServerCnxnFactory()};
        for (ServerCnxnFactory factory : factories) {
            if (factory != null) factory.closeSession(sessionId, DisconnectReason.CONNECTION_CLOSE_FORCED);
        }
    }

    /** Called when this server begins to serve. An observer may have synced from a follower, which stamps no pings. */
    public void recordStartOfService() {
        server = peer.getActiveServer();
        Learner learner = peer.follower != null ? peer.follower : peer.observer;
        Socket socket = learner == null ? null : learner.getSocket();
        QuorumServer leader = socket == null ? null : peer.getView().get(peer.getLeaderId());
        if (!IS_ON || leader == null) return;
        int electionPort = leader.electionAddr.getOne().getPort();
        Link newLink = new Link(leader.id, socket, HEALTH_PORT, electionPort, socket.getPort());
        // The observers behind an ObserverMaster learn nothing about the lease.
        boolean isObserverMaster = peer.follower != null && peer.getObserverMasterPort() > 0;
        Ping.listenToLeader(learner, new LeaderListener(newLink, !isObserverMaster));
        newestLink = newLink;
    }

    /** Passes the leader's packets to a link, and sets this learner's flags in the stamp that ZooKeeper sends back. */
    private final class LeaderListener implements Ping.Listener {
        private final Link leaderLink;
        private final boolean keepsLease;

        LeaderListener(Link leaderLink, boolean keepsLease) {
            this.leaderLink = leaderLink;
            this.keepsLease = keepsLease;
        }

        @Override
        public void onPacket() {
            leaderLink.recordPacket();
        }

        @Override
        public long onStamp(long stamp) {
            leaderLink.pings.recordPing(stamp);
            long answer = stamp;
            if (keepsLease) answer |= Ping.KEEPS_LEASE;
            if (hasLeftEarly()) answer |= Ping.LEFT_EARLY;
            return answer;
        }
    }
}
