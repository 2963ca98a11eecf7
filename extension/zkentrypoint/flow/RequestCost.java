package zkentrypoint.flow;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Collection;
import org.apache.jute.Record;
import org.apache.zookeeper.MultiOperationRecord;
import org.apache.zookeeper.Op;
import org.apache.zookeeper.ZooDefs.OpCode;
import org.apache.zookeeper.proto.AuthPacket;
import org.apache.zookeeper.proto.CreateRequest;
import org.apache.zookeeper.proto.CreateTTLRequest;
import org.apache.zookeeper.proto.GetDataRequest;
import org.apache.zookeeper.proto.SetACLRequest;
import org.apache.zookeeper.server.ByteBufferInputStream;
import org.apache.zookeeper.server.DataNode;
import org.apache.zookeeper.server.ZKDatabase;
import zkentrypoint.TransactionLimit;

/** An estimate of the heap that a request and its reply will take. */
final class RequestCost {
  /** A write is copied into a transaction and into packets, and the leader holds the writes of all members. */
  private static final int WRITE_COPIES = 8;
  /** ZooKeeper serializes a reply into a buffer that doubles as it grows, and then copies that. */
  private static final long MAX_REPLY_BYTES = Account.HEAP_BYTES / 4;
  private static final int TYPE_OFFSET = Integer.BYTES;
  private static final int BODY_OFFSET = 2 * Integer.BYTES;

  final long bytes;
  final boolean isRead;
  /** Why ZooKeeper must not get the request, or null. */
  final String refusal;

  private RequestCost(long bytes, boolean isRead, String refusal) {
    this.bytes = Account.OVERHEAD_BYTES + bytes;
    this.isRead = isRead;
    this.refusal = refusal;
  }

  /** Estimates the cost of a request of which only the xid and the type have arrived. */
  static RequestCost ofLength(ByteBuffer request, int length) {
    boolean isRead = isRead(request);
    return new RequestCost(isRead ? length : (long) WRITE_COPIES * length, isRead, null);
  }

  static RequestCost of(ByteBuffer request, Transport transport) {
    try {
      return isRead(request) ? ofRead(request, transport) : ofWrite(request, transport);
    } catch (IOException | RuntimeException malformed) {
      // ZooKeeper answers it with an error.
      return ofLength(request, request.limit());
    }
  }

  /** Checks for a request whose reply can be much larger than itself. */
  static boolean isRead(ByteBuffer request) {
    switch (request.getInt(TYPE_OFFSET)) {
      case OpCode.getData:
      case OpCode.getChildren:
      case OpCode.getChildren2:
      case OpCode.getACL:
      case OpCode.getEphemerals:
      case OpCode.multiRead:
      case OpCode.whoAmI:
        return true;
      default:
        return false;
    }
  }

  private static RequestCost ofRead(ByteBuffer request, Transport transport) throws IOException {
    long replyBytes = estimateReply(request, transport);
    if (replyBytes <= MAX_REPLY_BYTES) return new RequestCost(request.limit() + replyBytes, true, null);
    return new RequestCost(0, true, "its reply of " + (replyBytes >> 20) + " MiB would exhaust the heap");
  }

  private static long estimateReply(ByteBuffer request, Transport transport) throws IOException {
    ZKDatabase database = transport.getServer().getZKDatabase();
    int type = request.getInt(TYPE_OFFSET);
    switch (type) {
      case OpCode.getData:
      case OpCode.getChildren:
      case OpCode.getChildren2:
        // All three consist of a path and a flag.
        return measureZnode(database, type, parse(request, new GetDataRequest()).getPath());
      case OpCode.getEphemerals:
        return measureStrings(database.getEphemerals(transport.getConnection().getSessionId()));
      case OpCode.multiRead:
        long bytes = 0;
        for (Op read : parse(request, new MultiOperationRecord())) {
          bytes += measureZnode(database, read.getType(), read.getPath());
          if (bytes > MAX_REPLY_BYTES) break;
        }
        return bytes;
      default:
        return 0;
    }
  }

  private static long measureZnode(ZKDatabase database, int type, String path) {
    DataNode node = database.getNode(path);
    if (node == null) return 0;
    synchronized (node) {
      if (type != OpCode.getData) return measureStrings(node.getChildren());
      return node.getData() == null ? 0 : node.getData().length;
    }
  }

  private static long measureStrings(Collection<String> strings) {
    long bytes = 0;
    for (String string : strings) {
      bytes += Integer.BYTES + string.length();
    }
    return bytes;
  }

  private static RequestCost ofWrite(ByteBuffer request, Transport transport) throws IOException {
    Record write = createGrowingRecord(request.getInt(TYPE_OFFSET));
    if (write == null) return ofLength(request, request.limit());
    long bytes = TransactionLimit.predictBytes(parse(request, write), transport.getConnection().getAuthInfo());
    if (bytes <= TransactionLimit.MAX_BYTES) return new RequestCost(WRITE_COPIES * bytes, false, null);
    String refusal = "with its identities, ACLs and sequence numbers, it would grow to " + bytes
        + " bytes, but a member can read only " + TransactionLimit.MAX_BYTES + " (jute.maxbuffer)";
    return new RequestCost(0, false, refusal);
  }

  /** Returns null for the other types, whose transactions are as large as their requests. */
  private static Record createGrowingRecord(int type) {
    switch (type) {
      case OpCode.create:
      case OpCode.create2:
      case OpCode.createContainer:
        return new CreateRequest();
      case OpCode.createTTL:
        return new CreateTTLRequest();
      case OpCode.setACL:
        return new SetACLRequest();
      case OpCode.auth:
        return new AuthPacket();
      case OpCode.multi:
        return new MultiOperationRecord();
      default:
        return null;
    }
  }

  private static <T extends Record> T parse(ByteBuffer request, T record) throws IOException {
    ByteBufferInputStream.byteBuffer2Record(request.duplicate().position(BODY_OFFSET), record);
    return record;
  }
}
