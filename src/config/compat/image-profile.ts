import type { Finding, FindingText, ProblemAndRemedy } from '../../findings/finding.ts';
import type { FileText, Variables } from '../../util/input.ts';
import type { RawValue } from '../settings/read-setting.ts';
import type { DirectoryInspector } from './detect.ts';

/** Reads another variable of the same image, directly or through its `_FILE` form. Returns undefined if it is not set. */
export type ReadVariable = (name: string) => string | undefined;

/**
 * One result of translating a variable: what to set, and its value. The target is a zoo.cfg key or a zk-entrypoint
 * variable such as ZK_MYID. If the value is undefined, nothing is set.
 */
export type Assignment = readonly [target: string, text: string | undefined];

/** The result of translating one variable of another image. */
export interface Translation {
  readonly assignments?: readonly Assignment[];
  /** A warning, if the variable behaves differently here than in its original image. */
  readonly behaviorChange?: ProblemAndRemedy;
}

/**
 * Describes how to translate one variable of another ZooKeeper image. A string names the zoo.cfg key or ZK_* variable
 * that receives the value. An object is a fixed result, and a function computes the result from the value.
 */
export type TranslationRule = string | Translation | ((value: string, read: ReadVariable) => Translation);

export type TranslationRules = Readonly<Record<string, TranslationRule>>;

/** Describes the variables and paths of another ZooKeeper image, so that its deployments work with zk-entrypoint unchanged. */
export interface ImageProfile {
  readonly id: 'bitnami' | 'docker-library' | 'confluent';
  /** The name of the image in messages, such as `Bitnami image`. */
  readonly displayName: string;
  /**
   * How to translate each variable, indexed by variable name. The entries are in the order in which the original image
   * applies them. If two variables set the same zoo.cfg key, the later entry wins.
   */
  readonly rules: TranslationRules;
  /**
   * The variables that zk-entrypoint ignores, each mapped to the setting that the user should set instead. Most of them
   * have no effect in the original image either.
   */
  readonly ignoredVariables: Readonly<Record<string, string>>;
  /**
   * The prefix of the variables that can set any zoo.cfg key, such as ZOO_CFG_. The rest of such a variable's name is
   * the key, written with underscores instead of dots.
   */
  readonly prefix?: string;
  /**
   * The writable directories that the image's Helm chart mounts, indexed by the equivalent setting, such as
   * ZK_CONF_DIR. They are needed if the root file system is read-only.
   */
  readonly writableDirs?: Readonly<Record<string, string>>;
}

/**
 * The input for translating the configuration of another ZooKeeper image: the environment variables, and read-only
 * access to files.
 */
export interface TranslationInput {
  /** The variables of other images that are set. */
  readonly foreignVariables: readonly (readonly [name: string, value: string])[];
  readonly variables: Variables;
  /**
   * The image that the user is migrating from, as given with `render --from`. If it is absent, the image is detected
   * from the variable names.
   */
  readonly from?: ImageProfile['id'] | undefined;
  readText(path: string): FileText;
  /**
   * True if zk-entrypoint runs in Docker or Podman as a drop-in replacement for another ZooKeeper image. This is the
   * case only in the variant of the zk-entrypoint image that is built for that purpose.
   */
  readonly isDropIn?: boolean | undefined;
  /** Inspects directories and mounts. It has no methods if the volumes are not on this machine. */
  readonly inspector: DirectoryInspector;
}

/** The values translated from another ZooKeeper image, indexed by zoo.cfg key or by zk-entrypoint variable name. */
export type TranslatedValues = Map<string, RawValue>;

/** The image whose variables were translated, with those variables by their original names. */
export interface TranslatedImage {
  readonly id: ImageProfile['id'];
  readonly variables: ReadonlyMap<string, RawValue>;
}

/**
 * Creates a setting value that was translated from another ZooKeeper image. `source` is shown to the user, and names
 * the variable or path that the value came from.
 */
export function createTranslatedValue(text: string, source: string): RawValue {
  return { text, origin: { kind: 'foreign', label: source } };
}

/**
 * A problem found while translating the configuration of another image. The caller looks up its severity by its code.
 */
export type CompatFinding = FindingText & Pick<Finding, 'code'>;

/** Parses a boolean like `is_boolean_yes` in Bitnami's scripts: 1, yes and true mean yes, and anything else means no. */
export function isYes(value: string | undefined): boolean {
  return /^\s*(1|yes|true)\s*$/i.test(value ?? '');
}

/** Creates a translation that sets a zoo.cfg key to `true` or `false`, the only booleans that ZooKeeper accepts. */
export function createBooleanRule(key: string): TranslationRule {
  return (value) => ({ assignments: [[key, String(isYes(value))]] });
}

/**
 * Creates the translations for variables that are named after their zoo.cfg key, such as
 * `ZOOKEEPER_SSL_KEYSTORE_LOCATION` for ssl.keyStore.location. The caller lists only the keys that the original image
 * supports. A variable that the original image ignored must not start to take effect after the migration.
 */
export function createRulesForKeys(prefix: string, keys: readonly string[]): TranslationRules {
  const toVariableName = (key: string) =>
    key
      .replaceAll(/([a-z\d])([A-Z])|\./g, '$1_$2')
      .toUpperCase()
      .replace('_STORE', 'STORE');
  return Object.fromEntries(keys.map((key) => [`${prefix}${toVariableName(key)}`, key]));
}

/**
 * Variables that users often set by mistake: neither the official image nor Bitnami's reads them. Each is mapped to the
 * zk-entrypoint setting to use instead.
 */
export const COMMONLY_MISTAKEN_VARIABLES = {
  ZOO_LOG4J_PROP: 'ZK_LOG_LEVEL',
  ZOO_PORT: 'ZK_CLIENT_PORT',
  ZOO_AUTOPURGE_PURGE_INTERVAL: 'ZK_PURGE_INTERVAL',
  ZOO_AUTOPURGE_SNAP_RETAIN_COUNT: 'ZK_SNAP_RETAIN_COUNT',
};
