import { setTimeout as sleep } from 'node:timers/promises';
import type { InjectedFault } from '../checker/check-exits.ts';
import { getFault } from '../faults/all.ts';
import type { FaultRound, PlannedFault } from '../plan/plan.ts';
import type { TestCluster } from './cluster.ts';

/** When two faults overlap, the second is injected this long after the first. */
const OVERLAP_DELAY_MS = 400;

/** Injects one fault or two overlapping faults, undoes them, and waits until every member is ready again. */
export async function runRound(cluster: TestCluster, round: FaultRound): Promise<InjectedFault[]> {
  const injectedFaults = await Promise.all(
    round.map(async (plannedFault, index) => {
      await sleep(index * OVERLAP_DELAY_MS);
      return injectAndUndoFault(cluster, plannedFault);
    }),
  );
  const healedAtMs = Math.max(
    Date.now() - 1,
    ...injectedFaults.map((injectedFault) => injectedFault.healedMs),
  );
  const readyAtMs = await cluster.waitUntilAllReady(healedAtMs);
  for (const injectedFault of injectedFaults) {
    injectedFault.readyMs = readyAtMs === undefined ? undefined : readyAtMs - healedAtMs;
    injectedFault.toMs = Date.now();
  }
  return injectedFaults;
}

async function injectAndUndoFault(
  cluster: TestCluster,
  { kind, members, durationMs }: PlannedFault,
): Promise<InjectedFault> {
  const fault = getFault(kind);
  const plannedTargets = members
    .map((index) => cluster.members[index])
    .filter((member) => member !== undefined);
  const targets = (await fault.chooseTargets?.(cluster)) ?? plannedTargets;
  const injectedFault: InjectedFault = {
    kind,
    members: targets.map(({ name }) => name),
    mayExit: fault.mayExit,
    killsSupervisor: fault.killsSupervisor === true,
    mayDamageVolume: fault.mayDamageVolume === true,
    fromMs: Date.now(),
    healedMs: 0,
    toMs: Number.POSITIVE_INFINITY,
    readyMs: undefined,
  };
  const undoFault = await fault.inject(cluster, targets);
  await sleep(durationMs);
  await undoFault();
  injectedFault.healedMs = Date.now();
  return injectedFault;
}
