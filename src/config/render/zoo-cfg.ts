import type { RenderedFile } from '../../util/rendered-file.ts';
import { isKeySupportedBy } from '../../zookeeper/config-keys.ts';
import {
  type CommittedConfiguration,
  formatServerLines,
  includesMember,
} from '../ensemble/dynamic-config.ts';
import type { StartMode } from '../ensemble/start-mode.ts';
import { MASK } from '../settings/mask.ts';
import { settingDefinitions } from '../settings/table.ts';
import { formatPurgeInterval } from '../settings/types/purge-interval.ts';
import { createEntries, type ZooCfgEntry } from './entry.ts';
import { maskConfigValue } from './mask-values.ts';
import { createTextFile, type PlanInput } from './plan-input.ts';
import { formatPropertyLine, RENDERED_FILE_HEADER } from './properties.ts';
import { buildZooCfgEntries } from './zoo-cfg-entries.ts';

export function renderZooCfgFile(input: PlanInput): RenderedFile {
  const { settings } = input;
  const entries = buildZooCfgEntries(input);
  // Make the file readable only by its owner if it may contain a secret. Any value that would be masked for display
  // counts as a secret.
  const holdsSecret = entries.some(
    ({ key, value }) => value === MASK || maskConfigValue(key, value) !== value,
  );
  const comments = settings.membership === 'dynamic' ? DYNAMIC_MEMBERSHIP_COMMENT : [];
  return createTextFile(
    `${settings.confDir}/zoo.cfg`,
    [RENDERED_FILE_HEADER, ...comments, ...formatEntries(entries, input)],
    holdsSecret ? 0o600 : 0o644,
  );
}

function formatEntries(entries: readonly ZooCfgEntry[], { settings, isSupervised }: PlanInput): string[] {
  const hours = settings.purgeIntervalHours;
  const interval = `${formatPurgeInterval(hours)}${Number.isInteger(hours) ? 'h' : ''}`;
  const purgeComment = `# zk-entrypoint purges instead of ZooKeeper: ${hours === 0 ? 'only' : `every ${interval}, and`} when disk space is low (ZK_PURGE_INTERVAL).`;
  return entries.flatMap(({ key, value }) => [
    ...(isSupervised && key === 'autopurge.purgeInterval' ? [purgeComment] : []),
    formatPropertyLine(key, value),
  ]);
}

/**
 * The comment lines that zoo.cfg gets with dynamic membership. FROZEN: never reword them. They are part of the hash
 * that detects configuration changes, so an upgrade would look like a changed configuration.
 */
const DYNAMIC_MEMBERSHIP_COMMENT = [
  '# The members as of this start. The server reads conf/zoo.cfg in its data directory, and keeps there',
  '# what the ensemble commits; zk-entrypoint status shows it.',
];

/** What the `render` command shows instead of the super user digest. The real digest is generated at each startup. */
const SUPER_DIGEST_PLACEHOLDER = 'super:made-at-each-start';

/**
 * Returns the directory that holds the dynamic configuration files. The directory is on the data volume, so that the
 * files survive when the pod is replaced.
 */
export function getDynamicConfigDir(dataDir: string): string {
  return `${dataDir}/conf`;
}

/**
 * Returns the path of the zoo.cfg that is passed to the server. With dynamic membership, that file is on the data
 * volume, because ZooKeeper writes `zoo.cfg.dynamic.*` into the same directory (QuorumPeerConfig).
 */
export function getServerConfigPath({ settings }: Pick<PlanInput, 'settings'>): string {
  const { membership, dataDir, confDir } = settings;
  return `${membership === 'dynamic' ? getDynamicConfigDir(dataDir) : confDir}/zoo.cfg`;
}

/**
 * Renders the server list and the zoo.cfg that the server reads with dynamic membership. After a switch back to static
 * membership, the only file is a copy of the last committed configuration.
 */
