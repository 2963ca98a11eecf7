import { existsSync, readdirSync, readlinkSync, statSync, symlinkSync } from 'node:fs';
import { hostname } from 'node:os';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { createTempDirectory } from '../../support/run-program.ts';
import {
  type Container,
  createPathWithout,
  FAKE_JVM_STARTED,
  type FakeJvmOptions,
  isRunning,
  listTestProcesses,
  readProcessCommandLine,
  startContainer,
  waitUntilExited,
} from '../../support/supervised-process.ts';
import { createEmptyVolume } from './members.ts';

const LOCK_FILE = 'zk-entrypoint.lock';
/** Matches the part of the "volume is in use" message that names the host on which the lock is held. */
const LOCK_HOLDER = new RegExp(`on ${hostname()} at`);

/** Starts a server, and returns it with a function that starts another server on the same volume. */
async function startFirstServer(
  jvm: FakeJvmOptions | string = {},
  variables: Readonly<Record<string, string>> = {},
) {
  const first = startContainer(jvm, variables);
  const pid = await first.waitForJvm();
  const { ZK_DATA_DIR = '', ZK_DATA_LOG_DIR = '' } = first.variables;
  const startSecond = (overrides = {}) => startContainer({}, { ZK_DATA_DIR, ZK_DATA_LOG_DIR, ...overrides });
  return { first, jvm: pid, startSecond };
}

/** Lists the files on a server's volume with their modification times. */
const listModificationTimes = ({ directory }: Container) =>
  ['data', 'datalog'].flatMap((name) =>
    readdirSync(join(directory, name), { recursive: true, encoding: 'utf8' })
      .toSorted()
      .map((path) => `${path} ${statSync(join(directory, name, path)).mtimeMs}`),
  );

describe('a second server on a volume that is in use', () => {
  it('the second server waits without writing to the volume, and starts after the first server has stopped', async () => {
    const { first, startSecond } = await startFirstServer();
    const before = listModificationTimes(first);
    const second = startSecond();
    await second.waitUntilBlockedOn(LOCK_HOLDER);
    expect([(await second.get('/livez')).status, (await second.get('/startupz')).status]).toEqual([200, 200]);
    expect([(await second.get('/readyz')).status, (await second.get('/ruok')).status]).toEqual([503, 503]);
    expect(JSON.parse((await second.get('/status')).body).member).toBeNull();
    // Read-only commands work on the locked volume and do not modify it.
    expect((await first.run('check')).stdout).not.toContain('ZK-VOLUME-03');
    expect((await first.run('render')).exitCode).toBe(0);
    expect(listModificationTimes(first)).toEqual(before);
    expect(await first.stop()).toMatchObject({ exitCode: 0 });
    await second.waitForJvm();
  });

  it('the second server gives up with exit code 78 if the first keeps running, even if it reaches the data directory through a symbolic link', async () => {
    const { first, jvm, startSecond } = await startFirstServer();
    const link = join(createTempDirectory(), 'link');
    symlinkSync(join(first.directory, 'data'), link);
    const shared = { ZK_DATA_DIR: link, ZK_DATA_LOG_DIR: createEmptyVolume().ZK_DATA_LOG_DIR };
    const shortTimeouts = { ZK_STOP_TIMEOUT: '0s', ZK_STOP_WAIT: '0' };
    const { exitCode, reason, output } = await startSecond({ ...shared, ...shortTimeouts }).waitForExit();
    expect([exitCode, reason]).toEqual([78, expect.stringContaining('ZK-VOLUME-031')]);
    expect(output).not.toMatch(FAKE_JVM_STARTED);
    expect(isRunning(jvm)).toBe(true);
  });

  it('if both servers start at the same time, one runs and the other waits until the running server has stopped', async () => {
    const { ZK_DATA_DIR, ZK_DATA_LOG_DIR } = createEmptyVolume();
    const both = [1, 2].map(() => startContainer({}, { ZK_DATA_DIR, ZK_DATA_LOG_DIR }));
    const first = await Promise.race(both.map((container) => container.waitForJvm().then(() => container)));
    const [second] = both.filter((container) => container !== first);
    // The expected message does not include the lock holder, because the first server may not have written its name
    // to the lock file yet.
    await second?.waitUntilBlockedOn(/is used by another server/);
    expect(second?.output()).not.toMatch(FAKE_JVM_STARTED);
    await first.stop();
    await second?.waitForJvm();
  });

  it('if the flock program is not installed, the volume cannot be locked, so both servers start and log that locking is unavailable', async () => {
    const withoutFlock = { PATH: createPathWithout('flock') };
    const { first, startSecond } = await startFirstServer({}, withoutFlock);
    const second = startSecond(withoutFlock);
    await second.waitForJvm();
    for (const { output } of [first, second]) expect(output()).toContain('note ZK-VOLUME-032');
  });
});

