import type { ContainerExit } from '../kubelet/container-exit.ts';
import type { Violation } from './violation.ts';

/** The exit code of a startup that was refused by a configuration or safety check (docs/errors.md). */
export const EXIT_REFUSED = 78;

/** The record of an injected fault. Timestamps are milliseconds since the Unix epoch. */
export interface InjectedFault {
  readonly kind: string;
  readonly members: readonly string[];
  /** Whether the containers of the affected members are allowed to exit. */
  readonly mayExit: boolean;
  /** Whether the fault sends SIGKILL to a supervisor, which then cannot write a termination message. */
  readonly killsSupervisor: boolean;
  readonly mayDamageVolume?: boolean;
  /** The time at which the fault was injected. */
  readonly fromMs: number;
  /** The time at which the fault was undone. */
  healedMs: number;
  /**
   * How long all members took to become ready after the last overlapping fault was undone. It is undefined if
   * they did not become ready in time.
   */
  readyMs: number | undefined;
  /** The time at which the test stopped waiting for the members to recover from the fault. */
  toMs: number;
}

/** Checks that each container exit was caused by a fault, has a termination message, and leaked no process. */
export function checkExits(exits: readonly ContainerExit[], faults: readonly InjectedFault[]): Violation[] {
  return exits.flatMap((exit) => {
    const activeFaults = faults.filter(
      ({ members, fromMs, toMs }) =>
        members.includes(exit.member) &&
        fromMs <= exit.atMs &&
        exit.atMs <= toMs + EXIT_ATTRIBUTION_WINDOW_MS,
    );
    return [
      ...checkExitWasCaused(exit, activeFaults),
      ...checkExitIsExcusable(exit, faults),
      ...checkTerminationMessage(exit, activeFaults),
      ...checkContainerProcesses(exit),
    ];
  });
}

/**
 * Reports each container that refused to start (exit code 78). This check is for runs that perform only
 * normal operations, which must never be refused.
 */
export function checkNoRefusals(exits: readonly ContainerExit[]): Violation[] {
  const refusedStartups = exits.filter(({ exitCode }) => exitCode === EXIT_REFUSED);
  return refusedStartups.map((exit) => ({
    guarantee: 'refused',
    text: `${describeContainer(exit)}: ${exit.reason.trim()}`,
  }));
}

/**
 * A container exit is still attributed to a fault for this long after the fault's `toMs`. The margin is
 * needed because an exit is recorded only when the last process of the container is gone.
 */
const EXIT_ATTRIBUTION_WINDOW_MS = 1_500;

function describeContainer({ member, startNumber }: ContainerExit): string {
  return `${member}, start ${startNumber}`;
}

function checkExitWasCaused(exit: ContainerExit, activeFaults: readonly InjectedFault[]): Violation[] {
  if (exit.stopReason === 'deleted' || activeFaults.some(({ mayExit }) => mayExit)) return [];
  const exitCause = exit.stopReason ?? (exit.reason || `exit code ${exit.exitCode ?? exit.signal}`);
  const faultNames = activeFaults.map(({ kind }) => kind).join(', ') || 'a time when it had no fault';
  return [
    {
      guarantee: 'unexpected restart',
      text: `${describeContainer(exit)} exited during ${faultNames}: ${exitCause}`,
    },
  ];
}

/** No fault excuses an exhausted heap, and only damage to its volume excuses a member that cannot load it. */
function checkExitIsExcusable(exit: ContainerExit, faults: readonly InjectedFault[]): Violation[] {
  const { member, reason } = exit;
  const text = `${describeContainer(exit)} exited: ${reason.trim()}`;
  if (reason.includes('java.lang.OutOfMemoryError'))
    return [{ guarantee: 'unexpected restart', text: `${text} (run the seed with --plain to compare)` }];
  const mayBeDamaged = faults.some(
    ({ mayDamageVolume, members }) => mayDamageVolume && members.includes(member),
  );
  const isUnloadable =
    reason.includes('Failed to fetch acls') || (reason.includes('cannot load the data') && !mayBeDamaged);
  return isUnloadable ? [{ guarantee: 'unexpected restart', text }] : [];
}

function checkTerminationMessage(exit: ContainerExit, activeFaults: readonly InjectedFault[]): Violation[] {
  const wasKilled =
    exit.signal === 'SIGKILL' &&
    (exit.killedByKubelet || activeFaults.some(({ killsSupervisor }) => killsSupervisor));
  // If a pod is deleted before zk-entrypoint has installed its signal handler, SIGTERM kills it without a
  // termination message. That is harmless, because ZooKeeper has not been started yet.
  const wasDeletedBeforeStartup = exit.signal === 'SIGTERM' && exit.stopReason === 'deleted';
  if (wasKilled || wasDeletedBeforeStartup || exit.reason.trim() !== '') return [];
  return [
    {
      guarantee: 'missing termination message',
      text: `${describeContainer(exit)} exited with ${exit.exitCode ?? exit.signal} and wrote no termination message`,
    },
  ];
}

function checkContainerProcesses(exit: ContainerExit): Violation[] {
  const violations: Violation[] = [];
  if (exit.leakedProcesses.length > 0) {
    violations.push({
      guarantee: 'resource leak',
      text: `${describeContainer(exit)} leaked the processes ${exit.leakedProcesses.join(', ')}`,
    });
  }
  if (exit.jvmCount > 1 + exit.holdCount) {
    violations.push({
      guarantee: 'restart in place',
      text: `${describeContainer(exit)} started ${exit.jvmCount} JVMs in one container`,
    });
  }
  return violations;
}
