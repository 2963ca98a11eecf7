package zkentrypoint;

import java.io.IOException;
import javax.security.sasl.SaslException;
import org.apache.zookeeper.audit.ZKAuditProvider;
import org.apache.zookeeper.server.ExitCode;
import org.apache.zookeeper.server.ZKDatabase;
import org.apache.zookeeper.server.admin.AdminServer.AdminServerException;
import org.apache.zookeeper.server.persistence.FileTxnSnapLog;
import org.apache.zookeeper.server.persistence.FileTxnSnapLog.DatadirException;
import org.apache.zookeeper.server.quorum.Election;
import org.apache.zookeeper.server.quorum.Leader;
import org.apache.zookeeper.server.quorum.QuorumPeer;
import org.apache.zookeeper.server.quorum.QuorumPeerConfig.ConfigException;
import org.apache.zookeeper.server.quorum.QuorumPeerMain;
import org.apache.zookeeper.util.ServiceUtils;
import org.slf4j.LoggerFactory;

/** ZooKeeper's server, with a {@link TrackedDatabase} and a leader that can serve without writing a snapshot first. */
public final class ExtendedServer extends QuorumPeerMain {
  /** Runs the server. ZooKeeper's own main method cannot run a subclass, so this one gives the same exit codes and messages. */
  public static void main(String[] args) {
    try {
      new ExtendedServer().initializeAndRun(args);
    } catch (IllegalArgumentException error) {
      fail("Invalid arguments", error, ExitCode.INVALID_INVOCATION);
    } catch (ConfigException error) {
      fail("Invalid config", error, ExitCode.INVALID_INVOCATION);
    } catch (DatadirException error) {
      fail("Unable to access datadir", error, ExitCode.UNABLE_TO_ACCESS_DATADIR);
    } catch (AdminServerException error) {
      fail("Unable to start AdminServer", error, ExitCode.ERROR_STARTING_ADMIN_SERVER);
    } catch (Exception error) {
      fail("Unexpected exception", error, ExitCode.UNEXPECTED_ERROR);
    }
    LoggerFactory.getLogger(QuorumPeerMain.class).info("Exiting normally");
    ServiceUtils.requestSystemExit(ExitCode.EXECUTION_FINISHED.getValue());
  }

  private static void fail(String reason, Exception error, ExitCode code) {
    String message = reason + ", exiting abnormally";
    // The supervisor reads the errors of this logger to explain the exit.
    LoggerFactory.getLogger(QuorumPeerMain.class).error(message, error);
    if (code != ExitCode.UNEXPECTED_ERROR) System.err.println(message);
    ZKAuditProvider.addServerStartFailureAuditLog();
    ServiceUtils.requestSystemExit(code.getValue());
  }

  @Override
  protected QuorumPeer getQuorumPeer() throws SaslException {
    return new Peer();
  }

  static void startDaemon(String name, Runnable task) {
    Thread thread = new Thread(task, name);
    thread.setDaemon(true);
    thread.start();
  }

  static final class Peer extends QuorumPeer {
    /** The method that returns it was renamed within ZooKeeper 3.8. */
    long myId;
    /** Set while this server leads. */
    volatile Lease lease;
    final StepDown stepDown = new StepDown(this);
    final DeadNodeWatch deadNodeWatch = new DeadNodeWatch(this);

    Peer() throws SaslException {}

    @Override
    public void setMyid(long id) {
      myId = id;
      super.setMyid(id);
    }

    @Override
    public void run() {
      startDaemon("DeadNodeWatch", deadNodeWatch);
      startDaemon("ElectionWatch", new ElectionWatch(this));
      Supervisor.listen(stepDown);
      super.run();
    }

    @Override
    protected synchronized void setLeader(Leader newLeader) {
      if (lease != null) stepDown.recordEndOfLeadership(lease);
      lease = newLeader == null ? null : ((ExtendedLeader) newLeader).server.lease;
      super.setLeader(newLeader);
    }

    @Override
    public void setZabState(ZabState state) {
      if (state == ZabState.BROADCAST) {
        deadNodeWatch.recordStartOfService();
        stepDown.recordStartOfService();
      }
      super.setZabState(state);
    }

    /** This is the zxid in the server's vote (FastLeaderElection.getInitLastLoggedZxid). */
    @Override
    public long getLastLoggedZxid() {
      long zxid = super.getLastLoggedZxid();
      return stepDown.yieldsTies && zxid > 0 ? zxid - 1 : zxid;
    }

    /** Replaces the new, empty database that QuorumPeerMain.runFromConfig passes. */
    @Override
    public void setZKDatabase(ZKDatabase unused) {
      super.setZKDatabase(new TrackedDatabase(getTxnFactory(), this));
    }

    @Override
    protected Election makeLEStrategy() {
      return Supervisor.guard(super.makeLEStrategy(), this);
    }

    @Override
    protected Leader makeLeader(FileTxnSnapLog files) throws IOException {
      return new ExtendedLeader(this, new ExtendedLeader.Server(files, this, (TrackedDatabase) getZkDb()));
    }
  }
}
