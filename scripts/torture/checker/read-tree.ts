import type { ClientAddress } from '../../../src/zookeeper/client-types.ts';
import { WorkloadSession } from '../workload/session.ts';
import type { Znode, ZnodeTree } from './tree.ts';

const REQUEST_TIMEOUT_MS = 20_000;
const CONCURRENT_READS = 100;
const MAX_READ_ATTEMPTS = 5;

/**
 * Reads the subtrees at the given paths from one member, after a sync.
 * @throws if every attempt fails.
 */
export async function readTree(address: ClientAddress, rootPaths: readonly string[]): Promise<ZnodeTree> {
  let lastError: unknown;
  for (let attempt = 0; attempt < MAX_READ_ATTEMPTS; attempt += 1) {
    const session = await WorkloadSession.open(address, REQUEST_TIMEOUT_MS);
    try {
      return await syncAndReadTree(session, rootPaths);
    } catch (error) {
      lastError = error;
    } finally {
      await session?.close();
    }
  }
  throw lastError;
}

async function syncAndReadTree(
  session: WorkloadSession | undefined,
  rootPaths: readonly string[],
): Promise<ZnodeTree> {
  if (session === undefined || !(await session.sync()))
    throw new Error('could not open and sync a session to read the tree of a member');
  const tree = new Map<string, Znode>();
  let currentLevelPaths = [...rootPaths];
  while (currentLevelPaths.length > 0) {
    const nextLevelPaths: string[] = [];
    for (let offset = 0; offset < currentLevelPaths.length; offset += CONCURRENT_READS) {
      const pendingReads = currentLevelPaths
        .slice(offset, offset + CONCURRENT_READS)
        .map((path) => readZnode(session, path));
      for (const entry of (await Promise.all(pendingReads)).filter((result) => result !== undefined)) {
        tree.set(entry.path, entry.node);
        for (const child of entry.children) nextLevelPaths.push(child);
      }
    }
    currentLevelPaths = nextLevelPaths;
  }
  return tree;
}

interface ZnodeEntry {
  readonly path: string;
  readonly node: Znode;
  readonly children: readonly string[];
}

/** Reads one znode and the paths of its children. Returns undefined if the znode does not exist. */
async function readZnode(session: WorkloadSession, path: string): Promise<ZnodeEntry | undefined> {
  const reply = await session.get(path);
  if (reply.kind === 'failed' && reply.reason === 'no-node') return undefined;
  if (reply.kind !== 'done') throw new Error(`${path} could not be read: the member ${reply.message}`);
  const { value, stat } = reply.value;
  const node: Znode = { value, version: stat.version, czxid: toHex(stat.czxid), mzxid: toHex(stat.mzxid) };
  const childPaths = stat.numChildren === 0 ? [] : await listChildren(session, path);
  return { path, node, children: childPaths };
}

async function listChildren(session: WorkloadSession, path: string): Promise<string[]> {
  const reply = await session.children(path);
  if (reply.kind !== 'done')
    throw new Error(`the children of ${path} could not be read: the member ${reply.message}`);
  return reply.value.map((name) => `${path}/${name}`);
}

function toHex(bytes: Buffer | number): string {
  return typeof bytes === 'number' ? bytes.toString(16) : bytes.toString('hex');
}
