package zkentrypoint.tls;

import io.netty.buffer.ByteBufAllocator;
import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.OpenSsl;
import io.netty.handler.ssl.OpenSslSessionContext;
import io.netty.handler.ssl.ReferenceCountedOpenSslEngine;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import io.netty.util.ReferenceCountUtil;
import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.TrustManager;
import javax.net.ssl.X509ExtendedKeyManager;
import javax.net.ssl.X509ExtendedTrustManager;
import org.apache.zookeeper.common.X509Exception;
import org.apache.zookeeper.server.auth.X509AuthenticationProvider;

/**
 * The keys, CAs and parameters that connections share while the stores are unchanged. ZooKeeper's own code provides all
 * three. Sessions are not shared, so each connection makes a full handshake, in which its certificate is checked.
 *
 * <p>Threads: {@link TlsEngines} calls it under its lock.
 */
final class SharedContext {
    private static final List<String> BORING_SSL_PROTOCOLS = List.of("TLSv1.2", "TLSv1.3");
    /** SSL_OP_NO_TICKET in BoringSSL's ssl.h. */
    private static final int NO_TICKET = 0x4000;

    private final X509ExtendedKeyManager keyManager;
    /** Null if there is no trust store. */
    private final X509ExtendedTrustManager trustManager;

    private final SSLParameters parameters;
    private SslContext boringSsl;

    /** Loads the stores, and copies the parameters from an engine that ZooKeeper has created. */
    SharedContext(SSLEngine template) throws X509Exception {
        X509AuthenticationProvider stores = new X509AuthenticationProvider();
        keyManager = new CachingKeyManager((X509ExtendedKeyManager) stores.getKeyManager());
        trustManager = TlsSettings.hasTrustStore()
                ? new ReportingTrustManager((X509ExtendedTrustManager) stores.getTrustManager())
                : null;
        parameters = template.getSSLParameters();
    }

    SSLEngine createJdkEngine() throws SSLException {
        try {
            // The context holds the session cache and the keys of the session tickets.
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(
                    new KeyManager[] {keyManager},
                    trustManager == null ? null : new TrustManager[] {trustManager},
                    null);
            SSLEngine engine = context.createSSLEngine();
            engine.setUseClientMode(false);
            engine.setSSLParameters(parameters);
            return engine;
        } catch (GeneralSecurityException error) {
            throw new SSLException(error);
        }
    }

    /** Returns why BoringSSL cannot stand in for the JDK with these stores and parameters, or null if it can. */
    String findObstacleToBoringSsl() {
        // A client whose key BoringSSL does not offer to verify would get in without its identity.
        if (parameters.getWantClientAuth()) return "client certificates are optional";
        if (!BORING_SSL_PROTOCOLS.containsAll(List.of(parameters.getProtocols()))) return "an old protocol is enabled";
        if (Stream.of("RSA", "EC").allMatch(type -> keyManager.getServerAliases(type, null) == null)) {
            return "the server's key is neither an RSA nor an EC key";
        }
        if (trustManager != null
                && !Stream.of(trustManager.getAcceptedIssuers()).allMatch(SharedContext::suitsBoringSsl)) {
            return "a trusted CA uses an algorithm that BoringSSL lacks";
        }
        if (!OpenSsl.isAvailable()) return "BoringSSL cannot be loaded (" + OpenSsl.unavailabilityCause() + ")";
        return OpenSsl.versionString().equals("BoringSSL") ? null : "Netty has loaded another library than BoringSSL";
    }

    /**
     * A client withholds a chain whose signatures the server does not offer to verify. A CA is assumed to sign with the
     * same algorithm as in its own certificate.
     */
    private static boolean suitsBoringSsl(X509Certificate ca) {
        return TlsEngines.canBoringSslVerify(ca.getPublicKey())
                && !List.of("SHA512withECDSA", "Ed25519", "Ed448").contains(ca.getSigAlgName());
    }

    void enableBoringSsl() throws SSLException {
        List<String> suites = Stream.of(parameters.getCipherSuites())
                .filter(OpenSsl::isCipherSuiteAvailable)
                .collect(Collectors.toList());
        ClientAuth withoutNeed = parameters.getWantClientAuth() ? ClientAuth.OPTIONAL : ClientAuth.NONE;
        SslContextBuilder builder = SslContextBuilder.forServer(keyManager)
                .sslProvider(SslProvider.OPENSSL_REFCNT)
                .protocols(Stream.of(parameters.getProtocols())
                        .filter(name -> !name.equals("SSLv2Hello"))
                        .toArray(String[]::new))
                .ciphers(suites)
                .clientAuth(parameters.getNeedClientAuth() ? ClientAuth.REQUIRE : withoutNeed);
        if (trustManager != null) builder.trustManager(trustManager);
        boringSsl = builder.build();
        ((OpenSslSessionContext) boringSsl.sessionContext()).setSessionCacheEnabled(false);
    }

    boolean hasBoringSsl() {
        return boringSsl != null;
    }

    SSLEngine createBoringSslEngine() throws SSLException {
        ReferenceCountedOpenSslEngine engine =
                (ReferenceCountedOpenSslEngine) boringSsl.newEngine(ByteBufAllocator.DEFAULT);
        try {
            // Netty turns on session tickets for TLS 1.3. ZooKeeper 3.8 does not have this class.
            Class.forName("io.netty.internal.tcnative.SSL")
                    .getMethod("setOptions", long.class, int.class)
                    .invoke(null, engine.sslPointer(), NO_TICKET);
            return engine;
        } catch (ReflectiveOperationException error) {
            engine.release();
            throw new SSLException(error);
        }
    }

    /** Frees BoringSSL's context as soon as the connections that use it have closed. */
    void release() {
        ReferenceCountUtil.release(boringSsl);
    }
}
