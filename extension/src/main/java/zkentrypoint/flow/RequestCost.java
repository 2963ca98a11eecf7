package zkentrypoint.flow;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import org.apache.jute.BinaryInputArchive;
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
import zkentrypoint.heap.ArraySize;
import zkentrypoint.heap.Heap;
import zkentrypoint.heap.TransactionLimit;
import zkentrypoint.support.Nullable;

/**
 * An estimate of the heap that a request and its reply will take.
 *
 * @param writeBytes is 0 only for a read
 * @param refusal is null if ZooKeeper may get the request
 */
record RequestCost(
        long replyBytes, long writeBytes, @Nullable Refusal refusal) {
    /** A write is copied into a transaction and into packets, and the leader holds the writes of all members. */
    private static final int WRITE_COPIES = 8;
    /** ZooKeeper serializes a reply into a buffer that doubles as it grows, and then copies that. */
    static final int REPLY_COPIES = 3;

    private static final int TYPE_OFFSET = Integer.BYTES;
    private static final int BODY_OFFSET = 2 * Integer.BYTES;

    /** The request fills its buffer, whose position does not matter. The writes ahead of it have {@code writtenBytes}. */
    static RequestCost of(ByteBuffer request, Transport transport, long writtenBytes) {
        try {
            if (isMultiRead(request)) return ofMultiRead(request, transport, writtenBytes);
            return isRead(request) ? ofRead(request, transport) : ofWrite(request, transport);
        } catch (IOException | RuntimeException malformed) {
            // ZooKeeper answers it with an error.
            return ofWrite(request.limit(), null);
        }
    }

    /** The whole share is enough to make a write run alone. More would take room from the leader's queues. */
    private static RequestCost ofWrite(long length, @Nullable Refusal refusal) {
        long bytes = Ledger.OVERHEAD_BYTES + WRITE_COPIES * ArraySize.of(length);
        return new RequestCost(0, Math.min(bytes, Heap.OF_JVM.writes.getLimitBytes()), refusal);
    }

    private static RequestCost ofRefusal(String reason, int operations) {
        Refusal refusal = new Refusal(reason, operations);
        return ofWrite(refusal.getStandInLength(), refusal);
    }

    /** Checks for a request whose reply can be much larger than itself. */
    static boolean isRead(ByteBuffer request) {
        return switch (request.getInt(TYPE_OFFSET)) {
            case OpCode.getData,
                    OpCode.getChildren,
                    OpCode.getChildren2,
                    OpCode.getACL,
                    OpCode.getEphemerals,
                    OpCode.multiRead,
                    OpCode.whoAmI -> true;
            default -> false;
        };
    }

    static boolean isMultiRead(ByteBuffer request) {
        return request.getInt(TYPE_OFFSET) == OpCode.multiRead;
    }

    private static RequestCost ofRead(ByteBuffer request, Transport transport) throws IOException {
        ZKDatabase database = Objects.requireNonNull(transport.getServer()).getZKDatabase();
        int type = request.getInt(TYPE_OFFSET);
        long length = switch (type) {
            // All three consist of a path and a flag.
            case OpCode.getData, OpCode.getChildren, OpCode.getChildren2 ->
                measureZnode(
                        database, type, parse(request, new GetDataRequest()).getPath());
            case OpCode.getEphemerals ->
                measureStrings(database.getEphemerals(transport.getConnection().getSessionId()));
            default -> 0;
        };
        // A client cannot split a listing, so it is refused only if the reply and ZooKeeper's buffer cannot fit.
        return ofReply(
                request, length, 0, length + 2 * Long.highestOneBit(length) <= Heap.OF_JVM.replies.getSpareBytes());
    }

    /** Each byte of the writes ahead can appear in the reply as often as the multi-read repeats a path. */
    private static RequestCost ofMultiRead(ByteBuffer request, Transport transport, long writtenBytes)
            throws IOException {
        ZKDatabase database = Objects.requireNonNull(transport.getServer()).getZKDatabase();
        long maxLength = Heap.OF_JVM.getRoomBytes() / (REPLY_COPIES + 1);
        Map<String, Integer> counts = new HashMap<>();
        long length = 0;
        int repeats = 0;
        for (Op read : parse(request, new MultiOperationRecord())) {
            repeats = Math.max(repeats, counts.merge(read.getPath(), 1, Integer::sum));
            length += measureZnode(database, read.getType(), read.getPath());
            if (length > Math.max(maxLength, BinaryInputArchive.maxBuffer)) break;
        }
        return ofReply(request, length, repeats * writtenBytes, length <= maxLength);
    }

    private static RequestCost ofReply(ByteBuffer request, long length, long growthBytes, boolean fits) {
        // A member whose heap is full still serves every znode that it has accepted.
        if (!fits && length > BinaryInputArchive.maxBuffer)
            return ofRefusal("its reply of at least " + (length >> 20) + " MiB would exhaust the heap", 0);
        return new RequestCost(request.limit() + REPLY_COPIES * ArraySize.of(length + growthBytes), 0, null);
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
        return strings.stream()
                .mapToLong(text -> Integer.BYTES + text.getBytes(UTF_8).length)
                .sum();
    }

    private static RequestCost ofWrite(ByteBuffer request, Transport transport) throws IOException {
        Record write = createGrowingRecord(request.getInt(TYPE_OFFSET));
        if (write == null) return ofWrite(request.limit(), null);
        long bytes = TransactionLimit.predictBytes(
                parse(request, write), transport.getConnection().getAuthInfo());
        if (bytes <= TransactionLimit.MAX_BYTES) return ofWrite(bytes, null);
        String reason = "with its identities, ACLs and sequence numbers, it would grow to " + bytes
                + " bytes, but a member can read only " + TransactionLimit.MAX_BYTES + " (jute.maxbuffer)";
        return ofRefusal(reason, write instanceof MultiOperationRecord multi ? multi.size() : 0);
    }

    /** Returns null for the other types, whose transactions are as large as their requests. */
    private static @Nullable Record createGrowingRecord(int type) {
        return switch (type) {
            case OpCode.create, OpCode.create2, OpCode.createContainer -> new CreateRequest();
            case OpCode.createTTL -> new CreateTTLRequest();
            case OpCode.setACL -> new SetACLRequest();
            case OpCode.auth -> new AuthPacket();
            case OpCode.multi -> new MultiOperationRecord();
            default -> null;
        };
    }

    private static <T extends Record> T parse(ByteBuffer request, T record) throws IOException {
        ByteBufferInputStream.byteBuffer2Record(request.duplicate().position(BODY_OFFSET), record);
        return record;
    }
}
