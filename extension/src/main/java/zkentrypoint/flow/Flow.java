package zkentrypoint.flow;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import org.apache.jute.BinaryInputArchive;
import zkentrypoint.heap.Heap;
import zkentrypoint.support.Nullable;

/**
 * The flow control of one client connection. It splits the incoming bytes into requests, and passes each to ZooKeeper
 * once its {@link Ledger} admits it. Until then, the later ones wait in the socket, and TCP slows the client down.
 *
 * <p>Threads: one at a time calls {@link #receive} and {@link #end}. Any thread may call the other methods.
 */
public final class Flow {
    static final int EVENT_XID = -1;
    static final Budget UPLOADS = createBudget(Heap.OF_JVM.uploads);
    static final Budget REPLIES = createBudget(Heap.OF_JVM.replies);
    static final Budget WRITES = createBudget(Heap.OF_JVM.writes);

    /** A longer request is an upload, which must be admitted before it is read. */
    private static final int READ_AHEAD_BYTES = 4 << 10;
    /** Once a client has left, Netty's epoll transport reads all that it has sent, whether or not that is wanted. */
    private static final int MAX_UNWANTED_BYTES = 128 << 10;
    /** A larger reply would delay the other connections of the thread that makes it. */
    private static final int MAX_DIRECT_REPLY_BYTES = RequestCost.REPLY_COPIES * Transport.SLICE_BYTES;

    final Transport transport;
    final Ledger ledger;
    final InetSocketAddress client;
    /** What the {@link FlowMonitor} has noticed. */
    final FlowMonitor.Notes notes = new FlowMonitor.Notes();

    private final Input input = new Input(BinaryInputArchive.maxBuffer);
    /** The request that is arriving, or waits to be admitted. */
    private @Nullable ByteBuffer next;
    /** The estimate for that request, which must not change while it waits. */
    private @Nullable RequestCost nextCost;

    private int unwantedBytes;
    private boolean hasSubmittedRead;
    /** Set while ZooKeeper gets a request with a small reply, if the connection has no other. */
    private volatile boolean isSubmittingLoneRequest;

    private volatile boolean wantsBytes = true;
    /** Set while the client's pings may be stuck behind requests that wait. */
    volatile boolean isHoldingRequests;

    public Flow(Transport transport, InetSocketAddress client) {
        this.transport = transport;
        this.client = client;
        ledger = new Ledger(UPLOADS, REPLIES, WRITES, transport::resume);
        FlowMonitor.watch(this);
    }

    private static Budget createBudget(Heap.Share share) {
        Budget budget = new Budget(share::getLimitBytes);
        share.track(budget::getTotalBytes);
        return budget;
    }

    /** Submits as many requests as are admitted. The caller may reuse its buffer, and must then ask {@link #wantsBytes}. */
    public void receive(ByteBuffer bytes) throws IOException {
        if (isClosed() || !bytes.hasRemaining()) return;
        notes.hasReceived.set(true);
        unwantedBytes = wantsBytes ? 0 : unwantedBytes + bytes.remaining();
        if (unwantedBytes > MAX_UNWANTED_BYTES)
            throw new IOException("The client has left, and its requests are dropped");
        input.borrow(bytes);
        receive();
    }

    /** Continues with the requests that have been read. */
    public void receive() throws IOException {
        try {
            isHoldingRequests = submitRequests();
        } finally {
            input.returnBuffer();
        }
        if (isHoldingRequests && notes.mayPassPing) passPing();
        // The requests of a slow reader are small beside their replies, and its pings among them show that it is alive.
        wantsBytes = !isHoldingRequests || input.size() < READ_AHEAD_BYTES + ledger.getUnsentBytes() / 32;
    }

    /** A client that hears nothing would leave, so its pings overtake the requests that wait. They cost nothing. */
    private void passPing() throws IOException {
        notes.mayPassPing = false;
        ByteBuffer ping = ledger.getUnsentBytes() > 0 || transport.isThrottled() ? null : input.removePing();
        if (ping != null) transport.submit(ping);
    }

