import { DEFAULT_DIRECTORIES } from '../settings/data-directories.ts';
import {
  type DirectoryInspector,
  IMAGE_DATA_DIRS,
  IMAGES_DETECTED_BY_PATH,
  isUnsetOrDefault,
  OTHER_IMAGE_DATA_DIRS,
  readDirectoryVariable,
} from './detect.ts';
import {
  type CompatFinding,
  createTranslatedValue,
  type ImageProfile,
  type TranslatedValues,
  type TranslationInput,
} from './image-profile.ts';
import { imageProfiles } from './select-profile.ts';

const DEFAULT_DATA_DIR = DEFAULT_DIRECTORIES.ZK_DATA_DIR;
/**
 * The directory in which zk-entrypoint writes its generated configuration if the user has mounted their own zoo.cfg in
 * the default ZK_CONF_DIR. Writing there would overwrite the user's file. /dev/shm is writable even with a read-only
 * root file system.
 */
const FALLBACK_CONF_DIR = '/dev/shm/zk-entrypoint-conf';
const FALLBACK_LOG_DIR = '/dev/shm/zk-entrypoint-logs';

/**
 * Chooses `dataDir` and `dataLogDir` for a deployment that was written for another ZooKeeper image, such as Bitnami's.
 * If a volume is mounted at that image's data path, the data is used in place and is never moved.
 *
 * A directory that a variable or a mounted zoo.cfg specifies is used without detection. If detection finds data in two
 * directories, it reports an error, because a guess could pick the stale copy.
 */
export function resolveDataDirs(
  values: TranslatedValues,
  profile: ImageProfile | undefined,
  { variables, inspector }: TranslationInput,
): CompatFinding[] {
  const { findData } = inspector;
  const hasData = (directory: string) => findData?.(directory) === 'data';
  const isDataDirUnset = isUnsetOrDefault('ZK_DATA_DIR', variables);
  const configuredDataDir = values.get('dataDir');
  // Earlier versions of zk-entrypoint ignored variables such as ZOO_DATA_DIR, and stored the data in the default
  // directory. If only the default directory has data, keep using it, so that the server does not start empty.
  if (
    configuredDataDir !== undefined &&
    isDataDirUnset &&
    hasData(DEFAULT_DATA_DIR) &&
    !hasData(configuredDataDir.text)
  ) {
    values.delete('dataDir');
    values.delete('dataLogDir');
    return [
      {
        code: 'ZK-DIALECT-002',
        subject: DEFAULT_DATA_DIR,
        problem: `this directory contains ZooKeeper data, so it is used instead of ${configuredDataDir.text} (from ${configuredDataDir.origin.label}), which has none`,
        remedy: `remove the leftover setting, or set ZK_DATA_DIR=${configuredDataDir.text} and ZK_DATA_LOG_DIR`,
      },
    ];
  }
  if (configuredDataDir === undefined && (findData === undefined || !isDataDirUnset)) return [];
  const imageLayouts = [
    ...imageProfiles.map((image) => ({
      image,
      displayName: image.displayName,
      ...IMAGE_DATA_DIRS[image.id],
    })),
    ...IMAGES_DETECTED_BY_PATH.map((imageLayout) => ({ image: null, ...imageLayout })),
  ];
  const [dirWithData, ...otherDirsWithData] = imageLayouts.map(({ data }) => data).filter(hasData);
  if (configuredDataDir === undefined && dirWithData !== undefined && otherDirsWithData.length > 0)
    return [
      {
        code: 'ZK-DIALECT-008',
        subject: dirWithData,
        problem: `ZooKeeper data exists both in this directory and in ${otherDirsWithData.join(' and ')}`,
        remedy: `mount only one of the volumes, or select one, for example with ZK_DATA_DIR=${dirWithData} and ZK_DATA_LOG_DIR`,
      },
    ];
  const dataDir = configuredDataDir?.text ?? dirWithData ?? chooseDataDirForNewServer(profile, inspector);
  const imageLayout = imageLayouts.find(({ image, data }) =>
    configuredDataDir === undefined ? data === dataDir : image === profile,
  );
  if (profile?.id === 'confluent' && dataDir === DEFAULT_DATA_DIR)
    resolveConfluentLogDir(values, profile, { variables, inspector });
  if (imageLayout === undefined || imageLayout.data === DEFAULT_DATA_DIR)
    return dirWithData === DEFAULT_DATA_DIR && configuredDataDir === undefined
      ? findUnusedVolumes(inspector)
      : [];
  if (configuredDataDir === undefined)
    values.set('dataDir', createDirectoryValue(imageLayout.data, imageLayout));
  if (!values.has('dataLogDir')) {
    const imageLogDir = imageLayout.log === imageLayout.data ? dataDir : imageLayout.log;
    const logDir = chooseLogDirectory(dataDir, imageLogDir, inspector);
    // ZK_DATA_DIR overrides the other image's data directory, so the data volume may be elsewhere.
    const ownDataDir = isDataDirUnset ? undefined : readDirectoryVariable(variables, 'ZK_DATA_DIR');
    const isOnOwnVolume = ownDataDir !== undefined && shouldLogToDataDir(ownDataDir, logDir, inspector);
    values.set('dataLogDir', createDirectoryValue(isOnOwnVolume ? ownDataDir : logDir, imageLayout));
  }
  return [];
}

