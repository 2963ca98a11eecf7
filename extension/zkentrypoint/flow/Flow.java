package zkentrypoint.flow;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import org.apache.jute.BinaryInputArchive;
import org.apache.zookeeper.ZooDefs.OpCode;

/**
 * The flow control of one client connection. It splits the incoming bytes into requests, and passes each to ZooKeeper
 * once its {@link Account} admits it. Until then, the requests wait in the socket, and TCP slows the client down.
 *
 * <p>Threads: one at a time calls {@link #receive} and {@link #end}. Any thread may call the other methods.
 */
public final class Flow {
  private static final int LENGTH_BYTES = Integer.BYTES;
  /** The length, the xid and the type. */
  private static final int HEADER_BYTES = 3 * Integer.BYTES;
  /** A longer request is admitted before the rest of it is read. */
  private static final int READ_AHEAD_BYTES = 4 << 10;
  /** Once a client has left, Netty's epoll transport reads all that it has sent, whether or not that is wanted. */
  private static final int MAX_UNREAD_BYTES = 128 << 10;
  static final int EVENT_XID = -1;
  private static final ByteBuffer NO_BYTES = ByteBuffer.allocate(0);

  final Transport transport;
  final Account account;
  final InetSocketAddress client;
  /** What the {@link FlowMonitor} has noticed. */
  final FlowMonitor.Notes notes = new FlowMonitor.Notes();

  /** The bytes that have been read, but not yet admitted. */
  private ByteBuffer unread = NO_BYTES;
  /** The estimate for the first of those requests, which is kept while that request waits. */
  private RequestCost nextCost;
  /** A long request that has been admitted, but not yet submitted. */
  private ByteBuffer longRequest;
  private volatile boolean wantsBytes = true;
  private volatile boolean isHoldingRequests;
  private volatile boolean awaitsRestOfRequest;
  private volatile boolean isClosed;

  public Flow(Transport transport, InetSocketAddress client) {
    this.transport = transport;
    this.client = client;
    account = new Account(transport::resume);
    FlowMonitor.watch(this);
  }

  /** Continues with the requests that have been read. */
  public void receive() throws IOException {
    receive(NO_BYTES);
  }

  /** Submits as many requests as are admitted. The caller may reuse its buffer, and must then ask {@link #wantsBytes}. */
  public void receive(ByteBuffer bytes) throws IOException {
    if (isClosed) return;
    if (bytes.hasRemaining()) {
      if (awaitsRestOfRequest) notes.hasReceived = true;
      unread = unread.hasRemaining() ? join(unread, bytes) : bytes;
    }
    try {
      isHoldingRequests = submitRequests();
    } finally {
      if (!unread.hasRemaining()) {
        unread = NO_BYTES;
      } else if (unread == bytes) {
        unread = join(NO_BYTES, bytes);
      }
    }
    if (unread.remaining() > MAX_UNREAD_BYTES) throw new IOException("The client has left, and its requests are dropped");
    awaitsRestOfRequest = longRequest != null && longRequest.hasRemaining();
    wantsBytes = !isHoldingRequests || unread.remaining() < READ_AHEAD_BYTES;
  }

  /** Returns true if it has stopped at a request that must wait, and false if it needs more bytes. */
  private boolean submitRequests() throws IOException {
    while (!isClosed) {
      if (longRequest != null) {
        transfer(unread, longRequest);
        if (longRequest.hasRemaining()) return false;
        if (transport.isThrottled()) return true;
        submitLongRequest();
      }
      if (unread.remaining() < LENGTH_BYTES) return false;
      int length = readLength();
      boolean isLong = length > READ_AHEAD_BYTES;
      if (unread.remaining() < (isLong ? HEADER_BYTES : LENGTH_BYTES + length)) return false;
      if (transport.isThrottled() || !admitNext(length, isLong)) return true;
      RequestCost cost = nextCost;
      nextCost = null;
      if (isLong) {
        unread.getInt();
        longRequest = ByteBuffer.allocate(length);
      } else {
        submit(takeNext(length), cost);
      }
    }
    return false;
  }

