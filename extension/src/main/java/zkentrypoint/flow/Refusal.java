package zkentrypoint.flow;

import java.nio.ByteBuffer;
import org.apache.zookeeper.ZooDefs.OpCode;

/**
 * A request that ZooKeeper must not get. It gets the deletion of an empty path instead, which it answers with
 * BadArguments, in the order of the session's requests.
 *
 * @param operations the number of operations of a multi, or 0 for any other request
 */
record Refusal(String reason, int operations) {
    private static final int ANY_VERSION = -1;
    /** The type, a flag that ends the multi, and an error code (MultiHeader). */
    private static final int MULTI_HEADER_BYTES = 2 * Integer.BYTES + 1;

    private static final int DELETE_BYTES = 2 * Integer.BYTES;

    int getStandInLength() {
        int bodyBytes =
                operations == 0 ? DELETE_BYTES : operations * (MULTI_HEADER_BYTES + DELETE_BYTES) + MULTI_HEADER_BYTES;
        return 2 * Integer.BYTES + bodyBytes;
    }

    /** A multi is replaced with a multi, because the C client aborts unless each operation has a result. */
    ByteBuffer createStandIn(int xid) {
        ByteBuffer request = ByteBuffer.allocate(getStandInLength()).putInt(xid);
        if (operations == 0) return putDelete(request.putInt(OpCode.delete)).flip();
        request.putInt(OpCode.multi);
        for (int index = 0; index < operations; index++) {
            putDelete(request.putInt(OpCode.delete).put((byte) 0).putInt(-1));
        }
        return request.putInt(-1).put((byte) 1).putInt(-1).flip();
    }

    private static ByteBuffer putDelete(ByteBuffer request) {
        return request.putInt(0).putInt(ANY_VERSION);
    }
}
