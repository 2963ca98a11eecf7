/** What happens to the ensemble of a site while an application uses it. These work for plain ZooKeeper too. */
import type { LocalMember } from '../local-ensemble/member.ts';
import { stop } from '../local-ensemble/member-actions.ts';
import { poll } from '../poll.ts';
import { SERVING_TIMEOUT_MS, type Site } from './site.ts';

type Members = readonly [LocalMember, ...LocalMember[]];

/** Restarts the members in the order of a StatefulSet, each as soon as the previous one serves again. */
export async function restartInTurn(site: Site): Promise<void> {
  for (const member of site.members.toReversed()) {
    await stop(member);
    site.startMember(member);
    await site.waitUntilServing();
  }
}

/**
 * Makes a member fail, and waits until the others have a leader. Then calls `whileDown` with those members, brings the
 * failed one back, and returns the result of that call.
 */
export async function failMember<Result>(
  site: Site,
  member: LocalMember,
  fail: (member: LocalMember) => Promise<void>,
  whileDown: (others: Members) => Promise<Result>,
): Promise<Result> {
  const others = site.members.filter((other) => other !== member) as readonly LocalMember[] as Members;
  await fail(member);
  const hasLeader = async () => [...(await site.waitUntilServing(others)).values()].includes('leader');
  await poll(hasLeader, { timeoutMs: SERVING_TIMEOUT_MS, intervalMs: 250, describe: () => 'a new leader' });
  const result = await whileDown(others);
  site.ensemble.heal();
  site.startMember(member);
  await site.waitUntilServing();
  return result;
}
