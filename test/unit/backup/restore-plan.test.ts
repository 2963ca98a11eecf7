import { describe, expect, it } from 'vitest';
import { describeRestore } from '../../../src/backup/describe-plan.ts';
import { verifyArchive } from '../../../src/backup/io/verify.ts';
import {
  checkParticipants,
  isPlanForMember,
  planRestore,
  type RestorePlanInput,
} from '../../../src/backup/restore-plan.ts';
import {
  decodePlan,
  decodeReport,
  encodeStepData,
  type MemberReport,
  type QuarantineReport,
} from '../../../src/backup/restore-protocol.ts';
import { chooseRestoreEpoch } from '../../../src/backup/restore-requirements.ts';
import { decideUndo, explainStaleCopy } from '../../../src/backup/undo-plan.ts';
import { buildArchive, toManifestPoint } from '../../support/archives.ts';
import { buildTxns, encodeSnapshot, START_MS } from '../../support/data-files.ts';
import { GIB, memberOf, reportOf, THREE_VOTERS } from './reports.ts';

const HOUR_MS = 3_600_000;

function quarantine(name: string, epoch: number, hasServed = true, more: object = {}): QuarantineReport {
  return { name, epoch, hasServed, hasStateFile: true, ...more };
}

const point = toManifestPoint(buildTxns(1, 1, 1)[0]);
const archive = await verifyArchive([
  buildArchive({ 'snapshot.100000001': encodeSnapshot(buildTxns(1, 1, 1)) }, { first: point, last: point }),
]);
const plan = (reports: MemberReport[], nowMs = START_MS) =>
  planRestore({ archive, reports, without: [], of: undefined, atMs: undefined, source: undefined, nowMs });

function describePlan(reports: MemberReport[], overrides: Partial<RestorePlanInput> = {}) {
  const input = {
    archive,
    reports,
    without: [],
    of: undefined,
    atMs: undefined,
    source: undefined,
    nowMs: START_MS,
  };
  return describeRestore(planRestore({ ...input, ...overrides }), archive, 'T', reports);
}

describe('the description of a restore', () => {
  const reports = [1, 2, 3].map((id) => reportOf(id));

  it('says which writes are lost', () => {
    expect(describePlan(reports).lines).toContain(`  Lost:      every write after ${point.time}`);
    expect(describePlan(reports, { atMs: 0 }).loss).toBe('every write after 1970-01-01T00:00:00.000Z');
  });

  it('offers --undo only if that would bring other data back', () => {
    expect(describePlan(reports).offers).toContain('undo');
    expect(describePlan(reports, { isRecovery: true }).offers).not.toContain('undo');
    const { lines, outcome } = describePlan(
      reports.map((report) => ({ ...report, hasData: false, epoch: 0 })),
    );
    expect(lines.join() + outcome).not.toContain('quarantine');
  });
});

describe('passing reports and plans between pods', () => {
  const reports = [1, 2, 3].map((id) => reportOf(id));
  const [report] = reports as [MemberReport];

  it.each<[string, Partial<MemberReport>, boolean]>([
    ['the member that reported', {}, true],
    ['the pod of the same name in another cluster', { fingerprint: 'other' }, false],
    ['a clone in another namespace', { ensemble: { name: 'zk', domain: 'other' } }, false],
    ['a member that takes no part', { id: 4 }, false],
  ])('a plan is only for the pods that reported (%s)', (_, member, isAccepted) => {
    expect(isPlanForMember(decodePlan(encodeStepData(plan(reports).plan)), { ...report, ...member })).toBe(
      isAccepted,
    );
  });

  it('a report with keys of a later version is accepted', () => {
    expect(decodeReport(encodeStepData({ ...report, later: true } as MemberReport))).toEqual(report);
  });

  it.each([
    ['"epoch"', encodeStepData({ ...report, epoch: '7' } as unknown as MemberReport)],
    ['"quarantines.0.name"', encodeStepData({ ...report, quarantines: [quarantine('../version-2', 1)] })],
    ['truncated', encodeStepData(report).slice(0, -9)],
    ['another version', Buffer.from(JSON.stringify({ protocol: 1, value: report })).toString('base64url')],
  ])('an invalid report is refused (%s)', (message, token) => {
    expect(() => decodeReport(token)).toThrow(message);
  });
});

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
  const { epoch } = first;
  const record = { id: archive.id, epoch, hasServed: false, isConfirmed: false };
  const served = (id: number, isConfirmed = false) =>
    reportOf(id, { epoch: epoch + 1, restore: { ...record, hasServed: true, isConfirmed } });

  it('an interrupted restore is resumed only on the members that do not have the restored data yet', () => {
    const reports = [reportOf(1, { epoch, restore: record }), reportOf(2), reportOf(3)];
    expect(plan(reports, START_MS + 99 * HOUR_MS)).toMatchObject({
      plan: { epoch },
      pending: ['zk-1', 'zk-2'],
      hasServed: false,
    });
  });

  it('the plan says so if the data of a resumed restore has already served', () => {
    expect(plan([served(1), served(2), served(3)])).toMatchObject({ pending: [], hasServed: true });
  });

  it.each([
    [
      'used another backup',
      [reportOf(1, { epoch, restore: { ...record, id: 'other' } }), reportOf(2), reportOf(3)],
    ],
    ['was confirmed by one member', [served(1), served(2, true), served(3)]],
    [
      'was canceled',
      [reportOf(1, { quarantines: [quarantine('a', epoch, false)] }), reportOf(2), reportOf(3)],
    ],
  ])('a restore starts over in a new epoch if the previous one %s', (_, reports) => {
    expect(plan(reports).pending).toHaveLength(3);
    expect(plan(reports).plan.epoch).toBeGreaterThan(epoch + 1);
  });
});

