package zkentrypoint.tls;

import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.util.ReferenceCountUtil;

/**
 * Sits between TLS and ZooKeeper. It passes on nothing from a client that has not been accepted.
 *
 * <p>Threads: only its event loop.
 */
final class AcceptedOnly extends ChannelInboundHandlerAdapter {
    private final ClientTlsHandler tls;

    AcceptedOnly(ClientTlsHandler tls) {
        this.tls = tls;
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        if (tls.isAccepted()) {
            context.fireChannelRead(message);
        } else {
            ReferenceCountUtil.release(message);
        }
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        if (tls.isAccepted()) {
            context.fireExceptionCaught(cause);
        } else {
            context.close();
        }
    }
}
