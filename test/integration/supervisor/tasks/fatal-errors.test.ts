import { appendFileSync, existsSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it, onTestFinished, vi } from 'vitest';
import type { MemberContext } from '../../../../src/supervisor/context.ts';
import type { Lifecycle } from '../../../../src/supervisor/lifecycle/lifecycle.ts';
import { MemberState } from '../../../../src/supervisor/member-state.ts';
import { readVolumeState } from '../../../../src/supervisor/observation.ts';
import { FatalErrorMonitor } from '../../../../src/supervisor/tasks/fatal-errors.ts';
import { buildTxns, encodeLog, encodeSnapshot, writeVolume } from '../../../support/data-files.ts';
import { createTempDirectory } from '../../../support/run-program.ts';
import { getDataDirectories } from '../../../support/stopped-member.ts';
import { createMember, createObservation } from '../../../unit/supervisor/startup/member.ts';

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

/** Starts a monitor for a member that loads a snapshot of epoch 1 and a log of epoch 3. */
async function startLoadingMonitor(files = {}) {
  const { signal } = new AbortController();
  const confDir = createTempDirectory();
  const directories = getDataDirectories(createTempDirectory());
  writeVolume(directories, {
    'snapshot.100000003': encodeSnapshot(buildTxns(1, 1, 3)),
    'log.300000001': encodeLog(buildTxns(3, 1, 3)),
    ...files,
  });
  const member = await createMember({
    ZK_CONF_DIR: confDir,
    ZK_DATA_DIR: directories.dataDir,
    ZK_DATA_LOG_DIR: directories.dataLogDir,
  });
  const observation = {
    ...createObservation(member, readVolumeState(member)),
    expectedSnapshotZxid: 0x100000003n,
  };
  const signals: string[] = [];
  const jvm = { send: (name: string) => signals.push(name), killGroup: () => signals.push('SIGKILL') };
  const monitor = new FatalErrorMonitor(
    { log: { write() {} }, signal, state: new MemberState(observation) } as unknown as MemberContext,
    { phase: 'starting', jvm } as unknown as Lifecycle,
  );
  monitor.watchErrorLog();
  return { signals, path: join(confDir, 'severe.log') };
}

it.each([
  ['killed if transactions are missing', 0x300000001, 'SIGKILL'],
  ['resumed if the mismatch is harmless', 0x300000002, 'SIGCONT'],
])(
  'after a digest mismatch, the JVM is suspended until the verdict, and %s',
  async (_case, zxid, verdict) => {
    const { signals, path } = await startLoadingMonitor();
    appendFileSync(path, `First digest mismatch on txn: 7,1,${zxid},0,1\n`);
    await expect.poll(() => signals.length).toBeGreaterThan(1);
    expect(signals.slice(0, 2)).toEqual(['SIGSTOP', verdict]);
  },
);

it('a digest mismatch is judged by the snapshot that ZooKeeper can load', async () => {
  const tooLarge = encodeSnapshot(buildTxns(3, 1, 1), { dataBytes: 3_000_000 });
  const { signals, path } = await startLoadingMonitor({ 'snapshot.300000002': tooLarge });
  appendFileSync(path, `First digest mismatch on txn: 7,1,${0x300000001},0,1\n`);
  await expect.poll(() => signals.length).toBeGreaterThan(1);
  expect(signals).toContain('SIGKILL');
});
