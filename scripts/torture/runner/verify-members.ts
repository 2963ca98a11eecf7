import { checkWrites } from '../checker/check-writes.ts';
import { readTree } from '../checker/read-tree.ts';
import type { ZnodeTree } from '../checker/tree.ts';
import type { Violation } from '../checker/violation.ts';
import { COUNTER_PATH } from '../workload/client.ts';
import type { Write } from '../workload/history.ts';
import type { TestCluster } from './cluster.ts';

/** Reads the given subtrees from every member, checks them against the writes, and checks each member's server id. */
export async function verifyMembers(
  cluster: TestCluster,
  { roots, writes }: { roots: readonly string[]; writes: readonly Write[] },
): Promise<Violation[]> {
  const treesByMember = new Map<string, ZnodeTree>();
  const violations: Violation[] = [];
  for (const member of cluster.membersWithPods) {
    treesByMember.set(member.name, await readTree(member, roots));
    violations.push(...((await cluster.environment.preloadedData?.verify(member)) ?? []));
    const serverId = await member.queryServerId();
    if (serverId !== member.id)
      violations.push({
        guarantee: 'wrong id',
        text: `${member.name} should have the server id ${member.id}, but has ${serverId}`,
      });
  }
  return [...violations, ...checkWrites({ writes, trees: treesByMember, counterPath: COUNTER_PATH })];
}