  private int readLength() throws IOException {
    int length = unread.getInt(unread.position());
    if (length >= HEADER_BYTES - LENGTH_BYTES && length <= BinaryInputArchive.maxBuffer) return length;
    throw new IOException("Len error: the client " + client + " has sent a request of " + length
        + " bytes, and jute.maxbuffer is " + BinaryInputArchive.maxBuffer);
  }

  private boolean admitNext(int length, boolean isLong) {
    ByteBuffer request = unread.duplicate().position(unread.position() + LENGTH_BYTES).slice();
    if (nextCost == null) {
      nextCost = isLong ? RequestCost.ofLength(request, length) : RequestCost.of(request.limit(length), transport);
    }
    return account.admit(request.getInt(0), nextCost.bytes, nextCost.isRead);
  }

  private ByteBuffer takeNext(int length) {
    unread.getInt();
    ByteBuffer request = ByteBuffer.allocate(length);
    transfer(unread, request);
    return request.flip();
  }

  private void submitLongRequest() throws IOException {
    ByteBuffer request = longRequest.flip();
    longRequest = null;
    RequestCost cost = RequestCost.of(request, transport);
    account.correct(request.getInt(0), cost.bytes);
    submit(request, cost);
  }

  private void submit(ByteBuffer request, RequestCost cost) throws IOException {
    if (cost.refusal == null) {
      transport.submit(request);
      return;
    }
    FlowMonitor.reportRefusal(this, cost.refusal);
    // ZooKeeper answers the deletion of an empty path with BadArguments, in the order of the session's requests.
    int anyVersion = -1;
    ByteBuffer standIn = ByteBuffer.allocate(4 * Integer.BYTES);
    transport.submit(standIn.putInt(request.getInt(0)).putInt(OpCode.delete).putInt(0).putInt(anyVersion).flip());
  }

  /**
   * Handles the end of the input. As in plain ZooKeeper, the writes that have been read are still carried out, so a
   * client need not wait for the reply when it closes its session.
   */
  public void end() throws IOException {
    if (isClosed) return;
    close();
    if (longRequest != null) {
      if (longRequest.hasRemaining()) return;
      submitLongRequest();
    }
    while (unread.remaining() >= LENGTH_BYTES && unread.remaining() >= LENGTH_BYTES + readLength()) {
      ByteBuffer request = takeNext(readLength());
      if (!RequestCost.isRead(request)) submit(request, RequestCost.of(request, transport));
    }
  }

  public boolean wantsBytes() {
    return wantsBytes;
  }

  /** Checks whether more replies will follow soon. */
  public boolean expectsReplies() {
    return account.hasRequests();
  }

  /** Records a reply or a watch event that is about to be queued. Call this in the order in which they are sent. */
  public void recordQueued(int xid, int length) {
    if (xid != EVENT_XID) {
      account.recordReply(xid, length);
    } else if (!account.recordEvent(length)) {
      FlowMonitor.dropSlowestWatcher();
    }
  }

  public void recordSent(int length) {
    if (length == 0) return;
    notes.hasSent = true;
    account.recordSent(length);
  }

  /** Releases what the connection holds. Calling it again does no harm. */
  public void close() {
    isClosed = true;
    account.close();
  }

  public boolean isClosed() {
    return isClosed;
  }

  /** Checks whether the client's pings may be stuck behind requests that wait. */
  boolean isHoldingRequests() {
    return isHoldingRequests;
  }

  boolean awaitsRestOfRequest() {
    return awaitsRestOfRequest;
  }

  private static ByteBuffer join(ByteBuffer first, ByteBuffer second) {
    return ByteBuffer.allocate(first.remaining() + second.remaining()).put(first.duplicate()).put(second).flip();
  }

  /** Moves as many bytes as fit. */
  private static void transfer(ByteBuffer source, ByteBuffer target) {
    int count = Math.min(source.remaining(), target.remaining());
    if (count == 0) return;
    int limit = source.limit();
    target.put(source.limit(source.position() + count));
    source.limit(limit);
  }
}
