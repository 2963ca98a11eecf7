package zkentrypoint.flow;

import java.nio.ByteBuffer;
import org.apache.zookeeper.ZooDefs.OpCode;
import org.apache.zookeeper.server.ServerCnxn;

/**
 * Sends clients to another member while this one's data is known to be wrong. A client is disconnected at its next
 * request or ping, and keeps its session. The superuser is still served, because the supervisor changes the membership
 * through its own server.
 *
 * <p>Threads: any.
 */
public final class WrongData {
    private static volatile boolean refusesClients;

    private WrongData() {}

    public static void setRefusesClients(boolean refuses) {
        refusesClients = refuses;
    }

    static boolean refuses(ByteBuffer request, ServerCnxn connection) {
        if (!refusesClients || request.limit() < 2 * Integer.BYTES) return false;
        int type = request.getInt(Integer.BYTES);
        if (type == OpCode.auth || type == OpCode.sasl || type == OpCode.closeSession) return false;
        return connection.getAuthInfo().stream().noneMatch(id -> id.getScheme().equals("super"));
    }
}
