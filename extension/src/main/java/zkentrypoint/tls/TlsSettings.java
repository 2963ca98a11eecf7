package zkentrypoint.tls;

import java.nio.file.Path;
import java.security.Provider;
import java.security.Security;
import java.util.List;
import java.util.Objects;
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

    private static final String NAMED_CURVES = "jdk.disabled.namedCurves";
    /**
     * The restrictions of the stock JDKs 11 to 25. They name what BoringSSL lacks, what {@link SharedContext} leaves out
     * with the JDK's protocols and cipher suites, or what {@link Sha1Check} refuses.
     */
    private static final Pattern HONORED_RESTRICTION = Pattern.compile(String.join(
            "|",
            "SSLv3|TLSv1|TLSv1\\.1|DTLSv1\\.0|RC4|DES|3DES_EDE_CBC|anon|NULL|MD5withRSA|ECDH|TLS_RSA_\\*",
            "DSA|DiffieHellman|DH keySize < \\d+|EC keySize < 224",
            "(rsa_pkcs1|ecdsa|dsa)_sha1( usage HandshakeSignature)?",
            "(secp(1\\d\\d|224)|sect|brainpool|X9\\.62 ).*|secp256k1"));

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
        return !get("trustStore.location").isEmpty()
                || !get("server.trustStore.location").isEmpty();
    }

    /** Returns why ZooKeeper must create the context of each connection, or null if nothing requires that. */
    static String findObstacleToSharing() {
        Provider[] providers = Security.getProviders();
        boolean isStockJdk = providers[0].getName().equals("SUN")
                && Security.getProviders("SSLContext.TLS")[0].getName().equals("SunJSSE")
                && Stream.of(providers).noneMatch(provider -> provider.getName().contains("FIPS"));
        if (!isStockJdk) return "Java has other security providers than usual";
        return listSettings()
                .filter(setting -> !PORTABLE.matcher(setting).matches()
                        && !SHAREABLE.matcher(setting).matches())
                .findFirst()
                .map(TlsSettings::describe)
                .orElse(null);
    }

    /** Returns why BoringSSL cannot stand in for the JDK, or null if no setting prevents that. */
    static String findObstacleToBoringSsl() {
        if (!get("sslProvider").isEmpty()) return "ssl.sslProvider is set";
        if (Boolean.getBoolean("zookeeper.fips-mode")) return "fips-mode is set";
        String restriction = findUnknownRestriction();
        if (restriction != null) return "jdk.tls.disabledAlgorithms has \"" + restriction + "\"";
        Stream<String> properties = System.getProperties().stringPropertyNames().stream()
                .filter(JDK_PROPERTY.asMatchPredicate())
                .map(name -> name + " is set");
        Stream<String> settings =
                listSettings().filter(PORTABLE.asMatchPredicate().negate()).map(TlsSettings::describe);
        return Stream.concat(settings, properties).findFirst().orElse(null);
    }

    /** Returns an entry of jdk.tls.disabledAlgorithms that BoringSSL might not honor, or null if there is none. */
    private static String findUnknownRestriction() {
        return listEntries("jdk.tls.disabledAlgorithms")
                .flatMap(
                        entry -> entry.equals("include " + NAMED_CURVES) ? listEntries(NAMED_CURVES) : Stream.of(entry))
                .filter(HONORED_RESTRICTION.asMatchPredicate().negate())
                .findFirst()
                .orElse(null);
    }

    private static Stream<String> listEntries(String securityProperty) {
        String list = Objects.toString(Security.getProperty(securityProperty), "");
        return Stream.of(list.split(","))
                .map(entry -> entry.trim().replaceAll("\\s+", " "))
                .filter(entry -> !entry.isEmpty());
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
