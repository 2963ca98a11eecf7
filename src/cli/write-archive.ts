/** Packs the data of the local member into an archive. */
import { setPriority } from 'node:os';
import { InvalidArchiveError, type Manifest, packArchive } from '../backup/archive.ts';
import {
  BackupRefusedError,
  type BackupSource,
  type BackupSourceOptions,
  openBackupSource,
} from '../backup/io/backup-source.ts';
import { type VerifiedArchive, verifyArchive } from '../backup/io/verify.ts';
import { deriveEnsembleName } from '../config/ensemble/ensemble-name.ts';
import { formatQuorumAddress } from '../config/ensemble/member.ts';
import type { ResolvedConfig } from '../config/resolve.ts';
import { readStoredDynamicConfig } from '../quorum/io/dynamic-config-files.ts';
import { queryLocalSrvrPatiently } from '../quorum/io/local-server.ts';
import { PEER_TIMEOUT_MS, queryPeers } from '../quorum/io/query-peers.ts';
import { isPeerServing } from '../quorum/peer.ts';
import { findServerThatMayLack } from '../quorum/unsynced-copy.ts';
import { listVolume } from '../storage/io/list-data-files.ts';
import { readCopyRecord } from '../storage/io/read-copy.ts';
import { readStateData, readStateFile } from '../storage/io/read-state-file.ts';
import { readReach } from '../storage/reach.ts';
import { describeConfiguredMember, isSoleMember, readVolumeState } from '../supervisor/observation.ts';
import { getJoinInput } from '../supervisor/startup/gates/history.ts';
import { getRecordedLoadFailure } from '../supervisor/startup/load-failure.ts';
import { CliError, ExitCode } from '../util/exit-codes.ts';
import { formatZooKeeperVersion } from '../zookeeper/version.ts';
import { parseZxid } from '../zookeeper/zxid.ts';
import { showProgress } from './archive-input.ts';
import { type ArchiveOutput, openArchiveOutput } from './archive-output.ts';

const SRVR_PATIENCE_MS = 30_000;

/** Packs the data files that `openSource` provides into an archive, and writes it to `path`; "-" is standard output. */
export async function writeArchive(
  config: ResolvedConfig,
  path: string,
  openSource: () => Promise<BackupSource>,
): Promise<VerifiedArchive> {
  // Run at the lowest CPU priority, so that the backup does not slow down the server.
  setPriority(19);
  const output = await openArchiveOutput(path);
  try {
    const archive = await writeAndVerify(config, await openSource(), output);
    await output.commit();
    return archive;
  } catch (error) {
    await output.discard();
    if (error instanceof BackupRefusedError)
      throw new CliError(ExitCode.noAnswer, `cannot back up this member: ${error.message}`);
    if (error instanceof InvalidArchiveError)
      throw new CliError(
        ExitCode.noAnswer,
        `the data changed during the backup, and the archive ${error.message}; try again`,
      );
    throw error;
  }
}

/** Opens the files for a backup of this member, unless they may have a write that a serving quorum has discarded. */
export async function openMemberBackup(
  config: ResolvedConfig,
  period: Pick<BackupSourceOptions, 'sinceMs' | 'until'> = {},
): Promise<BackupSource> {
  const source = await openBackupSource({ ...describeVolume(config), ...period });
  const member = describeConfiguredMember(config, '');
  if (source.contents.isCommitted || member.peers.length === 0) return source;
  const responses = await queryPeers(member.peers, config.settings, PEER_TIMEOUT_MS);
  if (!responses.some(isPeerServing)) return source;
  const input = getJoinInput({ member, volume: readVolumeState(member), responses, usedConsents: [] });
  const server = findServerThatMayLack(parseZxid(source.contents.last.zxid), input);
  if (server === undefined) return source;
  source.close();
  throw new BackupRefusedError(
    'it has not synced with the serving quorum, which may have discarded its last writes',
    `take the backup on ${server.member.host}`,
  );
}

export function describeVolume(config: ResolvedConfig): BackupSourceOptions {
  const { settings, distribution } = config;
  // A gap that only ZooKeeper's digests have revealed would not show in the archive.
  const gap = getRecordedLoadFailure(config, readStateData(settings.dataDir)).find(
    ({ code }) => code === 'ZK-VOLUME-054' || code === 'ZK-VOLUME-072',
  );
  if (gap !== undefined) throw new BackupRefusedError(gap.problem);
  return {
    readReach: () => readReach(readStateData(settings.dataDir)),
    listFiles: () => listVolume(settings, distribution.version),
    isSoleMember: isSoleMember(
      describeConfiguredMember(config, ''),
      readStateFile(settings.dataDir).stateFileResult,
      readStoredDynamicConfig(settings),
    ),
    async queryCommittedZxid() {
      const srvr = await queryLocalSrvrPatiently(settings, SRVR_PATIENCE_MS);
      if (srvr === undefined)
        throw new BackupRefusedError(
          `ZooKeeper did not respond within ${SRVR_PATIENCE_MS / 1_000} s, so its last committed transaction is unknown; try again, or take the backup on another member`,
        );
      // The zxid of a server in read-only mode is not used. Such a server is cut off from the quorum, and may
      // have applied proposals that were never committed.
      const isInQuorum = srvr.serving && srvr.mode !== 'read-only';
      return isInQuorum && srvr.zxid !== undefined ? BigInt(srvr.zxid) : undefined;
    },
  };
}

/** Returns the part of a manifest that identifies this member's ensemble. */
export function describeOrigin({
  settings,
  ensemble,
}: ResolvedConfig): Pick<Manifest, 'ensemble' | 'members'> {
  return {
    ensemble: deriveEnsembleName(settings, ensemble),
    members: ensemble.members.map((member) => `${member.id}=${formatQuorumAddress(member)}`),
  };
}

export function buildManifest(config: ResolvedConfig, source: BackupSource): Manifest {
  const { timeline, mark } = source.record ?? readCopyRecord(config.settings.dataDir);
  const { epoch, last } = source.contents;
  const epochs = (timeline?.epochs ?? []).filter(
    (record) => record.epoch <= epoch && parseZxid(record.parent) <= parseZxid(last.zxid),
  );
  return {
    format: 1,
    ...describeOrigin(config),
    history: readStateData(config.settings.dataDir)?.history,
    ...(epochs.length > 0 && { timeline: { epochs } }),
    ...(mark && { mark }),
    member: config.ensemble.name,
    zookeeper: formatZooKeeperVersion(config.distribution.version),
    ...source.contents,
  };
}

function writeAndVerify(
  config: ResolvedConfig,
  source: BackupSource,
  output: ArchiveOutput,
): Promise<VerifiedArchive> {
  const manifest = buildManifest(config, source);
  async function* writeChunks() {
    for (const chunk of packArchive(manifest, ({ name }) => source.read(name))) {
      await output.write(chunk);
      yield chunk;
    }
  }
  // Verify the archive while it is being written, because a data file can change during the backup. For
  // example, a newly elected leader rewrites its latest snapshot in place (ZooKeeperServer.loadData).
  return verifyArchive(showProgress(writeChunks(), 'written')).finally(source.close);
}
