import type { FileText, Variables } from '../../util/input.ts';
import { DEFAULT_DIRECTORIES } from '../settings/data-directories.ts';
import { isServiceLink } from '../settings/read-setting.ts';
import { resolveDotSegments } from '../settings/types/strings.ts';

/**
 * Matches the variables of other ZooKeeper images whose names do not start with ZOO_ or ZOOKEEPER_. These are Bitnami's
 * ALLOW_* variables and Confluent's JVM options.
 */
const UNPREFIXED_VARIABLE_PATTERN =
  /^(ALLOW_ANONYMOUS_LOGIN|ALLOW_EMPTY_PASSWORD|KAFKA_((HEAP_|JMX_|JVM_PERFORMANCE_|GC_LOG_|LOG4J_)?OPTS|JMX_PORT|JMX_HOSTNAME)|EXTRA_ARGS)(_FILE)?$/;

/**
 * The default values that the zk-entrypoint image gives to the ZOO_*_DIR variables. The official ZooKeeper image sets
 * these variables, so custom container commands may rely on them. Each default starts with a double slash, so that it
 * can be told apart from the same path set by a user.
 */
const IMAGE_DEFAULT_VARIABLES: Variables = {
  ZOO_CONF_DIR: '//conf',
  ZOO_DATA_DIR: '//data',
  ZOO_DATA_LOG_DIR: '//datalog',
  ZOO_LOG_DIR: '//logs',
};

/** Removes the ZOO_*_DIR variables that still have the default value from the zk-entrypoint image. */
export function dropImageDefaults(variables: Variables): Variables {
  return Object.fromEntries(
    Object.entries(variables).filter(([name, value]) => value !== IMAGE_DEFAULT_VARIABLES[name]),
  );
}

/**
 * Checks whether a variable belongs to Kafka's startup scripts, which Confluent's ZooKeeper image uses. Other programs
 * use these variables too, so they are translated only if the deployment uses those scripts.
 */
export function isKafkaVariable(name: string): boolean {
  return name.startsWith('KAFKA_') || name.startsWith('EXTRA_ARGS');
}

/** Checks whether Kafka's scripts would start the server. Confluent's image and our zookeeper-server-start set COMPONENT. */
export function usesKafkaScripts(variables: Variables): boolean {
  return (
    variables['COMPONENT'] === 'zookeeper' || /\.properties$/.test(variables['ZK_ZOO_CFG']?.trim() ?? '')
  );
}

/** Returns the variables that look like those of another ZooKeeper image, with their values. Empty variables are skipped. */
export function listOtherImageVariables(variables: Variables): (readonly [name: string, value: string])[] {
  const entries: [string, string][] = [];
  for (const name of Object.keys(variables)) {
    if (!(name.startsWith('ZOO_') || name.startsWith('ZOOKEEPER_') || UNPREFIXED_VARIABLE_PATTERN.test(name)))
      continue;
    const value = variables[name]?.trim();
    if (!value || isServiceLink(name, value)) continue;
    entries.push([name, value]);
  }
  return entries;
}

/** Checks whether a variable of another image may contain a password, in which case the JVM must not inherit it. */
export function isOtherImageSecret(name: string): boolean {
  return /^(ZOO(KEEPER)?_\w*PASSWORDS?|ZOO_CFG_.*|KAFKA_\w*OPTS|EXTRA_ARGS)$/s.test(name);
}

/**
 * Returns the given variable names, plus the variables that depend on them. Only Bitnami's user and password variables
 * have dependents: the ZK_* settings that are derived from them, and the variable that enables quorum authentication.
 */
export function addDependentVariables(names: readonly string[]): readonly string[] {
  const includes = (pattern: RegExp) => names.some((name) => pattern.test(name));
  return [
    ...names,
    ...(includes(/^ZOO_SERVER_(USER|PASSWORD)S(_FILE)?$/) ? ['ZK_CLIENT_USERS'] : []),
    ...(includes(/^ZOO_QUORUM_\w*(USER|PASSWORD)S?(_FILE)?$/)
      ? ['ZK_QUORUM_USERS', 'ZK_QUORUM_PASSWORD', 'ZOO_ENABLE_QUORUM_AUTH']
      : []),
  ];
}

