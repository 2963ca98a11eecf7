package org.apache.zookeeper.server;

import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.AdaptiveRecvByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.ChannelPipeline;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.AttributeKey;
import java.io.IOException;
import java.net.InetSocketAddress;
import zkentrypoint.flow.Transport;
import zkentrypoint.setup.FewerThreads;
import zkentrypoint.setup.ServerSetup;
import zkentrypoint.tls.NettyInternals;
import zkentrypoint.tls.TlsPort;

/**
 * ZooKeeper's Netty connection factory, with flow control and a {@link TlsPort}. This class is in ZooKeeper's package
 * because its superclass has neither a public constructor nor public handlers. Check it against each new release.
 */
public final class ExtendedNettyFactory extends NettyServerCnxnFactory implements TlsPort.Factory {
    static final AttributeKey<NettyServerCnxn> CONNECTION = AttributeKey.valueOf("NettyServerCnxn");
    private static final String OWN_HANDLER = "servercnxnfactory";

    static {
        FewerThreads.applyDefaults();
    }

    /** These fields are set before the port opens. The first is null on a plaintext port. */
    private TlsPort tlsPort;

    private ChannelHandler ownInitializer;
    private boolean tracksReads;

    @Override
    public void configure(InetSocketAddress address, int maxClientCnxns, int backlog, boolean secure)
            throws IOException {
        super.configure(address, maxClientCnxns, backlog, secure);
        ServerBootstrap bootstrap = NettyInternals.getBootstrap(this);
        tracksReads = NettyInternals.tracksReads(this);
        ownInitializer = bootstrap.config().childHandler();
        if (secure || NettyInternals.isUnified(this)) tlsPort = new TlsPort(this);
        // A connection that waits keeps its last read on the heap. The other two sizes are Netty's defaults.
        bootstrap.childOption(
                ChannelOption.RCVBUF_ALLOCATOR, new AdaptiveRecvByteBufAllocator(64, 2048, Transport.SLICE_BYTES));
        bootstrap.childHandler(
                tlsPort != null
                        ? tlsPort
                        : new ChannelInitializer<Channel>() {
                            @Override
                            protected void initChannel(Channel channel) {
                                addOwnHandlers(channel);
                            }
                        });
    }

    @Override
    public void startup(ZooKeeperServer server, boolean startsServer) throws IOException, InterruptedException {
        if (startsServer) ServerSetup.prepareStandalone(server);
        super.startup(server, startsServer);
    }

    /** ZooKeeper calls this when the member leaves its quorum. */
    @Override
    public void closeAll(ServerCnxn.DisconnectReason reason) {
        if (tlsPort != null && getNumAliveConnections() > 0) tlsPort.expectReconnections();
        super.closeAll(reason);
    }

    @Override
    public boolean isServing() {
        ZooKeeperServer server = getZooKeeperServer();
        return server != null && server.isRunning();
    }

    @Override
    public void addOwnHandlers(Channel channel) {
        channel.pipeline().addLast(ownInitializer).addBefore(OWN_HANDLER, null, new NettyConnection());
    }

    @Override
    public void addHandlers(Channel channel, SslHandler tls, ChannelHandler filter) {
        ChannelPipeline pipeline = channel.pipeline();
        if (tracksReads) pipeline.addLast(readIssuedTrackingHandler);
        pipeline.addLast("ssl", tls)
                .addLast(filter)
                .addLast(new NettyConnection())
                .addLast(OWN_HANDLER, channelHandler);
    }

    @Override
    public void authenticateAfterHandshake(Channel channel, SslHandler tls) {
        NettyServerCnxn connection = channel.attr(CONNECTION).get();
        if (!secure && connection != null) tls.handshakeFuture().addListener(new CertificateVerifier(tls, connection));
    }

    @Override
    public boolean hasAccepted(Channel channel) {
        NettyServerCnxn connection = channel.attr(CONNECTION).get();
        return connection != null && cnxns.contains(connection);
    }
}
