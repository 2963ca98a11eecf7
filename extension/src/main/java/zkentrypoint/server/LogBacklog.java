package zkentrypoint.server;

import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongSupplier;
import org.apache.jute.BinaryInputArchive;
import org.apache.jute.InputArchive;
import org.apache.jute.Record;
import org.apache.zookeeper.server.quorum.Learner;
import org.apache.zookeeper.server.quorum.QuorumPacket;
import zkentrypoint.database.BoundedDatabase;
import zkentrypoint.heap.ArraySize;
import zkentrypoint.heap.Heap;
import zkentrypoint.heap.SizedTransaction;
import zkentrypoint.support.ZooKeeperInternals;

/**
 * The transactions that a member has taken on, but not yet flushed to its log. A quorum commits without this member,
 * so the limits on clients do not keep these from filling the heap of a member whose volume is slower than the others.
 *
 * <p>Threads: any. Its monitor guards the queue.
 */
final class LogBacklog {
    /** The objects around a transaction. */
    private static final int OVERHEAD_BYTES = 256;

    static final int POLL_INTERVAL_MS = 5;

    private final Heap.Share share;
    private final LongSupplier flushedZxid;
    private final Queue<SizedTransaction> entries = new ArrayDeque<>();
    private volatile long totalBytes;
    private volatile long lastZxid;

    LogBacklog(Heap.Share share, LongSupplier flushedZxid) {
        this.share = share;
        this.flushedZxid = flushedZxid;
        // The total is updated only by the next transaction, which may never come.
        share.track(() -> flushedZxid.getAsLong() < lastZxid ? totalBytes : 0);
    }

    /** Stops reading from the leader while the log is behind. Only the thread of the learner may call this. */
    static void limit(Learner learner, ExtendedPeer peer) {
        InputArchive input = ZooKeeperInternals.getInput(learner);
        BoundedDatabase database = (BoundedDatabase) peer.getActiveServer().getZKDatabase();
        LogBacklog backlog = new LogBacklog(peer.heap.logBacklog, database::getFlushedZxid);
        // ZooKeeper only calls readRecord on this archive.
        ZooKeeperInternals.setInput(learner, new BinaryInputArchive(null) {
            @Override
            public void readRecord(Record record, String tag) throws IOException {
                // Unless it reads, a learner cannot notice a lost leader, so the wait ends after syncLimit.
                for (long waitedMs = 0; backlog.isFull() && peer.isRunning(); waitedMs += POLL_INTERVAL_MS) {
                    if (waitedMs > peer.getSyncLimitMs())
                        throw new IOException("The transaction log of this member has stalled");
                    pause();
                }
                input.readRecord(record, tag);
                QuorumPacket packet = (QuorumPacket) record;
                if (packet.getType() == ZooKeeperInternals.PROPOSAL || packet.getType() == ZooKeeperInternals.INFORM) {
                    backlog.add(packet.getZxid(), ArraySize.of(packet.getData().length));
                }
            }
        });
    }

    /** Adds a transaction that is on its way to the log. */
    synchronized void add(long zxid, long bytes) {
        entries.add(new SizedTransaction(zxid, OVERHEAD_BYTES + bytes));
        totalBytes += OVERHEAD_BYTES + bytes;
        lastZxid = zxid;
    }

    synchronized boolean isFull() {
        long flushed = flushedZxid.getAsLong();
        while (!entries.isEmpty() && entries.element().zxid() <= flushed) {
            totalBytes -= entries.remove().bytes();
        }
        return totalBytes > share.getLimitBytes();
    }

    static void pause() {
        LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(POLL_INTERVAL_MS));
    }
}