/**
 * Returns the file descriptors that a process has open on lock files under the directory. The list is empty if the
 * process has exited.
 */
const listLockDescriptors = (pid: number, directory: string) =>
  (existsSync(`/proc/${pid}/fd`) ? readdirSync(`/proc/${pid}/fd`) : []).filter((descriptor) => {
    const path = readLinkOrEmpty(`/proc/${pid}/fd/${descriptor}`);
    return path.startsWith(`${directory}/`) && path.endsWith(`/${LOCK_FILE}`);
  });

function readLinkOrEmpty(path: string): string {
  try {
    return readlinkSync(path);
  } catch {
    return '';
  }
}

describe('the lock that prevents two servers from using one volume', () => {
  it('only the supervisor and its JVM have the lock files open', async () => {
    const { first, jvm } = await startFirstServer({ grandchild: true });
    await first.waitForOutput(/stubborn \d+/);
    const holders = listTestProcesses(first.directory).filter(
      (pid) => listLockDescriptors(pid, first.directory).length === 2,
    );
    expect(holders.toSorted()).toEqual([first.pid, jvm].toSorted());
  });

  it('a JVM that outlives its supervisor keeps the lock until it exits', async () => {
    // The setpriv program is what makes the JVM die with its supervisor. It is removed from PATH so that the JVM
    // survives.
    const { first, jvm, startSecond } = await startFirstServer({}, { PATH: createPathWithout('setpriv') });
    process.kill(first.pid, 'SIGKILL');
    await waitUntilExited(first.pid);
    const next = startSecond();
    await next.waitUntilBlockedOn(new RegExp(`process ${first.pid}\\b`));
    process.kill(jvm, 'SIGKILL');
    await next.waitForJvm();
  });

  it('the lock is released when the supervisor is killed or exits, even if a child process of the JVM is still running', async () => {
    const killed = await startFirstServer();
    await killed.first.stop('SIGKILL');
    await killed.startSecond().waitForJvm();
    // The fake JVM exits only after its child has left the process group, which the supervisor kills.
    const { first, startSecond } = await startFirstServer(`
      setsid sleep 600 >/dev/null 2>&1 &
      until [ "$(cat /proc/$!/comm)" = sleep ]; do sleep 0.01; done
      echo "ready $$"`);
    await first.waitForExit();
    const survivors = listTestProcesses(first.directory).filter((pid) =>
      readProcessCommandLine(pid).startsWith('sleep 600'),
    );
    expect(survivors.map((pid) => listLockDescriptors(pid, first.directory).length)).toEqual([2]);
    await startSecond().waitForJvm();
  });

  it.skipIf(process.getuid?.() !== 0)(
    'the lock files belong to ZK_USER, and both that user and root can acquire the lock',
    async () => {
      const user = { ZK_USER: '12345:12345' };
      const { first, startSecond } = await startFirstServer({}, user);
      for (const directory of ['data', 'datalog'])
        expect(statSync(join(first.directory, directory, LOCK_FILE))).toMatchObject({
          uid: 12_345,
          gid: 12_345,
        });
      await first.stop();
      const { ZK_DATA_DIR = '', ZK_DATA_LOG_DIR = '' } = first.variables;
      const asUser = startContainer({}, { ZK_DATA_DIR, ZK_DATA_LOG_DIR, ZK_USER: '12345' }, { uid: 12_345 });
      await asUser.waitForJvm();
      const asRoot = startSecond(user);
      await asRoot.waitForOutput(LOCK_HOLDER);
      await asUser.stop();
      await asRoot.waitForJvm();
    },
  );
});
