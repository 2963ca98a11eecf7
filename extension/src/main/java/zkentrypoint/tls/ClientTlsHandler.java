package zkentrypoint.tls;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPromise;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.SslHandshakeTimeoutException;
import io.netty.util.ReferenceCountUtil;
import io.netty.util.concurrent.Future;
import io.netty.util.concurrent.Promise;
import java.net.InetSocketAddress;
import java.nio.channels.ClosedChannelException;
import java.security.cert.CertificateException;
import java.util.Locale;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLHandshakeException;

/**
 * Netty's TLS handler, which tells ZooKeeper only of a successful handshake. ZooKeeper would log a stack trace for each
 * failure, without the address of the client, so {@link Rejections} reports those instead.
 *
 * <p>Threads: only its event loop.
 */
final class ClientTlsHandler extends SslHandler {
    private final TlsPort port;
    private final InetSocketAddress client;
    private ChannelHandlerContext context;
    private Promise<Channel> success;
    /** Null unless the handshake is under way, and needs this check. */
    private Sha1Check sha1Check;

    private boolean isAccepted;
    private boolean isClosedByServer;

    ClientTlsHandler(TlsPort port, InetSocketAddress client, SSLEngine engine) {
        super(engine);
        this.port = port;
        this.client = client;
        if (port.engines.standsInForJdk(engine) && Sha1Check.IS_NEEDED) sha1Check = new Sha1Check();
    }

    /** Checks whether the handshake has succeeded, and ZooKeeper has authenticated the client. */
    boolean isAccepted() {
        return isAccepted;
    }

    @Override
    public void handlerAdded(ChannelHandlerContext context) throws Exception {
        this.context = context;
        success = context.executor().newPromise();
        super.handshakeFuture().addListener(this::finishHandshake);
        super.handlerAdded(context);
    }

    /** ZooKeeper authenticates the client when this future completes (NettyServerCnxnFactory.CertificateVerifier). */
    @Override
    public Future<Channel> handshakeFuture() {
        return success;
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) throws Exception {
        if (sha1Check != null) sha1Check.record((ByteBuf) message);
        super.channelRead(context, message);
    }

    /** Encrypting the queued replies of a closed connection would keep the event loop from its other connections. */
    @Override
    public void write(ChannelHandlerContext context, Object message, ChannelPromise promise) throws Exception {
        if (context.channel().isActive()) {
            super.write(context, message, promise);
        } else {
            ReferenceCountUtil.release(message);
            promise.tryFailure(new ClosedChannelException());
        }
    }

    @Override
    public void close(ChannelHandlerContext context, ChannelPromise promise) throws Exception {
        isClosedByServer = true;
        super.close(context, promise);
    }

    private void finishHandshake(Future<?> handshake) {
        Sha1Check check = sha1Check;
        sha1Check = null;
        if (isClosedByServer) return;
        if (!handshake.isSuccess()) {
            fail(handshake.cause());
        } else if (check != null && !check.passes(engine().getSession())) {
            fail(new SSLHandshakeException("the client has signed the handshake with SHA-1, which Java has disabled"));
        } else {
            port.engines.recordSuccess(client.getAddress(), engine());
            success.setSuccess(context.channel());
            isAccepted = port.factory.hasAccepted(context.channel());
            if (!isAccepted) reject(describeProviderFailure());
        }
    }

    /** A client that leaves, cancels or stalls has not been rejected. */
    private void fail(Throwable cause) {
        // The JDK and BoringSSL spell the name of the alert differently.
        String message = String.valueOf(cause.getMessage()).toLowerCase(Locale.ROOT);
        boolean hasLeft = cause instanceof SslHandshakeTimeoutException || message.contains("user_cancel");
        if (cause instanceof SSLException && !hasLeft) {
            port.engines.recordFailure(client.getAddress(), engine());
            port.rejections.recordFailure(client, cause);
        }
        context.channel().close();
    }

    private void reject(Throwable cause) {
        port.rejections.recordRejection(client, cause);
        context.channel().close();
    }

    private Throwable describeProviderFailure() {
        CertificateException error = new CertificateException("the x509 authentication provider has refused it");
        ClientSubject.attach(error, TlsEngines.getClientChain(engine()));
        return error;
    }
}
