/**
 * Implements `zk-entrypoint restore` in a single member. This manual procedure is frozen: its members can only guess a
 * plan from each other's status, so improvements belong in the coordinated restore (restore-ensemble.ts).
 */

import { setPriority } from 'node:os';
import { setTimeout as sleep } from 'node:timers/promises';
import { listVerifiedEpochs, type Manifest } from '../../backup/archive.ts';
import {
  assertPeerHasData,
  assertPeersOnHold,
  describeSilentPeers,
  queryHeldPeers,
} from '../../backup/io/check-peers.ts';
import { readMemberReport } from '../../backup/io/member-report.ts';
import { deleteQuarantine } from '../../backup/io/quarantine.ts';
import {
  assertNoReplacementPending,
  findQuarantinePaths,
  recoverReplacement,
} from '../../backup/io/replace-data.ts';
import {
  createVolumeInUseError,
  requestReplacement,
  waitForReplacement,
} from '../../backup/io/request-replacement.ts';
import { discardStagedData, stageEmptyData } from '../../backup/io/stage.ts';
import { assertNoRestoreProblems, lockStaging, stageMember } from '../../backup/io/stage-member.ts';
import { verifyArchive } from '../../backup/io/verify.ts';
import { createRestoredStateFile, type LocalMember } from '../../backup/local-member.ts';
import {
  chooseEpochWithPeers,
  describeOtherRestores,
  describeRemainingSteps,
} from '../../backup/manual-restore.ts';
import { checkArchiveEnsemble, checkMemberCanLoadArchive } from '../../backup/restore-requirements.ts';
import { deriveEnsembleName } from '../../config/ensemble/ensemble-name.ts';
import { monotonicMs } from '../../platform/clock.ts';
import { queryLocalServer, queryLocalSrvr } from '../../quorum/io/local-server.ts';
import { readHoldFile } from '../../storage/io/marker-files.ts';
import { runIfUnlocked } from '../../storage/io/volume-lock.ts';
import type { StateFileData } from '../../storage/state-file.ts';
import { CliError, ExitCode } from '../../util/exit-codes.ts';
import { isWritable } from '../../zookeeper/four-letter/responses.ts';
import { describeRestorePoint, formatRestoreNotes, readRestoreInput } from '../archive-input.ts';
import type { FlagsOf } from '../definitions.ts';
import { loadLocalMember } from '../load-local-member.ts';
import { queryLocalSupervisor } from '../local-supervisor.ts';
import { printLines } from '../output.ts';
import { readTimeFlag } from '../time-flag.ts';

const RESTART_TIMEOUT_MS = 20_000;
const OBSERVER_ADVICE =
  'this member is an observer, which cannot pass data to the others: restore the archive in a voter, and then run zk-entrypoint restore --join here';

interface ArchiveOptions {
  readonly atMs: number | undefined;
  checkManifest(manifest: Manifest): string[];
}

export async function restore(file: string | undefined, flags: FlagsOf<'restore'>): Promise<number> {
  const {
    at,
    join,
    deleteQuarantine: shouldDeleteQuarantine,
    dryRun,
    without = [],
    of,
    ...configFlags
  } = flags;
  if ([file, join, shouldDeleteQuarantine].filter((mode) => mode !== undefined).length !== 1)
    throw new CliError(
      ExitCode.wrongFlags,
      'specify exactly one of these: an archive file, --join or --delete-quarantine',
    );
  if (shouldDeleteQuarantine && dryRun)
    throw new CliError(
      ExitCode.wrongFlags,
      "option '--dry-run' cannot be used with option '--delete-quarantine' without --members",
    );
  const atMs = at === undefined ? undefined : readTimeFlag('--at', at);
  const localMember = await loadLocalMember(configFlags);
  const { settings, ensemble } = localMember.config;
  const options = {
    atMs,
    checkManifest: (manifest: Manifest) =>
      checkArchiveEnsemble(manifest, deriveEnsembleName(settings, ensemble), of),
  };
  if (file === undefined)
    await (shouldDeleteQuarantine ? deleteQuarantinedData(localMember) : joinRestoredMember(localMember));
  else if (dryRun) await checkArchive(localMember, file, options);
  else
    await restoreArchive(
      localMember,
      file,
      options,
      without.flatMap((names) => names.split(',')),
    );
  return 0;
}

