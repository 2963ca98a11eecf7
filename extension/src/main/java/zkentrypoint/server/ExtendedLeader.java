package zkentrypoint.server;

import java.io.DataInputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.Socket;
import java.nio.ByteBuffer;
import org.apache.zookeeper.server.Request;
import org.apache.zookeeper.server.quorum.Leader;
import org.apache.zookeeper.server.quorum.LearnerHandler;
import org.apache.zookeeper.server.quorum.QuorumPacket;
import org.apache.zookeeper.server.quorum.StateSummary;
import org.apache.zookeeper.server.quorum.auth.QuorumAuthServer;
import org.apache.zookeeper.txn.CreateSessionTxn;
import zkentrypoint.failover.DeadNodeWatch;
import zkentrypoint.failover.LearnerConnection;
import zkentrypoint.failover.LeaseKeeper;
import zkentrypoint.failover.Link;
import zkentrypoint.failover.Member;
import zkentrypoint.failover.Ping;
import zkentrypoint.failover.WaitingRequests;
import zkentrypoint.failover.WaitingRequests.Sender;
import zkentrypoint.heap.TransactionLimit;
import zkentrypoint.support.Nullable;
import zkentrypoint.support.ZooKeeperInternals;

/**
 * A leader that tells its Lease about its learners, and resumes their sessions only with that lease.
 *
 * <p>Threads: the QuorumPeer and the LearnerHandlers call it, and the SyncRequestProcessor when its acknowledgement
 * commits a transaction. The DeadNodeWatch and StepDown threads call it through a handler. Only the
 * PrepRequestProcessor proposes.
 */
final class ExtendedLeader extends Leader implements Member.Leadership {
    final ExtendedLeaderServer server;
    final ProposalPacer pacer;
    private final ExtendedPeer peer;

    ExtendedLeader(ExtendedPeer peer, ExtendedLeaderServer server) throws IOException {
        super(peer, server);
        this.server = server;
        this.peer = peer;
        pacer = new ProposalPacer(this, peer);
    }

    @Override
    public LeaseKeeper getLease() {
        return server.lease;
    }

    @Override
    public boolean hasLearners() {
        return !getLearners().isEmpty();
    }

    @Override
    public void disconnectLearners() {
        getLearners().forEach(Link::disconnect);
    }

    /**
     * The constructor of a LearnerHandler would do the login in the only thread that accepts connections, where a silent
     * one blocks all others. {@link #addLearnerHandler} does it instead.
     */
    @Override
    public @Nullable QuorumAuthServer getQuorumAuthServer() {
        return null;
    }

    /** The first step of a LearnerHandler in its own thread. After an exception, it disconnects without reading. */
    @Override
    public void addLearnerHandler(LearnerHandler handler) {
        Socket socket = handler.getSocket();
        try {
            super.getQuorumAuthServer()
                    .authenticate(socket, new DataInputStream(ZooKeeperInternals.getStream(handler)));
        } catch (IOException error) {
            throw new UncheckedIOException(
                    "Failed to authenticate the learner " + socket.getRemoteSocketAddress(), error);
        }
        super.addLearnerHandler(handler);
        // Leader.shutdown disconnects only the learners that have been added.
        if (!peer.isLeading(this)) throw new IllegalStateException("The leadership has ended during the login");
    }

    @Override
    public Proposal propose(Request request) throws XidRolloverException {
        request.setTxn(TransactionLimit.shortenSessionEnd(request.getTxn()));
        if (request.getTxn() instanceof CreateSessionTxn session) {
            server.lease.recordSession(request.getOwner(), request.sessionId, session.getTimeOut());
        }
        Proposal proposal = super.propose(request);
        pacer.record(request.zxid, getProposalStats().getLastBufferSize());
        return proposal;
    }

    @Override
    public long getEpochToPropose(long id, long acceptedEpoch) throws IOException, InterruptedException {
        if (id != peer.getServerId()) return super.getEpochToPropose(id, acceptedEpoch);
        peer.epochWaiter = Thread.currentThread();
        try {
            return super.getEpochToPropose(id, acceptedEpoch);
        } finally {
            peer.epochWaiter = null;
        }
    }

