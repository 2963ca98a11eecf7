package zkentrypoint.tls;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import java.net.InetSocketAddress;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLException;

/**
 * A connection whose handshake has not begun. It joins the queue with its first byte, so a silent one, such as a TCP
 * health check, costs almost nothing. It goes on reading, in order to notice that its client has left.
 *
 * <p>Threads: only its event loop.
 */
final class WaitingConnection extends ChannelInboundHandlerAdapter {
    private static final byte HANDSHAKE_RECORD = 0x16;
    /** Netty's timeout for a handshake, which ZooKeeper applies to a silent connection. */
    private static final long SILENCE_TIMEOUT_SECONDS = 10;
    /** A ClientHello has a few kilobytes. Anything beyond this stays in the socket. */
    private static final int MAX_RECEIVED_BYTES = 16 * 1024;

    private final TlsPort port;
    private final HandshakeQueue queue;
    /** This buffer is on the heap, so it need not be released. */
    private final ByteBuf received = Unpooled.buffer(0);

    private ChannelHandlerContext context;
    private InetSocketAddress client;
    private Future<?> silenceTimeout;
    private long arrivalNanos;

    WaitingConnection(TlsPort port, HandshakeQueue queue) {
        this.port = port;
        this.queue = queue;
    }

    @Override
    public void channelActive(ChannelHandlerContext context) {
        this.context = context;
        client = (InetSocketAddress) context.channel().remoteAddress();
        if (port.factory.isSecure()) {
            silenceTimeout =
                    context.executor().schedule(() -> context.close(), SILENCE_TIMEOUT_SECONDS, TimeUnit.SECONDS);
        }
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        ByteBuf bytes = (ByteBuf) message;
        boolean isFirst = !received.isReadable() && bytes.isReadable();
        received.writeBytes(bytes);
        bytes.release();
        if (received.readableBytes() > MAX_RECEIVED_BYTES)
            context.channel().config().setAutoRead(false);
        if (!isFirst) return;
        cancelSilenceTimeout();
        if (port.factory.isSecure() || received.getByte(0) == HANDSHAKE_RECORD) {
            arrivalNanos = System.nanoTime();
            queue.add(this);
        } else {
            // This is a plaintext client of a unified port.
            port.factory.addOwnHandlers(context.channel());
            context.fireChannelActive();
            handOver();
        }
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        cancelSilenceTimeout();
        context.fireChannelInactive();
    }

    /** A health check may end with a reset. */
    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        context.close();
    }

    boolean isOpen() {
        return context.channel().isActive();
    }

    boolean isLocal() {
        InetSocketAddress local = (InetSocketAddress) context.channel().localAddress();
        return local.getAddress().equals(client.getAddress());
    }

    long getWaitNanos() {
        return System.nanoTime() - arrivalNanos;
    }

    void turnAway() {
        // Without a quorum, ZooKeeper would have closed the connection anyway.
        if (port.factory.isServing()) port.rejections.recordOverload(client);
        context.close();
    }

    void startHandshake() {
        Channel channel = context.channel();
        ClientTlsHandler tls;
        try {
            tls = new ClientTlsHandler(port, client, port.engines.createEngine(client.getAddress()));
        } catch (SSLException | RuntimeException | Error error) {
            port.rejections.recordFailure(client, error);
            context.close();
            return;
        }
        port.factory.addHandlers(channel, tls, new AcceptedOnly(tls));
        context.fireChannelActive();
        port.factory.authenticateAfterHandshake(channel, tls);
        handOver();
    }

    /** Passes what has been received to the handlers that have just been added, and leaves the pipeline. */
    private void handOver() {
        context.channel().config().setAutoRead(true);
        context.pipeline().remove(this).fireChannelRead(received).fireChannelReadComplete();
    }

    private void cancelSilenceTimeout() {
        if (silenceTimeout != null) silenceTimeout.cancel(false);
    }
}
