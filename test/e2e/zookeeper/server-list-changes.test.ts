import { afterAll, beforeAll, expect, it } from 'vitest';
import { createLocalEnsemble } from '../../support/local-ensemble/ensemble.ts';
import type { LocalMember } from '../../support/local-ensemble/member.ts';
import {
  queryMemberProbe,
  read,
  readMemberStateFile,
  stop,
  wipeMemberVolume,
  write,
} from '../../support/local-ensemble/member-actions.ts';
import {
  createEntrypointLaunch,
  fetchMemberFindingCodes,
  STATIC_MEMBERSHIP,
  waitForServingMembers,
} from '../../support/real-members.ts';

/**
 * The tests in this file share this ensemble and must run in order, because each one builds on the server list that the
 * previous test left.
 */
let ensemble: Awaited<ReturnType<typeof createLocalEnsemble<5>>>;
beforeAll(async () => {
  ensemble = await createLocalEnsemble({ size: 5, launch: createEntrypointLaunch(STATIC_MEMBERSHIP) });
});
afterAll(() => ensemble?.close());

/** Starts the given members with a server list that has the first `size` servers. */
function startWithListSize(size: number, ...members: readonly LocalMember[]): void {
  for (const member of members) member.start({ memberAddresses: ensemble.memberAddresses.slice(0, size) });
}

/** Waits until each member has recorded in its state file that it served clients with a server list of `size` servers. */
async function waitForRecordedListSize(size: number, ...members: readonly LocalMember[]): Promise<void> {
  for (const member of members)
    await expect.poll(() => readMemberStateFile(member).members).toHaveLength(size);
}

const CONFIG_ERROR_EXIT = { status: 78, signal: null };

it('when the server list shrinks from 5 to 3, the first member to restart stays alive but unready until the others have the new list', async () => {
  const [one, two, three, four, five] = ensemble.members;
  startWithListSize(5, one, two, three, four, five);
  await waitForServingMembers(one, two, three, four, five);
  await write(one, '/before', 'agreed');
  await waitForRecordedListSize(5, one, two, three, four, five);
  await stop(five, four, three);
  startWithListSize(3, three);
  await expect.poll(() => fetchMemberFindingCodes(three).catch(String)).toContain('ZK-PEER-003');
  expect(await queryMemberProbe(three, '/readyz')).toMatch(/^503 /);
  expect(await queryMemberProbe(three, '/livez')).toMatch(/^200 /);
  expect(three.jvmPid()).toBeUndefined();
  for (const member of [two, one]) {
    await stop(member);
    startWithListSize(3, member);
  }
  await waitForServingMembers(one, two, three);
  // Once no member has the old server list, the warning about differing lists (ZK-PEER-003) must disappear without
  // another restart.
  for (const member of [one, two, three])
    await expect.poll(() => fetchMemberFindingCodes(member)).not.toContain('ZK-PEER-003');
  expect(await read(three, '/before')).toBe('agreed');
});

it('a static server list cannot grow from 3 to 5 members in one step, but it can grow from 3 to 4', async () => {
  const [one, two, three, four, five] = ensemble.members;
  await waitForRecordedListSize(3, one, two, three);
  for (const member of [four, five]) wipeMemberVolume(member);
  startWithListSize(5, four, five);
  for (const member of [four, five]) expect(await member.waitForExit()).toEqual(CONFIG_ERROR_EXIT);
  await stop(three);
  startWithListSize(5, three);
  expect(await three.waitForExit()).toEqual(CONFIG_ERROR_EXIT);
  expect(three.readLog()).toContain('error ZK-PEER-008');
  await write(one, '/meanwhile', 'agreed');
  startWithListSize(3, three);
  startWithListSize(4, four);
  await waitForServingMembers(three, four);
  for (const path of ['/before', '/meanwhile']) expect(await read(four, path)).toBe('agreed');
});

it('after two of three volumes are lost, the empty members sync from the remaining member only after an operator approves by setting ZK_CONSENT', async () => {
  const [one, two, three, four] = ensemble.members;
  await stop(four, three, two, one);
  for (const member of [two, three]) wipeMemberVolume(member);
  const logOffset = two.readLog().length;
  startWithListSize(3, one, two, three);
  const consentPattern =
    /this member has no data and waits until a quorum is serving;[^\n]*ZK_CONSENT=(empty-volume:\S+?:[0-9a-f]{8})/;
  const findConsentToken = () => consentPattern.exec(two.readLog().slice(logOffset))?.[1];
  await expect.poll(findConsentToken).toBeDefined();
  expect(await queryMemberProbe(two, '/livez')).toMatch(/^200 /);
  expect([...(await ensemble.roles()).values()]).toEqual(['-', '-', '-', '-', '-']);
  const token = findConsentToken() ?? '';
  await stop(two);
  two.start({ memberAddresses: ensemble.memberAddresses.slice(0, 3), env: { ZK_CONSENT: token } });
  await waitForServingMembers(one, two, three);
  expect(await one.querySrvr()).toMatchObject({ mode: 'leader' });
  expect(await read(three, '/before')).toBe('agreed');
  expect(readMemberStateFile(two).consents).toMatchObject([{ kind: 'empty-volume' }]);
});
