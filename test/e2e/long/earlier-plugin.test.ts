/** Users keep a copy of kubectl-zk on their PATH, so the released plugin must work with newer images. */
import { dirname, join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { createKubectlZk } from '../../support/local-ensemble/kubectl.ts';
import { queryMemberProbe, read, write } from '../../support/local-ensemble/member-actions.ts';
import {
  createEntrypointLaunch,
  runProjectScript,
  startMembers,
  waitForServingMembers,
} from '../../support/real-members.ts';

const PLUGIN_COMMIT = '9e4596ff';

it.each(['static', 'dynamic'])(
  `the kubectl-zk of ${PLUGIN_COMMIT} runs status, check, hold, release, backup and restore against the current build (%s membership)`,
  async (membership) => {
    const launch = createEntrypointLaunch({ ZK_MEMBERSHIP: membership });
    const ensemble = await startMembers({ size: 3, launch });
    onTestFinished(() => ensemble.close());
    const { members, directory } = ensemble;
    const [first, , third] = members;
    const plugin = join(dirname(runProjectScript('earlier-build', PLUGIN_COMMIT)), 'kubectl-zk');
    const runPlugin = async (args: readonly string[], stdoutFile?: string) => {
      const kubectlZk = createKubectlZk(ensemble, launch, { plugin, ...(stdoutFile && { stdoutFile }) });
      const { exitCode, output } = await kubectlZk(args);
      expect(exitCode, output).toBe(0);
      return output;
    };

    expect(await runPlugin(['status'])).toContain('3 of 3 voters');
    await runPlugin(['check']);

    await runPlugin(['hold', third.name, '--reason', 'maintenance']);
    await expect.poll(() => queryMemberProbe(third, '/livez')).toContain('held (maintenance)');
    await runPlugin(['release', third.name]);
    await waitForServingMembers(...members);

    const archive = join(directory, 'zk.tar');
    await write(first, '/before-backup', 'kept');
    await runPlugin(['backup'], archive);
    await write(first, '/after-backup', 'undone');
    // The earlier plugin does not know --dry-run, and must not take it for a restore.
    const dryRun = await createKubectlZk(ensemble, launch, { plugin })(['restore', archive, '--dry-run']);
    expect(dryRun).toEqual({ exitCode: 64, output: expect.stringContaining('nothing is restored') });
    await waitForServingMembers(...members);
    for (const member of members) expect(await read(member, '/after-backup')).toBe('undone');

    await runPlugin(['restore', archive]);
    await waitForServingMembers(...members);

    await write(first, '/after-restore', 'written');
    for (const member of members) {
      const paths = ['/before-backup', '/after-backup', '/after-restore'];
      const values = await Promise.all(paths.map((path) => read(member, path)));
      expect(values, member.name).toEqual(['kept', '(no-node)', 'written']);
    }
  },
);