    /** Returns true if it has stopped at a request that must wait, and false if it needs more bytes. */
    private boolean submitRequests() throws IOException {
        while (!isClosed()) {
            if (next == null) {
                int length = input.peekLength();
                if (length < 0) return false;
                if (length > READ_AHEAD_BYTES && !ledger.admitUpload(length)) return true;
                next = input.beginRequest();
            }
            if (!input.fill(next)) return false;
            if (transport.isThrottled()) return true;
            if (WrongData.refuses(next, transport.getConnection())) {
                abort();
                return false;
            }
            if (nextCost == null) {
                long writtenBytes = ledger.writtenBytes;
                RequestCost cost = RequestCost.of(next, transport, writtenBytes);
                if (RequestCost.isMultiRead(next)) {
                    if (ledger.waitsForWrites(cost.replyBytes())) return true;
                    // A write that has finished meanwhile may have made the reply too large.
                    if (ledger.writtenBytes != writtenBytes) continue;
                }
                nextCost = cost;
            }
            boolean isAlone = input.size() == 0 && !ledger.hasRequests();
            if (!ledger.admit(next.getInt(0), next.limit(), nextCost.replyBytes(), nextCost.writeBytes())) return true;
            isSubmittingLoneRequest = isAlone && nextCost.replyBytes() <= MAX_DIRECT_REPLY_BYTES;
            try {
                submit(next, nextCost);
            } finally {
                isSubmittingLoneRequest = false;
            }
        }
        return false;
    }

    private void submit(ByteBuffer request, RequestCost cost) throws IOException {
        request.flip();
        Refusal refusal = cost.refusal();
        next = null;
        nextCost = null;
        if (refusal != null) FlowLog.recordRefusal(this, refusal.reason());
        transport.submit(refusal == null ? request : refusal.createStandIn(request.getInt(0)));
    }

    /**
     * Handles the end of the input. As in plain ZooKeeper, the writes that have been read are still carried out, so a
     * client need not wait for the reply when it closes its session.
     */
    public void end() throws IOException {
        if (isClosed()) return;
        close();
        while (true) {
            if (next == null) {
                int length = input.peekLength();
                if (length < 0 || !input.hasWholeRequest(length)) return;
                next = input.beginRequest();
            }
            if (!input.fill(next)) return;
            if (RequestCost.isRead(next)) {
                next = null;
            } else {
                submit(next, RequestCost.of(next, transport, 0));
            }
        }
    }

    public boolean wantsBytes() {
        return wantsBytes;
    }

    /**
     * Checks whether the read that is being submitted may be answered in this thread. The first one may not, because it
     * must wait for what the session has sent through an earlier connection.
     */
    public boolean mayAnswerRead() {
        boolean isFirst = !hasSubmittedRead;
        hasSubmittedRead = true;
        return isSubmittingLoneRequest && !isFirst;
    }

    /** A reply that is made meanwhile is sent afterwards, so that no commit waits for the socket. */
    public boolean isSubmittingLoneRequest() {
        return isSubmittingLoneRequest;
    }

    /** Records a reply or a watch event that is about to be queued. Call this in the order in which they are sent. */
    public void recordQueued(int xid, int length, @Nullable byte[] body) {
        ledger.recordQueued(xid, length, body != null && body.length > Ledger.OVERHEAD_BYTES ? body : null);
        if (ledger.getUnsentBytes() > Budget.ALLOWANCE_BYTES) FlowMonitor.checkOverflow();
    }

    public void recordSent(int length) {
        if (length == 0) return;
        notes.hasSent.set(true);
        ledger.recordSent(length);
    }

    /** Releases what the connection holds. Calling it again does no harm. */
    public void close() {
        ledger.close();
    }

    /** Closes the connection without sending the remaining replies. */
    void abort() {
        close();
        transport.abort();
    }

    public boolean isClosed() {
        return ledger.isClosed;
    }

    boolean awaitsRestOfUpload() {
        return !isHoldingRequests && ledger.upload.getBytes() > 0;
    }
}
