import { setTimeout as sleep } from 'node:timers/promises';
import type { Member } from '../../config/ensemble/member.ts';
import { findSupervisor } from '../../quorum/io/find-supervisor.ts';
import type { Status } from '../../quorum/status-schema.ts';
import { parseCurrentEpoch } from '../../storage/epochs.ts';
import { describeHeldData } from '../../storage/held-data.ts';
import { readHoldFile } from '../../storage/io/marker-files.ts';
import { CliError, ExitCode } from '../../util/exit-codes.ts';
import { isRestoreOvertaken, isSource, mayLoseWrites } from '../join-risk.ts';
import type { LocalMember } from '../local-member.ts';
import type { HeldPeer } from '../manual-restore.ts';
import { getMemberPodName, listVoterIds } from '../restore-plan.ts';

const PEER_TIMEOUT_MS = 3_000;
const STALE_STATUS_MS = 5_000;
const RESTORE_ADVICE =
  'restore an archive in one voter first; to keep the data of this member, run zk-entrypoint backup here and restore that archive';

function listPeers({ members, config }: LocalMember): Member[] {
  return members.filter(({ id }) => id !== config.ensemble.myid);
}

async function queryPeer({ config: { settings } }: LocalMember, peer: Member): Promise<Status | undefined> {
  const options = { port: settings.healthPort, timeoutMs: PEER_TIMEOUT_MS, verbose: true };
  return (await findSupervisor(peer, options, settings)).report;
}

function queryIncludedPeers(localMember: LocalMember, without: readonly string[]) {
  const peers = listPeers(localMember).filter((peer) => !without.includes(getMemberPodName(peer)));
  return Promise.all(
    peers.map(async (peer) => ({ pod: getMemberPodName(peer), report: await queryPeer(localMember, peer) })),
  );
}

function listHeldPeers(answers: Awaited<ReturnType<typeof queryIncludedPeers>>): HeldPeer[] {
  return answers.flatMap(({ pod, report }) => {
    const data = report?.entrypoint.waiting?.data;
    return data === undefined ? [] : [{ ...data, pod }];
  });
}

/**
 * Returns what the peers on hold report about their volumes. For a peer that does not respond, for example because its
 * container is restarting, its entry in `earlier` still counts.
 */
export async function queryHeldPeers(
  localMember: LocalMember,
  without: readonly string[],
  earlier: readonly HeldPeer[],
): Promise<HeldPeer[]> {
  const answers = await queryIncludedPeers(localMember, without);
  const silentPods = answers.filter(({ report }) => report === undefined).map(({ pod }) => pod);
  return [...listHeldPeers(answers), ...earlier.filter(({ pod }) => silentPods.includes(pod))];
}

/** Names the peers whose supervisors do not answer, if there are any. */
export async function describeSilentPeers(localMember: LocalMember): Promise<string | undefined> {
  const answers = await queryIncludedPeers(localMember, []);
  const pods = answers.filter(({ report }) => report === undefined).map(({ pod }) => pod);
  return pods.length === 0
    ? undefined
    : `${pods.join(', ')} did not answer on ${describeHealthPort(localMember)}`;
}

function describeHealthPort({ config: { settings } }: LocalMember): string {
  return `the health port ${settings.healthPort || '(disabled by ZK_HEALTH_PORT=0)'}`;
}

/**
 * Checks that every peer has been stopped with the `hold` command or has an empty volume. Otherwise a
 * majority with the old data could form a quorum and serve that data again. Returns the peers on hold.
 */
export async function assertPeersOnHold(
  localMember: LocalMember,
  without: readonly string[],
): Promise<HeldPeer[]> {
  const answers = await queryIncludedPeers(localMember, without);
  const problems = answers.flatMap(({ pod, report }) => {
    if (report === undefined) return [`${pod} is unreachable on ${describeHealthPort(localMember)}`];
    return report.entrypoint.waiting?.kind === 'held' || report.member?.volume === 'empty'
      ? []
      : [`${pod} is not on hold`];
  });
  if (problems.length > 0)
    throw new CliError(
      ExitCode.noAnswer,
      `the other members could bring the old data back, because ${problems.join(', ')}: run zk-entrypoint hold --without-quorum in every member, and list members that are down with --without`,
    );
  return listHeldPeers(answers);
}

/**
 * Checks that another member has data. `restore --join` moves the data of this member aside, so this member
 * needs a peer to sync from.
 */
export async function assertPeerHasData(localMember: LocalMember): Promise<void> {
  const { settings, ensemble } = localMember.config;
  const peers = listPeers(localMember);
  if (peers.length === 0)
    throw new CliError(
      ExitCode.refused,
      'this is the only member, so there is no other from which it could sync',
    );
  const epoch = parseCurrentEpoch(localMember.contents.epochs);
  const joiningMember = {
    id: ensemble.myid,
    voters: listVoterIds(localMember.members),
    data: { ...describeHeldData(localMember.stateData, epoch), epoch },
  };
  const querySources = async () => {
    // If the health port is disabled, the peers cannot be queried.
    if (settings.healthPort === 0) return [];
    const reports = await Promise.all(peers.map((peer) => queryPeer(localMember, peer)));
    return reports
      .filter((report) => report !== undefined)
      .filter((report) => isSource(report, joiningMember));
  };
  let sources = await querySources();
  const { members = [] } = localMember.stateData ?? {};
  const isOnlyCopy =
    members.length === 1 && members[0] === ensemble.myid && !isRestoreOvertaken(joiningMember, sources);
  if (isOnlyCopy && readHoldFile(settings.dataDir) !== undefined)
    throw new CliError(
      ExitCode.refused,
      'the ensemble may need the data of this member, so it was not removed: to keep it, run restore --join only in members that have not restored an archive; to keep the data of the others instead, release them, and run this command again once they serve',
    );
  // The remaining checks need the health port. Without them, the data is still in the quarantine afterwards, and this
  // member never bootstraps an empty ensemble.
  if (settings.healthPort === 0) return;
  const isRisky = (reports: readonly Status[]) =>
    localMember.hasData && mayLoseWrites(joiningMember, reports);
  // A member on hold reads its volume once a second, so it may not report a restore that has just finished.
  const deadlineMs = Date.now() + STALE_STATUS_MS;
  while ((sources.length === 0 || isRisky(sources)) && Date.now() < deadlineMs) {
    await sleep(STALE_STATUS_MS / 20);
    sources = await querySources();
  }
  if (sources.length === 0)
    throw new CliError(
      ExitCode.refused,
      `no other reachable voter has data, so the data of this member was not removed: check that the others answer on ${describeHealthPort(localMember)}, or ${RESTORE_ADVICE}`,
    );
  if (isRisky(sources))
    throw new CliError(
      ExitCode.refused,
      `no voter has been restored, so the data of this member was not removed: it may have writes that the reachable members lack; start or release the other members and wait until they serve, or ${RESTORE_ADVICE}`,
    );
}