async function checkArchive(
  localMember: LocalMember,
  file: string,
  { atMs, checkManifest }: ArchiveOptions,
): Promise<void> {
  await lockStaging(localMember.config.settings);
  setPriority(19);
  await readRestoreInput({ path: file, atMs }, localMember, async ({ chunks, caveats }) => {
    const archive = await verifyArchive(chunks, { atMs });
    assertNoRestoreProblems([
      ...checkManifest(archive.manifest),
      ...checkMemberCanLoadArchive(archive.manifest, archive.contents, readMemberReport(localMember)),
    ]);
    const successMessage = `this member can ${isObserver(localMember) ? 'load' : 'restore'} the data as of ${describeRestorePoint(archive, atMs)}; the volumes of the other members were not checked, and nothing was changed`;
    printLines([successMessage, ...formatRestoreNotes(archive, caveats)]);
    if (isObserver(localMember)) printLines([`warning: ${OBSERVER_ADVICE}`]);
  });
  const silentPeers = await describeSilentPeers(localMember);
  if (silentPeers !== undefined)
    printLines([
      `warning: ${silentPeers}, which a restore needs; open it, and use --without only for members that are down`,
    ]);
}

function isObserver({ members, config }: LocalMember): boolean {
  return members.some(({ id, role }) => id === config.ensemble.myid && role === 'observer');
}

async function restoreArchive(
  localMember: LocalMember,
  file: string,
  options: ArchiveOptions,
  without: readonly string[],
): Promise<void> {
  const { members, config } = localMember;
  if (isObserver(localMember)) throw new CliError(ExitCode.refused, OBSERVER_ADVICE);
  await assertNotRunning(localMember);
  let peers = await assertPeersOnHold(localMember, without);
  await prepareStaging(localMember);
  setPriority(19);
  await readRestoreInput({ path: file, atMs: options.atMs }, localMember, async ({ chunks, caveats }) => {
    // The peers are asked again once the archive is unpacked, because they may have been restored in the meantime.
    const chooseEpoch = async (archiveId: string, highestKnownEpoch: number) => {
      peers = await queryHeldPeers(localMember, without, peers);
      return chooseEpochWithPeers(archiveId, highestKnownEpoch, peers, Date.now());
    };
    const { archive, epoch } = await stageMember(chunks, localMember, { ...options, members, chooseEpoch });
    const quarantinePaths = await replaceData(
      localMember,
      createRestoredStateFile(localMember, {
        epoch,
        members,
        archiveId: archive.id,
        votersWithData: [config.ensemble.myid],
        verifiedEpochs: listVerifiedEpochs(archive.manifest),
      }),
    );
    const silentPeers = without.length === 0 ? undefined : await describeSilentPeers(localMember);
    printLines([
      `this member has the data as of ${describeRestorePoint(archive, options.atMs)}`,
      ...formatRestoreNotes(archive, caveats),
      ...describeQuarantine(quarantinePaths),
      ...describeOtherRestores(archive.id, epoch, await queryHeldPeers(localMember, without, peers)),
      ...(silentPeers === undefined
        ? []
        : [
            `note: ${silentPeers}, so this restore could not be compared with any that was made there; members that restore different archives can serve different data`,
          ]),
      `next: ${describeRemainingSteps(members, without)}`,
    ]);
  });
}

