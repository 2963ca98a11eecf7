/**
 * Generates histories of one volume, and checks three rules after each step:
 * - A snapshot or log is deleted only when a newer snapshot is intact and flushed, and no remaining snapshot needs it.
 * - A server that starts has every write that it has acknowledged, and none that a leader has discarded.
 * - A volume that lacks nothing is accepted.
 */
import { promises, readlinkSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import * as fc from 'fast-check';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { isLongTestRun } from '../../../support/long.ts';
import { createTempDirectory } from '../../../support/run-program.ts';
import { startRespondingServer } from '../../../support/tcp-servers.ts';
import { ModelServer, Refusal, type ServerKind, type Step, SYNC_STEPS } from './server.ts';

const HISTORIES = isLongTestRun ? 2_000 : 40;

/** Returns a function that runs a history on a new volume, and says how it has ended. */
async function createRunner() {
  const directory = createTempDirectory();
  let server: ModelServer | undefined;
  const listener = await startRespondingServer(() => server?.formatSrvr());
  const handle = await promises.open(directory);
  // The model has to know what the supervisor flushes.
  const sync = vi.spyOn(Object.getPrototypeOf(handle), 'sync').mockImplementation(async function (
    this: unknown,
  ) {
    server?.disk.flush(readlinkSync(`/proc/self/fd/${(this as promises.FileHandle).fd}`));
  });
  await handle.close();
  onTestFinished(async () => {
    sync.mockRestore();
    await listener[Symbol.asyncDispose]();
  });
  let count = 0;
  const run = async (kind: ServerKind, steps: readonly Step[]): Promise<string> => {
    count += 1;
    const volume = join(directory, `${count}`);
    server = await ModelServer.create(kind, volume, listener.port);
    try {
      await server.bootstrap();
      for (const step of steps) await server.apply(step);
      return 'serving';
    } catch (error) {
      if (error instanceof Refusal) return error.message;
      throw error;
    } finally {
      rmSync(volume, { recursive: true });
      sync.mockClear();
      run.purgeCount += server.purgeCount;
    }
  };
  run.purgeCount = 0;
  return run;
}

const often = (weight: number, ...steps: Step[]) => ({ weight, arbitrary: fc.constantFrom(...steps) });

const DISCARDED_WRITES = [true, false].flatMap((leads) =>
  [true, false].flatMap((restarts) =>
    (['the last write', 'the start of its epoch', 'a later write'] as const).flatMap((nextLeaderAt) =>
      [undefined, ...SYNC_STEPS].map(
        (crashesAfter): Step => ({ is: 'discarded write', leads, restarts, nextLeaderAt, crashesAfter }),
      ),
    ),
  ),
);

const anyStep = fc.oneof(
  often(6, { is: 'write' }),
  often(7, { is: 'snapshot' }, { is: 'late snapshot' }),
  often(3, { is: 'poll' }),
  often(3, { is: 'restart' }),
  often(1, { is: 'writeback' }),
  often(2, { is: 'SNAP sync' }),
  often(2, { is: 'election', leads: true }, { is: 'election', leads: false }),
  often(1, { is: 'idle elections' }),
  often(3, ...DISCARDED_WRITES),
  often(4, { is: 'scheduled purge' }),
  often(4, { is: 'verification' }, { is: 'early purge' }),
  often(3, { is: 'kill', during: 'a snapshot' }),
  often(3, { is: 'kill', during: 'a write' }, { is: 'kill', during: 'nothing' }),
  often(2, { is: 'power loss', leaves: 'emptied' }, { is: 'power loss', leaves: 'cut' }),
  {
    weight: 2,
    arbitrary: fc.record({
      is: fc.constant('damaged snapshots'),
      positions: fc.subarray([0, 1, 2, 3], { minLength: 1 }),
      damage: fc.constantFrom('cut', 'flipped bit', 'removed'),
    }),
  },
  { weight: 2, arbitrary: fc.record({ is: fc.constant('removed log'), position: fc.nat(3) }) },
) as fc.Arbitrary<Step>;

const repeat = (count: number, ...steps: Step[]): Step[] => Array.from({ length: count }, () => steps).flat();

/** A purge needs more than three snapshots to delete anything. */
const SEVERAL_SNAPSHOTS = repeat(2, { is: 'snapshot' }, { is: 'late snapshot' }, { is: 'write' });

describe.each<ServerKind['mode']>(['standalone', 'member', 'member with the extension'])('a %s', (mode) => {
  it.each(['', '.gz'] as const)('keeps the rules in any history of snapshot%s files', async (compression) => {
    const run = await createRunner();
    const outcomes = new Set<string>();
    await fc.assert(
      fc.property(fc.array(anyStep, { maxLength: 20, size: 'max' }), async (steps) => {
        outcomes.add(await run({ mode, compression }, [...SEVERAL_SNAPSHOTS, ...steps]));
      }),
      { numRuns: HISTORIES },
    );
    expect(outcomes).toContain('serving');
    expect(outcomes.size).toBeGreaterThan(1);
    expect(run.purgeCount).toBeGreaterThan(HISTORIES / 3);
  });

  it.each<[string, Step[]]>([
    [
      'four quick restarts and a power loss',
      [...repeat(4, { is: 'snapshot' }, { is: 'restart' }), { is: 'power loss', leaves: 'emptied' }],
    ],
    [
      'a purge and a power loss',
      [...SEVERAL_SNAPSHOTS, { is: 'scheduled purge' }, { is: 'power loss', leaves: 'emptied' }],
    ],
    [
      'a purge behind two corrupt snapshots, and the loss of the newest',
      [
        ...SEVERAL_SNAPSHOTS,
        { is: 'restart' },
        { is: 'damaged snapshots', positions: [1, 2], damage: 'flipped bit' },
        { is: 'scheduled purge' },
        { is: 'damaged snapshots', positions: [0], damage: 'flipped bit' },
      ],
    ],
    ['three kills during snapshots', repeat(3, { is: 'kill', during: 'a snapshot' })],
    [
      'a flipped bit in each of the three newest snapshots',
      [
        ...repeat(3, { is: 'snapshot' }),
        { is: 'damaged snapshots', positions: [0, 1, 2], damage: 'flipped bit' },
      ],
    ],
    [
      'two damaged snapshots, and a crash while the next start rewrites the newest',
      [
        ...repeat(3, { is: 'snapshot' }),
        { is: 'damaged snapshots', positions: [1, 2], damage: 'cut' },
        { is: 'damaged snapshots', positions: [0], damage: 'cut' },
      ],
    ],
    [
      'a kill during a write, and another during a snapshot',
      [{ is: 'kill', during: 'a write' }, { is: 'kill', during: 'a snapshot' }, { is: 'restart' }],
    ],
  ])('still serves after %s', async (_history, steps) => {
    const run = await createRunner();
    expect(await run({ mode, compression: '.gz' }, steps)).toBe('serving');
  });
});

it('a member with the extension serves after a crash at any step of a sync that discards a write', async () => {
  const run = await createRunner();
  const later: Step[] = [{ is: 'restart' }, { is: 'snapshot' }, { is: 'scheduled purge' }, { is: 'restart' }];
  for (const step of DISCARDED_WRITES) {
    const steps = [step, ...later];
    const outcome = await run({ mode: 'member with the extension', compression: '' }, steps).catch(String);
    expect(outcome, JSON.stringify(step)).toBe('serving');
  }
});

it('a snapshot with a discarded write does not justify a purge', async () => {
  const run = await createRunner();
  const steps: Step[] = [
    ...SEVERAL_SNAPSHOTS,
    {
      is: 'discarded write',
      leads: true,
      restarts: false,
      nextLeaderAt: 'a later write',
      crashesAfter: undefined,
    },
    { is: 'scheduled purge' },
  ];
  expect([await run({ mode: 'member', compression: '' }, steps), run.purgeCount]).toEqual(['serving', 1]);
});
