package own;

import java.security.GeneralSecurityException;
import java.util.function.Supplier;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import org.apache.zookeeper.common.X509Exception;
import org.apache.zookeeper.common.X509Util;
import org.apache.zookeeper.server.auth.X509AuthenticationProvider;

/** A user's TLS context, with the key store that the property own.keyStore names. */
public final class OwnSupplier implements Supplier<SSLContext> {
  @Override
  public SSLContext get() {
    try {
      KeyManager keys = X509Util.createKeyManager(System.getProperty("own.keyStore"), "", "PEM");
      SSLContext context = SSLContext.getInstance("TLSv1.2");
      context.init(new KeyManager[] {keys}, new TrustManager[] {new X509AuthenticationProvider().getTrustManager()}, null);
      return context;
    } catch (GeneralSecurityException | X509Exception error) {
      throw new IllegalStateException(error);
    }
  }
}
