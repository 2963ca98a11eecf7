import type { FileText } from '../../util/input.ts';
import { RENDERED_FILE_HEADER } from '../render/properties.ts';
import { isRenderedServerConfig, ORIGINAL_CONFIG_SUFFIX } from '../render/zoo-cfg.ts';
import { parseJavaProperties } from '../settings/types/extra-config.ts';
import {
  getRenderedConfigPath,
  isGeneratedConfig,
  isUnsetOrDefault,
  listConfigPaths,
  listExplicitConfigPaths,
  listOverwrittenConfigs,
} from './detect.ts';
import type { Assignment, CompatFinding, ImageProfile, TranslationInput } from './image-profile.ts';
import { parseShellAssignments } from './shell-variables.ts';

export interface MountedConfig {
  readonly path: string;
  /** The ZooKeeper image that reads its zoo.cfg from this path. */
  readonly id: ImageProfile['id'];
  /** The entries of the file. As in ZooKeeper, the last occurrence of a key wins. */
  readonly keys: readonly Assignment[];
  /** The JVM and JMX variables from java.env and zookeeper-env.sh in the same directory. */
  readonly envVariables: readonly Assignment[];
  readonly findings: readonly CompatFinding[];
}

/**
 * Reads a zoo.cfg that the user has mounted for another ZooKeeper image. Those images use a mounted file instead of
 * generating one.
 *
 * An unreadable file is an error, because without its server list every member would run standalone. The same applies
 * to the file that `dynamicConfigFile` points to, unless ZK_REPLICAS or ZK_ENSEMBLE provides the server list.
 */
export function readMountedConfig(
  input: TranslationInput,
  hasReplicasOrEnsemble: boolean,
): MountedConfig | CompatFinding | undefined {
  const { variables, readText } = input;
  const missingFileFinding = findMissingConfig(input);
  if (missingFileFinding !== undefined) return missingFileFinding;
  const path = listConfigPaths(variables).find((candidate) => parseZooCfg(readText(candidate)) !== undefined);
  const entries = path === undefined ? undefined : parseZooCfg(readUserConfig(path, input));
  if (path === undefined || entries === undefined) return undefined;
  if (typeof entries === 'string') return createUnreadableFinding(path, entries);
  if (path === getRenderedConfigPath(variables) && !isUnsetOrDefault('ZK_CONF_DIR', variables))
    return {
      code: 'ZK-DIALECT-010',
      subject: path,
      problem: 'the file is in ZK_CONF_DIR, where it would be overwritten',
      remedy: 'set ZK_CONF_DIR to another directory, or remove the variable',
    };
  const dynamicConfigPath = entries.get('dynamicConfigFile');
  const dynamicEntriesOrProblem =
    (dynamicConfigPath !== undefined && parseZooCfg(readText(dynamicConfigPath))) || 'does not exist';
  if (typeof dynamicEntriesOrProblem === 'object')
    for (const [key, value] of dynamicEntriesOrProblem) entries.set(key, value);
  else if (dynamicConfigPath !== undefined && !hasReplicasOrEnsemble)
    return createUnreadableFinding(dynamicConfigPath, dynamicEntriesOrProblem);
  for (const key of ['dynamicConfigFile', 'version']) entries.delete(key);
  // If zoo.cfg has no dataLogDir, ZooKeeper writes its transaction logs to dataDir (QuorumPeerConfig). zk-entrypoint
  // has a separate log directory by default, so dataLogDir is set explicitly to keep the logs where they are.
  const dataDir = entries.get('dataDir');
  if (dataDir !== undefined && !entries.has('dataLogDir')) entries.set('dataLogDir', dataDir);
  return {
    path,
    id: path.includes('bitnami') ? 'bitnami' : 'docker-library',
    keys: [...entries],
    ...readAdjacentFiles(path.slice(0, path.lastIndexOf('/')), input),
  };
}

/** With dynamic membership, a zoo.cfg on the data volume may have been replaced. The user's file is then beside it. */
function readUserConfig(path: string, { readText }: TranslationInput): FileText {
  const file = readText(path);
  const original =
    file.ok && isRenderedServerConfig(file.text) ? readText(`${path}${ORIGINAL_CONFIG_SUFFIX}`) : file;
  return original.ok ? original : file;
}

/**
 * Reports an error if the configuration file that ZK_ZOO_CFG names does not exist. Without that file, a member could
 * start standalone or with the wrong data directory.
 */
function findMissingConfig({ variables, readText }: TranslationInput): CompatFinding | undefined {
  const paths = listExplicitConfigPaths(variables);
  const exists = (file: FileText) => file.ok || file.exists;
  if (
    paths.length === 0 ||
    paths.some((path) => isGeneratedConfig(path, variables) || exists(readText(path)))
  )
    return undefined;
  return {
    code: 'ZK-DIALECT-010',
    subject: paths.join(', '),
    problem: 'the configuration file that was passed to zkServer.sh or set in ZK_ZOO_CFG does not exist',
    remedy: 'mount the file there, or correct the path',
  };
}

/**
 * Reports an error if the user has put a server list in a configuration file that is overwritten at startup. The list
 * cannot be used, because it would be gone at the next startup. Ignoring it silently would make the member run
 * standalone. Call this function only if no variable provides a server list.
 */
