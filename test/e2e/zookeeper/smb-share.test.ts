import { execFileSync } from 'node:child_process';
import { chmodSync, existsSync, mkdirSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { createKubectlZk } from '../../support/local-ensemble/kubectl.ts';
import type { Launcher } from '../../support/local-ensemble/launch.ts';
import { read, write } from '../../support/local-ensemble/member-actions.ts';
import { runMemberCommand } from '../../support/member-commands.ts';
import {
  createEntrypointLaunch,
  fetchMemberFindingCodes,
  restartMemberAndWait,
  startMembers,
  supportsDynamicMembership,
  takesSnapshotAtStart,
} from '../../support/real-members.ts';
import { createTempDirectory } from '../../support/run-program.ts';
import { fetchHealthText } from '../../support/stalled-members.ts';
import { createStoppedMember } from '../../support/stopped-member.ts';

function buildShareLibrary(): string {
  const path = join(createTempDirectory(), 'smb-share.so');
  const source = join(import.meta.dirname, '../../fixtures/smb-share.c');
  execFileSync('cc', ['-shared', '-fPIC', '-w', '-o', path, source, '-ldl']);
  return path;
}

/** The supervisor passes only PATH to `flock`, so that program cannot preload the library. */
function createPathWithoutLocks(): string {
  const directory = createTempDirectory();
  writeFileSync(
    join(directory, 'flock'),
    '#!/bin/sh\necho "flock: 3: Operation not supported" >&2\nexit 65\n',
  );
  chmodSync(join(directory, 'flock'), 0o755);
  return `${directory}:${process.env['PATH']}`;
}

it.runIf(takesSnapshotAtStart())('an ensemble starts, is backed up and is restored on a share', async () => {
  const env = {
    LD_PRELOAD: buildShareLibrary(),
    PATH: createPathWithoutLocks(),
    ZK_BACKUP_SCHEDULED: 'true',
    ZK_MEMBERSHIP: supportsDynamicMembership() ? 'dynamic' : 'static',
  };
  const launch: Launcher = (spec) =>
    createEntrypointLaunch({ ...env, SHARE: join(spec.directory, 'data') })(spec);
  const ensemble = await startMembers({ size: 3, launch });
  onTestFinished(() => ensemble.close());
  const [first, second] = ensemble.members;
  expect(statSync(join(first.directory, 'data/myid')).mode & 0o777).toBe(0o777);
  expect(await fetchMemberFindingCodes(first)).toContain('ZK-VOLUME-032');
  await runMemberCommand(first, 'check');

  await write(first, '/saved', 'saved');
  const archive = join(first.directory, 'data/zk.tar');
  await runMemberCommand(first, 'backup', '--to', archive);
  await runMemberCommand(first, 'backup', '--verify', archive);
  const takenAt = /"takenAt": "(.+?)"/.exec(
    execFileSync('tar', ['-xOf', archive, 'manifest.json']).toString(),
  );
  const readBackupTime = async () =>
    Number(/^\S*backup\S*_seconds (\S+)$/m.exec(await fetchHealthText(first, '/metrics'))?.[1]);
  await expect.poll(readBackupTime).toBeCloseTo(Date.parse(takenAt?.[1] ?? '') / 1_000, 2);

  await write(first, '/unsaved', 'unsaved');
  const { exitCode, output } = await createKubectlZk(ensemble, launch)(['restore', archive]);
  expect(exitCode, output).toBe(0);
  await restartMemberAndWait(second);
  expect([await read(second, '/saved'), await read(second, '/unsaved')]).toEqual(['saved', '(no-node)']);
});

it('check predicts that no secret is written to a share that every user can read', async () => {
  const share = createTempDirectory();
  const confDir = join(share, 'conf');
  mkdirSync(confDir);
  const env = { LD_PRELOAD: buildShareLibrary(), SHARE: share, ZK_CONF_DIR: confDir };
  const withSecret = { ...env, ZK_EXTRA_CONFIG: 'ssl.keyStore.password=hunter2' };
  expect(await (await createStoppedMember({}, env)).run('check')).toMatchObject({ exitCode: 0 });
  const member = await createStoppedMember({}, withSecret);
  for (const command of ['check', 'start']) {
    const { exitCode, stdout, stderr } = await member.run(command);
    expect([exitCode, stdout + stderr]).toEqual([78, expect.stringMatching(/ZK-VOLUME-077.*chmod.*uid=/s)]);
  }
  expect(existsSync(join(confDir, 'zoo.cfg'))).toBe(false);
  const ignoring = await createStoppedMember({}, { ...withSecret, SHARE_IGNORES_CHMOD: '1' });
  const { exitCode, stdout, stderr } = await ignoring.run('check');
  expect([exitCode, stdout + stderr]).toEqual([0, expect.stringContaining('ZK-VOLUME-078')]);
});