async function joinRestoredMember(localMember: LocalMember): Promise<void> {
  const { members, config } = localMember;
  await assertNotRunning(localMember);
  await assertPeerHasData(localMember);
  await prepareStaging(localMember);
  stageEmptyData(config.settings);
  const isOnHold = readHoldFile(config.settings.dataDir) !== undefined;
  const quarantinePaths = await replaceData(
    localMember,
    createRestoredStateFile(localMember, { epoch: 0, members, votersWithData: [] }),
  );
  printLines([
    'this member now has no data and will sync from the others',
    ...describeQuarantine(quarantinePaths),
    isOnHold
      ? 'next: when every member is restored or has joined, run zk-entrypoint release in each member'
      : 'startup continues',
  ]);
}

/** Deletes the old data that earlier restores moved aside. It refuses unless this member is serving. */
async function deleteQuarantinedData({ config: { settings } }: LocalMember): Promise<void> {
  if (!isWritable(await queryLocalSrvr(settings)))
    throw new CliError(
      ExitCode.noAnswer,
      'this member is not serving, so its quarantined data may still be needed; nothing was deleted',
    );
  const deletedPaths = deleteQuarantine(settings);
  printLines(
    deletedPaths.length === 0
      ? ['this member has no data in quarantine from a restore']
      : deletedPaths.map((path) => `deleted ${path}`),
  );
}

function describeQuarantine(paths: readonly string[]): string[] {
  return paths.map(
    (path) => `this member's old data is in ${path} until you run zk-entrypoint restore --delete-quarantine`,
  );
}

async function prepareStaging({ config: { settings } }: LocalMember): Promise<void> {
  await lockStaging(settings);
  await runIfUnlocked(settings, recoverReplacement);
  assertNoReplacementPending(settings);
}

async function replaceData(localMember: LocalMember, stateData: StateFileData): Promise<string[]> {
  const { settings } = localMember.config;
  try {
    // Check again that ZooKeeper is stopped. Unpacking the archive can take a long time, and someone may have
    // run the `release` command in the meantime.
    await assertNotRunning(localMember);
    const wasSupervised = (await queryLocalSupervisor(settings)) !== undefined;
    const quarantineName = await requestReplacement(settings, { record: stateData });
    await waitForReplacement(settings);
    // The next command, in another member, needs the status of this one.
    if (wasSupervised) await waitForCurrentStatus(localMember, stateData);
    return findQuarantinePaths(settings, quarantineName);
  } catch (error) {
    // The restore has failed, so delete the unpacked files. They take disk space that the server needs.
    discardStagedData(settings);
    throw error;
  }
}

/**
 * Waits until /status describes the new data. A supervisor on hold reads its volume once a second, and one that is not
 * on hold restarts.
 */
async function waitForCurrentStatus(
  { config: { settings } }: LocalMember,
  { history }: StateFileData,
): Promise<void> {
  const deadlineMs = monotonicMs() + RESTART_TIMEOUT_MS;
  while (monotonicMs() < deadlineMs) {
    const status = await queryLocalSupervisor(settings);
    const heldData = status?.entrypoint.waiting?.data;
    if (status !== undefined && (heldData === undefined || heldData.history === history?.id)) return;
    await sleep(200);
  }
}

/**
 * Fails if ZooKeeper is running, so that the user finds out before the archive is unpacked. Data safety does
 * not depend on this check. The lock on the volume prevents the data of a running server from being replaced.
 */
async function assertNotRunning({ config: { settings } }: LocalMember): Promise<void> {
  const isRunning = (await queryLocalServer(settings, 'ruok')).kind !== 'refused';
  const { waiting } = (await queryLocalSupervisor(settings))?.entrypoint ?? {};
  if (!isRunning && waiting?.kind === 'lock') throw createVolumeInUseError();
  // The restore may proceed if the `hold` command has stopped ZooKeeper, or if the supervisor is still
  // waiting to start it. No JVM runs in either case.
  if (!isRunning && (waiting !== undefined || readHoldFile(settings.dataDir) !== undefined)) return;
  throw new CliError(
    ExitCode.noAnswer,
    `${isRunning ? 'ZooKeeper is still running on this member' : 'this member is not on hold'}: run zk-entrypoint hold --without-quorum in every member, and try again when they have stopped`,
  );
}
