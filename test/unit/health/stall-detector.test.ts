import { describe, expect, it } from 'vitest';
import { StallDetector } from '../../../src/health/stall-detector.ts';
import type { SrvrResult } from '../../../src/zookeeper/four-letter/responses.ts';

/** The state of a server at one check. By default, it has logged and committed all of its `writes`. */
interface Server {
  readonly mode?: string;
  readonly writes?: number;
  readonly logged?: number;
  readonly committed?: number;
  readonly outstanding?: number;
  /** Proposals and log entries that were lost in earlier terms of this JVM. */
  readonly lost?: number;
  /** How far `srst` or dropped samples have left the totals of the log apart. */
  readonly offset?: number;
  readonly isInFsync?: boolean;
  readonly reconfigs?: number;
  readonly cause?: 'no-quorum' | 'no-answer';
  readonly pendingChecks?: Readonly<Record<string, number>>;
}

function runChecks(count: number, getServer: (check: number) => Server) {
  const detector = new StallDetector({ dataDir: '/data', dataLogDir: '/log' });
  let mntrCount = 0;
  const reports = Array.from({ length: count }, (_, check) => {
    const { mode = 'leader', writes = 0, lost = 0, reconfigs = 0, cause, ...server } = getServer(check);
    const { logged = writes, committed = writes, outstanding = 0, pendingChecks = {} } = server;
    const srvr: SrvrResult = cause
      ? { serving: false, cause, message: '' }
      : { serving: true, mode, outstanding, zxid: `0x${(2 ** 32 + committed).toString(16)}` };
    detector.observe({
      pendingChecks: new Map(Object.entries(pendingChecks)),
      logVersion: `${logged}`,
      srvr,
    });
    const counters = {
      cnt_election_time: lost === 0 ? 1 : 2,
      sync_processor_request_queued: writes + lost + (server.offset ?? 0),
      cnt_sync_processor_queue_time_ms: logged,
      cnt_sync_processor_batch_size: logged,
      cnt_sync_processor_queue_flush_time_ms: logged - Number(server.isInFsync ?? 0),
      proposal_count: writes + lost,
      commit_count: committed - reconfigs,
    };
    if (detector.needsMntr) {
      mntrCount += 1;
      detector.observeMntr(
        new Map(Object.entries(counters).map(([key, value]) => [`zk_${key}`, `${value}`])),
      );
    }
    return { report: detector.report, givesWay: detector.isBypassedLeader };
  });
  return {
    reports,
    last: reports.at(-1)?.report,
    mntrCount,
    givesWay: reports.some(({ givesWay }) => givesWay),
  };
}

const STALLED_LOG = { volumes: [{ name: 'log', path: '/log', hasLog: true }] };

describe('a stall is reported', () => {
  it.each<[string, (check: number) => Server, object]>([
    ['an idle volume hangs', (check) => ({ pendingChecks: { '/log': check } }), STALLED_LOG],
    [
      'only the snapshot volume hangs',
      (check) => ({ writes: check, pendingChecks: { '/data': check } }),
      { volumes: [{ name: 'data', hasLog: false }] },
    ],
    ["only the server's fsync hangs", (check) => ({ writes: 9 + check, logged: 9 }), STALLED_LOG],
    [
      'a single fsync hangs',
      () => ({ mode: 'standalone', writes: 9, isInFsync: true, outstanding: 1 }),
      STALLED_LOG,
    ],
    ["a leader's fsync holds up a commit", () => ({ writes: 9, committed: 8, isInFsync: true }), STALLED_LOG],
    [
      'one write reaches the page cache of a hung volume',
      (check) => ({ writes: Number(check > 5), pendingChecks: { '/log': check } }),
      STALLED_LOG,
    ],
    ['the fsync hangs in a later term', (check) => ({ writes: 9 + check, logged: 9, lost: 3 }), STALLED_LOG],
    [
      'a follower with a backlog was dropped',
      (check) => ({
        mode: 'follower',
        writes: 20 + check,
        logged: 9,
        ...(check > 2 && { cause: 'no-quorum' }),
      }),
      STALLED_LOG,
    ],
    [
      'one proposal does not commit',
      () => ({ writes: 10, committed: 9 }),
      { volumes: [], commitSeconds: 14 },
    ],
    [
      'proposals do not commit in a later term',
      (check) => ({ writes: 9 + check, committed: 9, lost: 3 }),
      { commitSeconds: 12 },
    ],
    ["a follower's clients wait", () => ({ mode: 'follower', outstanding: 2 }), { waitingSeconds: 14 }],
  ])('if %s', (_name, getServer, expected) => {
    expect(runChecks(7, getServer).last).toMatchObject(expected);
  });

  it("without a quorum only until the supervisor's own writes complete", () => {
    const lose = (check: number, pendingChecks = {}): Server => ({
      mode: 'follower',
      writes: 20 + check,
      logged: 9,
      ...(check > 2 && { cause: 'no-quorum', pendingChecks }),
    });
    expect(runChecks(40, (check) => lose(check, { '/log': check })).last).toMatchObject(STALLED_LOG);
    expect(runChecks(8, lose).last).toBeUndefined();
    expect(runChecks(25, (check) => lose(check, { '/log': check < 20 ? check : 0 })).last).toBeUndefined();
  });

  it('only until the server makes progress again', () => {
    const { reports } = runChecks(9, (check) =>
      check < 8 ? { writes: 20, logged: 9, committed: 9 } : { writes: 20 },
    );
    expect(reports.slice(-2).map(({ report }) => report !== undefined)).toEqual([true, false]);
  });
});

