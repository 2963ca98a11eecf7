package zkentrypoint.database;

import java.io.IOException;
import java.util.concurrent.ThreadLocalRandom;
import org.apache.jute.InputArchive;
import org.apache.jute.OutputArchive;
import org.apache.zookeeper.common.Time;
import org.apache.zookeeper.server.quorum.LearnerHandler;

/**
 * A data tree that times its snapshots, so that a large, busy server does not spend much of its time writing them.
 *
 * <p>Threads: whichever thread writes or loads a snapshot sets the volatile field, and the SyncRequestProcessor reads
 * it.
 */
final class PacedTree extends TolerantTree {
    /** Tests set this to pace the snapshots of a small tree, whatever its snapCount. */
    private static final Long TEST_LOG_BYTES = Long.getLong("zkentrypoint.pacedLogBytes");
    /** The pause after a snapshot is at most this many times as long as the snapshot took. */
    private static final long PAUSE_FACTOR = Long.getLong("zkentrypoint.snapshotPauseFactor", 40);

    private static final double MIN_SHARE = 0.6;

    /** A snapCount that the user has set keeps its meaning. QuorumPeerConfig turns it into this property. */
    private final boolean isPaced = TEST_LOG_BYTES != null || System.getProperty("zookeeper.snapCount") == null;

    private volatile SnapshotPace pace = SnapshotPace.NO_PAUSE;

    @Override
    public void serialize(OutputArchive archive, String tag) throws IOException {
        long startMs = Time.currentElapsedTime();
        super.serialize(archive, tag);
        // A LearnerHandler sends the snapshot to a learner, and leaves none on this volume.
        if (!(Thread.currentThread() instanceof LearnerHandler)) rest(startMs);
    }

    /** Until this JVM has written a snapshot, the time that it took to read one stands in. */
    @Override
    public void deserialize(InputArchive archive, String tag) throws IOException {
        long startMs = Time.currentElapsedTime();
        super.deserialize(archive, tag);
        rest(startMs);
    }

    private void rest(long startMs) {
        double share = ThreadLocalRandom.current().nextDouble(MIN_SHARE, 1);
        pace = SnapshotPace.after(startMs, Time.currentElapsedTime(), PAUSE_FACTOR, share);
    }

    boolean putsOffSnapshot(long logCount, long logBytes) {
        long treeBytes = TEST_LOG_BYTES != null ? TEST_LOG_BYTES : estimateBytes();
        return isPaced && pace.putsOffSnapshot(Time.currentElapsedTime(), logCount, logBytes, treeBytes);
    }

    long estimateBytes() {
        return cachedApproximateDataSize() + (long) getNodeCount() * SnapshotPace.OVERHEAD_BYTES;
    }
}
