package zkentrypoint.tls;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.cert.PKIXBuilderParameters;
import org.apache.zookeeper.common.X509Exception;
import org.apache.zookeeper.common.X509Util;

/**
 * Loads key stores and trust stores as ZooKeeper does. The supervisor runs this before it starts a server, because
 * ZooKeeper starts with a store that it cannot use, and then fails every handshake.
 *
 * <p>Standard input has four fields for each store, each ended by NUL: its key, such as ssl.trustStore, its path, its
 * type and its password. Standard error gets one line for each unusable store.
 */
public final class StoreCheck {
    private StoreCheck() {}

    public static void main(String[] args) throws IOException {
        String[] fields = new String(System.in.readAllBytes(), StandardCharsets.UTF_8).split("\0", -1);
        for (int i = 0; i + 4 < fields.length; i += 4) {
            try {
                load(fields[i], fields[i + 1], fields[i + 2], fields[i + 3]);
            } catch (IOException | GeneralSecurityException | X509Exception | IllegalArgumentException error) {
                Throwable reason =
                        error instanceof X509Exception && error.getCause() != null ? error.getCause() : error;
                System.err.println("unusable " + fields[i] + " " + reason.getMessage());
            }
        }
    }

    private static void load(String key, String path, String type, String password)
            throws IOException, GeneralSecurityException, X509Exception {
        if (key.endsWith("keyStore")) {
            X509Util.createKeyManager(path, password, type);
        } else {
            // This is the step of X509Util.createTrustManager that can fail. That method differs in each release.
            new PKIXBuilderParameters(X509Util.loadTrustStore(path, password, type), null);
        }
    }
}
