package zkentrypoint.tls;

import io.netty.channel.Channel;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.EventLoop;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.apache.zookeeper.server.ExtendedNettyFactory;

/**
 * A client port that accepts TLS. Each new connection is a {@link WaitingConnection} until the {@link HandshakeQueue}
 * of its event loop admits it. ZooKeeper learns of it only then.
 *
 * <p>Threads: the event loops share this object, and the QuorumPeer announces elections.
 */
public final class TlsPort extends ChannelInitializer<Channel> {
  /** Most elections end within this time. After it, handshakes resume, so that four-letter commands are answered. */
  private static final long ELECTION_PAUSE_NANOS = TimeUnit.SECONDS.toNanos(3);

  final ExtendedNettyFactory factory;
  final TlsEngines engines;
  final Rejections rejections;
  private final Map<EventLoop, HandshakeQueue> queues = new ConcurrentHashMap<>();
  private volatile long pauseEndNanos = System.nanoTime();

  public TlsPort(ExtendedNettyFactory factory) {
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
