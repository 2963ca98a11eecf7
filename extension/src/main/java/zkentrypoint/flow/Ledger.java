package zkentrypoint.flow;

import java.util.ArrayDeque;
import java.util.Iterator;
import java.util.Queue;
import javax.annotation.concurrent.GuardedBy;
import zkentrypoint.heap.ArraySize;
import zkentrypoint.support.Nullable;

/**
 * The heap that one connection holds, from the arrival of each request until its reply has been sent.
 *
 * <p>A request takes from the budgets for uploads, replies and writes, always in that order. Whatever it holds in one
 * waits only for a later budget, for ZooKeeper or for its own client, so the budgets cannot deadlock.
 *
 * <p>Threads: any. Its monitor is held while a {@link Budget} is called.
 */
final class Ledger {
    /** The objects around a request or a reply. */
    static final int OVERHEAD_BYTES = 512;
    /** The default of jute.maxbuffer. A raised one would leave few reads in progress, however small the znodes are. */
    private static final long GROWN_ZNODE_BYTES = 1 << 20;

    private static final int MIN_READS = 16;

    final Budget.Account upload;
    final Budget.Account replies;
    final Budget.Account writes;
    private final Budget replyBudget;
    private final Runnable resume;

    @GuardedBy("this")
    private final Queue<Request> inProgress = new ArrayDeque<>();

    @GuardedBy("this")
    private final Queue<Reply> unsent = new ArrayDeque<>();
    /** What they take apart from their shared bodies. */
    volatile long unsharedBytes;

    /** The length of the writes in progress. */
    volatile long writtenBytes;
    /** How much of the first unsent reply has been sent. */
    @GuardedBy("this")
    private long sentBytes;

    @GuardedBy("this")
    private int reads;
    /** Set while the next request has room for its reply, and waits for the budget for writes. */
    @GuardedBy("this")
    private boolean hasReplyRoom;

    @GuardedBy("this")
    private boolean resumesOnReply;

    volatile boolean isClosed;

    /** {@code resume} makes the connection ask again for a request that had to wait. It must not block. */
    Ledger(Budget uploads, Budget replies, Budget writes, Runnable resume) {
        this.upload = uploads.new Account(resume);
        this.replies = replies.new Account(resume);
        this.writes = writes.new Account(resume);
        this.replyBudget = replies;
        this.resume = resume;
    }

    /** Returns true if a long request may be read from the socket. */
    boolean admitUpload(int length) {
        return upload.take(ArraySize.of(length));
    }

    /** Returns true if ZooKeeper may get the next request. A request that costs nothing as a write is a read. */
    synchronized boolean admit(int xid, int length, long replyBytes, long writeBytes) {
        Request request = new Request(xid, writeBytes == 0 ? 0 : length, OVERHEAD_BYTES + replyBytes, writeBytes);
        // A znode can grow after its size was looked up, so all reads in progress must fit even then.
        if (request.isRead() && reads >= MIN_READS && reads * GROWN_ZNODE_BYTES > replyBudget.getFreeBytes()) {
            resumesOnReply = true;
            return false;
        }
        hasReplyRoom = hasReplyRoom || replies.take(request.replyBytes);
        if (!hasReplyRoom || (!request.isRead() && !writes.take(writeBytes))) return false;
        hasReplyRoom = false;
        upload.adjust(-upload.getBytes());
        inProgress.add(request);
        writtenBytes += request.writtenBytes;
        if (request.isRead()) reads++;
        return true;
    }

    /** Returns true, and resumes the connection later, if a reply that the writes in progress can enlarge has no room. */
    synchronized boolean waitsForWrites(long replyBytes) {
        boolean mustWait =
                inProgress.size() > reads && replyBytes > Math.max(Budget.ALLOWANCE_BYTES, replyBudget.getFreeBytes());
        resumesOnReply |= mustWait;
        return mustWait;
    }

    /**
     * Replaces the charges of a request with that of its reply. A watch event belongs to no request. Replies from
     * ZooKeeper's cache can share their body, which is null if that does not matter.
     */
    synchronized void recordQueued(int xid, int length, @Nullable byte[] body) {
        if (isClosed) return;
        Reply reply = new Reply(length, OVERHEAD_BYTES + (body == null ? ArraySize.of(length) : 0), body);
        unsent.add(reply);
        if (body != null) replies.share(body, 1);
        unsharedBytes += reply.cost;
        Request request = xid == Flow.EVENT_XID ? null : removeRequest(xid);
        replies.adjust(reply.cost - (request == null ? 0 : request.replyBytes));
        if (request == null) return;
        writes.adjust(-request.writeBytes);
        writtenBytes -= request.writtenBytes;
        if (request.isRead()) reads--;
        if (resumesOnReply) resume.run();
        resumesOnReply = false;
    }

    /** Nearly always, the request is the first. Only authentication is answered out of turn. */
    @GuardedBy("this")
    private @Nullable Request removeRequest(int xid) {
        for (Iterator<Request> iterator = inProgress.iterator(); iterator.hasNext(); ) {
            Request request = iterator.next();
            if (request.xid != xid) continue;
            iterator.remove();
            return request;
        }
        return null;
    }

    /** A reply stays on the heap until its last byte has been sent. */
    synchronized void recordSent(long length) {
        sentBytes += length;
        long releasedBytes = 0;
        while (!unsent.isEmpty() && unsent.element().length <= sentBytes) {
            Reply reply = unsent.remove();
            sentBytes -= reply.length;
            releasedBytes += reply.cost;
            if (reply.body != null) replies.share(reply.body, -1);
        }
        unsharedBytes -= releasedBytes;
        replies.adjust(-releasedBytes);
    }

    /** Releases everything except the writes in progress, which ZooKeeper may still carry out. */
    synchronized void close() {
        if (isClosed) return;
        isClosed = true;
        recordSent(unsent.stream().mapToLong(Reply::length).sum());
        upload.close(0);
        replies.close(0);
        writes.close(inProgress.stream().mapToLong(Request::writeBytes).sum());
    }

    synchronized boolean hasWritesAfter(long xid) {
        return inProgress.stream().anyMatch(request -> !request.isRead() && request.xid > xid);
    }

    /** Releases the rest of a closed ledger. */
    synchronized void releaseWrites() {
        inProgress.clear();
        writes.close(0);
    }

    /** Checks whether the next request is held back for lack of memory. */
    boolean isSlowed() {
        return upload.isSlowed() || replies.isSlowed() || writes.isSlowed();
    }

    /** Checks whether more replies will follow soon. */
    synchronized boolean hasRequests() {
        return !inProgress.isEmpty();
    }

    /** Returns the heap that the replies and events take which wait for the client. */
    long getUnsentBytes() {
        return unsharedBytes + replies.getSharedBytes();
    }

    private record Request(int xid, int writtenBytes, long replyBytes, long writeBytes) {
        boolean isRead() {
            return writeBytes == 0;
        }
    }

    private record Reply(int length, long cost, @Nullable byte[] body) {}
}
