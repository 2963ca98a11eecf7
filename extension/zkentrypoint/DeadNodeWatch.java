package zkentrypoint;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.Collection;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.zookeeper.common.Time;
import org.apache.zookeeper.server.ServerCnxn.DisconnectReason;
import org.apache.zookeeper.server.ServerCnxnFactory;
import org.apache.zookeeper.server.ZooKeeperServer;
import org.apache.zookeeper.server.quorum.Learner;
import org.apache.zookeeper.server.quorum.QuorumPeer;
import org.apache.zookeeper.server.quorum.QuorumPeer.QuorumServer;
import org.apache.zookeeper.server.quorum.flexible.QuorumVerifier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Leaves a leader on a dead host without waiting for syncLimit, if enough voters are within reach to elect another. ZooKeeper then
 * reacts as it does to a killed process. docs/design/extension.md explains the rules.
 */
final class DeadNodeWatch implements Runnable {
  private static final Logger LOG = LoggerFactory.getLogger(DeadNodeWatch.class);
  /** The health port of the members, or 0 if they have none. Without this property, the watch is off. */
  private static final Integer HEALTH_PORT = Integer.getInteger("zkentrypoint.deadNodeProbePort");
  static final boolean IS_ON = HEALTH_PORT != null;
  /** The voters are asked in the middle of each round of probes, so the second half shows that only the leader is silent. */
  private static final int HALF_ROUND = Link.PROBES / 2;
  /** After a wider outage, the leader gets longer than ARP's retry interval of 1 s to come back too (arp(7)). */
  private static final int PROBES_AFTER_OUTAGE = 1_500 / Link.STEP_MS;

  private final ExtendedServer.Peer peer;
  private volatile Link newestLink;
  private Link link;
  private volatile ZooKeeperServer server;
  /** The voters that have accepted a connection in this round. */
  private final Set<Long> reachable = ConcurrentHashMap.newKeySet();
  /** The number of unanswered probes at which this learner leaves, or 0 while no quorum is within reach. */
  private int leavesAt;
  /** Until then, a leader that this server has left early would have served in plain ZooKeeper. */
  private volatile long leftEarlyUntilMs = Long.MIN_VALUE;

  DeadNodeWatch(ExtendedServer.Peer peer) {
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
    Lease lease = peer.lease;
    if (lease != null) {
      lease.step();
      disconnectClients(lease.getAgeMs(), 0);
    }
    if (link == null || link.socket.isClosed()) return;
    link.step();
    disconnectClients(link.getLeaseAgeMs(), link.getSilenceMs());
    int probes = link.unansweredProbes;
    if (probes < HALF_ROUND) leavesAt = 0;
    else if (leavesAt == 0 && probes % Link.PROBES == HALF_ROUND) askVoters();
    else if (leavesAt == 0 && isQuorum(peer, reachable)) leavesAt = probes + (probes <= Link.PROBES ? HALF_ROUND : PROBES_AFTER_OUTAGE);
    if (leavesAt == 0 || probes < leavesAt || probes <= Link.PROBES || !link.leave()) return;
    leftEarlyUntilMs = Time.currentElapsedTime() + getGraceMs();
    LOG.warn("Disconnecting from server {}, because it is silent and its host {} does not answer", link.id, link.socket.getInetAddress());
  }

  boolean hasLeftEarly() {
    return Time.currentElapsedTime() < leftEarlyUntilMs;
  }

  /** How long the timeouts of the sessions are put off after an early election: syncLimit, but at most its default. */
  int getGraceMs() {
    return Math.min(peer.getSyncLimit(), 5) * peer.getTickTime();
  }

  /** Disconnects the clients whose sessions the leader or a successor could soon expire. One that misses this waits 2/3 of its timeout. */
  private void disconnectClients(long leaseAgeMs, long silenceMs) {
    if (leaseAgeMs < Lease.DURATION_MS) return;
    server.getZKDatabase().getSessionWithTimeOuts().forEach((session, timeoutMs) -> {
      if (silenceMs < timeoutMs && leaseAgeMs < getGraceMs() + timeoutMs / 3) return;
      for (ServerCnxnFactory clients : new ServerCnxnFactory[] {server.getServerCnxnFactory(), server.getSecureServerCnxnFactory()}) {
        if (clients != null) clients.closeSession(session, DisconnectReason.CONNECTION_CLOSE_FORCED);
      }
    });
  }

  /** Called when this server begins to serve. An observer may have synced from a follower, whose pings have no stamp. */
  void recordStartOfService() {
    server = peer.getActiveServer();
    Learner learner = peer.follower != null ? peer.follower : peer.observer;
    Socket socket = learner == null ? null : learner.getSocket();
    QuorumServer leader = socket == null ? null : peer.getView().get(peer.getLeaderId());
    if (!IS_ON || leader == null) return;
    Link next = new Link(leader.id, socket, HEALTH_PORT, leader.electionAddr.getOne().getPort(), socket.getPort());
    // The observers behind an ObserverMaster learn nothing about the lease.
    long promise = peer.follower != null && peer.getObserverMasterPort() > 0 ? 0 : Ping.KEEPS_LEASE;
    Ping.listen(learner, Learner.class, "leaderIs", () -> next.hasNewPacket = true, stamp -> {
      next.recordPing(stamp);
      return stamp | promise | (hasLeftEarly() ? Ping.LEFT_EARLY : 0);
    });
    newestLink = next;
  }

  private void askVoters() {
    reachable.clear();
    for (QuorumServer voter : peer.getVotingView().values()) {
      // Each voter gets a thread, because DNS may block.
      if (voter.id == peer.myId) reachable.add(voter.id);
      else if (voter.id != link.id) ExtendedServer.startDaemon("VoterProbe", () -> ask(voter));
    }
  }

  /** Only an accepted connection counts, because a host without a running server cannot vote. */
  private void ask(QuorumServer voter) {
    InetSocketAddress known = voter.electionAddr.getOne();
    // A replaced pod has a new address, which ZooKeeper looks up only when it needs to connect.
    InetSocketAddress current = new InetSocketAddress(known.getHostString(), known.getPort());
    try (Socket socket = new Socket()) {
      socket.connect(current.isUnresolved() ? known : current, Link.PROBES * Link.STEP_MS);
      reachable.add(voter.id);
    } catch (IOException error) {
      LOG.debug("Server {} is not within reach", voter.id, error);
    }
  }

  static boolean isQuorum(QuorumPeer peer, Collection<Long> ids) {
    QuorumVerifier verifier = peer.getQuorumVerifier();
    Set<Long> voters = new HashSet<>(ids);
    voters.retainAll(verifier.getVotingMembers().keySet());
    return verifier.containsQuorum(voters);
  }

  static void abort(Socket connection) {
    try (Socket socket = connection) {
      // Otherwise a TLS socket waits for a writer that is blocked on the dead host.
      socket.setSoLinger(true, 0);
    } catch (IOException error) {
      LOG.debug("The connection did not close cleanly", error);
    }
  }
}
