package zkentrypoint.flow;

import java.io.IOException;
import java.nio.ByteBuffer;
import org.apache.zookeeper.server.ServerCnxn;
import org.apache.zookeeper.server.ZooKeeperServer;
import zkentrypoint.support.Nullable;

/** What a {@link Flow} needs from an NIO or Netty connection. Any thread may call these, except where noted. */
public interface Transport {
    /** The most that is read or encrypted at a time, which is one TLS record. */
    int SLICE_BYTES = 16 << 10;

    ServerCnxn getConnection();

    /** Returns null if the member had no quorum when the client connected. */
    @Nullable
    ZooKeeperServer getServer();

    /** Returns the subject of the client's certificate, or null if it has none. */
    default @Nullable String getSubject() {
        return null;
    }

    /** Returns 0 before the client has asked for a session. */
    int getSessionTimeoutMs();

    /** Checks whether ZooKeeper takes no requests now, because of globalOutstandingLimit or an unconfirmed session. */
    boolean isThrottled();

    /** Passes a request, without its length, to ZooKeeper. Called only from {@link Flow#receive} and {@link Flow#end}. */
    void submit(ByteBuffer request) throws IOException;

    /** Arranges for a call of {@link Flow#receive} without new bytes. It must not block. */
    void resume();

    /** Keeps ZooKeeper from closing the connection as idle. */
    default void keepOpen() {}

    /** Closes the connection without sending the remaining replies. */
    void abort();
}
