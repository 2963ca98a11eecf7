/** Compares the values, ACLs and complete stats of the znodes on all members. */
import { createHash } from 'node:crypto';
import type { ClientAddress } from '../../../src/zookeeper/client-types.ts';
import type { RequestReply } from '../../../src/zookeeper/io/protocol.ts';
import { requests } from '../workload/requests.ts';
import type { WorkloadSession } from '../workload/session.ts';
import { walkTree } from './read-tree.ts';
import type { Violation } from './violation.ts';

type Member = ClientAddress & { readonly name: string };

/** Sessions, containers and TTL znodes still expire after the clients have stopped, so a difference must last. */
const READ_COUNT = 4;
const MAX_LISTED_PATHS = 5;
const STAT_BYTES = 68;
const CHILD_COUNT_OFFSET = 56;

export async function compareZnodes(
  members: readonly Member[],
  roots: readonly string[],
): Promise<Violation[]> {
  let differences = await findDifferences(members, roots, true);
  for (let count = 1; count < READ_COUNT && differences.size > 0; count += 1)
    differences = await findDifferences(members, [...differences.keys()], false);
  if (differences.size === 0) return [];
  const examples = [...differences].slice(0, MAX_LISTED_PATHS).map(([path, text]) => `${path} (${text})`);
  return [
    { guarantee: 'different trees', text: `${differences.size} znodes differ: ${examples.join('; ')}` },
  ];
}

async function findDifferences(members: readonly Member[], roots: readonly string[], isRecursive: boolean) {
  const trees: ReadonlyMap<string, string>[] = [];
  for (const member of members)
    trees.push(await walkTree(member, roots, (session, path) => describeZnode(session, path, isRecursive)));
  const differences = new Map<string, string>();
  for (const path of new Set(trees.flatMap((tree) => [...tree.keys()]))) {
    const copies = trees.map((tree) => tree.get(path) ?? 'missing');
    if (new Set(copies).size > 1)
      differences.set(path, members.map(({ name }, index) => `${name}: ${copies[index]}`).join(', '));
  }
  return differences;
}

async function describeZnode(session: WorkloadSession, path: string, isRecursive: boolean) {
  const replies = await Promise.all([
    session.send(requests.getData(path)),
    session.send(requests.getAcl(path)),
  ]);
  if (replies.some((reply) => reply.kind === 'failed' && reply.reason === 'no-node')) return undefined;
  const [value, acl] = replies.map((reply) => digestReply(path, reply));
  // Both responses end with the stat.
  const stat = replies[0].kind === 'done' ? replies[0].value.subarray(-STAT_BYTES) : undefined;
  const hasChildren = isRecursive && stat?.readInt32BE(CHILD_COUNT_OFFSET) !== 0;
  return { node: `value ${value} ACL ${acl} stat ${stat?.toString('hex')}`, hasChildren };
}

/** An error of the server, as for a missing ACL, is part of the description. */
function digestReply(path: string, reply: RequestReply<Buffer>): string {
  if (reply.kind === 'done')
    return createHash('sha256').update(reply.value.subarray(0, -STAT_BYTES)).digest('hex').slice(0, 8);
  if (reply.code === undefined) throw new Error(`${path} could not be read: the member ${reply.message}`);
  return `error ${reply.code}`;
}
