package zkentrypoint.flow;

import java.net.InetAddress;
import java.nio.ByteBuffer;
import org.apache.zookeeper.ZooDefs.OpCode;
import org.apache.zookeeper.server.ServerCnxn;

/**
 * Sends clients to another member while this one's data is known to be wrong. A new connection gets no session, and
 * a connected client is disconnected at its next request or ping, and keeps its session. The superuser is still served,
 * because the supervisor changes the membership through its own server.
 *
 * <p>Threads: any.
 */
public final class WrongData {
    private static volatile boolean refusesClients;

    private WrongData() {}

    public static void setRefusesClients(boolean refuses) {
        refusesClients = refuses;
    }

    /**
     * Checks whether to close a connection that asks for a session. A password arrives only after that, so a client on
     * this host may go on to show that it is the superuser.
     */
    public static boolean refusesSession(InetAddress client, InetAddress server, ServerCnxn connection) {
        if (!refusesClients || isSuperuser(connection)) return false;
        // A connection to any loopback address, such as Debian's 127.0.1.1, comes from 127.0.0.1.
        return !client.equals(server) && !client.equals(InetAddress.getLoopbackAddress());
    }

    static boolean refuses(ByteBuffer request, ServerCnxn connection) {
        if (!refusesClients || request.limit() < 2 * Integer.BYTES) return false;
        int type = request.getInt(Integer.BYTES);
        if (type == OpCode.auth || type == OpCode.sasl || type == OpCode.closeSession) return false;
        return !isSuperuser(connection);
    }

    private static boolean isSuperuser(ServerCnxn connection) {
        return connection.getAuthInfo().stream().anyMatch(id -> id.getScheme().equals("super"));
    }
}
