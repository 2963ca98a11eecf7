package zkentrypoint;

import java.io.IOException;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.apache.zookeeper.ZooDefs.OpCode;
import org.apache.zookeeper.server.Request;
import org.apache.zookeeper.server.ServerCnxn;
import org.apache.zookeeper.server.persistence.FileTxnSnapLog;
import org.apache.zookeeper.server.quorum.Leader;
import org.apache.zookeeper.server.quorum.LeaderZooKeeperServer;
import org.apache.zookeeper.server.quorum.LearnerHandler;
import org.apache.zookeeper.server.quorum.LearnerSyncRequest;
import org.apache.zookeeper.server.quorum.QuorumPacket;
import org.apache.zookeeper.server.quorum.StateSummary;

/** A leader that answers only while it holds its {@link Lease}, and that can serve without writing a snapshot first. */
final class ExtendedLeader extends Leader {
  final Lease lease;
  private final TrackedDatabase database;
  /** One thread at most, because an ObserverMaster expects the answers in order. It ends when it is idle. */
  private final Executor revalidations = new ThreadPoolExecutor(0, 1, 1, TimeUnit.SECONDS, new LinkedBlockingQueue<>());

  ExtendedLeader(ExtendedServer.Peer peer, Server server) throws IOException {
    super(peer, server);
    database = server.database;
    lease = server.lease;
  }

  /** The last step of a LearnerHandler before it syncs its learner, and the first in which the learner's zxid is known. */
  @Override
  public void waitForEpochAck(long id, StateSummary learner) throws IOException, InterruptedException {
    super.waitForEpochAck(id, learner);
    if (!(Thread.currentThread() instanceof LearnerHandler)) return;
    lease.addLearner(id, (LearnerHandler) Thread.currentThread());
    database.prepareDiff(learner.getLastZxid());
  }

  /** The last step of a LearnerHandler before it tells its learner that the sync is complete. */
  @Override
  public void waitForStartup() throws InterruptedException {
    super.waitForStartup();
    lease.updateLearner(Thread.currentThread(), false);
  }

  @Override
  public void removeLearnerHandler(LearnerHandler handler) {
    lease.updateLearner(handler, true);
    super.removeLearnerHandler(handler);
  }

  /** The new voters are in effect, and the followers are about to learn of them. */
  @Override
  public void commitAndActivate(long zxid, long designatedLeader) {
    lease.renew();
    super.commitAndActivate(zxid, designatedLeader);
  }

  /** Only LearnerHandler.ping calls this, for the zxid of the packet. */
  @Override
  public long getLastProposed() {
    return DeadNodeWatch.IS_ON ? lease.stampPing() : super.getLastProposed();
  }

  /** ZooKeeper answers the sync of a learner's client without asking a quorum. */
  @Override
  public void processSync(LearnerSyncRequest request) {
    if (lease.await()) super.processSync(request);
  }

  /** The same goes for a returning client. The LearnerHandler itself must not wait, because its packets renew the lease. */
  @Override
  public void revalidateSession(QuorumPacket request, LearnerHandler handler) {
    revalidations.execute(() -> {
      try {
        if (lease.await()) super.revalidateSession(request, handler);
      } catch (IOException malformed) {
        handler.shutdown();
      }
    });
  }

  static final class Server extends LeaderZooKeeperServer {
    /** The default syncLimit. */
    private static final int MAX_GRACE_TICKS = 5;

    private final ExtendedServer.Peer peer;
    private final TrackedDatabase database;
    private final Lease lease;

    Server(FileTxnSnapLog files, ExtendedServer.Peer peer, TrackedDatabase database) throws IOException {
      super(files, peer, database);
      this.peer = peer;
      this.database = database;
      lease = new Lease(peer, this);
    }

    /** After an early election, the clients get as long to find this leader as they would have had after syncLimit. */
    @Override
    protected void startSessionTracker() {
      if (peer.deadNodeWatch.hasLeftEarly) lease.giveGrace(Math.min(peer.getSyncLimit(), MAX_GRACE_TICKS) * getTickTime());
      super.startSessionTracker();
      lease.renew();
    }

    /** Every request of this server's own clients passes here, also their pings. A write is answered by a quorum anyway. */
    @Override
    public void submitRequestNow(Request request) {
      boolean isWrite = request.isQuorum() && request.type != OpCode.sync;
      if (isWrite || lease.await()) super.submitRequestNow(request);
      else requestFinished(request);
    }

    /** This runs in a thread that other clients share, so the client is sent away instead of waiting. */
    @Override
    protected void revalidateSession(ServerCnxn client, long session, int timeoutMs) throws IOException {
      if (lease.isHeld()) super.revalidateSession(client, session, timeoutMs);
      else client.close(ServerCnxn.DisconnectReason.CONNECTION_CLOSE_FORCED);
    }

    /** ZooKeeper's method sets the zxid, deletes ephemeral znodes that have no session, and writes a snapshot. */
    @Override
    public void loadData() throws IOException, InterruptedException {
      if (database.canLeadWithoutSnapshot()) setZxid(database.getDataTreeLastProcessedZxid());
      else super.loadData();
    }
  }
}