export function findIgnoredServerList({ variables, readText }: TranslationInput): CompatFinding | undefined {
  for (const path of listOverwrittenConfigs(variables)) {
    const keys = parseZooCfg(readText(path)) ?? new Map<string, string>();
    if (typeof keys === 'string') return createUnreadableFinding(path, keys);
    if ([...keys.keys()].some((key) => /^server\.|^dynamicConfigFile$/.test(key)))
      return {
        code: 'ZK-DIALECT-010',
        subject: path,
        problem: 'the file contains a server list, but it is not read because it is overwritten at startup',
        remedy: 'mount it at /conf/zoo.cfg, or list the members in ZK_ENSEMBLE',
      };
  }
  return undefined;
}

/**
 * Parses a zoo.cfg into its entries. If the file exists but cannot be used, the result is a string that describes the
 * problem. If the file is missing or was generated by zk-entrypoint, the result is undefined. Comments may contain any
 * bytes, because Java reads the file as ISO-8859-1.
 */
export function parseZooCfg(file: FileText): Map<string, string> | string | undefined {
  if (!file.ok) return file.exists && file.problem;
  if (file.text.startsWith(RENDERED_FILE_HEADER)) return undefined;
  const { text } = file;
  const keys = new Map(parseJavaProperties(text));
  keys.delete('');
  if (text.trim() === '') return 'is empty';
  const isText = !text.includes('\0') && ![...keys].flat().some((part) => part.includes('\ufffd'));
  return isText ? keys : 'is not UTF-8 text';
}

function createUnreadableFinding(
  path: string,
  problem: string,
  neededFor = 'the server list',
): CompatFinding {
  return {
    code: 'ZK-DIALECT-010',
    subject: path,
    problem: `the file ${problem}, and it may be needed for ${neededFor}`,
    remedy: {
      kubernetes:
        "make it readable by the container's user (defaultMode, fsGroup), correct it, or remove the mount",
      docker: "make it readable by the container's user (chmod on the host), correct it, or remove the mount",
      machine: 'make it readable by the ZooKeeper user, or correct it',
    },
  };
}

/**
 * Matches the variables that zk-entrypoint reads from java.env and zookeeper-env.sh. Each of them is also a
 * zk-entrypoint setting of the same name.
 */
export const SUPPORTED_VARIABLE_PATTERN =
  /^(JVMFLAGS|SERVER_JVMFLAGS|JMX(DISABLE|PORT|LOCALONLY|AUTH|SSL|LOG4J|HOSTNAME))$/;

export const ADJACENT_FILES = ['zookeeper-env.sh', 'java.env', 'logback.xml', 'log4j.properties'];

/** Checks whether a logging configuration takes effect because a JVM flag names it. */
export function isNamedByFlag(path: string, variables: TranslationInput['variables']): boolean {
  return ['JVMFLAGS', 'SERVER_JVMFLAGS'].some((name) => variables[name]?.includes(path));
}

export function getAdjacentFileRemedy(path: string): string {
  return /env(\.sh)?$/.test(path)
    ? 'set what you need as environment variables (JVMFLAGS, SERVER_JVMFLAGS, ZK_HEAP_SIZE, ZK_LOG_LEVEL)'
    : 'set ZK_LOG_LEVEL, or pass your own logging configuration as docs/monitoring.md#logs describes';
}

/**
 * Reads the JVM options from the files next to a mounted zoo.cfg, and warns about everything else in those files.
 * ZooKeeper's own scripts source zookeeper-env.sh and java.env from that directory. They also put the directory first
 * on the class path, so its logging configuration applies (bin/zkEnv.sh, bin/zkServer.sh).
 */
function readAdjacentFiles(
  directory: string,
  { variables, readText }: TranslationInput,
): Pick<MountedConfig, 'envVariables' | 'findings'> {
  const findings: CompatFinding[] = [];
  const values = new Map<string, string>();
  for (const name of ADJACENT_FILES) {
    const path = `${directory}/${name}`;
    const file = readText(path);
    const isShellScript = name.includes('env');
    if (!file.ok && file.exists && isShellScript)
      findings.push(createUnreadableFinding(path, file.problem, 'JVM flags'));
    if (!file.ok || (!isShellScript && isNamedByFlag(path, variables))) continue;
    const script = parseShellAssignments(isShellScript ? file.text : '', {
      ...variables,
      ...Object.fromEntries(values),
    });
    for (const [key, value] of script.values) values.set(key, value);
    const ignoredParts = [...script.values.keys()].filter(
      (key) => !SUPPORTED_VARIABLE_PATTERN.test(key) && key !== 'ZK_SERVER_HEAP',
    );
    if (script.unparsedLines.length > 0) ignoredParts.push('lines other than NAME=value');
    if (!isShellScript || ignoredParts.length > 0)
      findings.push({
        code: 'ZK-DIALECT-011',
        subject: path,
        problem: isShellScript
          ? `only JVM options are read from this file, and these parts have no effect: ${ignoredParts.join(', ')}`
          : 'the file is not used, and logs go to standard output',
        remedy: getAdjacentFileRemedy(path),
      });
  }
  const heapSizeMiB = values.get('ZK_SERVER_HEAP');
  // As in zkEnv.sh, the heap size comes first, so that the other flags can override it.
  if (heapSizeMiB)
    values.set('SERVER_JVMFLAGS', `-Xmx${heapSizeMiB}m ${values.get('SERVER_JVMFLAGS') ?? ''}`.trim());
  return { envVariables: [...values].filter(([name]) => SUPPORTED_VARIABLE_PATTERN.test(name)), findings };
}
