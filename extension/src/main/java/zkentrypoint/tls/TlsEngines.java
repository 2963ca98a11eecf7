package zkentrypoint.tls;

import io.netty.handler.ssl.ReferenceCountedOpenSslEngine;
import io.netty.util.ReferenceCountUtil;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.PublicKey;
import java.security.cert.Certificate;
import java.security.interfaces.ECPublicKey;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLPeerUnverifiedException;
import org.apache.zookeeper.common.X509Exception;
import org.apache.zookeeper.server.NettyServerCnxnFactory;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Chooses the TLS implementation for each connection.
 *
 * <p>BoringSSL needs a fraction of the JDK's CPU time, but cannot verify all client keys, such as those on the curve
 * P-521. The server has to choose before it sees the key. BoringSSL therefore takes over only while handshakes come in
 * quick succession, and a client for which it has failed gets the JDK at its next attempt.
 *
 * <p>Threads: all event loops, under the monitor of this object.
 */
final class TlsEngines {
    private static final Logger LOG = LoggerFactory.getLogger(TlsEngines.class);
    /** Tests set the property to get one implementation or the other. */
    private static final long QUIET_NANOS = TimeUnit.MILLISECONDS.toNanos(Long.getLong("zkentrypoint.tlsQuietMs", 200));

    private static final int MAX_ADDRESSES = 10_000;

    private final NettyServerCnxnFactory factory;
    private final List<Path> files = TlsSettings.listFiles();
    /** The addresses whose next handshake needs the JDK, the oldest first. */
    private final Set<InetAddress> jdkAddresses = new LinkedHashSet<>();
    /** The contents of the files at the last connection. */
    private List<ByteBuffer> contents;
    /** Null while ZooKeeper creates the engines. */
    private SharedContext context;

    private boolean hasUserChosenBoringSsl;
    private String announcement;
    private long lastHandshakeNanos = System.nanoTime();

    TlsEngines(NettyServerCnxnFactory factory) {
        this.factory = factory;
        Thread loader = new Thread(this::refresh, "TlsLoader");
        loader.setDaemon(true);
        loader.start();
    }

    synchronized SSLEngine createEngine(InetAddress client) throws SSLException {
        refresh();
        if (context == null) return NettyInternals.createEngine(factory);
        boolean isQuiet = System.nanoTime() - lastHandshakeNanos >= QUIET_NANOS;
        lastHandshakeNanos = System.nanoTime();
        boolean prefersJdk = jdkAddresses.remove(client) || isQuiet || !context.hasBoringSsl();
        return prefersJdk && !hasUserChosenBoringSsl ? context.createJdkEngine() : context.createBoringSslEngine();
    }

    synchronized boolean standsInForJdk(SSLEngine engine) {
        return engine instanceof ReferenceCountedOpenSslEngine && context != null && !hasUserChosenBoringSsl;
    }

    void recordFailure(InetAddress client, SSLEngine engine) {
        if (engine instanceof ReferenceCountedOpenSslEngine) reserveJdk(client);
    }

    void recordSuccess(InetAddress client, SSLEngine engine) {
        if (engine instanceof ReferenceCountedOpenSslEngine) return;
        Certificate[] chain = getClientChain(engine);
        if (chain != null && !canBoringSslVerify(chain[0].getPublicKey())) reserveJdk(client);
    }

    /** Returns null if the client has sent no certificate. */
    static Certificate[] getClientChain(SSLEngine engine) {
        try {
            return engine.getSession().getPeerCertificates();
        } catch (SSLPeerUnverifiedException absent) {
            return null;
        }
    }

    static boolean canBoringSslVerify(PublicKey key) {
        if (!(key instanceof ECPublicKey)) return key.getAlgorithm().equals("RSA");
        return ((ECPublicKey) key).getParams().getOrder().bitLength() <= 384;
    }

    private synchronized void reserveJdk(InetAddress client) {
        if (jdkAddresses.size() == MAX_ADDRESSES)
            jdkAddresses.remove(jdkAddresses.iterator().next());
        jdkAddresses.add(client);
    }

    /**
     * Loads the stores if they have changed. Like ZooKeeper 3.9, this reads the files for each connection, but it only
     * compares them. If they are unusable, ZooKeeper creates the engines, and so decides what happens.
     */
    private synchronized void refresh() {
        List<ByteBuffer> current = readFiles();
        if (current.equals(contents)) return;
        contents = current;
        if (context != null) context.release();
        context = null;
        String obstacle = TlsSettings.findObstacleToSharing();
        try {
            if (obstacle == null) obstacle = loadContext();
        } catch (IOException | X509Exception | RuntimeException error) {
            obstacle = "the key store or the trust store cannot be loaded";
            // The cause may pass, as when the process is out of file descriptors.
            contents = null;
        }
        if (context == null) {
            announce("ZooKeeper creates the TLS context for each client connection by itself, because " + obstacle);
        } else if (obstacle != null) {
            announce("Client connections use the JDK's TLS, which needs more CPU time than BoringSSL, because "
                    + obstacle);
        } else {
            announce("Client connections use BoringSSL" + (hasUserChosenBoringSsl ? "" : " when many arrive at once"));
        }
    }

    /** Returns why BoringSSL is not used, or null if it is. */
    private String loadContext() throws SSLException, X509Exception {
        SSLEngine template = NettyInternals.createEngine(factory);
        try {
            // ZooKeeper 3.8 may do so without any setting.
            if (template.getSSLParameters().getEndpointIdentificationAlgorithm() != null)
                return "it verifies host names";
            SharedContext loaded = new SharedContext(template);
            hasUserChosenBoringSsl = template instanceof ReferenceCountedOpenSslEngine;
            if (hasUserChosenBoringSsl) loaded.enableBoringSsl();
            context = loaded;
            return hasUserChosenBoringSsl ? null : tryBoringSsl();
        } finally {
            ReferenceCountUtil.release(template);
        }
    }

    private String tryBoringSsl() {
        try {
            String obstacle = TlsSettings.findObstacleToBoringSsl();
            if (obstacle == null) obstacle = context.findObstacleToBoringSsl();
            if (obstacle == null) context.enableBoringSsl();
            return obstacle;
        } catch (SSLException | RuntimeException | LinkageError error) {
            return "BoringSSL cannot be used (" + error + ")";
        }
    }

    private void announce(String message) {
        if (!message.equals(announcement)) LOG.info(message);
        announcement = message;
    }

    /** An unreadable file counts as empty. */
    private List<ByteBuffer> readFiles() {
        List<ByteBuffer> current = new ArrayList<>();
        for (Path file : files) {
            try {
                current.add(ByteBuffer.wrap(Files.readAllBytes(file)));
            } catch (IOException unreadable) {
                current.add(ByteBuffer.allocate(0));
            }
        }
        return current;
    }
}
