import type { ClientAddress } from '../../../src/zookeeper/client-types.ts';
import { WorkloadSession } from '../workload/session.ts';
import type { Znode, ZnodeTree } from './tree.ts';

const REQUEST_TIMEOUT_MS = 20_000;
const CONCURRENT_READS = 100;
const MAX_READ_ATTEMPTS = 5;

/** Reads one znode. Returns undefined if it does not exist. */
type ZnodeReader<Node> = (
  session: WorkloadSession,
  path: string,
) => Promise<{ readonly node: Node; readonly hasChildren: boolean } | undefined>;

export function readTree(address: ClientAddress, rootPaths: readonly string[]): Promise<ZnodeTree> {
  return walkTree(address, rootPaths, readZnode);
}

/**
 * Reads the subtrees at the given paths from one member, after a sync.
 * @throws if every attempt fails.
 */
export async function walkTree<Node>(
  address: ClientAddress,
  rootPaths: readonly string[],
  read: ZnodeReader<Node>,
): Promise<ReadonlyMap<string, Node>> {
  let lastError: unknown;
  for (let attempt = 0; attempt < MAX_READ_ATTEMPTS; attempt += 1) {
    const session = await WorkloadSession.open(address, REQUEST_TIMEOUT_MS);
    try {
      return await syncAndReadTree(session, rootPaths, read);
    } catch (error) {
      lastError = error;
    } finally {
      await session?.close();
    }
  }
  throw lastError;
}

async function syncAndReadTree<Node>(
  session: WorkloadSession | undefined,
  rootPaths: readonly string[],
  read: ZnodeReader<Node>,
): Promise<ReadonlyMap<string, Node>> {
  if (session === undefined || !(await session.sync()))
    throw new Error('could not open and sync a session to read the tree of a member');
  const tree = new Map<string, Node>();
  let currentLevelPaths = [...rootPaths];
  while (currentLevelPaths.length > 0) {
    const nextLevelPaths: string[] = [];
    for (let offset = 0; offset < currentLevelPaths.length; offset += CONCURRENT_READS) {
      const pendingReads = currentLevelPaths.slice(offset, offset + CONCURRENT_READS).map(async (path) => {
        const entry = await read(session, path);
        return (
          entry && {
            path,
            node: entry.node,
            children: entry.hasChildren ? await listChildren(session, path) : [],
          }
        );
      });
      for (const entry of (await Promise.all(pendingReads)).filter((result) => result !== undefined)) {
        tree.set(entry.path, entry.node);
        for (const child of entry.children) nextLevelPaths.push(child);
      }
    }
    currentLevelPaths = nextLevelPaths;
  }
  return tree;
}

async function readZnode(session: WorkloadSession, path: string) {
  const reply = await session.get(path);
  if (reply.kind === 'failed' && reply.reason === 'no-node') return undefined;
  if (reply.kind !== 'done') throw new Error(`${path} could not be read: the member ${reply.message}`);
  const { value, stat } = reply.value;
  const node: Znode = { value, version: stat.version, czxid: toHex(stat.czxid), mzxid: toHex(stat.mzxid) };
  return { node, hasChildren: stat.numChildren > 0 };
}

async function listChildren(session: WorkloadSession, path: string): Promise<string[]> {
  const reply = await session.children(path);
  if (reply.kind === 'failed' && reply.reason === 'no-node') return [];
  if (reply.kind !== 'done')
    throw new Error(`the children of ${path} could not be read: the member ${reply.message}`);
  return reply.value.map((name) => `${path}/${name}`);
}

function toHex(bytes: Buffer | number): string {
  return typeof bytes === 'number' ? bytes.toString(16) : bytes.toString('hex');
}
