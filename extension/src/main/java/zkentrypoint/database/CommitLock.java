package zkentrypoint.database;

import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.function.Supplier;

/**
 * Keeps the reads that bypass ZooKeeper's processors apart from each transaction and its watch events.
 *
 * <p>Threads: any. A reader never waits for it.
 */
public final class CommitLock {
    private final ReentrantReadWriteLock lock = new ReentrantReadWriteLock();

    /** Returns false if a transaction is being applied, or waits to be. */
    public boolean tryBeginRead() {
        return !lock.hasQueuedThreads() && lock.readLock().tryLock();
    }

    public void endRead() {
        lock.readLock().unlock();
    }

    public void waitForReads() {
        lock.writeLock().lock();
        lock.writeLock().unlock();
    }

    <T> T apply(Supplier<T> transaction) {
        lock.writeLock().lock();
        try {
            return transaction.get();
        } finally {
            lock.writeLock().unlock();
        }
    }
}
