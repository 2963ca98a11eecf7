import { describe, expect, it } from 'vitest';
import { deriveEnsembleName } from '../../../src/config/ensemble/ensemble-name.ts';
import type { Ensemble, Member } from '../../../src/config/ensemble/member.ts';
import { resolveConfig } from '../../../src/config/resolve.ts';
import {
  findLastServedVoters,
  findRemovedVoters,
  formatStateFile,
  parseStateFile,
  type StateFileData,
  type VolumeHistory,
} from '../../../src/storage/state-file.ts';
import { createFakeMachine } from '../../support/fake-machine.ts';

const record: StateFileData = {
  format: 1,
  ensemble: { name: 'zk', domain: null },
  id: 1,
  role: 'observer',
  members: [1, 2, 3],
  begun: { voters: [1, 2, 3, 4, 5], epoch: 7 },
  firstStart: '2026-01-02T03:04:05.678Z',
  lastCleanStop: null,
  zookeeper: '3.9.6',
  dataLogDir: '/var/lib/zookeeper/datalog',
  consents: [{ kind: 'shrink', token: '1f0c9a3e', at: '2026-01-02T03:04:05.678Z' }],
};

describe('the state file that zk-entrypoint keeps on the data volume', () => {
  it('the content of the state file is unchanged after it is formatted and parsed again', () => {
    expect(parseStateFile(formatStateFile(record))).toEqual({ kind: 'valid', stateData: record });
  });

  it.each(Object.keys(record).filter((field) => field !== 'format'))(
    'a state file is reported as unreadable if one of its fields is invalid (field: %s)',
    (field) => {
      const invalidValues: unknown[] = [
        undefined,
        256,
        -1,
        1.5,
        true,
        {},
        [null],
        field === 'lastCleanStop' ? 0 : null,
        { voters: [1], epoch: '7' },
        { voters: [256], epoch: 7 },
        { epoch: 7 },
      ].filter((value) => field !== 'begun' || value !== undefined);
      for (const value of invalidValues) {
        expect(parseStateFile(JSON.stringify({ ...record, [field]: value }))).toEqual({
          kind: 'unreadable',
          problem: `the state file has no valid "${field}"`,
        });
      }
    },
  );

  it('a state file from an earlier version can still be read, although it does not record the voters at the last startup', () => {
    const { begun, ...older } = record;
    expect(begun).toBeDefined();
    expect(parseStateFile(JSON.stringify(older))).toEqual({ kind: 'valid', stateData: older });
  });

  it.each<[unknown, string]>([
    [0, 'unreadable'],
    ['1', 'unreadable'],
    [1.5, 'unreadable'],
    [1, 'valid'],
    [2, 'unreadable'],
    [1_000, 'unreadable'],
  ])('a state file can be read only if its format number is 1 (format: %j; expected: %s)', (format, kind) => {
    expect(parseStateFile(JSON.stringify({ ...record, format })).kind).toBe(kind);
  });
});

/**
 * Builds the content of a state file. `members` are the voters with which the member last served clients. `voters` and
 * `epoch` are the values that were recorded at its last startup.
 */
const stateFileWith = (members: number[], voters?: number[], epoch = 0) => {
  const begun: StateFileData['begun'] = voters && { voters, epoch };
  return { members, ...(begun && { begun }) } as unknown as StateFileData;
};

it.each<[string, StateFileData | undefined, VolumeHistory['data'], number, number[], number[]]>([
  [
    'the recorded ones after the member has served',
    stateFileWith([1, 2, 3], [1, 2], 4),
    'served',
    4,
    [1, 2, 3, 4, 5],
    [1, 2, 3],
  ],
  ['none if the member has never served', stateFileWith([], [1]), 'created', 0, [1, 2, 3], []],
  ['none if there is no data', stateFileWith([], [1]), 'empty', 0, [1, 2, 3], []],
  // In the next case, a standalone server served clients but stopped before it could record that in the state file.
  // It now restarts as one of three members.
  ['those of the last startup if none were recorded', stateFileWith([], [1]), 'served', 0, [1, 2, 3], [1]],
  // In the next case, the ensemble grew from one voter to three. The member joined the new quorum, but stopped before
  // it could record the new voters in the state file.
  [
    'those of the last startup if a quorum has formed since',
    stateFileWith([1], [1, 2, 3], 4),
    'served',
    5,
    [1],
    [1, 2, 3],
  ],
  [
    'the recorded ones if the data is older than the last startup',
    stateFileWith([1, 2, 3], [1, 2, 3, 4, 5], 4),
    'served',
    2,
    [1, 2, 3],
    [1, 2, 3],
  ],
  ['all current voters if the state file lists none', stateFileWith([]), 'served', 1, [1, 2, 3], [1, 2, 3]],
  ['all current voters if there is no state file', undefined, 'served', 1, [1, 2, 3], [1, 2, 3]],
])(
  'the voter list of the last quorum that a member belonged to is derived from its state file and data (case: the voters are %s)',
  (_, stateFile, data, epoch, voters, expected) => {
    expect(findLastServedVoters(stateFile, { data, epoch }, voters)).toEqual(expected);
  },
);

