package zkentrypoint.tls;

import java.io.IOException;
import java.io.Reader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.Provider;
import java.security.Security;
import java.util.List;
import java.util.Objects;
import java.util.Properties;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Reads what the user has chosen about TLS, in order to decide which shortcuts leave that choice intact. A setting that
 * is not listed here rules them out. ZooKeeper has copied its settings from zoo.cfg into system properties.
 */
final class TlsSettings {
  private static final String PREFIX = "zookeeper.ssl.";
  private static final String PORTABLE_KEYS = "quorum\\..*|((client\\.)?keyStore|(server\\.)?trustStore)\\.\\w+"
      + "|clientAuth|protocol|enabledProtocols|sslProvider|hostnameVerification|allowReverseDnsLookup"
      + "|handshakeDetectionTimeoutMillis";
  private static final String DISABLED_CHECKS = "(clientHostnameVerification|crl|ocsp)=(?i:false)";
  /** The settings that BoringSSL follows as the JDK does, as KEY=VALUE. */
  private static final Pattern PORTABLE = Pattern.compile("(?s)(" + PORTABLE_KEYS + ")=.*|" + DISABLED_CHECKS);
  /** The further settings that {@link SharedContext} takes over from ZooKeeper. */
  private static final Pattern SHAREABLE = Pattern.compile("(?s)(ciphersuites|crl|ocsp)=.*");
  /** The system properties that configure the JDK's side of a TLS server. ZooKeeper itself rejects renegotiation. */
  private static final Pattern JDK_PROPERTY = Pattern.compile(
      "jdk\\.tls\\.(?!client\\.|rejectClientInitiatedRenegotiation).*|com\\.sun\\.net\\.ssl\\..*|jsse\\..*");

  private TlsSettings() {}

  /** Returns the files on which a TLS context depends. */
  static List<Path> listFiles() {
    return Stream.of("keyStore", "trustStore", "server.trustStore")
        .flatMap(store -> Stream.of(get(store + ".location"), get(store + ".passwordPath")))
        .filter(path -> !path.isEmpty())
        .map(Path::of)
        .collect(Collectors.toList());
  }

  static boolean hasTrustStore() {
    return !get("trustStore.location").isEmpty() || !get("server.trustStore.location").isEmpty();
  }

  /** Returns why ZooKeeper must create the context of each connection, or null if nothing requires that. */
  static String findObstacleToSharing() {
    Provider[] providers = Security.getProviders();
    boolean isStockJdk = providers[0].getName().equals("SUN")
        && Security.getProviders("SSLContext.TLS")[0].getName().equals("SunJSSE")
        && Stream.of(providers).noneMatch(provider -> provider.getName().contains("FIPS"));
    if (!isStockJdk) return "Java has other security providers than usual";
    return listSettings()
        .filter(setting -> !PORTABLE.matcher(setting).matches() && !SHAREABLE.matcher(setting).matches())
        .findFirst()
        .map(TlsSettings::describe)
        .orElse(null);
  }

  /** Returns why BoringSSL cannot stand in for the JDK, or null if no setting prevents that. */
  static String findObstacleToBoringSsl() {
    if (!get("sslProvider").isEmpty()) return "ssl.sslProvider is set";
    if (Boolean.getBoolean("zookeeper.fips-mode")) return "fips-mode is set";
    if (hasChangedAlgorithms()) return "jdk.tls.disabledAlgorithms is set";
    Stream<String> properties = System.getProperties().stringPropertyNames().stream()
        .filter(JDK_PROPERTY.asMatchPredicate())
        .map(name -> name + " is set");
    Stream<String> settings = listSettings().filter(PORTABLE.asMatchPredicate().negate()).map(TlsSettings::describe);
    return Stream.concat(settings, properties).findFirst().orElse(null);
  }

  /** Compares with the JDK's own file, which a user's file or the policy of the operating system can override. */
  private static boolean hasChangedAlgorithms() {
    String key = "jdk.tls.disabledAlgorithms";
    Properties defaults = new Properties();
    Path file = Path.of(System.getProperty("java.home"), "conf", "security", "java.security");
    try (Reader reader = Files.newBufferedReader(file, StandardCharsets.ISO_8859_1)) {
      defaults.load(reader);
    } catch (IOException error) {
      return true;
    }
    return !Objects.equals(Security.getProperty(key), defaults.getProperty(key, "").trim());
  }

  private static String get(String key) {
    return System.getProperty(PREFIX + key, "");
  }

  private static Stream<String> listSettings() {
    return System.getProperties().stringPropertyNames().stream()
        .filter(name -> name.startsWith(PREFIX))
        .sorted()
        .map(name -> name.substring(PREFIX.length()) + "=" + System.getProperty(name));
  }

  /** The value may be a secret. */
  private static String describe(String setting) {
    return "ssl." + setting.substring(0, setting.indexOf('=')) + " is set";
  }
}
