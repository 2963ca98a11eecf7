package zkentrypoint.tls;

import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.ChannelPipeline;
import io.netty.channel.local.LocalChannel;
import io.netty.handler.ssl.SslHandler;
import java.lang.reflect.Field;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;
import org.apache.zookeeper.server.NettyServerCnxnFactory;

/** Everything that depends on private members of NettyServerCnxnFactory. Check this class against each new release. */
public final class NettyInternals {
    private static final String BOOTSTRAP = "bootstrap";
    private static final String IS_UNIFIED = "shouldUsePortUnification";
    private static final String TRACKS_READS = "advancedFlowControlEnabled";

    private NettyInternals() {}

    /** Throws unless the members exist. The main class calls this before the server starts. */
    public static void checkMembers() throws ReflectiveOperationException {
        openField(BOOTSTRAP);
        openField(IS_UNIFIED);
        openField(TRACKS_READS);
        openInitSsl();
    }

    public static ServerBootstrap getBootstrap(NettyServerCnxnFactory factory) {
        return (ServerBootstrap) read(BOOTSTRAP, factory);
    }

    /** Checks whether the plaintext port accepts TLS too (client.portUnification). */
    public static boolean isUnified(NettyServerCnxnFactory factory) {
        return (Boolean) read(IS_UNIFIED, factory);
    }

    public static boolean tracksReads(NettyServerCnxnFactory factory) {
        return (Boolean) read(TRACKS_READS, factory);
    }

    /** Returns the engine that ZooKeeper would use for a new connection. */
    static SSLEngine createEngine(NettyServerCnxnFactory factory) throws SSLException {
        // A handler is not started before its channel is registered, so the engine stays unused.
        ChannelPipeline pipeline = new LocalChannel().pipeline();
        try {
            openInitSsl().invoke(factory, pipeline, false);
        } catch (InvocationTargetException error) {
            throw new SSLException("ZooKeeper cannot create a TLS context", error.getCause());
        } catch (ReflectiveOperationException impossible) {
            throw new IllegalStateException(impossible);
        }
        return pipeline.get(SslHandler.class).engine();
    }

    private static Object read(String name, NettyServerCnxnFactory factory) {
        try {
            return openField(name).get(factory);
        } catch (ReflectiveOperationException impossible) {
            throw new IllegalStateException(impossible);
        }
    }

    private static Field openField(String name) throws NoSuchFieldException {
        Field field = NettyServerCnxnFactory.class.getDeclaredField(name);
        field.setAccessible(true);
        return field;
    }

    private static Method openInitSsl() throws NoSuchMethodException {
        Method method = NettyServerCnxnFactory.class.getDeclaredMethod("initSSL", ChannelPipeline.class, boolean.class);
        method.setAccessible(true);
        return method;
    }
}
