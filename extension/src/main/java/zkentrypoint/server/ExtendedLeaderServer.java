package zkentrypoint.server;

import java.io.IOException;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import org.apache.zookeeper.KeeperException.SessionExpiredException;
import org.apache.zookeeper.ZooDefs.OpCode;
import org.apache.zookeeper.server.DataTree.ProcessTxnResult;
import org.apache.zookeeper.server.Request;
import org.apache.zookeeper.server.ServerCnxn;
import org.apache.zookeeper.server.persistence.FileTxnSnapLog;
import org.apache.zookeeper.server.quorum.LeaderZooKeeperServer;
import org.apache.zookeeper.server.util.ZxidUtils;
import zkentrypoint.database.TrackedDatabase;
import zkentrypoint.failover.LeaseKeeper;
import zkentrypoint.failover.Sessions;
import zkentrypoint.failover.WaitingRequests;
import zkentrypoint.failover.WaitingRequests.Sender;

/**
 * The server of a leader. It confirms its Lease for sync and for returning sessions, and can serve without
 * writing a snapshot first.
 *
 * <p>Threads: the RequestThrottler submits the requests of this server's own clients, and each LearnerHandler those of
 * its learner. The CommitProcessor applies transactions. {@link WaitingRequests} says which thread releases a request.
 */
final class ExtendedLeaderServer extends LeaderZooKeeperServer implements Sessions {
    final TrackedDatabase database;
    final LeaseKeeper lease;
    private final ExtendedPeer peer;
    /** The last transaction that the leader has committed. Written under the monitor of the Leader. */
    private volatile long committedZxid;

    ExtendedLeaderServer(FileTxnSnapLog files, ExtendedPeer peer, TrackedDatabase database) throws IOException {
        super(files, peer, database);
        this.peer = peer;
        this.database = database;
        lease = new LeaseKeeper(peer, this);
    }

    @Override
    public Map<Long, Integer> getFirstTimeouts() {
        return database.getSessionWithTimeOuts();
    }

    void recordCommit(long zxid) {
        committedZxid = zxid;
    }

    /** True for a transaction that this leader has proposed, but not committed. */
    boolean isOutstanding(long zxid) {
        long startOfEpoch = ZxidUtils.makeZxid(ZxidUtils.getEpochFromZxid(getZxid()), 0);
        return zxid > Math.max(startOfEpoch, committedZxid) && zxid <= getZxid();
    }

    /** ZooKeeper's method sets the zxid, deletes ephemeral znodes that have no session, and writes a snapshot. */
    @Override
    public void loadData() throws IOException, InterruptedException {
        if (database.leaderSnapshot.canSkip()) {
            setZxid(database.getDataTreeLastProcessedZxid());
        } else {
            super.loadData();
        }
    }

    @Override
    protected void startSessionTracker() {
        if (peer.deadNodeWatch.hasLeftEarly()) lease.giveGrace();
        super.startSessionTracker();
        lease.renew();
    }

    /**
     * ZooKeeper answers the sync of this server's own client without asking a quorum, and ahead of commits that it has
     * yet to apply.
     */
    @Override
    public void submitRequestNow(Request request) {
        Sender sender = Sender.ofSession(request.sessionId);
        boolean mustWait = request.type != OpCode.ping && mayHaveToWait(request, sender);
        if (!mustWait) {
            super.submitRequestNow(request);
            return;
        }
        // A waiting request keeps its session alive, and counts toward globalOutstandingLimit.
        Integer timeoutMs = database.getSessionWithTimeOuts().get(request.sessionId);
        if (timeoutMs != null) touch(request.sessionId, timeoutMs);
        incInProcess();
        lease.waiting.add(sender, new ClientRequest(request));
    }

    /**
     * A learner expects its syncs and writes to complete in the order in which it sent them
     * (CommitProcessor.queuedWriteRequests).
     */
    @Override
    public void submitLearnerRequest(Request request) {
        Sender sender = Sender.ofLearner(request.getOwner());
        if (mayHaveToWait(request, sender)) {
            lease.waiting.add(sender, new LearnerRequest(request));
        } else {
            super.submitLearnerRequest(request);
        }
    }

    private boolean mayHaveToWait(Request request, Sender sender) {
        return request.type == OpCode.sync || getHold(request).getAsBoolean() || lease.waiting.has(sender);
    }

    private BooleanSupplier getHold(Request request) {
        boolean isWrite =
                request.isQuorum() && request.type != OpCode.createSession && request.type != OpCode.closeSession;
        return isWrite && getLeader() instanceof ExtendedLeader leader ? leader.pacer.getHold() : () -> false;
    }

    @Override
    public ProcessTxnResult processTxn(Request request) {
        ProcessTxnResult result = super.processTxn(request);
        boolean isWrite = request.getHdr() != null;
        if (isWrite) lease.waiting.releaseAll();
        return result;
    }

    /** A client asks this server to resume its session. */
    @Override
    protected void revalidateSession(ServerCnxn client, long sessionId, int timeoutMs) {
        touch(sessionId, timeoutMs);
        lease.waiting.add(Sender.RETURNING_SESSIONS, new ReturningSession(client, sessionId, timeoutMs));
    }

    @Override
    public void dumpMonitorValues(BiConsumer<String, Object> response) {
        super.dumpMonitorValues(response);
        response.accept("lease_lapse_ms", lease.getLapsedMs());
    }

    /** A sync or a held write of this server's own client, or a later request of the same session. */
    private final class ClientRequest implements WaitingRequests.Entry {
        private final Request request;
        private final BooleanSupplier hold;
        private final long arrivedMs = lease.now();
        private final long committedOnArrival = committedZxid;

        ClientRequest(Request request) {
            this.request = request;
            hold = getHold(request);
        }

        @Override
        public boolean isReady() {
            if (request.type != OpCode.sync) return !hold.getAsBoolean();
            return lease.wasHeldSince(arrivedMs) && getLastProcessedZxid() >= committedOnArrival;
        }

        @Override
        public void release() {
            ExtendedLeaderServer.super.submitRequestNow(request);
            decInProcess();
        }
    }

    /** A sync or a held write that a learner has forwarded, or a later request of the same learner. */
    private final class LearnerRequest implements WaitingRequests.Entry {
        private final Request request;
        private final BooleanSupplier hold;
        private final long arrivedMs = lease.now();

        LearnerRequest(Request request) {
            this.request = request;
            hold = getHold(request);
        }

        @Override
        public boolean isReady() {
            return request.type == OpCode.sync ? lease.wasHeldSince(arrivedMs) : !hold.getAsBoolean();
        }

        @Override
        public void release() {
            ExtendedLeaderServer.super.submitLearnerRequest(request);
        }
    }

    /** A session that returns on this server. */
    private final class ReturningSession implements WaitingRequests.Entry {
        private final ServerCnxn client;
        private final long sessionId;
        private final int timeoutMs;
        private final long arrivedMs = lease.now();

        ReturningSession(ServerCnxn client, long sessionId, int timeoutMs) {
            this.client = client;
            this.sessionId = sessionId;
            this.timeoutMs = timeoutMs;
        }

        @Override
        public boolean isReady() {
            return lease.wasHeldSince(arrivedMs);
        }

        /**
         * Unlike ZooKeeper's revalidateSession, this sets the owner before it answers, because the client's next request
         * arrives in another thread.
         */
        @Override
        public void release() {
            try {
                setOwner(sessionId, ServerCnxn.me);
                boolean isAlive = touch(sessionId, timeoutMs);
                finishSessionInit(client, isAlive);
            } catch (SessionExpiredException expired) {
                finishSessionInit(client, false);
            }
        }
    }
}
