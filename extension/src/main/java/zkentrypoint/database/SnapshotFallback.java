package zkentrypoint.database;

import java.io.File;
import java.io.IOException;
import java.util.function.LongConsumer;
import org.apache.zookeeper.server.persistence.FileTxnSnapLog;
import org.apache.zookeeper.server.persistence.SnapshotInfo;
import org.apache.zookeeper.server.persistence.Util;

/** Notices when ZooKeeper loads an older snapshot, as it silently does if it cannot read the newest (FileSnap.deserialize). */
final class SnapshotFallback {
    interface Loader {
        long load() throws IOException;
    }

    private SnapshotFallback() {}

    /** Loads the data, and after a fallback passes the zxid of the loaded snapshot to {@code confirm}. */
    static long load(FileTxnSnapLog files, Loader loader, LongConsumer confirm) throws IOException {
        SnapshotInfo previous = files.getLastSnapshotInfo();
        long newestZxid = Math.max(findNewestSnapshotZxid(files), previous == null ? -1 : previous.zxid);
        try {
            return loader.load();
        } finally {
            // A gap can also make the replay fail, with an error that does not name the snapshot.
            SnapshotInfo loaded = files.getLastSnapshotInfo();
            if (loaded != null && loaded.zxid < newestZxid) confirm.accept(loaded.zxid);
        }
    }

    /**
     * Skips a file that is truncated or gone, because the supervisor has checked for those at startup. One that it has
     * hidden counts, so that the digests of the logs before it are checked before the server votes.
     */
    private static long findNewestSnapshotZxid(FileTxnSnapLog files) throws IOException {
        File newest = files.findMostRecentSnapshot();
        for (File file : files.findNRecentSnapshots(Integer.MAX_VALUE)) {
            if (file.equals(newest) || file.getName().contains(".corrupt")) {
                return Util.getZxidFromName(file.getName(), "snapshot");
            }
        }
        return -1;
    }
}
