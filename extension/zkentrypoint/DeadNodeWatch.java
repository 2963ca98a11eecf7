package zkentrypoint;

import java.io.IOException;
import java.net.Socket;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.zookeeper.server.quorum.Learner;
import org.apache.zookeeper.server.quorum.LearnerHandler;
import org.apache.zookeeper.server.quorum.QuorumPeer;
import org.apache.zookeeper.server.quorum.QuorumPeer.LearnerType;
import org.apache.zookeeper.server.quorum.QuorumPeer.QuorumServer;
import org.apache.zookeeper.server.quorum.flexible.QuorumVerifier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Closes the quorum connections to dead hosts without waiting for syncLimit. ZooKeeper then reacts as it does to a killed process.
 * docs/design.md explains the rules.
 */
final class DeadNodeWatch implements Runnable {
  private static final Logger LOG = LoggerFactory.getLogger(DeadNodeWatch.class);
  /** The health port of the members, or 0 if they have none. Without this property, the watch is off. */
  private static final Integer HEALTH_PORT = Integer.getInteger("zkentrypoint.deadNodeProbePort");

  private final QuorumPeer peer;
  /** The links by the thread that reads them: the peer itself on a learner, and a LearnerHandler on the leader. */
  private final Map<Thread, Link> links = new ConcurrentHashMap<>();
  private volatile boolean isOn = HEALTH_PORT != null;

  DeadNodeWatch(QuorumPeer peer) {
    this.peer = peer;
  }

  /** Notes that the current thread has read a packet from its quorum connection. */
  void recordPacket() {
    Link link = links.get(Thread.currentThread());
    if (link != null) link.recordPacket();
  }

  /** Watches a follower from its first packet after the sync. It has opened the connection, so its host may be closed to ours. */
  void addFollower(long id, LearnerHandler handler) {
    if (!isOn || handler.getLearnerType() != LearnerType.PARTICIPANT) return;
    // A follower does not listen on the quorum port, so its kernel answers without a log line.
    int[] ports = {handler.getSocket().getLocalPort(), peer.getElectionAddress().getOne().getPort()};
    links.put(handler, new Link(id, handler.getSocket(), false, peer.getTickTime(), HEALTH_PORT, ports));
  }

  @Override
  public void run() {
    try {
      for (; isOn; Thread.sleep(Link.STEP_MS)) step();
    } catch (InterruptedException | RuntimeException error) {
      isOn = false;
      LOG.warn("From now on, a dead node is detected only after syncLimit", error);
    }
  }

  private void step() {
    links.forEach((thread, link) -> {
      if (link.socket.isClosed() && links.remove(thread, link)) link.cancelProbes();
    });
    if (peer.getZabState() != QuorumPeer.ZabState.BROADCAST) return;
    if (!links.containsKey(peer)) addLeader();
    boolean isAnyDead = false;
    for (Link link : links.values()) {
      link.step();
      isAnyDead |= link.isDead();
    }
    if (!isAnyDead || (!links.containsKey(peer) && hasLivingQuorum())) return;
    for (Link link : links.values()) {
      if (link.isDead()) disconnect(link);
    }
  }

  /** Watches the server that this learner has synced from, which for an observer may be a follower (ObserverMaster). */
  private void addLeader() {
    Learner learner = peer.follower != null ? peer.follower : peer.observer;
    Socket socket = learner == null ? null : learner.getSocket();
    QuorumServer leader = socket == null ? null : peer.getView().get(peer.getLeaderId());
    if (leader == null || socket.isClosed()) return;
    int[] ports = {leader.electionAddr.getOne().getPort(), socket.getPort()};
    Link link = new Link(leader.id, socket, true, peer.getTickTime(), HEALTH_PORT, ports);
    link.recordPacket();
    links.put(peer, link);
  }

  /** A leader that is cut off must stop serving, because the others will soon elect a new one and let its sessions expire. */
  private boolean hasLivingQuorum() {
    Set<Long> living = new HashSet<>(Set.of(peer.getLeaderId()));
    for (Link link : links.values()) {
      if (!link.isDead()) living.add(link.id);
    }
    QuorumVerifier voters = peer.getQuorumVerifier();
    living.retainAll(voters.getVotingMembers().keySet());
    return voters.containsQuorum(living);
  }

  private static void disconnect(Link link) {
    LOG.warn("Disconnecting from server {}, because it is silent and its host {} does not answer", link.id, link.socket.getInetAddress());
    try (Socket socket = link.socket) {
      // Otherwise a TLS socket waits for a writer that is blocked on the dead host.
      socket.setSoLinger(true, 0);
    } catch (IOException error) {
      LOG.debug("The connection did not close cleanly", error);
    }
  }
}