/**
 * Checks whether the transaction logs belong in the data directory instead of the default `logDir`, because only the
 * data directory is on a volume. A volume that was last used with `logDir` keeps it even if it has no logs yet, because
 * earlier versions of zk-entrypoint look for them only there.
 */
export function shouldLogToDataDir(dataDir: string, logDir: string, inspector: DirectoryInspector): boolean {
  if (!inspector.isMounted?.(dataDir) || inspector.readLastLogDir?.(dataDir) === logDir) return false;
  return chooseLogDirectory(dataDir, logDir, { ...inspector, findSeparateLogDirs: () => [] }) === dataDir;
}

/**
 * Sets `dataLogDir` for a deployment that was written for Confluent's image. That image has the same default
 * directories as zk-entrypoint. `dataLogDir` is therefore set only if the transaction logs must go elsewhere, for
 * example because the default log directory is not on a volume.
 */
function resolveConfluentLogDir(
  values: TranslatedValues,
  profile: ImageProfile,
  { variables, inspector }: Pick<TranslationInput, 'variables' | 'inspector'>,
): void {
  const { data: imageDataDir, log: imageLogDir } = IMAGE_DATA_DIRS.confluent;
  const isConfigured = values.has('dataLogDir') || !isUnsetOrDefault('ZK_DATA_LOG_DIR', variables);
  if (isConfigured || !inspector.isMounted?.(imageDataDir)) return;
  const logDir = chooseLogDirectory(imageDataDir, imageLogDir, inspector);
  if (logDir !== imageLogDir) values.set('dataLogDir', createDirectoryValue(logDir, profile));
}

function createDirectoryValue(directory: string, { displayName }: { displayName: string }) {
  return createTranslatedValue(directory, `${directory} (path of the ${displayName})`);
}

/**
 * Chooses the data directory for a server that has no data yet. The result is the first well-known data directory that
 * is on a mounted volume. The directory of the image that the user is migrating from is tried first.
 */
function chooseDataDirForNewServer(
  profile: ImageProfile | undefined,
  { findData, isMounted }: DirectoryInspector,
): string {
  const preferredDirs = profile === undefined ? [] : [IMAGE_DATA_DIRS[profile.id].data];
  const mountedDir = [...preferredDirs, DEFAULT_DATA_DIR, ...OTHER_IMAGE_DATA_DIRS].find((directory) =>
    isMounted?.(directory),
  );
  // Without a mounted volume, an empty /bitnami/zookeeper/data is used, because only the user can have created it. The
  // same does not hold for an empty /data, which is part of the zk-entrypoint image.
  const hasEmptyBitnamiDir =
    profile?.id === 'bitnami' && findData?.(IMAGE_DATA_DIRS.bitnami.data) === 'empty';
  return mountedDir ?? (hasEmptyBitnamiDir ? IMAGE_DATA_DIRS.bitnami.data : DEFAULT_DATA_DIR);
}

/**
 * Warns that a volume mounted at another image's data path stays empty. This happens when the existing data is in
 * zk-entrypoint's default directory, and that directory is not on a mounted volume.
 */
