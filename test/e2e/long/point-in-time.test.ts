import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { createKubectlZk } from '../../support/local-ensemble/kubectl.ts';
import { read, stop, write } from '../../support/local-ensemble/member-actions.ts';
import { Writer } from '../../support/local-ensemble/writer.ts';
import { createEntrypointLaunch, startMembers, waitForServingMembers } from '../../support/real-members.ts';

it('a time before a rolling restart under load can be restored, but not after a restore has replaced it', async () => {
  const launch = createEntrypointLaunch({ ZK_EXTENSION: 'false' });
  const ensemble = await startMembers({ size: 3, launch });
  onTestFinished(() => ensemble.close());
  const { members } = ensemble;
  const [first] = members;
  const archive = join(ensemble.directory, 'zk.tar');
  await write(first, '/kept', 'kept');
  const at = new Date().toISOString();
  const times = [];
  for (const member of members) {
    await stop(member);
    const others = members.filter((other) => other !== member);
    await waitForServingMembers(...others);
    await write(others[0] ?? first, `/${member.name}`, '');
    times.push(new Date().toISOString());
    // Without the extension, a member that misses more than 500 transactions catches up from a snapshot, leaving a gap.
    const writer = new Writer(others, `/${member.name}`, { pauseMs: 0 });
    await expect.poll(() => writer.acknowledgedCount).toBeGreaterThan(600);
    await writer.end();
    member.start();
    await waitForServingMembers(member);
  }
  await write(first, '/last', '');

  const backUp = () => createKubectlZk(ensemble, launch, { stdoutFile: archive })(['backup', '--since', at]);
  const kubectlZk = createKubectlZk(ensemble, launch);
  expect(await backUp()).toMatchObject({ exitCode: 0, output: expect.stringContaining('it ends at') });
  const [, coveredByLastMember = '', inItsGap = ''] = times;
  const restoreAt = (time: string, ...flags: string[]) =>
    kubectlZk(['restore', archive, '--at', time, ...flags]);
  expect(await restoreAt(coveredByLastMember, '--dry-run')).toMatchObject({ exitCode: 0 });
  expect((await restoreAt(inItsGap)).output).toContain('too late to restore');
  expect(await restoreAt(at)).toMatchObject({ exitCode: 0 });
  for (const member of members)
    expect([await read(member, '/kept'), await read(member, `/${first.name}`)]).toEqual([
      'kept',
      '(no-node)',
    ]);

  expect(await backUp()).toMatchObject({ exitCode: 0 });
  expect(await restoreAt(coveredByLastMember)).toMatchObject({
    exitCode: 69,
    output: expect.stringContaining('replaced the state'),
  });
});
