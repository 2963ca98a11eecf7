import { setTimeout as sleep } from 'node:timers/promises';
import { sendSignal } from '../../support/local-ensemble/processes.ts';
import { writeBurst } from '../workload/bulk.ts';
import type { Fault } from './fault.ts';

/** About a sixth of a member's heap. */
const MISSED_BYTES = 27_000_000;
/** Longer than syncLimit. Until then, a leader queues every write for the followers that it cannot reach. */
const DROP_DELAY_MS = 4_000;

/**
 * As in a zone outage, as many members as the quorum can spare miss many writes. The leader dies just as they return, so
 * that they all sync from its successor at once.
 */
export const laggingFault: Fault = {
  name: 'zone outage',
  requiredCapabilities: ['network'],
  mayExit: true,
  scope: 'all',
  canOverlap: false,
  durationsMs: [200],
  extraTimeMs: 30_000,
  async chooseTargets(cluster) {
    const leader = await cluster.leader();
    const followers = cluster.membersWithPods.filter((member) => member !== leader);
    return [leader, ...followers.slice(0, Math.floor(followers.length / 2))];
  },
  async inject(cluster, [leader, ...lagging]) {
    const { network } = cluster.environment;
    for (const { id } of lagging) network.disrupt(id, 'both');
    await sleep(DROP_DELAY_MS);
    const current = cluster.membersWithPods.filter((member) => !lagging.includes(member));
    await writeBurst(current, MISSED_BYTES).catch((error: Error) =>
      cluster.violations.push({ guarantee: 'no progress', text: error.message }),
    );
    const pid = leader?.jvmPid();
    if (pid !== undefined) sendSignal(pid, 'SIGKILL');
    return () => {
      for (const { id } of lagging) network.heal(id);
    };
  },
};
