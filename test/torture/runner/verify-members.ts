import { checkStatusClaim } from '../checker/check-status.ts';
import { checkWrites } from '../checker/check-writes.ts';
import { compareZnodes } from '../checker/compare-znodes.ts';
import { readTree } from '../checker/read-tree.ts';
import type { ZnodeTree } from '../checker/tree.ts';
import type { Violation } from '../checker/violation.ts';
import { APPLICATION_ROOT_PATH, QUOTA_ROOT_PATH } from '../workload/application.ts';
import { BALLAST_ROOT_PATH } from '../workload/bulk.ts';
import { COUNTER_PATH } from '../workload/client.ts';
import type { Write } from '../workload/history.ts';
import type { TestCluster } from './cluster.ts';
import { fetchStatusClaim } from './verify-status.ts';

/**
 * Reads the given subtrees from every member, and checks them against the writes and against what `status` says. Also
 * checks each member's server id.
 */
export async function verifyMembers(
  cluster: TestCluster,
  { roots, writes }: { roots: readonly string[]; writes: readonly Write[] },
): Promise<Violation[]> {
  // Ask first, because the sessions that read the trees are transactions, which help to reveal a difference.
  const claim = await fetchStatusClaim(cluster);
  const treesByMember = new Map<string, ZnodeTree>();
  const violations: Violation[] = [];
  for (const member of cluster.membersWithPods) {
    treesByMember.set(member.name, await readTree(member, roots));
    violations.push(...((await cluster.environment.preloadedData?.verify(member)) ?? []));
    const serverId = await member.queryServerId();
    // A standalone server has no id.
    if (serverId !== member.id && cluster.members.length > 1)
      violations.push({
        guarantee: 'wrong id',
        text: `${member.name} should have the server id ${member.id}, but has ${serverId}`,
      });
  }
  violations.push(...checkWrites({ writes, trees: treesByMember, counterPath: COUNTER_PATH }));
  const comparedRoots = [...roots, APPLICATION_ROOT_PATH, QUOTA_ROOT_PATH, BALLAST_ROOT_PATH];
  if (violations.length === 0)
    violations.push(...(await compareZnodes(cluster.membersWithPods, comparedRoots)));
  const doTreesDiffer = violations.some(({ guarantee }) => guarantee === 'different trees');
  return [...violations, ...(claim ? checkStatusClaim(claim, doTreesDiffer) : [])];
}
