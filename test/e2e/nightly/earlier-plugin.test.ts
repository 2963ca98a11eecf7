/** Users keep a copy of kubectl-zk on their PATH, so the released plugin must work with newer images. */
import { dirname, join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import type { LocalMember } from '../../../scripts/lib/local-ensemble/member.ts';
import { queryMemberProbe, read, write } from '../../../scripts/lib/local-ensemble/member-actions.ts';
import { createKubectlZk } from '../../support/local-kubectl.ts';
import {
  createEntrypointLaunch,
  runProjectScript,
  startMembers,
  waitForServingMembers,
} from '../../support/real-members.ts';

const PLUGIN_COMMIT = '9e4596ff';

/**
 * Starts a member again after its next exit. This simulates the kubelet, which restarts a container that the `hold`
 * command has stopped.
 */
async function restartAfterExit(member: LocalMember): Promise<void> {
  await member.exited;
  member.start();
}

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

    await Promise.all([runPlugin(['hold', third.name, '--reason', 'maintenance']), restartAfterExit(third)]);
    await expect.poll(() => queryMemberProbe(third, '/livez')).toContain('held (maintenance)');
    await runPlugin(['release', third.name]);
    await waitForServingMembers(...members);

    const archive = join(directory, 'zk.tar');
    await write(first, '/before-backup', 'kept');
    await runPlugin(['backup'], archive);
    await write(first, '/after-backup', 'undone');
    // The earlier plugin does not know --dry-run, and must not take it for a restore.
    const [dryRun] = await Promise.all([
      createKubectlZk(ensemble, launch, { plugin })(['restore', archive, '--dry-run']),
      ...members.map(restartAfterExit),
    ]);
    expect(dryRun).toEqual({ exitCode: 64, output: expect.stringContaining('nothing is restored') });
    await waitForServingMembers(...members);
    for (const member of members) expect(await read(member, '/after-backup')).toBe('undone');

    // The earlier plugin stops every member with the `hold` command during a restore, so the test must restart each
    // member.
    await Promise.all([runPlugin(['restore', archive]), ...members.map(restartAfterExit)]);
    await waitForServingMembers(...members);

    await write(first, '/after-restore', 'written');
    for (const member of members) {
      const paths = ['/before-backup', '/after-backup', '/after-restore'];
      const values = await Promise.all(paths.map((path) => read(member, path)));
      expect(values, member.name).toEqual(['kept', '(no-node)', 'written']);
    }
  },
);
