import type { PortAccess } from '../../config/access/port-access.ts';
import {
  addDependentVariables,
  isGeneratedConfig,
  listExplicitConfigPaths,
} from '../../config/compat/detect.ts';
import type { ImageProfile } from '../../config/compat/image-profile.ts';
import type { Ensemble } from '../../config/ensemble/member.ts';
import { parseMyid } from '../../config/ensemble/myid-file.ts';
import type { Machine } from '../../config/machine.ts';
import { type ConfigResolution, resolveConfig } from '../../config/resolve.ts';
import { listSecretVariables, settingEntries } from '../../config/settings/table.ts';
import type { VersionAssumption } from '../../config/sources.ts';
import { type Finding, hasErrors } from '../../findings/finding.ts';
import { decodeFile, type Variables } from '../../util/input.ts';
import { DEFAULT_VERSION } from '../../zookeeper/version.ts';
import { describePodAccess } from '../access/pod-access.ts';
import { parseMemoryQuantity } from '../objects/yaml-value.ts';
import {
  type ContainerEnvironment,
  type ContainerVariable,
  createUnknownValueFinding,
  SETTING_NAME_PATTERN,
} from './environment.ts';
import { writesZooCfg } from './shell-line.ts';
import { parseStartZookeeperFlags } from './start-zookeeper.ts';
import { findZkServerCall } from './zk-server.ts';

/** Everything that a manifest or Compose file specifies about one pod or service. */
export interface PodDescription extends ContainerEnvironment {
  /** The kind and name of the workload or service, such as `StatefulSet/zk` or `service/zk`. */
  readonly title: string;
  readonly name: string;
  readonly hostName: string;
  /** The command line of the container, followed by any mounted scripts that it runs. */
  readonly line: string;
  /** Which other ZooKeeper image the container uses, if any, such as `bitnami`. */
  readonly imageProfile: ImageProfile['id'] | undefined;
  readonly memoryLimit: string | undefined;
  /** The details that only a Compose service has. The property is absent for a Kubernetes pod. */
  readonly compose?: { readonly mountPoints: readonly string[]; readonly isPlainImage: boolean };
  isMounted(directory: string): boolean;
  /**
   * Returns the file that is mounted at a path. The result is `unavailable` if the checked files do not include its
   * content, and undefined if no file is mounted there.
   */
  readMountedFile(path: string): Pick<ContainerVariable, 'text' | 'secret'> | 'unavailable' | undefined;
}

/** The configuration with which one pod or Compose service would start. */
export interface ResolvedPod extends Pick<PodDescription, 'name' | 'variables'> {
  readonly resolution: ConfigResolution;
  /**
   * The server list and this pod's id. It is undefined if the settings are invalid, or if the server list is known only
   * at runtime.
   */
  readonly ensemble: Ensemble | undefined;
  /**
   * True if the data directories are known. It is false if a variable or zoo.cfg that is missing from the checked files
   * may change them.
   */
  readonly hasKnownDataDirs: boolean;
  /** False if the start depends on a setting or file that the checked files do not determine. Passwords do not count. */
  readonly isFullyChecked: boolean;
  /** The problems in the pod's configuration. Their text may still contain secrets, which `buildCheckResult` masks. */
  readonly findings: readonly Finding[];
  readonly secrets: readonly string[];
  readonly access: readonly PortAccess[];
}

/**
 * The memory size to assume for a container without a memory limit. It is large enough to cause no warning about
 * memory.
 */
const ASSUMED_MEMORY_BYTES = 8 * 2 ** 30;
const SERVER_LIST_VARIABLES = ['ZK_REPLICAS', 'ZK_ENSEMBLE', 'ZOO_SERVERS', 'ZOOKEEPER_SERVERS'];

const CREDENTIAL_NAME_PATTERN = /(PASSWORD|USER)S?(_FILE)?$/;

const SETTING_VARIABLES = new Set(settingEntries.map(([, { variable }]) => variable));
/**
 * Checks whether a variable is the `_FILE` form of a setting, so that the file contains the setting's value.
 * ZK_TICK_TIME_FILE is such a variable. ZOO_TLS_CLIENT_KEYSTORE_FILE is not, because there the path itself is the
 * value.
 */
const isFileVariable = (name: string) =>
  SETTING_NAME_PATTERN.test(name) && /(?<!STORE)_FILE$/.test(name) && !SETTING_VARIABLES.has(name);

/**
 * Resolves the configuration of a pod in the same way as the `start` command does. A problem is not reported if it
 * depends on a value that is missing from the checked files.
 */
