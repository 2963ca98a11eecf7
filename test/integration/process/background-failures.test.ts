import { existsSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { execaSync } from 'execa';
import { describe, expect, it } from 'vitest';
import {
  buildHangingVolumeEnv,
  buildHangingVolumeLibrary,
} from '../../support/local-ensemble/hanging-volume.ts';
import { createTempDirectory } from '../../support/run-program.ts';
import { startContainer } from '../../support/supervised-process.ts';
import { buildMemberEnv, createEnsemble, createVolumeWithData } from './members.ts';

/**
 * Returns environment variables that make the named Node function throw an error in the supervisor process. The
 * function starts to throw only after the JVM has been spawned.
 */
const breakNodeFunction = (name: string) => ({
  BROKEN: name,
  NODE_OPTIONS: `--require ${join(import.meta.dirname, 'break-node-function.cjs')}`,
});

it('when a background task fails, the supervisor logs the failure and keeps ZooKeeper running', async () => {
  const container = startContainer({ mode: 'standalone' }, breakNodeFunction('fs/promises.statfs'));
  await container.waitUntilResponding();
  await container.waitForOutput(
    /WARN .*the background task "disk space check" failed: statfs is broken; ZooKeeper keeps running/,
  );
  await expect.poll(() => container.get('/livez')).toMatchObject({ status: 200 });
  const { exitCode, reason } = await container.stop();
  expect([exitCode, reason]).toEqual([0, expect.stringContaining('SIGTERM')]);
});

it('the supervisor still stops ZooKeeper if its wait for the other members during shutdown throws an exception', async () => {
  const member = {
    ...buildMemberEnv(await createEnsemble()),
    ...createVolumeWithData(),
    ZK_STOP_WAIT: '10m',
  };
  const container = startContainer(
    { mode: 'follower' },
    { ...member, ...breakNodeFunction('AbortSignal.timeout') },
  );
  await container.waitUntilResponding();
  const { exitCode, output } = await container.stop();
  expect([exitCode, output]).toEqual([
    0,
    expect.stringMatching(/stopping without waiting for the other members: timeout is broken/),
  ]);
});

const hasCompiler = execaSync('cc', ['--version'], { reject: false }).exitCode === 0;

describe.skipIf(!hasCompiler)('a volume on which disk I/O hangs', () => {
  /**
   * Creates a volume that simulates a hung disk. After `hang()` is called, I/O blocks on every path in the volume
   * that starts with `prefix`.
   */
  function createHangingVolume(prefix = '', variable = 'ZK_DATA_DIR') {
    const [volume, triggerFile] = [createTempDirectory(), join(createTempDirectory(), 'hangs')];
    const library = buildHangingVolumeLibrary(createTempDirectory());
    if ('problem' in library) throw new Error(library.problem);
    const HANGS_REPORT = createTempDirectory();
    const hanging = buildHangingVolumeEnv(library.path, {
      volume: volume + prefix,
      triggerFile,
    });
    const env = { [variable]: volume, ...hanging, HANGS_REPORT };
    return {
      env,
      volume,
      hang: () => writeFileSync(triggerFile, ''),
      recover: () => rmSync(triggerFile),
      hasBlocked: (pid: number) => existsSync(join(HANGS_REPORT, String(pid))),
    };
  }

  // In some cases, I/O hangs only on certain paths. This happens with a real failed disk, because the kernel can
  // still list directories from its cache.
  it.each([
    ['SIGTERM', 0, ''],
    ['SIGKILL', 137, ''],
    ['SIGTERM', 0, '/version-2/'],
    ['SIGTERM', 0, '/conf'],
    ['SIGTERM', 0, '/zk-entrypoint.'],
  ])(
    'the supervisor still answers probes, and still reports why the server stopped (signal: %s, exit code: %d, hanging paths: <data directory>%s)',
    async (signal, expectedExitCode, prefix) => {
      const { env, hang, hasBlocked } = createHangingVolume(prefix);
      const container = startContainer({ mode: 'standalone' }, env);
      const jvm = await container.waitForJvm();
      // The supervisor lists the snapshots synchronously between spawning the JVM and logging this line.
      await container.waitForOutput(/started the JVM/);
      hang();
      await container.waitForOutput(/ZooKeeper is responding/);
      for (const path of ['/metrics', '/status', '/livez', '/startupz', '/readyz'])
        await expect.poll(() => container.get(path)).toMatchObject({ status: 200 });
      process.kill(signal === 'SIGTERM' ? container.pid : jvm, signal);
      const { exitCode, reason } = await container.waitForExit();
      expect([exitCode, reason]).toEqual([expectedExitCode, expect.stringContaining(signal)]);
      expect(hasBlocked(container.pid)).toBe(true);
    },
  );

  it('a member that is waiting to start still answers its liveness probe and can be stopped', async () => {
    const { env, hang } = createHangingVolume();
    const container = startContainer({}, buildMemberEnv(await createEnsemble(), env));
    await container.waitUntilBlockedOn(/./);
    hang();
    await container.waitForOutput(/waiting for .*, which does not respond/);
    expect(await container.get('/livez')).toMatchObject({ status: 200 });
    expect(await container.stop()).toMatchObject({ exitCode: 0 });
  });

  it.each(['ZK_DATA_DIR', 'ZK_DATA_LOG_DIR', 'ZOO_DATA_DIR'])(
    'if the volume hangs during startup, the supervisor logs its path and still exits on SIGTERM (path set by %s)',
    async (variable) => {
      const { env, hang, volume } = createHangingVolume('', variable);
      hang();
      const container = startContainer({}, env);
      await container.waitForOutput(new RegExp(`${volume}, which does not respond`));
      expect(await container.stop()).toMatchObject({ exitCode: 0 });
    },
  );

  it('the startup continues as soon as the volume responds again', async () => {
    const { env, hang, recover } = createHangingVolume();
    hang();
    const container = startContainer({ mode: 'standalone' }, env);
    await container.waitForOutput(/does not respond/);
    recover();
    await container.waitUntilResponding();
    expect(await container.stop()).toMatchObject({ exitCode: 0 });
  });
});
