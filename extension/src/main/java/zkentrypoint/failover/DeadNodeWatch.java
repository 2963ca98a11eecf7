package zkentrypoint.failover;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.Objects;
import java.util.Set;
import org.apache.zookeeper.server.ServerCnxn.DisconnectReason;
import org.apache.zookeeper.server.ServerCnxnFactory;
import org.apache.zookeeper.server.ZooKeeperServer;
import org.apache.zookeeper.server.quorum.Learner;
import org.apache.zookeeper.server.quorum.QuorumPeer;
import org.apache.zookeeper.server.quorum.QuorumPeer.QuorumServer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import zkentrypoint.support.Daemons;
import zkentrypoint.support.Nullable;

/**
 * Leaves a leader on a dead host without waiting for syncLimit, if enough voters are within reach to elect another.
 * ZooKeeper then reacts as it does to a killed process. On every role, it also disconnects the clients that the
 * {@link Lease} no longer covers. docs/design/extension.md explains the rules.
 *
 * <p>Threads: it runs in a thread of its own, which alone uses the fields that say nothing else. The QuorumPeer calls
 * {@link #recordStartOfService}. Any thread may call {@link #hasLeftEarly}.
 */
public final class DeadNodeWatch implements Runnable {
    private static final Logger LOG = LoggerFactory.getLogger(DeadNodeWatch.class);

    private final QuorumPeer peer;
    private final Member member;
    /** The health port of the members, or 0 if they have none. */
    private final int healthPort;

    private final Departure departure;
    /** The QuorumPeer writes it. */
    private volatile @Nullable Link newestLink;
    /** The QuorumPeer writes it. */
    private volatile @Nullable ClientCutoff cutoff;

    private @Nullable Link link;

    public DeadNodeWatch(QuorumPeer peer, Member member, int healthPort) {
        this.peer = peer;
        this.member = member;
        this.healthPort = healthPort;
        departure = new Departure(member);
    }

    @Override
    public void run() {
        while (member.detectsDeadNodes()) {
            try {
                Thread.sleep(Link.STEP_MS);
                step();
            } catch (InterruptedException | RuntimeException error) {
                // The other members rely on this thread to disconnect clients, so it must not end.
                LOG.warn("A step of the watch for dead nodes has failed", error);
            }
        }
    }

    /** Called every Link.STEP_MS. */
    public void step() {
        if (link != null && (link != newestLink || link.socket.isClosed())) link.cancelProbes();
        link = newestLink;
        if (peer.getZabState() != QuorumPeer.ZabState.BROADCAST) return;
        ClientCutoff clients = Objects.requireNonNull(cutoff);
        Member.Leadership leadership = member.getLeadership();
        if (leadership != null) {
            leadership.getLease().step();
            clients.checkAsLeader(leadership.getLease());
        }
        if (link != null && !link.socket.isClosed()) stepAsLearner(link, clients);
    }

    private void stepAsLearner(Link link, ClientCutoff clients) {
        link.step();
        clients.checkAsLearner(link.pings);
        if (!departure.isDue(link.getUnansweredProbes(), reachable -> probeVoters(link.leaderId, reachable))) return;
        boolean hasLeft = link.leave();
        if (!hasLeft) return;
        departure.recordLeaving();
        LOG.warn(
                "Disconnecting from server {}, because it is silent and its host {} does not answer",
                link.leaderId,
                link.socket.getInetAddress());
    }

    private void probeVoters(long leaderId, Set<Long> reachableVoters) {
        for (QuorumServer voter : peer.getVotingView().values()) {
            if (voter.id == member.getServerId()) {
                reachableVoters.add(voter.id);
            } else if (voter.id != leaderId) {
                // Each voter gets a thread, because DNS may block.
                Daemons.start("VoterProbe", () -> probeVoter(voter, reachableVoters));
            }
        }
    }

    /** Only an accepted connection counts, because a host without a running server cannot vote. */
    private static void probeVoter(QuorumServer voter, Set<Long> reachableVoters) {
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
        return departure.hasLeftEarly();
    }

    private static void disconnect(ZooKeeperServer server, long sessionId) {
        ServerCnxnFactory[] factories = {server.getServerCnxnFactory(), server.getSecureServerCnxnFactory()};
        for (ServerCnxnFactory factory : factories) {
            if (factory != null) factory.closeSession(sessionId, DisconnectReason.CONNECTION_CLOSE_FORCED);
        }
    }

    /** Called when this server begins to serve. An observer may have synced from a follower, which stamps no pings. */
    public void recordStartOfService() {
        ZooKeeperServer server = peer.getActiveServer();
        cutoff = new ClientCutoff(
                member, server.getZKDatabase().getSessionWithTimeOuts(), sessionId -> disconnect(server, sessionId));
        Learner learner = peer.follower != null ? peer.follower : peer.observer;
        Socket socket = learner == null ? null : learner.getSocket();
        if (!member.detectsDeadNodes() || learner == null || socket == null) return;
        QuorumServer leader = peer.getView().get(peer.getLeaderId());
        if (leader == null) return;
        int electionPort = leader.electionAddr.getOne().getPort();
        Link newLink =
                new Link(leader.id, socket, new LeaderPings(member::nowMs), healthPort, electionPort, socket.getPort());
        boolean isObserverMaster = peer.follower != null && peer.getObserverMasterPort() > 0;
        Ping.listenToLeader(learner, new LeaderListener(newLink, isObserverMaster));
        newestLink = newLink;
    }

    /** Passes the leader's packets to a link, and answers its pings. */
    private final class LeaderListener implements Ping.Listener {
        private final Link leaderLink;
        private final boolean isObserverMaster;

        LeaderListener(Link leaderLink, boolean isObserverMaster) {
            this.leaderLink = leaderLink;
            this.isObserverMaster = isObserverMaster;
        }

        @Override
        public void onPacket() {
            leaderLink.recordPacket();
        }

        @Override
        public long onStamp(long stamp) {
            leaderLink.pings.recordPing(stamp);
            return departure.answer(stamp, isObserverMaster);
        }
    }
}