export async function resolvePod(
  description: PodDescription,
  versionAssumption: VersionAssumption,
): Promise<ResolvedPod> {
  const {
    title,
    name,
    hostName,
    line: commandLine,
    imageProfile,
    compose,
    isMounted,
    readMountedFile,
    hasMissingSource,
  } = description;
  const platform = compose === undefined ? 'kubernetes' : 'container';
  const variables = new Map(description.variables);
  const unknownVariables = [...description.unknown];
  const findings = [...description.findings];
  const secrets = [...variables.values()].flatMap(({ secret, text }) => (secret ? text : []));
  for (const [variable, text] of parseStartZookeeperFlags(commandLine, (candidate) =>
    Boolean(variables.get(candidate)?.text),
  )) {
    variables.set(variable, { text, origin: '', secret: false });
    variables.delete(`${variable}_FILE`);
  }
  for (const [variable, { text }] of variables) {
    const file = isFileVariable(variable) && text.trim() !== '' ? readMountedFile(text.trim()) : { text };
    if (typeof file === 'object') continue;
    variables.delete(variable);
    unknownVariables.push(variable);
    // Tell the user that the file could not be checked, unless it is a mounted password or key. Secrets are rarely
    // stored with the manifests, so their absence is expected.
    if (file === undefined || !listSecretVariables().includes(variable.replace(/_FILE$/, '')))
      findings.push(
        createUnknownValueFinding(`${title} ${variable}`, `the file ${text} is not in the input`, platform),
      );
  }
  const configFile = findZkServerCall(commandLine, variables.get('ZOOCFG')?.text)?.configFile;
  if (configFile !== undefined) variables.set('ZK_ZOO_CFG', { text: configFile, origin: '', secret: false });
  if (/\bzookeeper-server-start\b/.test(commandLine))
    variables.set('COMPONENT', { text: 'zookeeper', origin: '', secret: false });
  const hasUnknownZooCfg =
    writesZooCfg(commandLine) || isConfigUnknown(description, toPlainVariables(variables));
  if (hasUnknownZooCfg) {
    variables.delete('ZK_ZOO_CFG');
    findings.push(
      createUnknownValueFinding(
        `${title} zoo.cfg`,
        'the command provides its own zoo.cfg, including the server list',
        platform,
      ),
    );
  }
  const isServerListUnknown =
    hasUnknownZooCfg ||
    unknownVariables.some((candidate) => SERVER_LIST_VARIABLES.includes(candidate.replace(/_FILE$/, ''))) ||
    (hasMissingSource && !SERVER_LIST_VARIABLES.some((candidate) => variables.has(candidate)));
  const unknownSettings = addDependentVariables([
    ...unknownVariables,
    ...(isServerListUnknown ? [...SERVER_LIST_VARIABLES, 'ZK_MYID', 'ZOO_MY_ID'] : []),
    // If a variable sets the server id to an unknown value, treat POD_NAME as unknown too. Otherwise, an id would
    // wrongly be derived from the pod name.
    ...(unknownVariables.some((candidate) => /_(MY_?|SERVER_)ID$/.test(candidate)) ? ['POD_NAME'] : []),
  ]);
  const memoryLimitBytes = parseMemoryQuantity(description.memoryLimit);
  const variableValues = toPlainVariables(variables);
  /** The paths of mounted files that the configuration needs, but whose content is not in the checked files. */
  const unavailablePaths = new Set<string>();
  const machine: Machine = {
    variables: variableValues,
    hostName,
    platform,
    ...(compose && {
      isDropIn: !compose.isPlainImage,
      readServerId: (directory) => readMountedMyid(readMountedFile(`${directory}/myid`)),
    }),
    memory:
      memoryLimitBytes === undefined
        ? { memoryBytes: ASSUMED_MEMORY_BYTES, memorySource: 'machine' }
        : { memoryBytes: memoryLimitBytes, memorySource: 'limit' },
    readText(path) {
      const file = readMountedFile(path);
      if (file === 'unavailable') unavailablePaths.add(path);
      if (typeof file !== 'object')
        return {
          ok: false,
          problem: 'is not in the input',
          ...(file === undefined ? {} : { exists: true }),
        };
      if (file.secret) secrets.push(file.text);
      return decodeFile(Buffer.from(file.text));
    },
    // A manifest shows which volumes are mounted, but not their contents.
    otherImageDirectoryInspector: {
      isMounted,
      mountPoints: () => compose?.mountPoints ?? [],
      findData: (directory) => (isMounted(directory) ? 'empty' : 'absent'),
    },
    findDomain: async () => undefined,
    findDistribution: () => ({ kind: 'absent' }),
    findJava: () => 'java',
    findFile: () => undefined,
  };
  const resolution = await resolveConfig(machine, {
    unknown: unknownSettings,
    versionAssumption:
      versionAssumption.kind === 'version'
        ? versionAssumption
        : { kind: 'version', version: DEFAULT_VERSION },
    // The `start` command detects the previous ZooKeeper image from its variables and paths, not from the image name.
    // That detection could fail here if some values are missing from the checked files. In that case, the image name in
    // the manifest decides.
    from: findings.some(({ code }) => code === 'ZK-MANIFEST-018') ? imageProfile : undefined,
  });
  const isAboutUnavailableFile = ({ code, subject }: Finding) =>
    code === 'ZK-DIALECT-010' && unavailablePaths.has(subject);
  // A script that the command runs takes effect, which `start` would see in its variables and files.
  const isAboutOwnScript = ({ code, subject }: Finding) =>
    /^ZK-DIALECT-01[14]$/.test(code) && commandLine.split(/\s+/).includes(subject);
  for (const finding of resolution.findings) {
    if (unknownSettings.includes(finding.subject) || isAboutOwnScript(finding)) continue;
    const origin = variables.get(finding.subject)?.origin;
    const subject = `${title} ${finding.subject}${origin ? ` (${origin})` : ''}`;
    findings.push(
      isAboutUnavailableFile(finding)
        ? createUnknownValueFinding(subject, 'the file is not in the input', platform)
        : { ...finding, subject },
    );
  }
  const ensemble = isServerListUnknown ? undefined : resolution.unvalidatedConfig?.ensemble;
  const unavailableZooCfgPaths = [...unavailablePaths].filter((path) => /zoo\.cfg|\.template$/.test(path));
  const isConfigUnavailable = resolution.findings.some(
    (finding) => isAboutUnavailableFile(finding) && unavailableZooCfgPaths.includes(finding.subject),
  );
  const skippedScripts = isConfigUnavailable ? [] : resolution.skippedScripts;
  for (const path of skippedScripts) {
    const problem = unavailablePaths.has(path)
      ? 'the file is not in the input'
      : 'the script runs only in the container';
    findings.push(createUnknownValueFinding(`${title} ${path}`, problem, platform));
  }
  const hasKnownDataDirs =
    !hasMissingSource &&
    !hasUnknownZooCfg &&
    !isConfigUnavailable &&
    !unknownVariables.some((variable) => /DATA_(LOG_)?DIR/.test(variable));
  const lacksSettings =
    hasMissingSource || hasUnknownZooCfg || isConfigUnavailable || skippedScripts.length > 0;
  const access = describePodAccess(resolution.validationInput, { unknownVariables, lacksSettings });
  const isAccessUnknown = access.every(({ admits }) => admits === 'unknown');
  return {
    access: hasErrors(findings) ? [] : access,
    name,
    variables,
    resolution,
    ensemble,
    isFullyChecked:
      !isServerListUnknown &&
      !lacksSettings &&
      unknownVariables.every((variable) => CREDENTIAL_NAME_PATTERN.test(variable)) &&
      !findings.some(({ code }) => code === 'ZK-JVM-016'),
    hasKnownDataDirs,
    findings: findings.filter(({ code }) => !(isAccessUnknown && code.startsWith('ZK-ACCESS-'))),
    secrets,
  };
}

