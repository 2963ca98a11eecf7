import { appendFileSync, existsSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it, onTestFinished, vi } from 'vitest';
import type { MemberContext } from '../../../../src/supervisor/context.ts';
import type { Lifecycle } from '../../../../src/supervisor/lifecycle/lifecycle.ts';
import { FatalErrorMonitor } from '../../../../src/supervisor/tasks/fatal-errors.ts';
import { createTempDirectory } from '../../../support/run-program.ts';

/**
 * Starts a FatalErrorMonitor for a fake member that is syncing from the leader. The returned `events` array records
 * each line that the monitor logs and each time it kills the JVM.
 */
function startMonitor(confDir = createTempDirectory()) {
  const path = join(confDir, 'severe.log');
  if (existsSync(confDir))
    writeFileSync(path, '\nSevere unrecoverable error, from thread : SyncThread:1\nFile too large');
  const events: string[] = [];
  const log = { write: (_level: string, line: string) => events.push(line) };
  const lifecycle = { phase: 'serving', jvm: { killGroup: () => events.push('killed') } };
  const dataDir = createTempDirectory();
  const config = { settings: { confDir, dataDir, membership: 'static' }, ensemble: { members: [1, 2, 3] } };
  const context = {
    log,
    signal: new AbortController().signal,
    state: { isResyncing: true, member: { config } },
  };
  new FatalErrorMonitor(
    context as unknown as MemberContext,
    lifecycle as unknown as Lifecycle,
  ).watchErrorLog();
  const isOnHold = () => existsSync(join(dataDir, 'zk-entrypoint.hold'));
  return { events, isOnHold, path, appendError: (text: string) => appendFileSync(path, text) };
}

it('the supervisor kills the JVM exactly once when ZooKeeper logs a fatal error in the thread that writes the transaction log', async () => {
  const { events, appendError } = startMonitor();
  appendError(
    'Severe unrecoverable error, from thread : FollowerRequestProcessor:1\nNo space left on device\n',
  );
  appendError('Severe unrecoverable error, from thread : SyncThread:2\n');
  appendError('more\n');
  await expect.poll(() => events.length).toBe(2);
  appendError('and more\n');
  await new Promise(setImmediate);
  expect(events).toEqual(['killed', expect.stringContaining('SyncThread:2')]);
});

const formatFailedSync = (exception: string) =>
  `Exception when following the leader\n${exception}\n\tat org.example.Jute.read(Jute.java:1)\n\tat org.example.Learner.syncWithLeader(L.java:2)\n`;
const FATAL_ERROR = 'from thread : SyncThread:1\njava.io.IOException: No space left on device\n';

it.each([
  ['once', 0, false],
  ['again and again', 5, true],
])('a sync that fails %s puts the member on hold only if it repeats', async (_, repeats, expected) => {
  const { events, isOnHold, appendError } = startMonitor();
  // Every reading of the clock is 20 s later than the one before.
  let nowMs = 0;
  const clock = vi.spyOn(performance, 'now').mockImplementation(() => (nowMs += 20_000));
  onTestFinished(() => clock.mockRestore());
  const failure = formatFailedSync('java.io.IOException: Unreasonable length = 3000088');
  appendError(failure + FATAL_ERROR);
  await expect.poll(() => events).toContain('killed');
  appendError(failure.repeat(repeats));
  await expect.poll(isOnHold).toBe(expected);
});

it('the error log stays small, and a fatal error is still noticed after it was shortened', async () => {
  const { events, path, appendError } = startMonitor();
  for (let round = 0; round < 3; round += 1) {
    appendError(formatFailedSync('java.net.SocketException: Connection reset').repeat(2_000));
    await expect.poll(() => statSync(path).size).toBeLessThan(40_000);
  }
  appendError(FATAL_ERROR);
  await expect.poll(() => events).toContain('killed');
});

it('if the supervisor cannot watch ZooKeeper’s error log, it only logs a warning', () => {
  expect(startMonitor(join(createTempDirectory(), 'missing')).events).toEqual([
    expect.stringMatching(/\/missing\/severe.log .*will not be detected$/),
  ]);
});
