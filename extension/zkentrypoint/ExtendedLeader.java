package zkentrypoint;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import org.apache.zookeeper.KeeperException.SessionExpiredException;
import org.apache.zookeeper.ZooDefs.OpCode;
import org.apache.zookeeper.server.DataTree.ProcessTxnResult;
import org.apache.zookeeper.server.Request;
import org.apache.zookeeper.server.ServerCnxn;
import org.apache.zookeeper.server.persistence.FileTxnSnapLog;
import org.apache.zookeeper.server.quorum.Leader;
import org.apache.zookeeper.server.quorum.LeaderZooKeeperServer;
import org.apache.zookeeper.server.quorum.LearnerHandler;
import org.apache.zookeeper.server.quorum.QuorumPacket;
import org.apache.zookeeper.server.quorum.StateSummary;

/** A leader that confirms its {@link Lease} for sync and for returning sessions, and that can serve without writing a snapshot first. */
final class ExtendedLeader extends Leader {
  /** Returning sessions wait in one queue, because an ObserverMaster expects the answers in order, and the last one sets the owner. */
  private static final Object RETURNING = new Object();

  final Server server;

  ExtendedLeader(ExtendedServer.Peer peer, Server server) throws IOException {
    super(peer, server);
    this.server = server;
  }

  /** The last step of a LearnerHandler before it syncs its learner, and the first in which the learner's zxid is known. */
  @Override
  public void waitForEpochAck(long id, StateSummary learner) throws IOException, InterruptedException {
    super.waitForEpochAck(id, learner);
    if (!(Thread.currentThread() instanceof LearnerHandler)) return;
    server.lease.addLearner(id, (LearnerHandler) Thread.currentThread());
    server.database.prepareDiff(learner.getLastZxid());
  }

  /** The last step of a LearnerHandler before it tells its learner that the sync is complete. */
  @Override
  public void waitForStartup() throws InterruptedException {
    super.waitForStartup();
    server.lease.updateLearner(Thread.currentThread(), false);
    if (DeadNodeWatch.IS_ON) Ping.send((LearnerHandler) Thread.currentThread(), server.lease::stampPing);
  }

  @Override
  public void removeLearnerHandler(LearnerHandler handler) {
    server.lease.updateLearner(handler, true);
    super.removeLearnerHandler(handler);
  }

  @Override
  public void commit(long zxid) {
    server.committedZxid = zxid;
    super.commit(zxid);
  }

  /** The new voters are in effect, and the followers are about to learn of them. */
  @Override
  public void commitAndActivate(long zxid, long designatedLeader) {
    server.committedZxid = zxid;
    server.lease.renew();
    super.commitAndActivate(zxid, designatedLeader);
  }

  /** Only LearnerHandler.ping calls this, for a zxid that the stamp replaces. The watch must not wait for this leader's lock. */
  @Override
  public long getLastProposed() {
    return DeadNodeWatch.IS_ON ? 0 : super.getLastProposed();
  }

  @Override
  public void revalidateSession(QuorumPacket request, LearnerHandler handler) {
    ByteBuffer fields = ByteBuffer.wrap(request.getData());
    server.checkIfValidGlobalSession(fields.getLong(), fields.getInt());
    server.lease.waiting.add(RETURNING, server.lease.heldFromNow(), () -> {
      try {
        super.revalidateSession(request, handler);
      } catch (IOException malformed) {
        handler.shutdown();
      }
    });
  }

  static final class Server extends LeaderZooKeeperServer {
    private final ExtendedServer.Peer peer;
    private final TrackedDatabase database;
    final Lease lease;
    private volatile long committedZxid;

    Server(FileTxnSnapLog files, ExtendedServer.Peer peer, TrackedDatabase database) throws IOException {
      super(files, peer, database);
      this.peer = peer;
      this.database = database;
      lease = new Lease(peer, this);
    }

    @Override
    protected void startSessionTracker() {
      if (peer.deadNodeWatch.hasLeftEarly()) lease.giveGrace();
      super.startSessionTracker();
      lease.renew();
    }

    /** ZooKeeper answers the sync of this server's own client without asking a quorum, and ahead of commits that it has yet to apply. */
    @Override
    public void submitRequestNow(Request request) {
      if (request.type == OpCode.ping || (request.type != OpCode.sync && !lease.waiting.has(request.sessionId))) {
        super.submitRequestNow(request);
        return;
      }
      // A waiting request keeps its session alive, and counts toward globalOutstandingLimit.
      Integer timeoutMs = database.getSessionWithTimeOuts().get(request.sessionId);
      if (timeoutMs != null) touch(request.sessionId, timeoutMs);
      incInProcess();
      BooleanSupplier wasHeld = lease.heldFromNow();
      long zxid = committedZxid;
      BooleanSupplier isReady = () -> request.type != OpCode.sync || (wasHeld.getAsBoolean() && getLastProcessedZxid() >= zxid);
      lease.waiting.add(request.sessionId, isReady, () -> {
        super.submitRequestNow(request);
        decInProcess();
      });
    }

    /** A learner expects its syncs and writes to complete in the order in which it sent them (CommitProcessor.queuedWriteRequests). */
    @Override
    public void submitLearnerRequest(Request request) {
      boolean isSync = request.type == OpCode.sync;
      if (!isSync && !lease.waiting.has(request.getOwner())) super.submitLearnerRequest(request);
      else lease.waiting.add(request.getOwner(), isSync ? lease.heldFromNow() : () -> true, () -> super.submitLearnerRequest(request));
    }

    @Override
    public ProcessTxnResult processTxn(Request request) {
      ProcessTxnResult result = super.processTxn(request);
      if (request.getHdr() != null) lease.waiting.releaseAll();
      return result;
    }

    /** Unlike ZooKeeper's method, this sets the owner before it answers, because the client's next request arrives in another thread. */
    @Override
    protected void revalidateSession(ServerCnxn client, long session, int timeoutMs) {
      touch(session, timeoutMs);
      lease.waiting.add(RETURNING, lease.heldFromNow(), () -> {
        try {
          setOwner(session, ServerCnxn.me);
          finishSessionInit(client, touch(session, timeoutMs));
        } catch (SessionExpiredException expired) {
          finishSessionInit(client, false);
        }
      });
    }

    @Override
    public void dumpMonitorValues(BiConsumer<String, Object> response) {
      super.dumpMonitorValues(response);
      response.accept("lease_lapse_ms", lease.lapsedMs);
    }

    /** ZooKeeper's method sets the zxid, deletes ephemeral znodes that have no session, and writes a snapshot. */
    @Override
    public void loadData() throws IOException, InterruptedException {
      if (database.canLeadWithoutSnapshot()) setZxid(database.getDataTreeLastProcessedZxid());
      else super.loadData();
    }
  }
}
