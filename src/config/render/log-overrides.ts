/** The rules for `log-level`, which changes the levels of a running server for a while. */
import * as v from 'valibot';

export const ROOT_LOGGER = 'ROOT';
/** TRACE is left out, because ZooKeeper then logs whole packets, including passwords (NettyServerCnxn). */
export const OVERRIDE_LEVELS = ['DEBUG', 'INFO', 'WARN', 'ERROR'] as const;
export const LOGGER_PATTERN = /^(?=.{1,200}$)[\w$]+(\.[\w$]+)*$/;
export const MAX_OVERRIDES = 16;
const MAX_OVERRIDE_MS = 7 * 86_400_000;
/** At DEBUG, the AdminServer's Jetty logs the header Authorization, and this provider its key. */
export const SECRET_LOGGERS = [
  'org.eclipse.jetty',
  'org.apache.zookeeper.server.auth.KeyAuthenticationProvider',
];

export const LogLevelRequestSchema = v.object({
  logLevel: v.picklist([...OVERRIDE_LEVELS, 'RESET']),
  /** Without it, a level applies to the root logger, and RESET to all. */
  logger: v.optional(
    v.pipe(v.string(), v.regex(LOGGER_PATTERN, 'the logger must be a Java class or package')),
  ),
  durationMs: v.pipe(
    v.number(),
    v.minValue(1, 'the time must be more than 0'),
    v.maxValue(MAX_OVERRIDE_MS, 'the time must be at most 168h; for longer, set ZK_LOG_LEVEL'),
  ),
});

/** Levels by logger. */
export type LogOverrides = ReadonlyMap<string, string>;

export function isWithin(logger: string, ancestor: string): boolean {
  return `${logger}.`.startsWith(`${ancestor}.`);
}

/** Returns the override of a logger, or of its nearest ancestor that has one. */
export function findOverride(overrides: LogOverrides | undefined, logger: string): string | undefined {
  const parent = logger.includes('.') ? logger.slice(0, logger.lastIndexOf('.')) : ROOT_LOGGER;
  return overrides?.get(logger) ?? (logger === ROOT_LOGGER ? undefined : findOverride(overrides, parent));
}

/**
 * Matches how ZooKeeper prints a digest identity, which has the hash of a password, and a buffer, such as the data of a
 * znode (ToStringOutputArchive). Logback's pattern syntax reserves commas, quotes and braces.
 */
const SECRETS = String.raw`(digest\x2c\x27|\x2c#)((?&lt;=#)[0-9a-f]+|(?&lt;!#)[^\n\x7d]+)`;

/** Masks secrets, and names the logger instead of the caller, which would cost a stack trace for each line. */
export function adaptPattern(pattern: string): string {
  return pattern.replace('%C{1}@%L', '%c{1}').replace('%m', () => `%replace(%m){'${SECRETS}', '$1***'}`);
}