/** The data and transaction log directories of other images. Confluent's are the same as zk-entrypoint's defaults. */
export const IMAGE_DATA_DIRS = {
  bitnami: { data: '/bitnami/zookeeper/data', log: '/bitnami/zookeeper/data' },
  'docker-library': { data: '/data', log: '/datalog' },
  confluent: { data: DEFAULT_DIRECTORIES.ZK_DATA_DIR, log: DEFAULT_DIRECTORIES.ZK_DATA_LOG_DIR },
} as const;

/**
 * The directories of ZooKeeper images that can be recognized only by their data path. A standalone server needs no
 * environment variables in these images, so there are none to detect.
 */
export const IMAGES_DETECTED_BY_PATH = [
  { displayName: 'Debezium image', data: '/zookeeper/data', log: '/zookeeper/txns' },
  {
    displayName: 'wurstmeister image',
    data: '/opt/zookeeper-3.4.13/data',
    log: '/opt/zookeeper-3.4.13/data',
  },
  { displayName: 'wurstmeister image', data: '/opt/zookeeper-3.4.6/data', log: '/opt/zookeeper-3.4.6/data' },
] as const;

/** The data directories of other images that differ from zk-entrypoint's default. */
export const OTHER_IMAGE_DATA_DIRS: readonly string[] = [
  IMAGE_DATA_DIRS.bitnami.data,
  IMAGE_DATA_DIRS['docker-library'].data,
  ...IMAGES_DETECTED_BY_PATH.map(({ data }) => data),
];

/** The paths from which other images read a mounted zoo.cfg. */
const OTHER_IMAGE_CONFIG_PATHS = [
  '/conf/zoo.cfg',
  '/opt/bitnami/zookeeper/conf/zoo.cfg',
  '/opt/bitnami/zookeeper/conf.default/zoo.cfg',
  '/bitnami/zookeeper/conf/zoo.cfg',
] as const;

/** Checks whether a variable or its `_FILE` form has a non-empty value. */
export function isVariableSet(variable: string, variables: Variables): boolean {
  return Boolean(variables[variable]?.trim() || variables[`${variable}_FILE`]?.trim());
}

/** Checks whether ZK_REPLICAS or ZK_ENSEMBLE is set, which shows that the deployment was written for zk-entrypoint. */
export function hasReplicasOrEnsemble(variables: Variables): boolean {
  return isVariableSet('ZK_REPLICAS', variables) || isVariableSet('ZK_ENSEMBLE', variables);
}

/**
 * Checks whether the user has left a variable alone. That is true if the variable is not set, or if it is a directory
 * variable that still has its default from the zk-entrypoint image.
 */
export function isUnsetOrDefault(variable: string, variables: Variables): boolean {
  const defaults: Variables = DEFAULT_DIRECTORIES;
  return variables[variable]?.trim() === defaults[variable] || !isVariableSet(variable, variables);
}

/** Returns a directory variable without trailing slashes, or undefined if it is not set. */
export function readDirectoryVariable(variables: Variables, name: string): string | undefined {
  return variables[name]?.trim().replace(/(?<=.)\/+$/, '') || undefined;
}

/** Returns the path to which zk-entrypoint writes zoo.cfg. */
export function getRenderedConfigPath(variables: Variables): string {
  return `${readDirectoryVariable(variables, 'ZK_CONF_DIR') ?? DEFAULT_DIRECTORIES.ZK_CONF_DIR}/zoo.cfg`;
}

/**
 * Returns the paths at which a user-provided zoo.cfg may be, in order of precedence. ZOOCFGDIR and ZOOCFG are the variables of
 * ZooKeeper's own scripts (bin/zkEnv.sh).
 */
export function listConfigPaths(variables: Variables): string[] {
  const renderedPath = getRenderedConfigPath(variables);
  const configFileName = variables['ZOOCFG']?.trim();
  const zkEnvConfDir =
    readDirectoryVariable(variables, 'ZOOCFGDIR') ??
    (configFileName ? renderedPath.slice(0, renderedPath.lastIndexOf('/')) : undefined);
  const imageConfDir = readDirectoryVariable(variables, 'ZOO_CONF_DIR');
  const conventionalPaths = [
    ...(imageConfDir ? [`${imageConfDir}/zoo.cfg`] : []),
    ...(zkEnvConfDir ? [`${zkEnvConfDir}/${configFileName || 'zoo.cfg'}`] : []),
    ...OTHER_IMAGE_CONFIG_PATHS,
  ].filter((path) => path !== renderedPath);
  return [...listExplicitConfigPaths(variables), ...conventionalPaths];
}

