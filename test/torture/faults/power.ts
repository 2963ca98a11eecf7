import { sendSignal } from '../../support/local-ensemble/processes.ts';
import type { ClusterMember } from '../runner/cluster-member.ts';
import type { Fault, UndoFault } from './fault.ts';

const POWER_FAULT_DEFAULTS = {
  requiredCapabilities: ['power loss'],
  mayExit: true,
  killsSupervisor: true,
  durationsMs: [200],
  inject: (_: unknown, targets: readonly ClusterMember[]) => cutPower(targets),
} as const;

/** Faults that kill a member, and discard whatever it has not flushed to its volume. */
export const powerFaults: readonly Fault[] = [
  { ...POWER_FAULT_DEFAULTS, name: 'power loss', scope: 'one', canOverlap: true },
  { ...POWER_FAULT_DEFAULTS, name: 'all members lose power', scope: 'all', canOverlap: false },
];

async function cutPower(members: readonly ClusterMember[]): Promise<UndoFault> {
  for (const { pid } of members.flatMap((member) => member.processes())) sendSignal(pid, 'SIGKILL');
  for (const { volume } of members) volume.cutPower();
  await Promise.all(members.map(({ pod }) => pod.delete()));
  return () => {
    for (const { volume } of members) volume.repair();
    for (const { pod } of members) pod.create();
  };
}