    /** The last step of a LearnerHandler before it syncs its learner, and the first that knows the learner's zxid. */
    @Override
    public void waitForEpochAck(long id, StateSummary learner) throws IOException, InterruptedException {
        if (id == peer.getServerId()) peer.epochWaiter = Thread.currentThread();
        try {
            super.waitForEpochAck(id, learner);
        } finally {
            if (id == peer.getServerId()) peer.epochWaiter = null;
        }
        // The leader's own thread calls this method too.
        if (!(Thread.currentThread() instanceof LearnerHandler handler)) return;
        Ping.listenToLearner(handler, server.lease.addLearner(id, new Connection(handler)));
        peer.stepDown.checkLearnerAhead(learner.getLastZxid(), server::isOutstanding);
        server.database.logSync.prepare(learner.getLastZxid());
    }

    /** The last step of a LearnerHandler before it tells its learner that the sync is complete. */
    @Override
    public void waitForStartup() throws InterruptedException {
        super.waitForStartup();
        server.lease.recordEndOfSync(Thread.currentThread());
        if (peer.detectsDeadNodes()) Ping.stampPingsOf((LearnerHandler) Thread.currentThread(), server.lease);
    }

    @Override
    public void removeLearnerHandler(LearnerHandler handler) {
        server.lease.recordClosedConnection(handler);
        super.removeLearnerHandler(handler);
    }

    @Override
    public void commit(long zxid) {
        server.recordCommit(zxid);
        super.commit(zxid);
    }

    /** The new voters are in effect, and the followers are about to learn of them. */
    @Override
    public void commitAndActivate(long zxid, long designatedLeader) {
        server.recordCommit(zxid);
        server.lease.renew();
        super.commitAndActivate(zxid, designatedLeader);
    }

    /**
     * Only LearnerHandler.ping calls this, for a zxid that the stamp replaces. ZooKeeper's method takes the monitor of
     * this leader, for which the {@link DeadNodeWatch} must not wait.
     */
    @Override
    public long getLastProposed() {
        return peer.detectsDeadNodes() ? 0 : super.getLastProposed();
    }

    /** A LearnerHandler calls this for each session in the answer to a ping. */
    @Override
    public void touch(long sessionId, int timeoutMs) {
        server.lease.recordSession(Thread.currentThread(), sessionId, timeoutMs);
        super.touch(sessionId, timeoutMs);
    }

    /** A client asks a learner to resume its session. */
    @Override
    public void revalidateSession(QuorumPacket request, LearnerHandler handler) {
        ByteBuffer fields = ByteBuffer.wrap(request.getData());
        long sessionId = fields.getLong();
        int timeoutMs = fields.getInt();
        // This keeps the session alive while it waits.
        server.checkIfValidGlobalSession(sessionId, timeoutMs);
        server.lease.waiting.add(
                Sender.RETURNING_SESSIONS, new ReturningSession(request, handler, sessionId, timeoutMs));
    }

    private void answerRevalidation(QuorumPacket request, LearnerHandler handler) {
        try {
            super.revalidateSession(request, handler);
        } catch (IOException malformed) {
            Link.disconnect(handler);
        }
    }

    private record Connection(LearnerHandler handler) implements LearnerConnection {
        @Override
        public void ping() {
            handler.ping();
        }

        @Override
        public void disconnect() {
            Link.disconnect(handler);
        }
    }

    /** A session that returns on a learner. */
    private final class ReturningSession implements WaitingRequests.Entry {
        private final QuorumPacket request;
        private final LearnerHandler handler;
        private final long sessionId;
        private final int timeoutMs;
        private final long arrivedMs = server.lease.now();

        ReturningSession(QuorumPacket request, LearnerHandler handler, long sessionId, int timeoutMs) {
            this.request = request;
            this.handler = handler;
            this.sessionId = sessionId;
            this.timeoutMs = timeoutMs;
        }

        @Override
        public boolean isReady() {
            return server.lease.wasHeldSince(arrivedMs);
        }

        @Override
        public void release() {
            server.lease.recordSession(handler, sessionId, timeoutMs);
            answerRevalidation(request, handler);
        }
    }
}
