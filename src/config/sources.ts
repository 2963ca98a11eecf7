import { createFinding, type Finding } from '../findings/finding.ts';
import type { Distribution } from '../zookeeper/distribution.ts';
import { hasFeature } from '../zookeeper/features.ts';
import { DEFAULT_VERSION, formatZooKeeperVersion, type ZooKeeperVersion } from '../zookeeper/version.ts';
import { CONFLUENT_TEMPLATE_PATH } from './compat/confluent-template.ts';
import {
  type DirectoryInspector,
  dropImageDefaults,
  hasUserZooCfg,
  IMAGE_DATA_DIRS,
  isDataDirCandidate,
  isUnsetOrDefault,
  listOtherImageVariables,
  OTHER_IMAGE_DATA_DIRS,
} from './compat/detect.ts';
import { replaceUnwritableDirs, shouldLogToDataDir } from './compat/directories.ts';
import { createTranslatedValue, type ImageProfile } from './compat/image-profile.ts';
import { mapValuesToSettings } from './compat/map-to-settings.ts';
import { translateImageConfig } from './compat/translate.ts';
import { findUnusedConfig } from './compat/unused-config.ts';
import type { Machine } from './machine.ts';
import { DEFAULT_DIRECTORIES } from './settings/data-directories.ts';
import type { EnvFile } from './settings/env-file.ts';
import { listSettingFiles, type ParsedSettings } from './settings/read.ts';
import {
  type RawValue,
  readSingleSetting,
  type SettingSources,
  type TranslatedSettingValues,
} from './settings/read-setting.ts';
import { settingDefinitions } from './settings/table.ts';

/**
 * Which ZooKeeper version the configuration is rendered for:
 * - `nothing`: the version in ZK_HOME, which must be installed. The `start` command uses this.
 * - `newest`: the version in ZK_HOME, or the newest tested version if ZooKeeper is not installed.
 * - `version`: the specified version, whatever is installed.
 */
export type VersionAssumption =
  | { readonly kind: 'nothing' }
  | { readonly kind: 'newest' }
  | { readonly kind: 'version'; readonly version: ZooKeeperVersion };

/** Options for resolving the configuration. They can select another pod, another ZooKeeper version or an env file. */
export interface ResolveOptions {
  readonly hostName?: string | undefined;
  readonly envFile?: EnvFile | undefined;
  readonly versionAssumption: VersionAssumption;
  /** The names of variables whose values are not visible, such as those that a manifest takes from a missing Secret. */
  readonly unknown?: readonly string[];
  /**
   * The other ZooKeeper image that the variables were written for. By default it is detected from the variable names.
   */
  readonly from?: ImageProfile['id'] | undefined;
}

/** Waits until the volumes with these directories can be accessed. It is called before the directories are read. */
export type WaitForVolumes = (directories: readonly string[]) => Promise<unknown>;

/**
 * Collects everything that settings are read from: the environment, the env file, and the files that NAME_FILE
 * variables point to. Variables of other ZooKeeper images, such as ZOO_TICK_TIME, are translated to the equivalent
 * settings.
 */
export async function collectSettingSources(
  machine: Machine,
  { envFile, from }: ResolveOptions,
  waitForVolumes?: WaitForVolumes,
) {
  const { readText, otherImageDirectoryInspector: inspector = {} } = machine;
  const environment = { variables: machine.variables, ...(envFile === undefined ? {} : { envFile }) };
  const files = new Map(listSettingFiles(environment).map((path) => [path, readText(path)]));
  const defaultDirectories = machine.getDefaultDirectories?.();
  const sources = {
    ...environment,
    files,
    ...(defaultDirectories === undefined ? {} : { defaults: defaultDirectories }),
  };
  // The process environment takes precedence over the env file, but an empty variable counts as unset.
  const processVariables = dropImageDefaults(machine.variables);
  const nonEmptyVariables = Object.entries(processVariables).filter(([, value]) => value?.trim());
  const variables =
    envFile === undefined
      ? processVariables
      : { ...envFile.variables, ...Object.fromEntries(nonEmptyVariables) };
  const foreignVariables = listOtherImageVariables(variables);
  const dataDirsFromVariables = foreignVariables
    .filter(([name]) => /_DATA_(LOG_)?DIR$/.test(name))
    .map(([, path]) => path);
  await waitForVolumes?.([...OTHER_IMAGE_DATA_DIRS, ...dataDirsFromVariables]);
  const template = readText(CONFLUENT_TEMPLATE_PATH);
  const needsTranslation =
    foreignVariables.length > 0 ||
    from !== undefined ||
    machine.isDropIn ||
    hasUserZooCfg(variables, readText) ||
    template.ok ||
    template.exists ||
    OTHER_IMAGE_DATA_DIRS.some((path) => isDataDirCandidate(path, inspector));
  if (needsTranslation)
    await waitForVolumes?.(Object.values(IMAGE_DATA_DIRS).flatMap(({ data, log }) => [data, log]));
  const { values, findings, image } = needsTranslation
    ? translateImageConfig({
        foreignVariables,
        variables,
        readText,
        inspector,
        from,
        isDropIn: machine.isDropIn,
      })
    : { values: new Map<string, RawValue>(), findings: [], image: undefined };
  const fallbackDirs = [...replaceUnwritableDirs(inspector, readText)].filter(([name]) =>
    isUnsetOrDefault(name, variables),
  );
  const translatedSources = {
    ...sources,
    foreign: mapValuesToSettings(new Map([...fallbackDirs, ...values])),
  };
  return {
    sources: await keepLogsOnDataVolume(translatedSources, inspector, waitForVolumes),
    findings: [...findings, ...findUnusedConfig({ variables, readText, inspector }, image?.id)].map(
      ({ code, ...message }) => createFinding(code, message),
    ),
    image,
    /** The variables of the process and of the env file. */
    variables,
  };
}

