import { saturateCpus } from '../machine/load.ts';
import { type Fault, nothingToUndo } from './fault.ts';
import { signalJvm } from './processes.ts';

/** The CPU load lasts long enough for a leader election and for the old leader to rejoin. */
const CPU_LOAD_DURATION_MS = 8_000;

const LEADER_FAULT_DEFAULTS = {
  requiredCapabilities: [],
  mayExit: true,
  scope: 'all',
  canOverlap: false,
} as const;

const leaderChangeFaults: readonly Fault[] = [
  {
    ...LEADER_FAULT_DEFAULTS,
    name: 'leader KILL',
    durationsMs: [200],
    chooseTargets: async (cluster) => [await cluster.leader()],
    inject: (_, [leader]) => signalJvm(leader, 'SIGKILL'),
  },
  {
    ...LEADER_FAULT_DEFAULTS,
    name: 'rolling restart',
    durationsMs: [200],
    extraTimeMs: 60_000,
    // Like a StatefulSet, restart from the highest ordinal down and wait for readiness after each pod.
    inject: async (cluster, members) => {
      for (const { pod } of members.toReversed()) {
        await pod.restart();
        await cluster.waitUntilAllReady(Date.now());
      }
      return nothingToUndo;
    },
  },
];

/**
 * Faults that force a leader election. Each fault has two variants: on an idle machine, and with every CPU
 * core busy.
 */
export const leaderFaults: readonly Fault[] = leaderChangeFaults.flatMap((fault) => [
  fault,
  addCpuLoad(fault),
]);

function addCpuLoad(fault: Fault): Fault {
  return {
    ...fault,
    name: `${fault.name} under load`,
    durationsMs: [CPU_LOAD_DURATION_MS],
    extraTimeMs: 2 * (fault.extraTimeMs ?? 10_000),
    inject: async (cluster, members) => {
      const stopCpuLoad = saturateCpus(cluster.environment.directory);
      const undoFault = await fault.inject(cluster, members);
      return async () => {
        await undoFault();
        stopCpuLoad();
      };
    },
  };
}
