/** Users keep a copy of kubectl-zk on their PATH, and use a new copy with images that they have not upgraded yet. */
import { existsSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { createKubectlZk, KUBECTL_ZK_PATH } from '../../support/local-ensemble/kubectl.ts';
import type { Launcher } from '../../support/local-ensemble/launch.ts';
import { read, write } from '../../support/local-ensemble/member-actions.ts';
import {
  createEarlierEntrypointLaunch,
  createEntrypointLaunch,
  runProjectScript,
  startMembers,
  waitForServingMembers,
} from '../../support/real-members.ts';
import { listReleasesSince } from '../../support/releases.ts';

/** earlier-plugin.test.ts covers 9e4596ff, whose restore has another protocol. That of 081c2795 has no restore. */
const COMMITS = listReleasesSince('46140bbc');

async function expectBackupAndRestore(plugin: string, launch: Launcher): Promise<void> {
  const ensemble = await startMembers({ size: 3, launch });
  onTestFinished(() => ensemble.close());
  const { members, directory } = ensemble;
  const run = async (args: readonly string[], stdoutFile?: string) => {
    const kubectlZk = createKubectlZk(ensemble, launch, { plugin, ...(stdoutFile && { stdoutFile }) });
    const { exitCode, output } = await kubectlZk(args);
    expect(exitCode, output).toBe(0);
    return output;
  };
  const expectEverywhere = async (value: string) => {
    await waitForServingMembers(...members);
    for (const member of members) expect(await read(member, '/after-backup')).toBe(value);
  };

  expect(await run(['status'])).toContain('3 of 3 voters');
  await run(['check']);
  const archive = join(directory, 'zk.tar');
  await write(members[0], '/before-backup', 'kept');
  await run(['backup'], archive);
  await write(members[0], '/after-backup', 'written');
  await run(['restore', archive, '--dry-run']);
  await expectEverywhere('written');
  await run(['restore', archive]);
  await expectEverywhere('(no-node)');
  expect(await read(members[0], '/before-backup')).toBe('kept');
  await run(['restore', '--undo']);
  await expectEverywhere('written');
  await run(['restore', '--delete-quarantine']);
}

it.each(COMMITS)('the plugin of %s backs up and restores members of this build', (commit) => {
  const bin = dirname(runProjectScript('earlier-build', commit));
  const plugin = [join(bin, '../dist/kubectl-zk.cjs')].find(existsSync) ?? join(bin, 'kubectl-zk');
  return expectBackupAndRestore(plugin, createEntrypointLaunch());
});

it.each(COMMITS)('this plugin backs up and restores members of %s', (commit) =>
  expectBackupAndRestore(KUBECTL_ZK_PATH, createEarlierEntrypointLaunch(commit)),
);

it('the plugin of 081c2795, the first one, works with members of this build', async () => {
  const launch = createEntrypointLaunch();
  const ensemble = await startMembers({ size: 3, launch });
  onTestFinished(() => ensemble.close());
  const plugin = join(dirname(runProjectScript('earlier-build', '081c2795')), 'kubectl-zk');
  for (const args of [['status'], ['check'], ['hold', 'zk-2'], ['release', 'zk-2']]) {
    const { exitCode, output } = await createKubectlZk(ensemble, launch, { plugin })(args);
    expect(exitCode, output).toBe(0);
  }
});
