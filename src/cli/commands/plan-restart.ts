import { isRestoreUnderWay } from '../../backup/io/restore-activity.ts';
import { approveStop } from '../../quorum/io/announce-stop.ts';
import { queryMembers } from '../../quorum/io/query-pods.ts';
import { planRestart } from '../../quorum/restart/plan.ts';
import type { FlagsOf } from '../definitions.ts';
import { printLines } from '../output.ts';
import { readPlanInput } from '../plan-input.ts';

/**
 * Runs `zk-entrypoint plan-restart`, which chooses the next step of a rolling restart and prints it as one
 * line. It reads the list of pods that `kubectl zk restart` sends on standard input.
 */
export async function printRestartStep(flags: FlagsOf<'plan-restart'>): Promise<number> {
  const { listing, member } = await readPlanInput(flags);
  const input = {
    listing,
    statefulSets: flags.statefulset,
    onlyPod: flags.pod,
    skippedPods: flags.without ?? [],
    outdatedOnly: flags.outdated === true,
    withoutQuorum: flags.withoutQuorum === true,
    voters: member.voters,
    ...(await queryMembers(member, listing)),
    isRestoring: isRestoreUnderWay(member.config.settings.dataDir, Date.now()),
    nowMs: Date.now(),
  };
  let step = planRestart(input);
  if (step.kind === 'restart' && !listing.isDryRun) {
    const { pod } = step;
    const queryPeers = async () => (await queryMembers(member, listing)).peers;
    const message = await approveStop(
      member.config.settings.confDir,
      pod,
      input.peers,
      queryPeers,
      (peers) => {
        const repeated = planRestart({ ...input, peers });
        return repeated.kind === 'restart' && repeated.pod === pod;
      },
    );
    if (message !== undefined) step = { kind: 'wait', message };
  }
  const [pod, remaining] = step.kind === 'restart' ? [step.pod, step.remaining] : [];
  printLines([['step', step.kind, pod, remaining, Math.ceil(flags.timeout / 1_000), step.message].join('|')]);
  return 0;
}
