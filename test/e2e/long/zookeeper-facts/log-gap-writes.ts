import { expect } from 'vitest';
import type { LocalMember } from '../../../support/local-ensemble/member.ts';
import { write } from '../../../support/local-ensemble/member-actions.ts';
import { Writer } from '../../../support/local-ensemble/writer.ts';

/** More than the 500 transactions that a leader keeps in memory (commitLogCount). */
export const WRITES = 520;

/** Creates more than `count` children of `parent`, and returns the numbers of the acknowledged ones. */
export async function writeBelow(
  parent: string,
  member: LocalMember,
  count = WRITES,
): Promise<readonly number[]> {
  await write(member, parent, '');
  const writer = new Writer([member], parent);
  await expect.poll(() => writer.acknowledgedCount).toBeGreaterThan(count);
  return (await writer.end()).acknowledged;
}

export async function waitUntilInSync(...members: readonly LocalMember[]): Promise<void> {
  const readZxid = async (member: LocalMember) => {
    const srvr = await member.querySrvr();
    return srvr.serving ? srvr.zxid : member.name;
  };
  await expect.poll(async () => new Set(await Promise.all(members.map(readZxid))).size).toBe(1);
}
