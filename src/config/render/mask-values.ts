import { KNOWN_CONFIG_KEYS } from '../../zookeeper/config-keys.ts';
import { MASK, maskUrlCredentials } from '../settings/mask.ts';
import { isSecretKey } from '../settings/types/extra-config.ts';

/**
 * Matches the zoo.cfg keys that are safe to display although `KNOWN_CONFIG_KEYS` does not list them, such as `server.1`. Their
 * values are numbers, addresses or class names.
 */
const NON_SECRET_KEY_PATTERN = /^(server|group|weight)\.\d+$|^authProvider\.\w+$|^version$/;

/**
 * Checks whether the value of a zoo.cfg key may be displayed. That is the case for known keys that do not hold a
 * password. An unknown key could hold a secret, so its value is not displayed.
 */
export function isNonSecretKey(key: string): boolean {
  return !isSecretKey(key) && (KNOWN_CONFIG_KEYS.includes(key) || NON_SECRET_KEY_PATTERN.test(key));
}

/**
 * Masks a zoo.cfg value for display. If the key is known not to hold a secret, only credentials in a URL are masked.
 */
export function maskConfigValue(key: string, value: string): string {
  return isNonSecretKey(key) ? maskUrlCredentials(value) : MASK;
}

/** The system properties that are safe to display, because their values are numbers, booleans, addresses or paths. */
const NON_SECRET_PROPERTIES = new Set([
  'com.sun.management.jmxremote',
  'com.sun.management.jmxremote.access.file',
  'com.sun.management.jmxremote.authenticate',
  'com.sun.management.jmxremote.host',
  'com.sun.management.jmxremote.local.only',
  'com.sun.management.jmxremote.password.file',
  'com.sun.management.jmxremote.port',
  'com.sun.management.jmxremote.rmi.port',
  'com.sun.management.jmxremote.ssl',
  'file.encoding',
  'java.awt.headless',
  'java.io.tmpdir',
  'java.library.path',
  'java.net.preferIPv4Stack',
  'java.net.preferIPv6Addresses',
  'java.rmi.server.hostname',
  'java.security.auth.login.config',
  'java.security.egd',
  'java.security.krb5.conf',
  'java.security.krb5.kdc',
  'java.security.krb5.realm',
  'java.security.properties',
  'java.util.logging.config.file',
  'javax.net.debug',
  'javax.net.ssl.keyStore',
  'javax.net.ssl.keyStoreType',
  'javax.net.ssl.trustStore',
  'javax.net.ssl.trustStoreType',
  'javax.security.auth.useSubjectCredsOnly',
  'follower.nodelay',
  'jute.maxbuffer',
  'leader.nodelay',
  'log4j.configuration',
  'logback.configurationFile',
  'readonlymode.enabled',
  'sun.net.inetaddr.negative.ttl',
  'sun.net.inetaddr.ttl',
  'sun.security.krb5.debug',
  'user.dir',
  'user.home',
  'user.timezone',
  'zookeeper.console.threshold',
  'zookeeper.jmx.log4j.disable',
  'zookeeper.log.dir',
  'zookeeper.log.file',
  'zookeeper.root.logger',
]);

/**
 * Checks whether the value of a system property may be displayed. A property named `zookeeper.<key>` may be displayed
 * if the zoo.cfg key `<key>` may.
 */
function isNonSecretProperty(name: string): boolean {
  if (NON_SECRET_PROPERTIES.has(name)) return true;
  return name.startsWith('zookeeper.') && isNonSecretKey(name.slice('zookeeper.'.length));
}

/** Matches the JVM flags that cannot contain a secret, and are therefore displayed unmasked. */
const NON_SECRET_FLAG_PATTERNS = [
  /^-XX:[+-]\w+$/,
  /^-XX:\w+=\d+(\.\d+)?[kmgt%]?$/i,
  /^-XX:(HeapDumpPath|ErrorFile|AOTCache|SharedArchiveFile|LogFile)=\/[\w./%-]*$/,
  /^-X(mx|ms|mn|ss)\d+[kmgt]?$/i,
  /^-X(int|comp|batch|rs|mixed|debug|future|noclassgc|share:\w+|check:jni|verify:\w+|log:[\w*,+=:%./-]+)$/,
  /^-(server|client|d64|d32|ea|da|esa|dsa|verbose|showversion|version|cp|classpath|verbose:(gc|class|jni))$/,
  /^--(add-opens|add-exports|add-reads|add-modules|limit-modules|class-path|module-path)(=[\w.,:*=/+-]+)?$/,
  /^--enable-native-access=[\w.,-]+$/,
];

/** Matches the Java options that take a path or a module name as the next argument, such as `-cp`. */
const OPTION_WITH_VALUE =
  /^(-cp|-classpath|-p|--(add-opens|add-exports|add-reads|add-modules|limit-modules|class-path|module-path))$/;

/**
 * Masks JVM arguments for display. Everything that is not known to be safe is masked: the values of unknown properties
 * and options, and the arguments of Java agents. An argument that is not a flag is masked too, because it may be the
 * second half of a password that contains a space.
 */
export function maskJvmArguments(flags: readonly string[]): string[] {
  return flags.map((flag, index) =>
    OPTION_WITH_VALUE.test(flags[index - 1] ?? '') && /^[\w./:*,=+][\w./:*,=+-]*$/.test(flag)
      ? flag
      : maskFlag(flag),
  );
}

function maskFlag(flag: string): string {
  if (NON_SECRET_FLAG_PATTERNS.some((pattern) => pattern.test(flag))) return flag;
  const [, flagWithoutValue, name = ''] = /^(-D([^=]+))(=.*)?$/s.exec(flag) ?? [];
  if (flagWithoutValue !== undefined && isNonSecretProperty(name)) return maskUrlCredentials(flag);
  if (flagWithoutValue !== undefined) return flag === flagWithoutValue ? flag : `${flagWithoutValue}=${MASK}`;
  const [, agentFlag] = /^(-(?:javaagent|agentpath|agentlib):[^=]+)(?:=.*)?$/s.exec(flag) ?? [];
  if (agentFlag !== undefined) return flag === agentFlag ? flag : `${agentFlag}=${MASK}`;
  const [, optionName] = /^(-XX:\w+=|-X[a-z]+:|--?[a-z][a-z-]*[=:])/i.exec(flag) ?? [];
  return `${optionName ?? ''}${MASK}`;
}
