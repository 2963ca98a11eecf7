import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { expect, it, onTestFinished } from 'vitest';
import { createKubectlZk } from '../../support/local-ensemble/kubectl.ts';
import { read, stop, write } from '../../support/local-ensemble/member-actions.ts';
import { runMemberCommand } from '../../support/member-commands.ts';
import {
  createEarlierEntrypointLaunch,
  createEntrypointLaunch,
  NO_QUORUM_PASSWORD,
  startMembers,
  waitForServingMembers,
} from '../../support/real-members.ts';
import { LATEST_RELEASE, listReleasesSince } from '../../support/releases.ts';

const RELEASES_WITH_BACKUP = listReleasesSince('9e4596ff');

it.each(
  RELEASES_WITH_BACKUP.flatMap((commit) => ['static', 'dynamic'].map((membership) => [commit, membership])),
)(
  'the current build restores archives written by %s, and the latest release opens the restored volumes (%s membership)',
  async (commit, membership) => {
    const env = { ...NO_QUORUM_PASSWORD, ZK_MEMBERSHIP: membership };
    const current = createEntrypointLaunch(env);
    let launch = createEarlierEntrypointLaunch(commit, env);
    const ensemble = await startMembers({ size: 3, launch: (spec) => launch(spec) });
    onTestFinished(() => ensemble.close());
    const { members, directory } = ensemble;
    const [first] = members;
    const restartWith = async (next: typeof launch) => {
      await stop(...members);
      launch = next;
      for (const member of members) member.start();
      await waitForServingMembers(...members);
    };
    const expectValues = async (...values: string[]) => {
      for (const member of members)
        expect([
          await read(member, '/early'),
          await read(member, '/late'),
          await read(member, '/unsaved'),
        ]).toEqual(values);
    };
    const restore = async (...args: string[]) => {
      const { exitCode, output } = await createKubectlZk(ensemble, current)(['restore', ...args]);
      expect(exitCode, output).toBe(0);
    };

    await write(first, '/early', 'early');
    const at = new Date().toISOString();
    // Wait so that the next write gets a later timestamp than the restore point. Transaction timestamps have
    // millisecond resolution.
    await sleep(2);
    await write(first, '/late', 'late');
    const [plain, since] = [join(directory, 'plain.tar'), join(directory, 'since.tar')];
    await runMemberCommand(first, 'backup', '--to', plain);
    await runMemberCommand(first, 'backup', '--to', since, '--since', at);
    await write(first, '/unsaved', 'unsaved');

    await restartWith(current);
    await restore(since, '--at', at);
    await expectValues('early', '(no-node)', '(no-node)');
    await restore(plain);
    await expectValues('early', 'late', '(no-node)');

    await restartWith(createEarlierEntrypointLaunch(LATEST_RELEASE, env));
    await expectValues('early', 'late', '(no-node)');
    await write(first, '/unsaved', 'again');
    await expectValues('early', 'late', 'again');
    expect(await runMemberCommand(first, 'backup', '--to', plain)).toContain('can be restored');
  },
);
