package zkentrypoint.tls;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.EventLoop;
import io.netty.handler.ssl.SslHandler;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.apache.zookeeper.server.NettyServerCnxnFactory;

/**
 * A client port that accepts TLS. Each new connection is a {@link WaitingConnection} until the {@link HandshakeQueue}
 * of its event loop admits it. ZooKeeper learns of it only then.
 *
 * <p>Threads: the event loops share this object, and the QuorumPeer announces elections.
 */
public final class TlsPort extends ChannelInitializer<Channel> {
    /** Most elections end within this time. After it, handshakes resume, so that four-letter commands are answered. */
    private static final long ELECTION_PAUSE_NANOS = TimeUnit.SECONDS.toNanos(3);

    /** What the port needs from ZooKeeper's connection factory. */
    public interface Factory {
        boolean isSecure();

        /** Checks whether a client could get a session now, which includes read-only mode. */
        boolean isServing();

        /** Adds the handlers that ZooKeeper would have added by itself, and flow control. */
        void addOwnHandlers(Channel channel);

        /** Adds ZooKeeper's handlers around another TLS handler, and a filter that follows it. */
        void addHandlers(Channel channel, SslHandler tls, ChannelHandler filter);

        /** With port unification, ZooKeeper leaves the authentication to its DualModeSslHandler, which is absent here. */
        void authenticateAfterHandshake(Channel channel, SslHandler tls);

        /** Checks whether ZooKeeper has accepted the connection after its handshake. */
        boolean hasAccepted(Channel channel);
    }

    final Factory factory;
    final TlsEngines engines;
    final Rejections rejections;
    private final Map<EventLoop, HandshakeQueue> queues = new ConcurrentHashMap<>();
    private volatile long pauseEndNanos = System.nanoTime();

    public <F extends NettyServerCnxnFactory & Factory> TlsPort(F factory) {
        this.factory = factory;
        engines = new TlsEngines(factory);
        rejections = new Rejections(factory);
    }

    /** Notes that the member has dropped its clients, because it has left its quorum. */
    public void expectReconnections() {
        pauseEndNanos = System.nanoTime() + ELECTION_PAUSE_NANOS;
    }

    /** Checks whether handshakes should wait, because ZooKeeper would close the connections right after them. */
    boolean isPaused() {
        return pauseEndNanos - System.nanoTime() > 0 && !factory.isServing();
    }

    boolean wasPausedWithin(long nanos) {
        return System.nanoTime() - pauseEndNanos < nanos;
    }

    @Override
    protected void initChannel(Channel channel) {
        HandshakeQueue queue = queues.computeIfAbsent(channel.eventLoop(), loop -> new HandshakeQueue(this, loop));
        channel.pipeline().addLast(new WaitingConnection(this, queue));
    }
}
