import { describe, expect, it } from 'vitest';
import { formatServerLines } from '../../../../src/config/ensemble/dynamic-config.ts';
import type { Ensemble, Member } from '../../../../src/config/ensemble/member.ts';
import {
  createMembershipWaitFinding,
  getEnsembleForStartMode,
} from '../../../../src/quorum/reconfig/decide-start-mode.ts';
import {
  createRemainingMemberFilter,
  decideJoinAfterScaling,
  getStatefulSetName,
  type ScaleCommandStatus,
} from '../../../../src/quorum/reconfig/scaling.ts';
import { createPeer } from '../peer.ts';
import { createConfiguration } from './model.ts';

function member(id: number, host: string, role: Member['role'] = 'participant'): Member {
  return { id, host, serverPort: 2888, electionPort: 3888, role };
}

const self = member(4, 'zk-3.zk');
const desired: Ensemble = { myid: 4, self, name: 'zk-3', members: [member(1, 'zk-0.zk'), self] };

describe('the server list at startup with dynamic membership', () => {
  it('a joining member starts with the current members of the ensemble in its server list, and lists itself as an observer', () => {
    const mode = { kind: 'join', configuration: createConfiguration([1, 2], 5n) } as const;
    const ensemble = getEnsembleForStartMode(mode, desired);
    expect(ensemble).toMatchObject({ targetRole: 'participant', self: { role: 'observer' } });
    expect(formatServerLines(ensemble)).toEqual([
      'server.1=zk-1:2888:3888:participant',
      'server.2=zk-2:2888:3888:participant',
      'server.4=zk-3.zk:2888:3888:observer',
    ]);
  });

  it('the server list of a new ensemble contains the members from the settings and omits their client ports', () => {
    expect(formatServerLines(desired)).toEqual([
      'server.1=zk-0.zk:2888:3888:participant',
      'server.4=zk-3.zk:2888:3888:participant',
    ]);
  });
});

describe('a running pod that has not joined the ensemble yet', () => {
  const [first, local] = [member(1, 'zk-0.zk'), member(4, 'zk-3.zk')];
  const decideJoin = (scales: readonly ScaleCommandStatus[], self = local) =>
    decideJoinAfterScaling({
      self,
      members: [first, member(2, 'zk-1.zk')],
      ordinalsStart: 0,
      uptimeMs: 5_000,
      scales: scales.map((scale) => ({ member: first, scale })),
    });

  it('the pod may join the ensemble unless the StatefulSet was scaled down to exclude it after its container started', () => {
    expect(decideJoin([])).toBe('yes');
    expect(decideJoin([{ replicas: 3, endedMsAgo: 6_000 }])).toBe('yes');
    expect(decideJoin([{ replicas: 3, endedMsAgo: 4_000 }])).toBe('no');
    expect(decideJoin([{ replicas: 4, endedMsAgo: 4_000 }])).toBe('yes');
  });

  it('the pod joins according to the most recent "scale" command, and waits while such a command is still running', () => {
    const [smaller, larger] = [
      { replicas: 3, endedMsAgo: 4_000 },
      { replicas: 5, endedMsAgo: 1_000 },
    ];
    expect(decideJoin([smaller, larger])).toBe('yes');
    expect(decideJoin([{ replicas: 3, endedMsAgo: null }, larger])).toBe('later');
  });

  it('a scale-down of another StatefulSet does not stop the pod from joining', () => {
    expect(decideJoin([{ replicas: 1, endedMsAgo: 0 }], member(104, 'zko-3.zk', 'observer'))).toBe('yes');
  });
});

describe('the members that remain after a scale-down', () => {
  const members = [
    member(1, 'zk-0.zk'),
    member(2, 'zk-1.zk'),
    member(3, 'zk-2.zk'),
    member(101, 'zko-0.zk', 'observer'),
    member(9, 'elsewhere.example'),
  ];
  const remainingIds = (replicas: number, local: Member, ordinalsStart = 0) =>
    members
      .map(({ id }) => id)
      .filter(createRemainingMemberFilter({ replicas }, { self: local, ordinalsStart, members }));

  it('a scale-down keeps the pods with the lowest ordinals, and does not remove members outside the scaled StatefulSet', () => {
    expect(remainingIds(2, member(1, 'zk-0.zk'))).toEqual([1, 2, 101, 9]);
    expect(remainingIds(1, member(101, 'zko-0.zk'))).toEqual([1, 2, 3, 101, 9]);
    expect(remainingIds(1, member(1, 'zk-0.zk'), 1)).toEqual([1, 2, 101, 9]);
  });

  it('a scale-down keeps the voters with the lowest ids if it is run on a host that is not named like a StatefulSet pod', () => {
    expect(remainingIds(2, member(9, 'elsewhere.example'))).toEqual([1, 2, 101]);
    expect(getStatefulSetName(member(9, '10.0.0.7'))).toBeUndefined();
    expect(getStatefulSetName(member(9, 'a-b-10.x'))).toBe('a-b');
  });
});

it('if a new member cannot join because its peers use a static server list, it advises deleting the other pods one at a time', () => {
  expect(createMembershipWaitFinding('static-list', []).remedy).toContain(
    'delete the other pods one at a time',
  );
});

it('if a single server from another image keeps the new members waiting, they advise replacing its pod', () => {
  const getRemedy = (mode?: string) =>
    createMembershipWaitFinding('peer-unreachable', [createPeer(1, undefined, { mode })]).remedy;
  expect(getRemedy('standalone')).toMatch(/^zk-0 still runs as a single server.*deleting its pod/);
  expect(getRemedy()).toContain('start all initial members');
});
