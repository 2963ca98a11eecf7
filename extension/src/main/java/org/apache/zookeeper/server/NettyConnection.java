package org.apache.zookeeper.server;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPromise;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.security.cert.Certificate;
import java.security.cert.X509Certificate;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.LoggerFactory;
import zkentrypoint.flow.Flow;
import zkentrypoint.flow.NettyReplies;
import zkentrypoint.flow.Transport;
import zkentrypoint.flow.WrongData;
import zkentrypoint.setup.ServerSetup;

/**
 * Puts a {@link Flow} in front of ZooKeeper's Netty handler, which gets the first message unchanged, and then only the
 * admitted requests. It is in ZooKeeper's package because it uses members that are not public.
 *
 * <p>Threads: its event loop, except as {@link Transport} allows.
 */
final class NettyConnection extends ChannelDuplexHandler implements Transport {
    private final AtomicBoolean isResuming = new AtomicBoolean();
    private final ByteBuffer firstLength = ByteBuffer.allocate(Integer.BYTES);
    /** What is left of the first message. A four-letter command reads as a length that is never reached. */
    private long firstBytes;
    /** These are set before the flow exists, and that is null if the connection was turned away. */
    private ChannelHandlerContext context;

    private volatile NettyServerCnxn connection;
    private Flow flow;
    private boolean isPaused;
    private boolean hasSubmitted;
    /** Set while ZooKeeper's handler has a request, and so cannot take another. */
    private boolean isSubmitting;

    /** Returns null if the connection has been closed. */
    static Flow getFlow(ServerCnxn connection) {
        NettyConnection handler =
                ((NettyServerCnxn) connection).getChannel().pipeline().get(NettyConnection.class);
        return handler == null ? null : handler.flow;
    }

    @Override
    public void channelActive(ChannelHandlerContext context) {
        this.context = context;
        InetSocketAddress client = (InetSocketAddress) context.channel().remoteAddress();
        context.fireChannelActive();
        connection = context.channel().attr(ExtendedNettyFactory.CONNECTION).get();
        if (connection == null || !context.channel().isActive()) return;
        ServerSetup.boundResponseCaches(connection.zkServer);
        flow = new Flow(this, client);
        context.pipeline().addBefore(context.name(), null, new NettyReplies(flow, this::abort));
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        ByteBuf bytes = (ByteBuf) message;
        try {
            if (flow == null) return;
            if (asksForSession(bytes) && refusesSession()) {
                flow.close();
                connection.close(ServerCnxn.DisconnectReason.CONNECTION_CLOSE_FORCED);
                flow = null;
                return;
            }
            passFirstMessage(bytes);
            if (bytes.isReadable()) closeOnError(() -> flow.receive(bytes.nioBuffer()));
        } finally {
            bytes.release();
        }
    }

    /** No four-letter command begins with a zero. */
    private boolean asksForSession(ByteBuf bytes) {
        return firstLength.position() == 0 && bytes.isReadable() && bytes.getByte(bytes.readerIndex()) == 0;
    }

    private boolean refusesSession() {
        InetSocketAddress client = (InetSocketAddress) context.channel().remoteAddress();
        InetSocketAddress server = (InetSocketAddress) context.channel().localAddress();
        return WrongData.refusesSession(client.getAddress(), server.getAddress(), connection);
    }

    private void passFirstMessage(ByteBuf bytes) {
        if (!firstLength.hasRemaining() && firstBytes == 0) return;
        int start = bytes.readerIndex();
        while (firstLength.hasRemaining() && bytes.isReadable()) {
            firstLength.put(bytes.readByte());
            if (!firstLength.hasRemaining()) firstBytes = Integer.toUnsignedLong(firstLength.getInt(0));
        }
        int count = (int) Math.min(firstBytes, bytes.readableBytes());
        firstBytes -= count;
        bytes.skipBytes(count);
        context.fireChannelRead(bytes.retainedSlice(start, bytes.readerIndex() - start));
    }