const PODS = ['zk-0.zk', 'zk-1.zk', 'zk-2.zk'];
const HOSTS = { 3: 'c', 4: 'd', 5: 'e' };
const FIVE_VOTERS = [1, 2, 3, 4, 5];

type PreviousState = Partial<Pick<StateFileData, 'begun' | 'members'>> | undefined;

describe('finding the host names of voters that were removed from the server list', () => {
  function expectRemovedVoters(
    names: readonly string[],
    previous: PreviousState,
    expected: readonly string[],
  ) {
    const members = names.map((host, index) => ({ id: index + 1, host, role: 'participant' }) as Member);
    const record = previous && ({ members: [], ...previous } as unknown as StateFileData);
    const removed = findRemovedVoters(record, { self: members[0] as Member, members });
    expect(removed.map(({ id, host }) => `${id}=${host}`)).toEqual(expected);
  }

  it('the host names are read from the state file if it records them', () =>
    expectRemovedVoters(['a', 'b', 'c'], begun(HOSTS), ['4=d', '5=e']));

  it('the host names are inferred from the names of the remaining pods if the state file records no host names', () =>
    expectRemovedVoters(PODS, begun(), ['4=zk-3.zk', '5=zk-4.zk']));

  it('the host names are inferred from the names of the remaining pods if the state file has an older format', () =>
    expectRemovedVoters(PODS, { members: FIVE_VOTERS }, ['4=zk-3.zk', '5=zk-4.zk']));

  it('the host names can be inferred even if the names of the remaining pods have no domain', () =>
    expectRemovedVoters(['zk-0', 'zk-1', 'zk-2'], begun(), ['4=zk-3', '5=zk-4']));

  it('the host names can be inferred even if the pod ordinals do not start at 0', () =>
    expectRemovedVoters(['zk-7.x', 'zk-8.x', 'zk-9.x'], begun(), ['4=zk-10.x', '5=zk-11.x']));

  it('no host names are inferred if the names of the remaining members are not numbered', () =>
    expectRemovedVoters(['a', 'b', 'c'], begun(), []));

  it('no host names are inferred if the remaining members do not all follow one naming pattern', () =>
    expectRemovedVoters(['zk-0', 'zk-1', 'zq-2'], begun(), []));

  it('no host names are inferred if the remaining members are listed by IP address', () =>
    expectRemovedVoters(['10.0.0.1', '10.0.0.2', '10.0.0.3'], begun(), []));

  it('no removed voters are found if there is no state file', () => expectRemovedVoters(PODS, undefined, []));

  it('no removed voters are found if the state file lists only the current voters', () =>
    expectRemovedVoters(PODS, { members: [1, 2, 3] }, []));
});

function begun(hosts?: Readonly<Record<string, string>>): PreviousState {
  return { begun: { voters: FIVE_VOTERS, epoch: 1, ...(hosts && { hosts }) } };
}

async function resolveEnsembleName(podName: string, variables: Readonly<Record<string, string>> = {}) {
  const machine = createFakeMachine({
    release: '3.9.6',
    variables: { ZK_REPLICAS: '3', ZK_DOMAIN: 'zk.default.svc', POD_NAME: podName, ...variables },
  });
  const { config, settings } = await resolveConfig(machine, { versionAssumption: { kind: 'nothing' } });
  return deriveEnsembleName(settings, config?.ensemble as Ensemble);
}

describe('the name of the ensemble', () => {
  it('an ensemble is named after its StatefulSet', async () => {
    expect(await resolveEnsembleName('zk-1')).toEqual({ name: 'zk', domain: 'zk.default.svc' });
  });

  it('an observer in a separate StatefulSet takes the ensemble name from the StatefulSet of the voters', async () => {
    expect(await resolveEnsembleName('zko-1', { ZK_OBSERVER_OF: 'zk' })).toEqual({
      name: 'zk',
      domain: 'zk.default.svc',
    });
    expect(await resolveEnsembleName('zko-1', { ZK_OBSERVER_OF: 'zk.other.svc' })).toEqual({
      name: 'zk',
      domain: 'other.svc',
    });
  });
});