/**
 * Returns the paths at which to look for the configuration file that ZK_ZOO_CFG names, in order of precedence. The list
 * is empty if ZK_ZOO_CFG is not set.
 */
export function listExplicitConfigPaths(variables: Variables): string[] {
  const file = variables['ZK_ZOO_CFG']?.trim();
  if (!file) return [];
  if (file.includes('/')) return [file.startsWith('/') ? resolveDotSegments(file) : file];
  // ZK_ZOO_CFG is a bare file name. Other ZooKeeper images look for it in ZOOCFGDIR, which they set themselves. The
  // zk-entrypoint image does not set ZOOCFGDIR, so by default the configuration directories of all those images are
  // searched.
  const configuredDir =
    readDirectoryVariable(variables, 'ZOOCFGDIR') ?? readDirectoryVariable(variables, 'ZOO_CONF_DIR');
  const directories = configuredDir
    ? [configuredDir]
    : [...OTHER_IMAGE_CONFIG_PATHS, getRenderedConfigPath(variables)].map((path) =>
        path.slice(0, path.lastIndexOf('/')),
      );
  return directories.map((directory) => `${directory}/${file}`);
}

/**
 * Checks whether zk-entrypoint or another ZooKeeper image generates a configuration file at this path during startup.
 * Such a file does not have to exist before the container starts.
 */
export function isGeneratedConfig(path: string, variables: Variables): boolean {
  const directories = ['ZOOCFGDIR', 'ZOO_CONF_DIR'].flatMap(
    (name) => readDirectoryVariable(variables, name) ?? [],
  );
  return [
    ...OTHER_IMAGE_CONFIG_PATHS,
    ...listOverwrittenConfigs(variables),
    ...directories.map((directory) => `${directory}/zoo.cfg`),
  ].includes(path);
}

/** Returns the configuration files that zk-entrypoint or Confluent's image overwrites at every startup. */
export function listOverwrittenConfigs(variables: Variables): string[] {
  return [getRenderedConfigPath(variables), '/etc/kafka/zookeeper.properties'];
}

/**
 * Checks whether the user has provided a zoo.cfg, even an unreadable one. If neither ZK_REPLICAS nor ZK_ENSEMBLE is
 * set, a file at a path that is overwritten at startup also counts, because it may hold the only server list.
 */
export function hasUserZooCfg(variables: Variables, readText: (path: string) => FileText): boolean {
  if (listExplicitConfigPaths(variables).length > 0) return true;
  const hasServerList = hasReplicasOrEnsemble(variables);
  return [...listConfigPaths(variables), ...(hasServerList ? [] : listOverwrittenConfigs(variables))].some(
    (path) => {
      const file = readText(path);
      return file.ok || file.exists;
    },
  );
}

/**
 * Inspects data directories and mounts. All methods are optional, because the volumes may not be available on the
 * machine that runs the command.
 */
export interface DirectoryInspector {
  /** Tells whether the directory is missing, exists without ZooKeeper data, or contains ZooKeeper data. */
  findData?(directory: string): 'absent' | 'empty' | 'data';
  hasTransactionLogs?(directory: string): boolean;
  /**
   * Finds separate transaction log directories: those that contain logs but no snapshots. The search covers the
   * directories next to the given data directory, and the mounted volumes.
   */
  findSeparateLogDirs?(directory: string): readonly string[];
  /** Returns the transaction log directory of the last startup, as recorded in a data directory. */
  readLastLogDir?(dataDir: string): string | undefined;
  /** Checks whether the directory is on a volume that the user has mounted, even if the directory does not exist yet. */
  isMounted?(directory: string): boolean;
  /** Checks whether this process can write to the directory or create it. Absent outside a container. */
  isWritable?(directory: string): boolean;
  /** Returns the paths at which the user has mounted something. */
  mountPoints?(): readonly string[];
}

/**
 * Checks whether the data directory of another ZooKeeper image may be in use: it contains data, or it is on a mounted
 * volume.
 */
export function isDataDirCandidate(directory: string, { findData, isMounted }: DirectoryInspector): boolean {
  return findData?.(directory) === 'data' || (isMounted?.(directory) ?? false);
}
