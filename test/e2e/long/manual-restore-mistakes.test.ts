import { open, readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { execa } from 'execa';
import { describe, expect, it, onTestFinished } from 'vitest';
import { createLocalEnsemble } from '../../support/local-ensemble/ensemble.ts';
import type { LocalMember } from '../../support/local-ensemble/member.ts';
import {
  queryMemberProbe,
  read,
  readMemberStateFile,
  stop,
  write,
} from '../../support/local-ensemble/member-actions.ts';
import { putMembersOnHold, runMemberCommand } from '../../support/member-commands.ts';
import {
  createEntrypointLaunch,
  restartMemberAndWait,
  supportsDynamicMembership,
  waitForMemberLog,
  waitForServingMembers,
} from '../../support/real-members.ts';

/** Starts three voters and any observers, takes the backups `older` and `newer`, and puts every member on hold. */
async function prepareRestore({ observers = 0 } = {}) {
  const launch = createEntrypointLaunch();
  const ensemble = await createLocalEnsemble({ size: 3 + observers, observers, launch });
  onTestFinished(() => ensemble.close());
  const members = ensemble.members as readonly [LocalMember, LocalMember, LocalMember, ...LocalMember[]];
  for (const member of members) member.start();
  await waitForServingMembers(...members);
  const getArchive = (name: string) => join(ensemble.directory, `${name}.tar`);
  for (const name of ['older', 'newer']) {
    await write(members[0], `/${name}`, name);
    await runMemberCommand(members[0], 'backup', '--to', getArchive(name));
  }
  await putMembersOnHold(...members);
  const restore = (member: LocalMember, name: string, down?: LocalMember) =>
    runMemberCommand(member, 'restore', getArchive(name), ...(down ? ['--without', down.host] : []));
  return { members, restore, getArchive };
}

async function release(...members: readonly LocalMember[]): Promise<void> {
  for (const member of members) await runMemberCommand(member, 'release');
  await waitForServingMembers(...members);
}

async function startOnHold(member: LocalMember): Promise<void> {
  member.start();
  await expect.poll(() => queryMemberProbe(member, '/livez')).toMatch(/held/);
}

describe.runIf(supportsDynamicMembership())('a manual restore', () => {
  it('lets a voter join that went down after its own restore, once the others serve', async () => {
    const { members, restore } = await prepareRestore();
    const [late, ...others] = members;
    await restore(late, 'older');
    await stop(late);
    for (const member of others) await restore(member, 'older', late);
    await release(...others);
    await write(others[0], '/since', 'acknowledged');

    await startOnHold(late);
    await runMemberCommand(late, 'restore', '--join');
    await release(late);
    expect(await read(late, '/since')).toBe('acknowledged');
  });

  it('keeps the restored data in both voters that the quorum needs', async () => {
    const { members, restore } = await prepareRestore();
    const [first, second, down] = members;
    await stop(down);
    for (const member of [first, second]) await restore(member, 'older', down);
    for (const member of [first, second])
      expect(await member.run(['restore', '--join'])).toMatchObject({ exitCode: 78 });
    await release(first, second);
  });

  it('lets a voter join a later restore of another archive', async () => {
    const { members, restore } = await prepareRestore();
    const [first, second, third] = members;
    await restore(first, 'older');
    await restore(second, 'newer');
    expect(await second.run(['restore', '--join'])).toMatchObject({ exitCode: 78 });
    for (const member of [first, third]) await runMemberCommand(member, 'restore', '--join');
    await release(...members);
    expect(await read(first, '/newer')).toBe('newer');
  });

  it('is refused in an observer, which then joins a restored voter', async () => {
    const { members, restore, getArchive } = await prepareRestore({ observers: 1 });
    const [first, second, third] = members;
    const observer = members[3] as LocalMember;
    expect(await runMemberCommand(observer, 'restore', getArchive('older'), '--dry-run')).toContain(
      'in a voter',
    );
    expect(await observer.run(['restore', getArchive('older')])).toMatchObject({
      exitCode: 78,
      stderr: expect.stringContaining('restore the archive in a voter'),
    });
    expect(await first.run(['restore', '--join'])).toMatchObject({ exitCode: 78 });

    await restore(first, 'older');
    for (const member of [second, third, observer]) await runMemberCommand(member, 'restore', '--join');
    await release(...members);
    for (const member of members)
      expect([await read(member, '/older'), await read(member, '/newer')]).toEqual(['older', '(no-node)']);
  });

  it('that was abandoned in one voter does not keep the others from restarting', async () => {
    const { members, restore } = await prepareRestore();
    const [first, abandoned, third] = members;
    await restore(first, 'older');
    await restore(abandoned, 'newer');
    await stop(abandoned);
    await restore(third, 'older', abandoned);
    await release(first, third);
    await write(first, '/since', 'acknowledged');
    await startOnHold(abandoned);
    await runMemberCommand(abandoned, 'release');
    await waitForMemberLog(abandoned, 'the others serve the data from before the restore');

    for (const member of [first, third]) await restartMemberAndWait(member);
    await runMemberCommand(abandoned, 'restore', '--join');
    await waitForServingMembers(...members);
    for (const member of members) expect(await read(member, '/since')).toBe('acknowledged');
  });

  it('takes the epoch of a voter that stops responding while the archive is read', async () => {
    const { members, restore, getArchive } = await prepareRestore();
    const [first, second, down] = members;
    await stop(down);
    // The second run raises the epoch, as the next full hour would.
    for (const _ of [1, 2]) await restore(first, 'older', down);
    const pipe = getArchive('pipe');
    await execa('mkfifo', [pipe]);
    const restoring = restore(second, 'pipe', down);
    // Opening blocks until the command has checked its peers and opens the other end.
    const writer = await open(pipe, 'w');
    await stop(first);
    await writer.writeFile(await readFile(getArchive('older')));
    await writer.close();
    await restoring;
    expect(readMemberStateFile(second).restored).toBe(readMemberStateFile(first).restored);

    await startOnHold(first);
    await release(first, second);
  });
});
