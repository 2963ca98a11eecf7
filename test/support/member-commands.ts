import { expect } from 'vitest';
import type { LocalMember } from './local-ensemble/member.ts';
import { queryMemberProbe } from './local-ensemble/member-actions.ts';

/** Runs a zk-entrypoint command in a member, asserts exit code 0, and returns stdout followed by stderr. */
export async function runMemberCommand(member: LocalMember, ...args: readonly string[]): Promise<string> {
  const { exitCode, stdout, stderr } = await member.run(args);
  expect([args[0], exitCode, exitCode === 0 ? '' : stderr]).toEqual([args[0], 0, '']);
  return stdout + stderr;
}

/** Runs the `hold` command on each member, and waits until its ZooKeeper has stopped, as before a manual restore. */
export async function putMembersOnHold(...members: readonly LocalMember[]): Promise<void> {
  for (const member of members) await runMemberCommand(member, 'hold', '--without-quorum');
  for (const member of members) await expect.poll(() => queryMemberProbe(member, '/livez')).toMatch(/held/);
}