function readMountedMyid(myid: ReturnType<PodDescription['readMountedFile']>): number | undefined {
  return typeof myid === 'object' ? parseMyid(myid.text.trimEnd()) : undefined;
}

function toPlainVariables(variables: ReadonlyMap<string, ContainerVariable>): Variables {
  return Object.fromEntries([...variables].map(([name, { text }]) => [name, text]));
}

/**
 * Checks whether the configuration file that ZK_ZOO_CFG names is missing from the checked files, but may still exist in
 * the container.
 */
function isConfigUnknown(
  { line: commandLine, imageProfile, isMounted, readMountedFile }: PodDescription,
  variables: Variables,
): boolean {
  const paths = listExplicitConfigPaths(variables);
  if (paths.some((path) => readMountedFile(path) !== undefined || isGeneratedConfig(path, variables)))
    return false;
  // The file may exist at runtime in four cases, one per condition below:
  // - It is part of a custom image.
  // - It is on a volume.
  // - The container's command mentions it more than once, and so may write it.
  // - Its path can be resolved only by the shell.
  return paths.some(
    (path) =>
      imageProfile === undefined ||
      isMounted(path) ||
      commandLine.split(path.slice(path.lastIndexOf('/') + 1)).length > 2 ||
      !/^\/[^$`]*$/.test(path),
  );
}
