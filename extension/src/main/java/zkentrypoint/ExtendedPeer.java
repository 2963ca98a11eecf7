package zkentrypoint;

import java.io.IOException;
import java.util.Collection;
import java.util.HashSet;
import java.util.Set;
import javax.security.sasl.SaslException;
import org.apache.zookeeper.server.ZKDatabase;
import org.apache.zookeeper.server.persistence.FileTxnSnapLog;
import org.apache.zookeeper.server.quorum.Election;
import org.apache.zookeeper.server.quorum.Leader;
import org.apache.zookeeper.server.quorum.QuorumPeer;
import org.apache.zookeeper.server.quorum.flexible.QuorumVerifier;

/**
 * A QuorumPeer that uses the extension's database, election and leader, and starts the extension's threads.
 *
 * <p>Threads: the main thread configures it before it starts. After that, only its own thread writes its fields.
 */
final class ExtendedPeer extends QuorumPeer {
  /** A copy of the server id, whose getter was renamed within ZooKeeper 3.8. Set before any other thread starts. */
  long myId;
  /** Set while this server leads. The {@link DeadNodeWatch} reads it. */
  volatile Lease lease;
  final StepDown stepDown = new StepDown(this);
  final DeadNodeWatch deadNodeWatch = new DeadNodeWatch(this);

  ExtendedPeer() throws SaslException {}

  @Override
  public void setMyid(long id) {
    myId = id;
    super.setMyid(id);
  }

  /** QuorumPeer.start loads the database, which may already need an answer from the supervisor. */
  @Override
  public synchronized void start() {
    Supervisor.listen(stepDown);
    super.start();
  }

  @Override
  public void run() {
    Daemons.start("DeadNodeWatch", deadNodeWatch);
    Daemons.start("ElectionWatch", new ElectionWatch(this));
    super.run();
  }

  @Override
  protected synchronized void setLeader(Leader newLeader) {
    if (lease != null) stepDown.recordEndOfLeadership(lease);
    lease = newLeader == null ? null : ((ExtendedLeader) newLeader).server.lease;
    super.setLeader(newLeader);
  }

  /**
   * The rest of Leader.shutdown can wait for a slow volume. If this server still claimed to lead meanwhile, its followers
   * could keep sending each other back to it (FastLeaderElection.checkLeader).
   */
  @Override
  public void closeAllConnections() {
    super.closeAllConnections();
    synchronized (this) {
      if (leader != null && !isReconfigStateChange()) setPeerState(ServerState.LOOKING);
    }
  }

  @Override
  public void setZabState(ZabState state) {
    if (state == ZabState.BROADCAST) {
      deadNodeWatch.recordStartOfService();
      stepDown.recordStartOfService();
      if (follower != null) LogBacklog.limit(follower, this);
      if (observer != null && getSyncEnabled()) LogBacklog.limit(observer, this);
    }
    super.setZabState(state);
  }

  Truncation getTruncation() {
    return ((TrackedDatabase) getZkDb()).truncation;
  }

  @Override
  public void setAcceptedEpoch(long epoch) throws IOException {
    getTruncation().acceptEpoch();
    super.setAcceptedEpoch(epoch);
  }

  @Override
  public void setCurrentEpoch(long epoch) throws IOException {
    getTruncation().finish(() -> super.setCurrentEpoch(epoch));
  }

  /**
   * This is the zxid in the server's vote (FastLeaderElection.getInitLastLoggedZxid), and the one from which it asks to
   * be synced (Learner.registerWithLeader).
   */
  @Override
  public long getLastLoggedZxid() {
    if (getPeerState() != ServerState.LOOKING && getTruncation().needsSnapshot()) return -1;
    long zxid = super.getLastLoggedZxid();
    return stepDown.yieldsTies() && zxid > 0 ? zxid - 1 : zxid;
  }

  /** Replaces the new, empty database that QuorumPeerMain.runFromConfig passes. */
  @Override
  public void setZKDatabase(ZKDatabase unused) {
    super.setZKDatabase(new TrackedDatabase(getTxnFactory(), this));
  }

  @Override
  protected Election makeLEStrategy() {
    return new SupervisedElection(super.makeLEStrategy(), this);
  }

  @Override
  protected Leader makeLeader(FileTxnSnapLog files) throws IOException {
    ExtendedLeaderServer server = new ExtendedLeaderServer(files, this, (TrackedDatabase) getZkDb());
    return new ExtendedLeader(this, server);
  }

  long getInitLimitMs() {
    return (long) getTickTime() * getInitLimit();
  }

  long getSyncLimitMs() {
    return (long) getTickTime() * getSyncLimit();
  }

  /** Checks whether the voters among these servers are a quorum. Any thread may call this. */
  boolean isQuorum(Collection<Long> ids) {
    QuorumVerifier verifier = getQuorumVerifier();
    Set<Long> voters = new HashSet<>(ids);
    voters.retainAll(verifier.getVotingMembers().keySet());
    return verifier.containsQuorum(voters);
  }
}
