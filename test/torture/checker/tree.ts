import { createHash } from 'node:crypto';

/** A znode as one member reports it. */
export interface Znode {
  readonly value: string;
  readonly version: number;
  /** The zxids of the transactions that created and last modified the znode, in hexadecimal. */
  readonly czxid: string;
  readonly mzxid: string;
}

/** The znodes of the test workload as read from one member, keyed by path. */
export type ZnodeTree = ReadonlyMap<string, Znode>;

/** Hashes a tree. The result does not depend on the order in which the znodes were read. */
export function digestTree(tree: ZnodeTree): string {
  const hash = createHash('sha256');
  for (const [path, node] of [...tree].sort(([a], [b]) => (a < b ? -1 : 1))) {
    hash.update(JSON.stringify([path, node.value, node.version, node.czxid, node.mzxid]));
  }
  return hash.digest('hex').slice(0, 16);
}
