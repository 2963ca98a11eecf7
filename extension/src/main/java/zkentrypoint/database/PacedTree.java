package zkentrypoint.database;

import java.io.IOException;
import java.util.concurrent.ThreadLocalRandom;
import org.apache.jute.InputArchive;
import org.apache.jute.OutputArchive;
import org.apache.zookeeper.common.Time;
import org.apache.zookeeper.server.quorum.LearnerHandler;
import zkentrypoint.database.DatabaseSettings.Limits;

/**
 * A data tree that times its snapshots, so that a large, busy server does not spend much of its time writing them.
 *
 * <p>Threads: whichever thread writes or loads a snapshot sets the volatile field, and the SyncRequestProcessor reads
 * it.
 */
final class PacedTree extends TolerantTree {
    private static final double MIN_SHARE = 0.6;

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
        pace = new SnapshotPace(startMs, Time.currentElapsedTime(), share);
    }

    boolean putsOffSnapshot(long logCount, long logBytes, Limits limits) {
        long treeBytes = limits.pacedLogBytes() == Limits.SIZE_OF_TREE ? estimateBytes() : limits.pacedLogBytes();
        return pace.isResting(Time.currentElapsedTime(), limits.pauseFactor())
                && pace.hasRoom(logCount, logBytes, treeBytes);
    }

    long estimateBytes() {
        return cachedApproximateDataSize() + (long) getNodeCount() * SnapshotPace.OVERHEAD_BYTES;
    }
}
