package zkentrypoint.database;

import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Queue;
import org.apache.jute.Record;
import org.apache.zookeeper.server.DataTree.ProcessTxnResult;
import org.apache.zookeeper.server.Request;
import org.apache.zookeeper.server.ZKDatabase;
import org.apache.zookeeper.server.persistence.FilePadding;
import org.apache.zookeeper.server.persistence.FileTxnSnapLog;
import org.apache.zookeeper.server.quorum.Leader.Proposal;
import org.apache.zookeeper.txn.TxnDigest;
import org.apache.zookeeper.txn.TxnHeader;
import org.apache.zookeeper.version.Info;
import zkentrypoint.heap.Heap;
import zkentrypoint.heap.SizedTransaction;
import zkentrypoint.heap.TransactionLimit;

/**
 * A database whose commit log, the cache of recent transactions, is bounded in bytes as well as in entries
 * (ZOOKEEPER-4801), and whose transactions stay within the {@link TransactionLimit}.
 *
 * <p>Threads: the thread that applies transactions calls it. The write lock of ZKDatabase.logLock guards the entries,
 * and is held while the {@link HeapBudget} is called. The thread that writes the log sets the volatile fields.
 */
public class BoundedDatabase extends ZKDatabase {
    static final boolean IS_BEFORE_3_9_4 = Info.MINOR < 9 || (Info.MINOR == 9 && Info.MICRO < 4);
    /** Earlier versions also keep each transaction in its serialized form. */
    private static final int COPIES = IS_BEFORE_3_9_4 ? 2 : 1;

    public final CommitLock commits = new CommitLock();
    final HeapBudget budget;
    /** One entry for each proposal in the commit log, because a proposal has different accessors in each version. */
    private final Queue<SizedTransaction> entries = new ArrayDeque<>();

    private long totalBytes;
    private volatile long appendedZxid;
    private volatile long flushedZxid;
    private volatile long unflushedBytes;

    public BoundedDatabase(FileTxnSnapLog files, DatabaseSettings settings, Heap heap) {
        super(files);
        budget = new HeapBudget(heap.history, settings.limits().commitLogBytes());
    }

    /** A standalone server has no leader to shorten the end of a session. */
    @Override
    public boolean append(Request request) throws IOException {
        request.setTxn(TransactionLimit.shortenSessionEnd(request.getTxn()));
        if (!super.append(request)) return false;
        appendedZxid = request.getHdr().getZxid();
        flushBeforePadding(request);
        return true;
    }

    /**
     * ZooKeeper 3.9 extends a log by writing a zero about preAllocSize after the position of the last flush
     * (FileTxnLog.append). With a small preAllocSize, a large transaction can already be there, and gets corrupted.
     */
    private void flushBeforePadding(Request request) throws IOException {
        long paddingBytes = FilePadding.getPreAllocSize();
        if (paddingBytes <= 0 || paddingBytes > 2 * TransactionLimit.MAX_BYTES) return;
        unflushedBytes += TransactionLimit.measureLogged(request.getTxn());
        if (unflushedBytes >= paddingBytes) commit();
    }

    @Override
    public void commit() throws IOException {
        long zxid = appendedZxid;
        super.commit();
        flushedZxid = zxid;
        unflushedBytes = 0;
    }

    public long getFlushedZxid() {
        return flushedZxid;
    }

    @Override
    public ProcessTxnResult processTxn(TxnHeader header, Record txn, TxnDigest digest) {
        Record complete = TransactionLimit.completeSessionEnd(txn, header.getClientId(), dataTree);
        return commits.apply(() -> super.processTxn(header, complete, digest));
    }

    /** A sync holds the read lock for as long as it uses the commit log (LearnerHandler.syncFollower). */
    @Override
    public void addCommittedProposal(Request request) {
        Request transaction = copyTransaction(request);
        long bytes = COPIES * HeapBudget.measure(transaction.getTxn());
        logLock.writeLock().lock();
        try {
            Proposal oldest = committedLog.peek();
            int count = committedLog.size();
            super.addCommittedProposal(transaction);
            // Newer versions ignore a transaction that they already have.
            if (committedLog.size() == count && committedLog.peek() == oldest) return;
            entries.add(new SizedTransaction(request.zxid, bytes));
            totalBytes += bytes;
            dropOldEntries();
        } finally {
            logLock.writeLock().unlock();
        }
    }

    /** A request also refers to the client's connection and message, which can be large even if it was rejected. */
    private static Request copyTransaction(Request request) {
        Record txn = TransactionLimit.shortenSessionEnd(request.getTxn());
        Request copy = new Request(request.sessionId, request.cxid, request.type, request.getHdr(), txn, request.zxid);
        copy.setTxnDigest(request.getTxnDigest());
        return copy;
    }

    /** Forgets the proposals that ZooKeeper has dropped, and drops more while the commit log is too large. */
    private void dropOldEntries() {
        while (entries.size() > committedLog.size()) {
            totalBytes -= entries.remove().bytes();
        }
        while (!budget.resizeCommitLog(totalBytes) && entries.size() > 1) {
            totalBytes -= entries.remove().bytes();
            committedLog.remove();
            minCommittedLog = entries.element().zxid();
        }
    }
}
