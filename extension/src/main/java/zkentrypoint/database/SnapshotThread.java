package zkentrypoint.database;

import java.io.InterruptedIOException;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadInfo;
import org.slf4j.LoggerFactory;

/**
 * Waits for a snapshot in progress before a server applies uncommitted transactions. The snapshot would get them too,
 * although its name says otherwise, so nothing would set it aside. This class has no state.
 */
final class SnapshotThread {
    /** ZooKeeper keeps no reference to the thread (SyncRequestProcessor.run). */
    private static final String NAME = "Snapshot Thread";

    private static final long CHECK_INTERVAL_MS = 20;

    private SnapshotThread() {}

    /** After an exception, ZooKeeper reloads its data into another tree (ZooKeeperServer.shutdown). */
    static void waitForEnd(Runnable beforeWait) throws InterruptedIOException {
        Thread[] threads = new Thread[2 * Thread.activeCount()];
        int count = Thread.enumerate(threads);
        for (int index = 0; index < count; index++) {
            if (threads[index].getName().equals(NAME)) waitFor(threads[index], beforeWait);
        }
    }

    private static void waitFor(Thread thread, Runnable beforeWait) throws InterruptedIOException {
        LoggerFactory.getLogger(SnapshotThread.class).info("Waiting for the snapshot in progress before the election");
        beforeWait.run();
        try {
            while (thread.isAlive() && !isBlockedByCaller(thread)) thread.join(CHECK_INTERVAL_MS);
        } catch (InterruptedException error) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException();
        }
    }

    /** In 3.9.0 to 3.9.3, a snapshot begins by taking the server's monitor, and only then reads the zxid for its name. */
    private static boolean isBlockedByCaller(Thread thread) {
        ThreadInfo info = ManagementFactory.getThreadMXBean().getThreadInfo(thread.getId());
        return info != null && info.getLockOwnerId() == Thread.currentThread().getId();
    }
}
