package zkentrypoint.database;

import java.io.IOException;
import java.util.List;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.server.Request;
import org.apache.zookeeper.server.persistence.FileTxnSnapLog;
import org.apache.zookeeper.server.quorum.CommitProcessor;
import org.apache.zookeeper.server.quorum.QuorumPeer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import zkentrypoint.support.Nullable;

/**
 * Applies what is logged but not committed, before an election. ZooKeeper reads the whole newest log file to find that
 * (FileTxnSnapLog.fastForwardFromEdits).
 *
 * <p>Threads: any thread that shuts the server down runs it, such as the PrepRequestProcessor when the zxids of an
 * epoch run out.
 */
final class FastForward {
    private static final Logger LOG = LoggerFactory.getLogger(FastForward.class);
    private static final int THREAD_WAIT_TICKS = 5;

    private final TrackedDatabase database;
    private final FileTxnSnapLog files;
    private final QuorumPeer peer;
    private final Runnable beforeWait;
    /** The CommitProcessor sets it, and the QuorumPeer clears it before an election. */
    private volatile @Nullable Thread commitThread;

    FastForward(TrackedDatabase database, FileTxnSnapLog files, QuorumPeer peer, Runnable beforeWait) {
        this.database = database;
        this.files = files;
        this.peer = peer;
        this.beforeWait = beforeWait;
    }

    void recordApplyingThread() {
        if (Thread.currentThread() instanceof CommitProcessor) commitThread = Thread.currentThread();
    }

    /** Returns the last zxid. {@code fromLog} is ZooKeeper's own way. */
    long run(SnapshotFallback.Loader fromLog) throws IOException {
        boolean knowsUnapplied = database.isInitialized() && waitForCommitThread();
        if (!knowsUnapplied) {
            SnapshotThread.waitForEnd(beforeWait);
            return fromLog.load();
        }
        List<Request> requests = database.flushUnapplied();
        if (!requests.isEmpty()) SnapshotThread.waitForEnd(beforeWait);
        for (Request request : requests) {
            if (request.getHdr().getZxid() > database.getDataTreeLastProcessedZxid()) applyLogged(request);
        }
        database.getLogged().forgetUpTo(database.getDataTreeLastProcessedZxid());
        return database.getDataTreeLastProcessedZxid();
    }

    private void applyLogged(Request request) throws IOException {
        try {
            files.processTransaction(
                    request.getHdr(), database.getDataTree(), database.getSessionWithTimeOuts(), request.getTxn());
        } catch (KeeperException error) {
            throw new IOException(error);
        }
        database.compareDigest(request.getHdr(), request.getTxn(), request.getTxnDigest());
        database.addCommittedProposal(request);
    }

    /**
     * CommitProcessor.shutdown does not wait for its thread, which may still be applying a transaction. Returns false if
     * that thread hangs.
     */
    private boolean waitForCommitThread() {
        Thread thread = commitThread;
        if (thread == null) return true;
        commitThread = null;
        try {
            // A pause of this JVM uses up only one of the waits.
            for (int tick = 0; tick < THREAD_WAIT_TICKS; tick++) {
                thread.join(peer.getTickTime());
            }
            if (thread.isAlive()) LOG.warn("The thread {} has not ended", thread.getName());
            return !thread.isAlive();
        } catch (InterruptedException error) {
            Thread.currentThread().interrupt();
            return false;
        }
    }
}