export function renderDynamicConfigFiles(input: PlanInput): RenderedFile[] {
  const startMode: StartMode = input.membership?.startMode ?? { kind: 'bootstrap' };
  const directory = getDynamicConfigDir(input.settings.dataDir);
  if (input.settings.membership !== 'dynamic')
    return startMode.kind === 'resume'
      ? [renderCommittedConfig(input.settings, startMode.configuration)]
      : [];
  const serverLines = formatServerLines(input.ensemble);
  // The file name ends with the configuration version, which ZooKeeper reads from there
  // (QuorumPeerConfig.getVersionFromFilename). A joining member uses the version that its peers reported, because
  // FastLeaderElection adopts any configuration with a higher version. With a lower version, the joining member could
  // adopt an outdated configuration from a member that was offline, and form a quorum with that member.
  const versionSuffix =
    'configuration' in startMode ? `.${startMode.configuration.version.toString(16)}` : '';
  // A removed member that resumes is an observer only in its own list. ZooKeeper would not start with the committed one.
  const usesCommittedFile =
    startMode.kind === 'resume' &&
    !startMode.configuration.hasClientPorts &&
    includesMember(startMode.configuration, input.ensemble.myid);
  const fileName = versionSuffix === '' || usesCommittedFile ? 'zoo.cfg.dynamic' : 'joining';
  const serverListFile = createTextFile(`${directory}/${fileName}${versionSuffix}`, serverLines);
  const zooCfgFile = renderServerConfig(input, serverListFile.path);
  // ZooKeeper has already written the server list to the volume. That file must never be overwritten.
  if (usesCommittedFile && startMode.configuration.isOnVolume) return [zooCfgFile];
  // A joining member also saves the committed configuration that its peers reported. If this startup is interrupted,
  // the next startup then knows that the ensemble already exists.
  return startMode.kind === 'join'
    ? [renderCommittedConfig(input.settings, startMode.configuration), serverListFile, zooCfgFile]
    : [serverListFile, zooCfgFile];
}

/**
 * Renders a committed dynamic configuration as a file on the data volume. The file is needed if ZooKeeper has not
 * written the configuration itself. The file name, `heard.VERSION`,
 * marks a copy that zk-entrypoint keeps for itself.
 */
export function renderCommittedConfig(
  settings: Pick<PlanInput['settings'], 'dataDir'>,
  configuration: CommittedConfiguration,
): RenderedFile {
  const path = `${getDynamicConfigDir(settings.dataDir)}/heard.${configuration.version.toString(16)}`;
  return createTextFile(path, formatServerLines(configuration));
}

/** Marks the copy of another image's zoo.cfg that `renderServerConfig` has replaced. */
export const ORIGINAL_CONFIG_SUFFIX = '.original';

/** Recognizes a file from `renderServerConfig` by its keys, because ZooKeeper drops comments when it rewrites it. */
export function isRenderedServerConfig(text: string): boolean {
  return (
    /^DigestAuthenticationProvider\.superDigest=/m.test(text) &&
    /^leader\.maxTimeToWaitForEpoch=|^snapshotSizeFactor=-1/m.test(text)
  );
}

function renderServerConfig(input: PlanInput, serverListPath: string): RenderedFile {
  const reconfigEntries = createEntries(settingDefinitions.membership.variable, {
    standaloneEnabled: false,
    reconfigEnabled: true,
    'DigestAuthenticationProvider.superDigest': input.membership?.superDigest ?? SUPER_DIGEST_PLACEHOLDER,
    dynamicConfigFile: serverListPath,
  }).filter(({ key }) => isKeySupportedBy(input.distribution.version, key));
  const entries = [
    ...buildZooCfgEntries(input).filter(({ key }) => !DYNAMIC_MEMBERSHIP_KEYS.test(key)),
    ...reconfigEntries,
  ];
  // Only the owner may read the file, because it contains the digest of the super user's password.
  return createTextFile(getServerConfigPath(input), formatEntries(entries, input), 0o600);
}

/**
 * Matches the keys that are not copied from the static zoo.cfg with dynamic membership. Server addresses and roles go
 * into the dynamic configuration file, and renderServerConfig sets the other two keys itself.
 */
const DYNAMIC_MEMBERSHIP_KEYS = /^(server\.\d+|peerType|standaloneEnabled|reconfigEnabled)$/;
