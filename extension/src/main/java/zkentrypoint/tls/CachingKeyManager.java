package zkentrypoint.tls;

import io.netty.handler.ssl.ReferenceCountedOpenSslEngine;
import java.net.Socket;
import java.security.Principal;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.X509ExtendedKeyManager;

/**
 * The JDK's PKIX key manager, which still chooses the certificate, but decrypts each key only once. By itself it does so
 * for each handshake, and a PKCS12 store makes that slow on purpose.
 */
final class CachingKeyManager extends X509ExtendedKeyManager {
    private final X509ExtendedKeyManager delegate;
    private final Map<String, PrivateKey> keys = new ConcurrentHashMap<>();
    private final Map<String, X509Certificate[]> chains = new ConcurrentHashMap<>();
    /** For each type of key of which the store has only one, the alias of that key. */
    private final Map<String, String> soleAliases = new HashMap<>();

    CachingKeyManager(X509ExtendedKeyManager delegate) {
        this.delegate = delegate;
        for (String keyType : List.of("RSA", "EC")) {
            String[] aliases = delegate.getServerAliases(keyType, null);
            if (aliases != null && aliases.length == 1) soleAliases.put(keyType, stabilize(aliases[0]));
        }
    }

    /** That key manager begins each alias with a new serial number (X509KeyManagerImpl.makeAlias). */
    private static String stabilize(String alias) {
        return alias == null ? null : "0".concat(alias.substring(alias.indexOf('.')));
    }

    @Override
    public String chooseEngineServerAlias(String keyType, Principal[] issuers, SSLEngine engine) {
        // Choosing is slow, and BoringSSL checks by itself whether the client supports a key.
        if (engine instanceof ReferenceCountedOpenSslEngine && soleAliases.containsKey(keyType)) {
            return soleAliases.get(keyType);
        }
        return stabilize(delegate.chooseEngineServerAlias(keyType, issuers, engine));
    }

    @Override
    public PrivateKey getPrivateKey(String alias) {
        return keys.computeIfAbsent(alias, delegate::getPrivateKey);
    }

    @Override
    public X509Certificate[] getCertificateChain(String alias) {
        return chains.computeIfAbsent(alias, delegate::getCertificateChain);
    }

    @Override
    public String[] getServerAliases(String keyType, Principal[] issuers) {
        return delegate.getServerAliases(keyType, issuers);
    }

    @Override
    public String chooseServerAlias(String keyType, Principal[] issuers, Socket socket) {
        return stabilize(delegate.chooseServerAlias(keyType, issuers, socket));
    }

    @Override
    public String[] getClientAliases(String keyType, Principal[] issuers) {
        return null;
    }

    @Override
    public String chooseClientAlias(String[] keyTypes, Principal[] issuers, Socket socket) {
        return null;
    }
}
