import { appendFileSync, existsSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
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
  return { events, isOnHold, appendError: (text: string) => appendFileSync(path, text) };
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

/**
 * Appends a failed sync with the leader to ZooKeeper's error log, and returns whether the monitor then paused the
 * member (put it on hold).
 */
async function isOnHoldAfterFailedSync(exception: string): Promise<boolean> {
  const { events, isOnHold, appendError } = startMonitor();
  const stackTrace =
    '\tat org.example.Jute.read(Jute.java:1)\n\tat org.example.Learner.syncWithLeader(L.java:2)\n';
  appendError(`Exception when following the leader\n${exception}\n${stackTrace}`);
  appendError('from thread : SyncThread:1\njava.io.IOException: No space left on device\n');
  await expect.poll(() => events).toContain('killed');
  return isOnHold();
}

it('the supervisor pauses a member whose sync with the leader fails with the error "Unreasonable length"', async () => {
  expect(await isOnHoldAfterFailedSync('java.io.IOException: Unreasonable length = 3000088')).toBe(true);
});

it.each([
  'java.io.EOFException',
  'java.net.SocketException: Connection reset',
  'java.lang.NullPointerException: Cannot read field "hdr" because "pif" is null',
])(
  'the supervisor does not pause a member whose sync with the leader fails with a temporary error (error: "%s")',
  async (exception) => {
    expect(await isOnHoldAfterFailedSync(exception)).toBe(false);
  },
);

it('if the supervisor cannot watch ZooKeeper’s error log, it only logs a warning', () => {
  expect(startMonitor(join(createTempDirectory(), 'missing')).events).toEqual([
    expect.stringMatching(/\/missing\/severe.log .*will not be detected$/),
  ]);
});
