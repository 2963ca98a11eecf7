/** Matches a system property, a JMX variable or a zoo.cfg key that closes a port, unless it is turned off. */
const SETTING_PATTERN =
  /(?:-D([\w.]+)|\b(JMXAUTH|JMXSSL|sessionRequireClientSASLAuth|enforce\.auth\.enabled|quorum\.auth\.\w+RequireSasl|sslQuorum|secureClientPort))=(?!["']?false)/g;
const ACCESS_RULE_PATTERN =
  /[aA]uth|AUTH|[sS]asl|SASL|\bssl|Ssl|SSL|secureClientPort|(password|access)\.file|jmxremote\.host|security\.(manager|policy|properties)/;

/** Names the settings that can restrict access, in JVM flags, a script or a zoo.cfg. */
export function listAccessRules(text: string): string[] {
  return [...text.matchAll(SETTING_PATTERN)]
    .map(([, property, name]) => property ?? name ?? '')
    .filter((name) => ACCESS_RULE_PATTERN.test(name));
}
