package zkentrypoint.tls;

import io.netty.buffer.PooledByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInitializer;
import io.netty.util.internal.PlatformDependent;
import java.util.Comparator;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.LoggerFactory;

/**
 * Keeps clients that do not read their replies from using up the direct memory, which all connections need.
 * NettyServerCnxn.sendBuffer has no backpressure. When that memory runs low, the connection that is furthest behind is
 * closed. Its session stays valid.
 *
 * <p>Threads: all event loops. Plaintext connections have this handler too, because they share the memory.
 */
public final class UnsentReplies extends ChannelDuplexHandler {
  /** A client that is behind by less than this is only receiving a large reply. */
  private static final long MIN_BACKLOG_BYTES = 2 << 20;
  private static final long MAX_USED_BYTES = PlatformDependent.maxDirectMemory() / 4 * 3;
  /** The connections that have fallen behind at some time. */
  private static final Set<Channel> SLOW_CHANNELS = ConcurrentHashMap.newKeySet();
  /** The last connection that was dropped. Its memory is free once its own event loop has closed it. */
  private static volatile Channel dropped;

  /** Returns an initializer that puts this handler next to the socket, before the handlers of another initializer. */
  public static ChannelHandler addTo(ChannelHandler initializer) {
    return new ChannelInitializer<Channel>() {
      @Override
      protected void initChannel(Channel channel) {
        channel.pipeline().addLast(new UnsentReplies(), initializer);
      }
    };
  }

  @Override
  public void flush(ChannelHandlerContext context) {
    context.flush();
    Channel channel = context.channel();
    if (channel.isWritable() || !isFarBehind(channel)) return;
    // If another event loop has dropped this connection, its request to close it waits behind the queued replies.
    if (channel == dropped) {
      context.close();
      return;
    }
    SLOW_CHANNELS.add(channel);
    if (PooledByteBufAllocator.DEFAULT.metric().usedDirectMemory() > MAX_USED_BYTES) dropSlowest();
  }

  @Override
  public void channelInactive(ChannelHandlerContext context) {
    SLOW_CHANNELS.remove(context.channel());
    context.fireChannelInactive();
  }

  private static boolean isFarBehind(Channel channel) {
    return channel.isActive() && channel.bytesBeforeWritable() > MIN_BACKLOG_BYTES;
  }

  private static synchronized void dropSlowest() {
    if (dropped != null && dropped.isActive()) return;
    SLOW_CHANNELS.removeIf(channel -> !isFarBehind(channel));
    dropped = SLOW_CHANNELS.stream().max(Comparator.comparingLong(Channel::bytesBeforeWritable)).orElse(null);
    if (dropped == null) return;
    LoggerFactory.getLogger(UnsentReplies.class).warn(
        "Closing the connection of {}, which has not read {} MiB of replies, because direct memory is running out",
        dropped.remoteAddress(), dropped.bytesBeforeWritable() >> 20);
    // This bypasses the TLS handler, which would wait for the client to read its close_notify.
    dropped.pipeline().firstContext().close();
  }
}