it('a restore picks a new epoch above all known epochs, but keeps zxids below 2^53 where possible', () => {
  for (const known of [0, 7, 500_000, 2 ** 21 - 5, 29_970_000])
    for (const year of ['1970', '2026', '2500']) {
      const epoch = chooseRestoreEpoch(known, Date.parse(year));
      expect([epoch > known, epoch < 2 ** 21]).toEqual([true, known < 2 ** 21]);
    }
});

describe('undoing a restore', () => {
  const [A, B] = [1_000, 2_000];
  const old = quarantine('old', 7);
  const mark = { zxid: '0x700000001', basis: 'digest', detail: 'another digest' } as const;
  const recordOf = (epoch: number, more: object = {}) => ({
    id: 'archive',
    epoch,
    hasServed: false,
    isConfirmed: false,
    previous: 'old',
    ...more,
  });
  const switched = (id: number, quarantines = [old], more: object = {}) =>
    reportOf(id, { epoch: A, restore: recordOf(A, more), quarantines });
  const serving = (id: number, epoch: number, ...quarantines: QuarantineReport[]) =>
    reportOf(id, {
      epoch: epoch + 1,
      restore: recordOf(epoch, { hasServed: true, isConfirmed: true }),
      quarantines,
    });
  const empty = (id: number) => reportOf(id, { epoch: 0, hasData: false });
  const restores = (source: string) => ({ kind: 'restore', source });
  const cancels = (epoch: number, ...pods: string[]) => ({ kind: 'cancel', epoch, pods });
  const refuses = (text: string) => ({ kind: 'refuse', problem: expect.stringContaining(text) });

  it.each<[string, MemberReport[], object]>([
    [
      'the copy with the highest zxid wins',
      [
        serving(1, A, { ...old, zxid: '700000009' }),
        serving(2, A, { ...old, zxid: '70000000a' }),
        serving(3, A, { ...old, problem: 'corrupt' }),
      ],
      restores('zk-1/old'),
    ],
    [
      'a marked copy loses a tie',
      [serving(1, A, { ...old, mark }), serving(2, A, old), serving(3, A, old)],
      restores('zk-1/old'),
    ],
    [
      'a marked copy loses even if it is newer',
      [serving(1, A, { ...old, mark, zxid: '70000000a' }), serving(2, A, { ...old, zxid: '700000009' })],
      restores('zk-1/old'),
    ],
    ['only marked copies are left', [serving(1, A, { ...old, mark })], refuses('known to be wrong')],
    [
      'one copy lacks committed writes of another',
      [
        serving(1, A, { ...old, timeline: { committed: '700000009', epochs: [] } }),
        serving(2, A, {
          ...old,
          epoch: 8,
          timeline: { epochs: [{ epoch: 8, id: 'x', parent: '700000005' }] },
        }),
      ],
      refuses('different paths'),
    ],
    [
      'the copies of two histories are not compared',
      ['a', 'b'].map((id, index) =>
        serving(index + 1, A, { ...old, history: { id, origin: 'empty', since: '2026-01-01' } }),
      ),
      refuses('--source=zk-1/old'),
    ],
    [
      'there is no fallback to an older epoch',
      [serving(1, A, old), serving(2, A, quarantine('old', 8, true, { problem: 'corrupt' }))],
      refuses('corrupt'),
    ],
    [
      'data that never served is skipped',
      [serving(1, B, { ...old, zxid: '2' }, quarantine('a', A, false)), serving(2, B, { ...old, zxid: '1' })],
      restores('zk-0/old'),
    ],
    [
      'a copy of the restored data from restore --join is skipped',
      [serving(1, A, old, quarantine('joined', A + 1))],
      restores('zk-0/old'),
    ],
    [
      'a member that is slow to join does not make a served restore look unserved',
      [switched(1), serving(2, A, { ...old, zxid: '1' }), serving(3, A, old)],
      restores('zk-1/old'),
    ],
    ['a minority has switched', [switched(1), reportOf(2), reportOf(3)], cancels(A, 'zk-0')],
    ['a majority has switched', [switched(1), switched(2), reportOf(3)], cancels(A, 'zk-0', 'zk-1')],
    ['an empty member has switched', [switched(1, []), reportOf(2), reportOf(3)], cancels(A, 'zk-0')],
    [
      'a repeated undo does not reach the restore before a canceled one',
      [serving(1, A, old, quarantine('b', B, false)), serving(2, A, old), serving(3, A, old)],
      cancels(B),
    ],
    [
      'an interrupted undo is resumed',
      [switched(1, [old], { source: 'zk-2/old' }), reportOf(2), reportOf(3, { quarantines: [old] })],
      restores('zk-2/old'),
    ],
    [
      'the source of an undo that has served was deleted',
      [1, 2, 3].map((id) => switched(id, [], { source: 'zk-2/old', hasServed: true })),
      refuses('nothing to complete'),
    ],
    ['only one member ever had data', [switched(1), switched(2, []), empty(3)], restores('zk-0/old')],
    [
      'an earlier version has switched a minority',
      [switched(1, [old], { previous: undefined }), reportOf(2), reportOf(3)],
      refuses('run the interrupted kubectl zk restore again'),
    ],
    [
      'a manual restore is incomplete',
      [switched(1, [old], { id: undefined }), reportOf(2), reportOf(3)],
      refuses('restore --join'),
    ],
    ['there was no restore', [reportOf(1), reportOf(2), reportOf(3)], refuses('nothing to undo')],
  ])('--undo returns to the data that served last (case: %s)', (_, reports, decision) => {
    expect(decideUndo(reports)).toEqual(decision);
  });

  const copy = (zxid: string, more: object = {}) => ({ ...old, zxid, ...more });
  const inHistory = (id: string) => ({ history: { id, origin: 'empty', since: '2026-01-01' } });

  it.each<[string, QuarantineReport[][], string | undefined]>([
    ['every voter has a copy', [[copy('9')], [copy('9')], [copy('8')]], undefined],
    ['two of three voters have one', [[copy('9')], [copy('8')], []], undefined],
    [
      'a copy is from an earlier epoch',
      [[copy('9', inHistory('a'))], [copy('1', { epoch: 6, ...inHistory('a') })], []],
      undefined,
    ],
    ['there was only one voter then', [[copy('9', { voters: [1] })], [], []], undefined],
    ['the other copies were deleted', [[copy('9')], [], []], 'only 1 of 3 voters'],
    [
      'the other copies are corrupt',
      [[copy('9')], [{ ...old, problem: 'corrupt' }], []],
      'only 1 of 3 voters',
    ],
    [
      'the other copy is from an earlier restore',
      [[copy('9', inHistory('a'))], [copy('1', inHistory('b'))], []],
      'only 1 of 3',
    ],
    [
      'there were five voters then',
      [[copy('9', { voters: [1, 2, 3, 4, 5] })], [copy('9')], []],
      'only 2 of 5',
    ],
    ['the other copy is on an observer', [[copy('9')], [], [], [copy('9')]], 'only 1 of 3 voters'],
    ['--source names an older copy', [[copy('8')], [copy('9')], [copy('8')]], 'zk-1/old is a newer copy'],
  ])(
    'an undo announces that it may lose acknowledged writes, unless enough copies exist (%s)',
    (_, copies, reason) => {
      const reports = copies.map((quarantines, index) => serving(index + 1, A, ...quarantines));
      expect(explainStaleCopy(reports, 'zk-0/old')).toEqual(reason && expect.stringContaining(reason));
      const { lines, outcome } = describePlan(reports, { source: 'zk-0/old' });
      for (const text of [lines.join(), outcome])
        expect(text.includes('acknowledged writes')).toBe(reason !== undefined);
    },
  );

  it('--source chooses a quarantine, but never one that has not served', () => {
    const reports = [serving(1, A, old, quarantine('b', B, false))];
    expect(decideUndo(reports, 'zk-0/old')).toEqual(restores('zk-0/old'));
    expect(decideUndo(reports, 'zk-0/b')).toEqual(refuses('there are: zk-0/old'));
  });
});
