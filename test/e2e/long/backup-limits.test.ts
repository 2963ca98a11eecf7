import { execFileSync } from 'node:child_process';
import { existsSync, mkdirSync, readFileSync, rmSync, statfsSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { createLocalEnsemble } from '../../support/local-ensemble/ensemble.ts';
import { createKubectlZk } from '../../support/local-ensemble/kubectl.ts';
import type { Launcher } from '../../support/local-ensemble/launch.ts';
import type { LocalMember } from '../../support/local-ensemble/member.ts';
import { read, write } from '../../support/local-ensemble/member-actions.ts';
import { runMemberCommand } from '../../support/member-commands.ts';
import {
  createEntrypointLaunch,
  getTestJavaHome,
  getTestZooKeeperHome,
  restartMemberAndWait,
  startMembers,
  waitForServingMembers,
} from '../../support/real-members.ts';

const MIB = 1_048_576;
const VALUE = 'x'.repeat(500_000);

// This test mounts a small tmpfs as the data volume, which requires root.
it.runIf(process.getuid?.() === 0)(
  'a restore is refused if the volume is too small, and changes nothing if the volume fills up while the archive is being unpacked',
  async () => {
    const volumeOf = ({ directory }: { readonly directory: string }) => join(directory, 'volume');
    const launch: Launcher = (spec) =>
      createEntrypointLaunch({
        ZK_DATA_DIR: join(volumeOf(spec), 'data'),
        ZK_DATA_LOG_DIR: join(volumeOf(spec), 'datalog'),
        // Turn off the file that reserves emergency disk space. It would use up some of the free space that this test
        // sets precisely.
        ZK_DISK_RESERVE: '0',
      })(spec);
    const ensemble = await createLocalEnsemble({ size: 1, launch });
    const [member] = ensemble.members;
    const volume = volumeOf(member);
    mkdirSync(volume);
    execFileSync('mount', ['-t', 'tmpfs', '-o', 'size=256m', 'tmpfs', volume]);
    onTestFinished(async () => {
      execFileSync('umount', ['-l', volume]);
      await ensemble.close();
    });
    const filler = join(volume, 'filler');
    const leaveFree = (bytes: number) => {
      rmSync(filler, { force: true });
      const { bavail, bsize } = statfsSync(volume);
      writeFileSync(filler, Buffer.alloc(bavail * bsize - bytes));
    };
    member.start();
    await waitForServingMembers(member);
    for (let index = 0; index < 40; index += 1) await write(member, `/large-${index}`, VALUE);
    // The restart writes a snapshot, from which the restore estimates the size of the next one.
    await restartMemberAndWait(member);
    const archive = join(ensemble.directory, 'zk.tar');
    await runMemberCommand(member, 'backup', '--to', archive);
    await write(member, '/after', 'backup');
    const kubectlZk = createKubectlZk(ensemble, launch);
    const jvm = member.jvmPid();

    // Leave enough free space for the archive itself, but less than the whole restore needs.
    leaveFree(statSync(archive).size + 5 * MIB);
    const refused = await kubectlZk(['restore', archive]);
    expect(refused).toEqual({
      exitCode: 78,
      output: expect.stringMatching(/the restore needs.*nothing was changed/s),
    });
    const neededMib = Number(/the restore needs ([\d.]+) MiB/.exec(refused.output)?.[1]);

    // Simulate another program that fills the volume while the archive is being unpacked.
    rmSync(filler);
    const exec = join(ensemble.directory, 'exec-zk-0');
    const script = readFileSync(exec, 'utf8');
    writeFileSync(`${exec}.real`, script, { mode: 0o755 });
    const fillMidway = `{ head -c 5M; cat /dev/zero > ${filler}; cat; } | ${exec}.real "$@"`;
    writeFileSync(
      exec,
      `#!/bin/sh\nif [ "$2" = stage ]; then ${fillMidway}; else exec ${exec}.real "$@"; fi\n`,
    );
    expect(await kubectlZk(['restore', archive])).toEqual({
      exitCode: 73,
      output: expect.stringMatching(/full file system.*nothing was changed/s),
    });
    expect(existsSync(join(volume, 'data/zk-entrypoint.restore'))).toBe(false);
    expect([member.jvmPid(), await read(member, '/after')]).toEqual([jvm, 'backup']);
    writeFileSync(exec, script);

    // Free as much space as the earlier error message asked for. That must be enough to restore, write and restart.
    leaveFree(Math.ceil(neededMib + 1) * MIB);
    const { exitCode, output } = await kubectlZk(['restore', archive]);
    expect(exitCode, output).toBe(0);
    await write(member, '/since', 'restore');
    await restartMemberAndWait(member);
    const values = await Promise.all(['/large-39', '/after', '/since'].map((path) => read(member, path)));
    expect(values).toEqual([VALUE, '(no-node)', 'restore']);
  },
);

it('a backup that contains a TTL znode can be restored only into a server that has extendedTypesEnabled=true', async () => {
  const createTtlZnode = ({ host, port }: LocalMember) =>
    execFileSync(
      join(getTestJavaHome(), 'bin/java'),
      [
        '-cp',
        join(getTestZooKeeperHome(), 'lib/*'),
        'org.apache.zookeeper.ZooKeeperMain',
        '-server',
        `${host}:${port}`,
        'create',
        '-t',
        '7200000',
        '/ttl',
        'value',
      ],
      { stdio: 'ignore' },
    );
  const [withTtl, withoutTtl] = [
    createEntrypointLaunch({ ZK_EXTRA_CONFIG: 'extendedTypesEnabled=true' }),
    createEntrypointLaunch(),
  ];
  const source = await startMembers({ size: 1, launch: withTtl });
  onTestFinished(() => source.close());
  const other = await startMembers({ size: 1, launch: withoutTtl });
  onTestFinished(() => other.close());
  const archive = join(source.directory, 'zk.tar');
  createTtlZnode(source.members[0]);
  await runMemberCommand(source.members[0], 'backup', '--to', archive);

  expect(await createKubectlZk(other, withoutTtl)(['restore', archive])).toEqual({
    exitCode: 78,
    output: expect.stringMatching(/extendedTypesEnabled=true.*nothing was changed/s),
  });
  expect(await createKubectlZk(source, withTtl)(['restore', archive])).toMatchObject({ exitCode: 0 });
  expect(await read(source.members[0], '/ttl')).toBe('value');
});