    @Override
    public void submit(ByteBuffer request) {
        ByteBuffer length = ByteBuffer.allocate(Integer.BYTES).putInt(0, request.remaining());
        if (!hasSubmitted) DirectRequests.install(connection.zkServer);
        hasSubmitted = true;
        isSubmitting = true;
        passUnlessClosed(length);
        passUnlessClosed(request);
        isSubmitting = false;
    }

    /** ZooKeeper closes the connection if it rejects a request, but 3.8 would still carry out the next one. */
    private void passUnlessClosed(ByteBuffer bytes) {
        if (!connection.isStale()) context.fireChannelRead(Unpooled.wrappedBuffer(bytes));
    }

    /** Other threads hand their watch events to the event loop as tasks, which a reply made here must not overtake. */
    @Override
    public void write(ChannelHandlerContext context, Object message, ChannelPromise promise) {
        if (defersReplies()) {
            context.executor().execute(() -> context.writeAndFlush(message, promise));
        } else {
            context.write(message, promise);
        }
    }

    @Override
    public void flush(ChannelHandlerContext context) {
        if (!defersReplies()) context.flush();
    }

    private boolean defersReplies() {
        return flow != null && flow.isSubmittingLoneRequest();
    }

    /** The flow stops reading by itself once ZooKeeper takes no requests, so ZooKeeper's handler must not do that too. */
    @Override
    public void userEventTriggered(ChannelHandlerContext context, Object event) {
        if (event == NettyServerCnxn.ReadEvent.ENABLE) {
            resume();
        } else if (event != NettyServerCnxn.ReadEvent.DISABLE) {
            context.fireUserEventTriggered(event);
        }
    }

    /** With netty.advancedFlowControl.enabled, ZooKeeper's handler asks for more bytes after each read. */
    @Override
    public void read(ChannelHandlerContext context) {
        if (!isPaused) context.read();
    }

    @Override
    public void resume() {
        if (!isResuming.compareAndSet(false, true)) return;
        try {
            context.executor().execute(() -> {
                isResuming.set(false);
                if (flow != null) closeOnError(flow::receive);
            });
        } catch (RejectedExecutionException shuttingDown) {
            // The event loop closes its connections.
        }
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        endInput();
        context.fireChannelInactive();
    }

    /** ZooKeeper's handler closes the connection. A reply to a TLS client that has left can fail before its input ends. */
    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        endInput();
        context.fireExceptionCaught(cause);
    }

    private void endInput() {
        if (flow == null) return;
        if (!connection.isStale() && !isSubmitting) closeOnError(flow::end);
        flow.close();
    }

    private interface Step {
        void run() throws IOException;
    }

    private void closeOnError(Step step) {
        try {
            step.run();
        } catch (IOException | RuntimeException error) {
            LoggerFactory.getLogger(NettyServerCnxn.class)
                    .warn("Closing connection to {}", context.channel().remoteAddress(), error);
            flow.close();
            connection.close(ServerCnxn.DisconnectReason.IO_EXCEPTION);
        }
        if (isPaused != flow.wantsBytes()) return;
        isPaused = !isPaused;
        context.channel().config().setAutoRead(!isPaused);
    }

    @Override
    public boolean isThrottled() {
        return context.channel().isOpen() && (connection.getInterestOps() & SelectionKey.OP_READ) == 0;
    }

    @Override
    public ServerCnxn getConnection() {
        return connection;
    }

    @Override
    public ZooKeeperServer getServer() {
        return connection.zkServer;
    }

    @Override
    public String getSubject() {
        Certificate[] chain = connection.getClientCertificateChain();
        return chain == null || chain.length == 0
                ? null
                : ((X509Certificate) chain[0]).getSubjectX500Principal().getName();
    }

    @Override
    public int getSessionTimeoutMs() {
        return connection.getSessionTimeout();
    }

    /** This bypasses the TLS handler, which would wait for the client to read its close_notify. */
    @Override
    public void abort() {
        ChannelHandlerContext first = context.pipeline().firstContext();
        if (first != null) first.close();
    }
}
