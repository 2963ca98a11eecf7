package zkentrypoint.server;

import java.io.IOException;
import java.util.Collection;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.LongSupplier;
import javax.security.sasl.SaslException;
import org.apache.zookeeper.server.ZKDatabase;
import org.apache.zookeeper.server.persistence.FileTxnSnapLog;
import org.apache.zookeeper.server.quorum.Election;
import org.apache.zookeeper.server.quorum.Leader;
import org.apache.zookeeper.server.quorum.QuorumPeer;
import org.apache.zookeeper.server.quorum.flexible.QuorumVerifier;
import zkentrypoint.database.DataSize;
import zkentrypoint.database.TrackedDatabase;
import zkentrypoint.database.Truncation;
import zkentrypoint.failover.Candidacy;
import zkentrypoint.failover.DeadNodeWatch;
import zkentrypoint.failover.ElectionWatch;
import zkentrypoint.failover.Member;
import zkentrypoint.failover.StepDown;
import zkentrypoint.flow.WrongData;
import zkentrypoint.heap.Heap;
import zkentrypoint.support.Daemons;
import zkentrypoint.support.Nullable;
import zkentrypoint.support.Supervisor;

/**
 * A QuorumPeer that uses the extension's database, election and leader, and starts the extension's threads.
 *
 * <p>Threads: the main thread configures it before it starts. After that, only its own thread writes its fields.
 */
final class ExtendedPeer extends QuorumPeer implements Member {
    private static final int DEFAULT_INIT_LIMIT = 10;

    final Heap heap;
    final Supervisor supervisor;
    final Candidacy candidacy;
    final StepDown stepDown;
    final DeadNodeWatch deadNodeWatch;
    private final ServerSettings settings;
    private final LongSupplier clockMs;
    /** A copy of the server id, whose getter was renamed within ZooKeeper 3.8. Set before any other thread starts. */
    private long myId;

    private volatile @Nullable ExtendedLeader leadership;
    /** Set while this server has won an election, and waits for a quorum to connect. */
    volatile @Nullable Thread epochWaiter;

    ExtendedPeer(ServerSettings settings, Heap heap, Supervisor supervisor, LongSupplier clockMs) throws SaslException {
        this.settings = settings;
        this.heap = heap;
        this.supervisor = supervisor;
        this.clockMs = clockMs;
        candidacy = new Candidacy(
                this, formerLeaderId -> settings.winsTies() || supervisor.allowsWinningTies(formerLeaderId));
        stepDown = new StepDown(this, task -> Daemons.start("StepDown", task));
        deadNodeWatch = new DeadNodeWatch(this, this, settings.probePort().orElse(0));
    }

    @Override
    public long nowMs() {
        return clockMs.getAsLong();
    }

    @Override
    public void setMyid(long id) {
        myId = id;
        super.setMyid(id);
    }

    @Override
    public long getServerId() {
        return myId;
    }

    @Override
    public boolean detectsDeadNodes() {
        return settings.probePort().isPresent();
    }

    @Override
    public Set<Long> listVoters() {
        return getVotingView().keySet();
    }

    @Override
    public boolean isQuorum(Collection<Long> ids) {
        QuorumVerifier verifier = getQuorumVerifier();
        Set<Long> voters = new HashSet<>(ids);
        voters.retainAll(verifier.getVotingMembers().keySet());
        return verifier.containsQuorum(voters);
    }

    @Override
    public @Nullable Leadership getLeadership() {
        return leadership;
    }

    /** QuorumPeer.start loads the database, which may already need an answer from the supervisor. */
    @Override
    public synchronized void start() {
        supervisor.listen(
                System.in,
                Map.of(
                        "step-down", stepDown::start,
                        "refuse-clients", () -> WrongData.setRefusesClients(true),
                        "admit-clients", () -> WrongData.setRefusesClients(false)));
        super.start();
    }

    @Override
    public void run() {
        Daemons.start("DeadNodeWatch", deadNodeWatch);
        Daemons.start("ElectionWatch", new ElectionWatch(this, myId));
        super.run();
    }

    @Override
    protected synchronized void setLeader(@Nullable Leader newLeader) {
        if (leadership != null) candidacy.recordEndOfLeadership(leadership.getLease(), stepDown.takeDismissal());
        leadership = (ExtendedLeader) newLeader;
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

    synchronized boolean isLeading(Leader candidate) {
        return leader == candidate && getPeerState() == ServerState.LEADING;
    }

    @Override
    public void setZabState(ZabState state) {
        if (state == ZabState.BROADCAST) {
            deadNodeWatch.recordStartOfService();
            candidacy.recordStartOfService();
            if (follower != null) LogBacklog.limit(follower, this);
            if (observer != null && getSyncEnabled()) LogBacklog.limit(observer, this);
        }
        super.setZabState(state);
    }

    /**
     * A winner whose voters have moved on waits for initLimit (Leader.getEpochToPropose). Where the supervisor has raised
     * that for large data, connectToLearnerMasterLimit has the usual value. Connecting takes no longer with more data.
     */
    @Override
    public int getInitLimit() {
        int connectLimit = getConnectToLearnerMasterLimit();
        if (connectLimit <= 0 || Thread.currentThread() != epochWaiter) return super.getInitLimit();
        return Math.min(super.getInitLimit(), Math.max(connectLimit, DEFAULT_INIT_LIMIT));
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
        return candidacy.yieldsTies() && zxid > 0 ? zxid - 1 : zxid;
    }

    /** Replaces the new, empty database that QuorumPeerMain.runFromConfig passes. */
    @Override
    public void setZKDatabase(ZKDatabase unused) {
        TrackedDatabase database = new TrackedDatabase(
                getTxnFactory(), settings.database(), heap, this, supervisor, this::releaseLearners);
        DataSize.track(database, heap);
        super.setZKDatabase(database);
    }

    /** Leader.shutdown disconnects the learners last. They can elect another leader while it waits. */
    private void releaseLearners() {
        if (leader != null) stepDown.start();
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
}
