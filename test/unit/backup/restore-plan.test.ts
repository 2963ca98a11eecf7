import { describe, expect, it } from 'vitest';
import { verifyArchive } from '../../../src/backup/io/verify.ts';
import {
  checkParticipants,
  chooseUndoSource,
  type MemberReport,
  planRestore,
} from '../../../src/backup/restore-plan.ts';
import { chooseRestoreEpoch } from '../../../src/backup/restore-requirements.ts';
import type { Member } from '../../../src/config/ensemble/member.ts';
import { buildArchive, toManifestPoint } from '../../support/archives.ts';
import { buildTxns, encodeSnapshot, START_MS } from '../../support/data-files.ts';

const GIB = 2 ** 30;
const HOUR_MS = 3_600_000;
const memberOf = (id: number, role: Member['role'] = 'participant'): Member => ({
  id,
  host: `zk-${id - 1}.zk`,
  serverPort: 2888,
  electionPort: 3888,
  role,
});
const THREE_VOTERS = [1, 2, 3].map((id) => memberOf(id));

function reportOf(id: number, overrides: Partial<MemberReport> = {}): MemberReport {
  return {
    pod: `zk-${id - 1}`,
    id,
    ensemble: { name: 'zk', domain: 'zk' },
    members: THREE_VOTERS,
    zookeeper: '3.9.6',
    heapBytes: GIB,
    maxRecordBytes: 2_000_000,
    hasExtendedTypes: false,
    dataVolume: { freeBytes: GIB, sizeBytes: GIB },
    snapshotBytes: 0,
    hasData: true,
    epoch: 7,
    isOnHold: false,
    hasHealthPort: true,
    ...overrides,
  };
}

const point = toManifestPoint(buildTxns(1, 1, 1)[0]);
const archive = await verifyArchive([
  buildArchive({ 'snapshot.100000001': encodeSnapshot(buildTxns(1, 1, 1)) }, { first: point, last: point }),
]);
const plan = (reports: MemberReport[], nowMs = START_MS) =>
  planRestore({ archive, reports, without: [], of: undefined, atMs: undefined, source: undefined, nowMs });

describe('checking which members take part in a restore', () => {
  const withObserver = {
    members: [...THREE_VOTERS, memberOf(101, 'observer')],
    configuration: { version: '2', servers: [] },
  };

  it.each<[string, MemberReport[], string[], string]>([
    ['all three present', [reportOf(1), reportOf(2), reportOf(3)], [], '^$'],
    ['one missing', [reportOf(1), reportOf(2)], [], 'add --without zk-2'],
    ['one excluded', [reportOf(1), reportOf(2)], ['zk-2'], '^$'],
    ['a majority excluded', [reportOf(1)], ['zk-1', 'zk-2'], 'not a quorum'],
    [
      'a missing observer that one member knows',
      [reportOf(1), reportOf(2, withObserver), reportOf(3)],
      [],
      'add --without zk-100',
    ],
    [
      'an incomplete rollout',
      [reportOf(1), reportOf(2), reportOf(3, { members: [...THREE_VOTERS, memberOf(4)] })],
      [],
      'rollout',
    ],
    [
      'a pod of another ensemble',
      [reportOf(1), reportOf(2), reportOf(3, { ensemble: { name: 'other', domain: null } })],
      [],
      'one ensemble',
    ],
  ])(
    'a restore needs a quorum of one ensemble, and every absent member must be excluded with --without (case: %s)',
    (_, reports, without, problem) => {
      expect(checkParticipants(reports, without).join()).toMatch(new RegExp(problem));
    },
  );
});

describe('planning a restore', () => {
  it.each<[Partial<MemberReport>, string]>([
    [{ zookeeper: '3.8.0' }, 'zk-2 runs ZooKeeper 3.8.0'],
    [{ dataVolume: { freeBytes: 1_000_000, sizeBytes: GIB } }, 'data volume of zk-2'],
    [{ logVolume: { freeBytes: 1_000_000, sizeBytes: GIB } }, 'transaction log volume of zk-2'],
    [{ snapshotBytes: GIB }, 'data volume of zk-2'],
    [{ heapBytes: 100 }, 'heap of zk-2'],
  ])(
    "the plan reports a problem if a member's ZooKeeper is too old, or its disk or heap is too small for the backup (case: %j)",
    (overrides, problem) => {
      expect(plan([reportOf(1), reportOf(2), reportOf(3, overrides)]).problems).toEqual([
        expect.stringContaining(problem),
      ]);
    },
  );

  const first = plan([reportOf(1), reportOf(2), reportOf(3)]).plan;
  const switched = (epoch: number) => [reportOf(1, { epoch, unfinished: first }), reportOf(2), reportOf(3)];

  it('an interrupted restore is resumed only on the members that do not have the restored data yet', () => {
    expect(plan(switched(first.epoch), START_MS + 99 * HOUR_MS)).toMatchObject({
      plan: { epoch: first.epoch },
      pending: ['zk-1', 'zk-2'],
    });
  });

  it('an unfinished restore starts over, instead of resuming, if it used another backup or the ensemble has since been serving for hours', () => {
    const otherData = [
      reportOf(1, { epoch: first.epoch, unfinished: { ...first, id: 'other' } }),
      reportOf(2),
      reportOf(3),
    ];
    for (const planned of [plan(switched(first.epoch + 1), START_MS + 2 * HOUR_MS), plan(otherData)]) {
      expect(planned.pending).toHaveLength(3);
      expect(planned.plan.epoch).toBeGreaterThan(first.epoch + 1);
    }
  });
});

it('a restore picks a new epoch above all known epochs, but keeps zxids below 2^53 where possible', () => {
  for (const known of [0, 7, 500_000, 2 ** 21 - 5, 29_970_000])
    for (const year of ['1970', '2026', '2500']) {
      const epoch = chooseRestoreEpoch(known, Date.parse(year));
      expect([epoch > known, epoch < 2 ** 21]).toEqual([true, known < 2 ** 21]);
    }
});

it('undoing a restore uses the newest copy of the replaced data, and does not fall back to an older epoch if that copy is corrupt', () => {
  const choose = (...quarantines: object[]) =>
    chooseUndoSource(
      quarantines.map((overrides, index) =>
        reportOf(index + 1, { quarantine: { name: 'q', epoch: 2, ...overrides } }),
      ),
      START_MS,
    );
  expect(choose({ zxid: '200000009' }, { zxid: '20000000a' }, { problem: 'corrupt' })).toEqual({
    source: 'zk-1/q',
  });
  expect(choose({ zxid: '200000009' }, { epoch: 3, problem: 'corrupt' })).toEqual({
    problem: expect.stringContaining('corrupt'),
  });
});
