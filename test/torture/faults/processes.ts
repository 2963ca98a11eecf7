import { sendSignal } from '../../support/local-ensemble/processes.ts';
import type { ClusterMember } from '../runner/cluster-member.ts';
import { type Fault, nothingToUndo, type UndoFault } from './fault.ts';

/**
 * Faults that terminate a process are short. The signal takes effect immediately, and the simulated kubelet
 * then restarts the container.
 */
const KILL_FAULT_DURATIONS_MS = [200];
/**
 * How long a process stays paused or blocked. The longest duration is enough to make the liveness probe fail.
 */
const PAUSE_DURATIONS_MS = [1_500, 2_500, 3_500, 11_000];

const PROCESS_FAULT_DEFAULTS = {
  requiredCapabilities: [],
  mayExit: true,
  scope: 'one',
  canOverlap: true,
} as const;

/** Faults that send signals to the JVM, to the supervisor, or to all processes of a member. */
export const processFaults: readonly Fault[] = [
  {
    ...PROCESS_FAULT_DEFAULTS,
    name: 'jvm KILL',
    durationsMs: KILL_FAULT_DURATIONS_MS,
    inject: (_, [target]) => signalJvm(target, 'SIGKILL'),
  },
  {
    ...PROCESS_FAULT_DEFAULTS,
    name: 'jvm TERM',
    durationsMs: KILL_FAULT_DURATIONS_MS,
    inject: (_, [target]) => signalJvm(target, 'SIGTERM'),
  },
  {
    ...PROCESS_FAULT_DEFAULTS,
    name: 'jvm STOP',
    durationsMs: PAUSE_DURATIONS_MS,
    inject: (_, [target]) => pauseProcess(target?.jvmPid()),
  },
  {
    ...PROCESS_FAULT_DEFAULTS,
    name: 'supervisor KILL',
    killsSupervisor: true,
    durationsMs: KILL_FAULT_DURATIONS_MS,
    inject: (_, [target]) => signalIfRunning(target?.pid, 'SIGKILL'),
  },
  {
    ...PROCESS_FAULT_DEFAULTS,
    name: 'supervisor TERM',
    durationsMs: KILL_FAULT_DURATIONS_MS,
    inject: (_, [target]) => signalIfRunning(target?.pid, 'SIGTERM'),
  },
  {
    ...PROCESS_FAULT_DEFAULTS,
    name: 'supervisor STOP',
    durationsMs: PAUSE_DURATIONS_MS,
    inject: (_, [target]) => pauseProcess(target?.pid),
  },
  {
    ...PROCESS_FAULT_DEFAULTS,
    name: 'stderr not read',
    durationsMs: PAUSE_DURATIONS_MS,
    inject: (_, [target]) => target?.stopReading() ?? nothingToUndo,
  },
  {
    ...PROCESS_FAULT_DEFAULTS,
    name: 'member KILL',
    killsSupervisor: true,
    durationsMs: KILL_FAULT_DURATIONS_MS,
    inject: (_, targets) => killAllProcesses(targets),
  },
  {
    ...PROCESS_FAULT_DEFAULTS,
    name: 'all members KILL',
    scope: 'all',
    canOverlap: false,
    killsSupervisor: true,
    durationsMs: KILL_FAULT_DURATIONS_MS,
    inject: (_, targets) => killAllProcesses(targets),
  },
  {
    ...PROCESS_FAULT_DEFAULTS,
    name: 'all members TERM',
    scope: 'all',
    canOverlap: false,
    durationsMs: KILL_FAULT_DURATIONS_MS,
    inject: (_, targets) => {
      for (const { pid } of targets) signalIfRunning(pid, 'SIGTERM');
      return nothingToUndo;
    },
  },
];

/** Sends a signal to the JVM of a member, if it has one. */
export function signalJvm(member: ClusterMember | undefined, signal: NodeJS.Signals): UndoFault {
  return signalIfRunning(member?.jvmPid(), signal);
}

/**
 * Sends a signal if the process still exists. Another fault that is active at the same time may already have
 * killed the process.
 */
function signalIfRunning(pid: number | undefined, signal: NodeJS.Signals): UndoFault {
  if (pid !== undefined) sendSignal(pid, signal);
  return nothingToUndo;
}

function pauseProcess(pid: number | undefined): UndoFault {
  signalIfRunning(pid, 'SIGSTOP');
  return () => {
    signalIfRunning(pid, 'SIGCONT');
  };
}

function killAllProcesses(targets: readonly ClusterMember[]): UndoFault {
  for (const { pid } of targets.flatMap((member) => member.processes())) signalIfRunning(pid, 'SIGKILL');
  return nothingToUndo;
}