it.each<[string, (check: number) => Server]>([
  ['an idle server', () => ({ writes: 5 })],
  ['an idle leader after a reconfig', () => ({ writes: 5, reconfigs: 1 })],
  ['an idle leader that lost proposals in an earlier term', () => ({ writes: 5, lost: 3 })],
  [
    'a disk that needs 8 s for each fsync',
    (check) => {
      const logged = check - (check % 4);
      return { writes: check + 1, logged, committed: logged, pendingChecks: { '/log': check % 5 } };
    },
  ],
  [
    'a JVM that is paused with a backlog',
    (check) => ({ writes: 20, logged: 9, committed: 9, ...(check > 1 && { cause: 'no-answer' }) }),
  ],
  ['a slow disk with forceSync=no', (check) => ({ writes: check, pendingChecks: { '/log': check } })],
  ['an idle leader after srst', () => ({ writes: 5, offset: 2 })],
  ['an idle single server after srst', () => ({ mode: 'standalone', writes: 5, offset: 2 })],
  ['an idle follower after srst', () => ({ mode: 'follower', writes: 5, offset: 2 })],
  [
    'a quorum that is lost after one sample during an fsync',
    (check) => ({ writes: 9, committed: 8, isInFsync: true, ...(check > 0 && { cause: 'no-quorum' }) }),
  ],
  ['a long sync', () => ({ cause: 'no-quorum' })],
  ['a follower that serves reads', (check) => ({ mode: 'follower', outstanding: 1 + (check % 3) })],
])('no stall is reported for %s', (_name, getServer) => {
  expect(runChecks(40, getServer).reports.filter(({ report }) => report !== undefined)).toEqual([]);
});

it.each<[string, (check: number) => Server]>([
  ['idle', () => ({ writes: 5 })],
  ['busy', (check) => ({ writes: 1_000 * check })],
])('mntr is sent only at the first check while the server is %s', (_name, getServer) => {
  expect(runChecks(40, getServer).mntrCount).toBe(1);
});

it.each<[string, (check: number) => Server, boolean]>([
  ['the others commit without it', (check) => ({ writes: check, logged: 0 }), true],
  ['nothing is written', (check) => ({ pendingChecks: { '/log': check } }), false],
  ['nothing commits', (check) => ({ writes: check, logged: 0, committed: 0 }), false],
  [
    'the others recover just before it',
    (check) => ({ writes: check, logged: 0, committed: check > 37 ? check : 0 }),
    false,
  ],
  ['it still logs', (check) => ({ writes: check, pendingChecks: { '/data': check } }), false],
])('whether a stalled leader gives way if %s', (_name, getServer, expected) => {
  expect(runChecks(40, getServer).givesWay).toBe(expected);
});
