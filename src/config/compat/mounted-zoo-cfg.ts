import type { FileText } from '../../util/input.ts';
import { RENDERED_FILE_HEADER } from '../render/properties.ts';
import { isRenderedServerConfig, ORIGINAL_CONFIG_SUFFIX } from '../render/zoo-cfg.ts';
import { parseJavaProperties } from '../settings/types/extra-config.ts';
import { CONFLUENT_TEMPLATE_PATH, renderConfluentTemplate } from './confluent-template.ts';
import {
  getRenderedConfigPath,
  IMAGE_DATA_DIRS,
  isGeneratedConfig,
  isUnsetOrDefault,
  listConfigPaths,
  listExplicitConfigPaths,
  listOverwrittenConfigs,
} from './detect.ts';
import type { Assignment, CompatFinding, ImageProfile, TranslationInput } from './image-profile.ts';

export interface MountedConfig {
  readonly path: string;
  /** The ZooKeeper image that reads its zoo.cfg from this path. */
  readonly id: ImageProfile['id'];
  /** The entries of the file. As in ZooKeeper, the last occurrence of a key wins. */
  readonly keys: readonly Assignment[];
  /** If the file is a template, the variables that it reads. */
  readonly usedVariables?: readonly string[];
}

type ConfigFiles = Pick<TranslationInput, 'variables' | 'readText'>;

export function findMountedConfigPath({ variables, readText }: ConfigFiles): string | undefined {
  return listConfigPaths(variables).find((path) => parseZooCfg(readText(path)) !== undefined);
}

/** Lists the directories from which the other images read their configuration. One with a mounted zoo.cfg comes first. */
export function listConfigDirs(input: ConfigFiles): string[] {
  const paths = [findMountedConfigPath(input) ?? [], listConfigPaths(input.variables)].flat();
  return [...new Set(paths.map((path) => path.slice(0, path.lastIndexOf('/'))))];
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
  const path = findMountedConfigPath(input);
  const entries = path === undefined ? undefined : parseZooCfg(readUserConfig(path, input));
  if (path === undefined || entries === undefined) return readTemplate(input);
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
  return { path, id: path.includes('bitnami') ? 'bitnami' : 'docker-library', keys: [...entries] };
}

/** Renders Confluent's template, if there is one. The image uses the result instead of its own list of variables. */
function readTemplate({ variables, readText }: ConfigFiles): MountedConfig | CompatFinding | undefined {
  const path = CONFLUENT_TEMPLATE_PATH;
  const file = readText(path);
  if (!file.ok) return file.exists ? createUnreadableFinding(path, file.problem) : undefined;
  const text = renderConfluentTemplate(file.text, variables);
  if (text === undefined)
    return {
      code: 'ZK-DIALECT-014',
      subject: path,
      problem: 'the template does more than set keys from text and variables, so its result is unknown',
      remedy: 'set the keys that you have added to it in ZK_EXTRA_CONFIG, and remove the file',
    };
  // The usual directories are left to detection, which keeps the transaction logs on a volume.
  const { data, log } = IMAGE_DATA_DIRS.confluent;
  const entries = new Map(parseJavaProperties(text).filter(([key, value]) => key !== '' && value !== ''));
  if (entries.get('dataDir') === data && entries.get('dataLogDir') === log)
    for (const key of ['dataDir', 'dataLogDir']) entries.delete(key);
  else if (!entries.has('dataLogDir') && entries.has('dataDir'))
    entries.set('dataLogDir', entries.get('dataDir') ?? '');
  const usedVariables = file.text.match(/\w+/g) ?? [];
  return entries.size > 0 ? { path, id: 'confluent', keys: [...entries], usedVariables } : undefined;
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

function createUnreadableFinding(path: string, problem: string): CompatFinding {
  return {
    code: 'ZK-DIALECT-010',
    subject: path,
    problem: `the file ${problem}, and it may be needed for the server list`,
    remedy: {
      kubernetes:
        "make it readable by the container's user (defaultMode, fsGroup), correct it, or remove the mount",
      docker: "make it readable by the container's user (chmod on the host), correct it, or remove the mount",
      machine: 'make it readable by the ZooKeeper user, or correct it',
    },
  };
}
