import { describe, expect, it } from 'vitest';
import { checkExits, type InjectedFault } from '../../torture/checker/check-exits.ts';
import type { ContainerExit } from '../../torture/kubelet/container-exit.ts';

const exit: ContainerExit = {
  member: 'zk-1',
  startNumber: 3,
  atMs: 2_000,
  uptimeMs: 1_000,
  exitCode: 137,
  signal: null,
  reason: 'ZooKeeper was killed by SIGKILL',
  stopReason: undefined,
  killedByKubelet: false,
  leakedProcesses: [],
  jvmCount: 1,
  holdCount: 0,
};
const fault: InjectedFault = {
  kind: 'jvm KILL',
  members: ['zk-1'],
  mayExit: true,
  killsSupervisor: false,
  fromMs: 1_500,
  healedMs: 1_700,
  readyMs: 2_000,
  toMs: 4_000,
};

const listViolations = (exitOverrides: Partial<ContainerExit>, faultOverrides: Partial<InjectedFault>) =>
  checkExits([{ ...exit, ...exitOverrides }], [{ ...fault, ...faultOverrides }]).map(
    ({ guarantee }) => guarantee,
  );

describe('how the fault-injection test judges container exits', () => {
  it.each<[string, Partial<ContainerExit>, Partial<InjectedFault>]>([
    ['of a member during a fault that was injected into it', {}, {}],
    ['on a damaged volume', { reason: 'ZooKeeper cannot load the data' }, { mayDamageVolume: true }],
    ['with advice about -XX:OnOutOfMemoryError', { reason: 'look for -XX:OnOutOfMemoryError' }, {}],
    ['caused by a rolling update', { stopReason: 'deleted' }, { members: ['zk-2'] }],
    [
      'without a message after SIGKILL to the supervisor',
      { signal: 'SIGKILL', reason: '' },
      { killsSupervisor: true },
    ],
    [
      'by SIGTERM before the signal handler was installed',
      { signal: 'SIGTERM', reason: '', stopReason: 'deleted' },
      {},
    ],
    ['by SIGKILL after the grace period', { signal: 'SIGKILL', reason: '', killedByKubelet: true }, {}],
  ])(
    'a container exit that the test caused on purpose is accepted (case: an exit %s)',
    (_, exitOverrides, faultOverrides) => expect(listViolations(exitOverrides, faultOverrides)).toEqual([]),
  );

  it.each<[string, Partial<ContainerExit>, Partial<InjectedFault>, string[]]>([
    ['with an exhausted heap', { reason: 'java.lang.OutOfMemoryError' }, {}, ['unexpected restart']],
    ['on an undamaged volume', { reason: 'ZooKeeper cannot load the data' }, {}, ['unexpected restart']],
    ['long after the injected fault', { atMs: 9_000 }, {}, ['unexpected restart']],
    ['before the injected fault', { atMs: 1_000 }, {}, ['unexpected restart']],
    ['during a fault of another member', {}, { members: ['zk-2'] }, ['unexpected restart']],
    ['during a network partition', {}, { mayExit: false }, ['unexpected restart']],
    [
      'caused by a liveness failure that no fault explains',
      { stopReason: '/livez failed 3 times' },
      { mayExit: false },
      ['unexpected restart'],
    ],
    ['without a termination message', { reason: ' ' }, {}, ['missing termination message']],
    [
      'by a SIGKILL that the test did not send',
      { signal: 'SIGKILL', reason: '' },
      {},
      ['missing termination message'],
    ],
    [
      'by a SIGTERM that the kubelet did not send',
      { signal: 'SIGTERM', reason: '' },
      {},
      ['missing termination message'],
    ],
    ['that leaks a process', { leakedProcesses: ['java (7)'] }, {}, ['resource leak']],
    ['of a container that started a second JVM after a hold', { jvmCount: 2, holdCount: 1 }, {}, []],
    ['of a container that started a second JVM', { jvmCount: 2 }, {}, ['restart in place']],
  ])(
    'an unexpected or unclean container exit is reported as a failure (case: an exit %s)',
    (_, exitOverrides, faultOverrides, expected) =>
      expect(listViolations(exitOverrides, faultOverrides)).toEqual(expected),
  );
});