/** Adds ZK_DATA_LOG_DIR if nothing has set it, and the default directory would not outlive the container. */
async function keepLogsOnDataVolume(
  sources: SettingSources & { readonly foreign: TranslatedSettingValues },
  inspector: DirectoryInspector,
  waitForVolumes: WaitForVolumes | undefined,
): Promise<SettingSources> {
  const { foreign, defaults } = sources;
  const { ZK_DATA_DIR: defaultDataDir, ZK_DATA_LOG_DIR: logDir } = DEFAULT_DIRECTORIES;
  const { configured } = readSingleSetting(settingDefinitions.dataLogDir, sources);
  if (configured !== undefined || foreign.has('ZK_DATA_LOG_DIR') || defaults?.has('ZK_DATA_LOG_DIR'))
    return sources;
  const ownDataDir = readSingleSetting(settingDefinitions.dataDir, sources).configured?.value;
  const dataDir = String(ownDataDir ?? foreign.get('ZK_DATA_DIR')?.text ?? defaultDataDir);
  await waitForVolumes?.([dataDir, logDir]);
  if (!shouldLogToDataDir(dataDir, logDir, inspector)) return sources;
  const value = createTranslatedValue(dataDir, `the data volume at ${dataDir}`);
  return { ...sources, foreign: new Map([...foreign, ['ZK_DATA_LOG_DIR', value]]) };
}

interface DistributionChoice {
  readonly distribution: Distribution | undefined;
  readonly findings: readonly Finding[];
}

/**
 * Returns the ZooKeeper installation in ZK_HOME. If `versionAssumption` allows it, a version is assumed instead, so
 * that a configuration can be rendered on a machine without ZooKeeper.
 */
export function chooseDistribution(
  machine: Machine,
  { settings: { home }, origins }: Pick<ParsedSettings, 'settings' | 'origins'>,
  versionAssumption: VersionAssumption,
): DistributionChoice {
  const installation = machine.findDistribution(home);
  const assumeVersion = (version: ZooKeeperVersion): Distribution => {
    const logging = hasFeature(version, 'shipsLogback') ? 'logback' : 'log4j';
    const jarsAndLogging =
      installation.kind === 'found'
        ? installation.distribution
        : ({ jars: [`${home}/lib/*`], logging } as const);
    return { home, version, jars: jarsAndLogging.jars, logging: jarsAndLogging.logging, assumed: true };
  };
  if (versionAssumption.kind === 'version')
    return { distribution: assumeVersion(versionAssumption.version), findings: [] };
  if (installation.kind === 'found') return { distribution: installation.distribution, findings: [] };
  const rejectHome = (problem: string): DistributionChoice => {
    const remedy = 'set ZK_HOME to a directory that contains exactly one lib/zookeeper-<version>.jar';
    const message = { subject: 'ZK_HOME', problem, remedy };
    return { distribution: undefined, findings: [createFinding('ZK-DISTRIBUTION-001', message)] };
  };
  if (installation.kind === 'unclear') return rejectHome(`the directory ${home} ${installation.problem}`);
  if (versionAssumption.kind === 'nothing' || origins.get('home')?.kind !== 'default')
    return rejectHome(`the directory ${home} has no zookeeper-<version>.jar, either directly or in lib/`);
  const assumedVersionFinding = createFinding('ZK-DISTRIBUTION-004', {
    subject: 'ZK_HOME',
    problem: `ZooKeeper is not installed in ${home}, so version ${formatZooKeeperVersion(DEFAULT_VERSION)} is assumed`,
    remedy: 'select another version with --zookeeper-version',
  });
  return { distribution: assumeVersion(DEFAULT_VERSION), findings: [assumedVersionFinding] };
}

/** The first Java version whose ahead-of-time cache has method profiles (JEP 515). */
const MIN_JAVA_VERSION_FOR_CACHE = 25;
/** Matches the flags that Java refuses beside -XX:AOTCache, and those that load a file, which may have one. */
const CLASS_SHARING_FLAG_PATTERN =
  /^(@|-Xshare:|-XX:[+-]?(AOT|Shared(Archive|ClassList)File|DumpLoadedClassList|ArchiveClassesAtExit|RecordDynamicDumpInfo|AutoCreateSharedArchive|(Flags|VMOptionsFile)=))/;
/**
 * Matches the usual flags with which Java ignores the cache. It then does not use the archive of its own classes either,
 * and starts more slowly than if it had been given no cache.
 */
const UNFITTING_FLAG_PATTERN =
  /^(-javaagent:|-agentlib:jdwp|-Dcom\.sun\.management|--add-(modules|opens|exports|reads)|-XX:\+UseZGC)/;

/**
 * Returns the path of the ahead-of-time cache (scripts/train-cache), which shortens the JVM's startup and warm-up. Java
 * starts without it if it does not fit the JVM, the class path or the other flags.
 */
export function findAotCache(
  machine: Machine,
  distribution: Distribution | undefined,
  { flags, java = 0 }: { readonly flags: readonly string[]; readonly java: number | undefined },
): string | undefined {
  if (distribution?.assumed !== false || java < MIN_JAVA_VERSION_FOR_CACHE) return undefined;
  if (flags.some((flag) => CLASS_SHARING_FLAG_PATTERN.test(flag) || UNFITTING_FLAG_PATTERN.test(flag)))
    return undefined;
  return machine.findFile([`${distribution.home}/lib/zookeeper.aot`]);
}