function findUnusedVolumes({ isMounted }: DirectoryInspector): CompatFinding[] {
  const unusedVolumeDir = OTHER_IMAGE_DATA_DIRS.find((directory) => isMounted?.(directory));
  if (unusedVolumeDir === undefined || isMounted?.(DEFAULT_DATA_DIR)) return [];
  return [
    {
      code: 'ZK-DIALECT-002',
      subject: DEFAULT_DATA_DIR,
      problem: `this directory contains the existing data, so the empty volume for ${unusedVolumeDir} is not used`,
      remedy: 'before you remove this container, move the data with backup and restore (docs/migration.md)',
    },
  ];
}

/**
 * Chooses the transaction log directory. A directory that already contains logs comes first. That may be a separate
 * volume, as some Kubernetes operators for Bitnami's image create one for the logs.
 *
 * If there are no logs yet, the other image's default log directory is used only if it is on a volume. Many charts for
 * the official image mount only /data, so logs in /datalog would be lost with the container.
 */
function chooseLogDirectory(dataDir: string, imageLogDir: string, inspector: DirectoryInspector): string {
  if (dataDir !== imageLogDir && inspector.findData?.(imageLogDir) === 'data') return imageLogDir;
  if (inspector.hasTransactionLogs?.(dataDir)) return dataDir;
  const hasData = inspector.findData?.(dataDir) === 'data';
  const [separateLogDir, ...otherLogDirs] = hasData ? (inspector.findSeparateLogDirs?.(dataDir) ?? []) : [];
  // Use a separate log directory only if there is exactly one. If several directories contain transaction logs, a later
  // startup check reports that and refuses to start the server.
  if (separateLogDir !== undefined && otherLogDirs.length === 0) return separateLogDir;
  return inspector.isMounted?.(imageLogDir) ? imageLogDir : dataDir;
}

/**
 * Points ZK_CONF_DIR and ZK_LOG_DIR at the configuration and log directories of the image that the user is migrating
 * from, if volumes are mounted there. A directory that contains the user's own zoo.cfg or scripts is never chosen,
 * because zk-entrypoint would overwrite them.
 */
export function resolveWritableDirs(
  values: TranslatedValues,
  { profile, userPaths }: { profile: ImageProfile | undefined; userPaths: readonly string[] },
  { variables, inspector }: TranslationInput,
): void {
  const findUserFile = (directory: string) => userPaths.find((path) => path.startsWith(`${directory}/`));
  for (const [variable, directory] of Object.entries(profile?.writableDirs ?? {})) {
    const isConfigured = values.has(variable) || !isUnsetOrDefault(variable, variables);
    const isUsable = inspector.isMounted?.(directory) && inspector.findData?.(directory) !== 'absent';
    if (profile && !isConfigured && !findUserFile(directory) && isUsable)
      values.set(variable, createDirectoryValue(directory, profile));
  }
  const configPath = findUserFile(DEFAULT_DIRECTORIES.ZK_CONF_DIR);
  if (configPath !== undefined && isUnsetOrDefault('ZK_CONF_DIR', variables))
    values.set(
      'ZK_CONF_DIR',
      createTranslatedValue(FALLBACK_CONF_DIR, `${configPath}, which must not be overwritten`),
    );
}

/**
 * Returns replacements for the default ZK_CONF_DIR and ZK_LOG_DIR if they are not writable, as with a read-only root
 * file system or an arbitrary uid. A directory with the user's own files is not replaced, because they would be ignored
 * silently. /conf is not an option, because after a rollback the official image would use the zoo.cfg that it finds there.
 */
export function replaceUnwritableDirs(
  { isWritable, isMounted }: DirectoryInspector,
  readText: TranslationInput['readText'],
): TranslatedValues {
  const { ZK_CONF_DIR: confDir, ZK_LOG_DIR: logDir } = DEFAULT_DIRECTORIES;
  const values: TranslatedValues = new Map();
  const isUnusable = (directory: string) => isWritable?.(directory) === false && !isMounted?.(directory);
  const hasFile = (name: string) => {
    const file = readText(`${confDir}/${name}`);
    return file.ok || file.exists;
  };
  if (isUnusable(confDir) && !['zoo.cfg', 'java.env'].some(hasFile))
    values.set('ZK_CONF_DIR', createTranslatedValue(FALLBACK_CONF_DIR, `${confDir}, which is not writable`));
  if (isUnusable(logDir)) {
    const directory = isMounted?.('/logs') && isWritable?.('/logs') ? '/logs' : FALLBACK_LOG_DIR;
    values.set('ZK_LOG_DIR', createTranslatedValue(directory, `${logDir}, which is not writable`));
  }
  return values;
}
