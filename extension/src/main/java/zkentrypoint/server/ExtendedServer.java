package zkentrypoint.server;

import javax.security.sasl.SaslException;
import org.apache.zookeeper.audit.ZKAuditProvider;
import org.apache.zookeeper.common.Time;
import org.apache.zookeeper.server.ExitCode;
import org.apache.zookeeper.server.admin.AdminServer.AdminServerException;
import org.apache.zookeeper.server.persistence.FileTxnSnapLog.DatadirException;
import org.apache.zookeeper.server.quorum.QuorumPeer;
import org.apache.zookeeper.server.quorum.QuorumPeerConfig.ConfigException;
import org.apache.zookeeper.server.quorum.QuorumPeerMain;
import org.apache.zookeeper.util.ServiceUtils;
import org.slf4j.LoggerFactory;
import zkentrypoint.heap.Heap;
import zkentrypoint.support.Supervisor;

/** ZooKeeper's server, with an {@link ExtendedPeer}. */
public final class ExtendedServer extends QuorumPeerMain {
    /** Runs the server. ZooKeeper's main method cannot run a subclass, so this one gives the same codes and messages. */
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
        ServerSettings settings = ServerSettings.read();
        Supervisor supervisor = new Supervisor(
                settings.asksSupervisor(),
                System.err,
                () -> Runtime.getRuntime().halt(1));
        return new ExtendedPeer(settings, Heap.OF_JVM, supervisor, Time::currentElapsedTime);
    }
}
