import { collectEnsembleStatus } from '../../health/ensemble/ensemble-status.ts';
import { listConfiguredMembers } from '../../health/ensemble/members.ts';
import { queryMemberStatus, waitForFreshStatus } from '../../health/io/query-member.ts';
import { approveStop } from '../../quorum/io/announce-stop.ts';
import { QUERY_TIMEOUT_MS, queryMembers } from '../../quorum/io/query-pods.ts';
import type { Peer } from '../../quorum/peer.ts';
import type { PodListing } from '../../quorum/restart/pod-listing.ts';
import { planVolumeReplacement } from '../../quorum/restart/replace-volume.ts';
import { parseVolumeListing } from '../../quorum/restart/volume-listing.ts';
import type { MemberDescription } from '../../supervisor/observation.ts';
import { CliError, ExitCode } from '../../util/exit-codes.ts';
import type { FlagsOf } from '../definitions.ts';
import { printLines } from '../output.ts';
import { readPlanInput } from '../plan-input.ts';

/**
 * Runs `zk-entrypoint plan-replace-volume`, which chooses the next step of `kubectl zk replace-volume`. Its input and
 * output are like those of `plan-restart`.
 */
export async function printReplacementStep(
  pod: string,
  flags: FlagsOf<'plan-replace-volume'>,
): Promise<number> {
  const { text, listing, member } = await readPlanInput(flags);
  const { settings, ensemble } = member.config;
  const { peers, foreignPods } = await queryMembers(member, listing);
  const input = {
    pod,
    listing,
    volumes: parseVolumeListing(text),
    localStatefulSet: listing.pods.find(({ name }) => name === ensemble.name)?.statefulSet ?? '',
    directories: [settings.dataDir, settings.dataLogDir],
    voters: member.voters,
    peers,
    foreignPods,
    memberData: await compareData(member, listing, peers),
    isDryRun: flags.dryRun === true,
    nowMs: Date.now(),
  };
  let step = planVolumeReplacement(input);
  if ((step.kind === 'delete-claims' || step.kind === 'delete-pod') && !listing.isDryRun) {
    const { kind } = step;
    const queryPeers = async () => (await queryMembers(member, listing)).peers;
    const isStillSafe = (now: readonly Peer[]) =>
      planVolumeReplacement({ ...input, peers: now }).kind === kind;
    const message = await approveStop(settings.confDir, pod, peers, queryPeers, isStillSafe);
    if (message !== undefined) step = { kind: 'wait', message };
  }
  if (step.kind === 'foreign') throw new CliError(ExitCode.noAnswer, step.message);
  const claims = step.kind === 'delete-claims' ? step.claims.join(' ') : '';
  printLines([['step', step.kind, claims, '', Math.ceil(flags.timeout / 1_000), step.message].join('|')]);
  return 0;
}

/** Compares the members' data as the `status` command does, but reaches the pods by their IP addresses. */
async function compareData(local: MemberDescription, { pods }: PodListing, peers: readonly Peer[]) {
  const { settings, ensemble } = local.config;
  const responding = peers
    .filter(({ status, isOnHold }) => status !== undefined || isOnHold)
    .map(({ member }) => member);
  const addressed = responding.map((member) => ({
    ...member,
    host: pods.find(({ name }) => name === member.host)?.ip || member.host,
  }));
  const targets = listConfiguredMembers({ settings, ensemble: { ...ensemble, members: addressed } }).map(
    (target, index) => ({ ...target, name: responding[index]?.host ?? target.name }),
  );
  const { members } = await collectEnsembleStatus(
    { members: targets, name: local.ensembleName },
    (target) => queryMemberStatus(target, settings, QUERY_TIMEOUT_MS),
    waitForFreshStatus,
  );
  return new Map(members.map((state) => [state.name, state]));
}
