import jute from 'node-zookeeper-client/lib/jute/index.js';
import { readJuteString } from '../../../src/zookeeper/io/protocol.ts';
import { Session } from '../../../src/zookeeper/io/session.ts';
import type { LocalMember } from '../../support/local-ensemble/member.ts';
import { pickRandom, type RandomGenerator } from '../../torture/plan/random.ts';

const { OP_CODES, data, protocol } = jute;
const [PERSISTENT, SEQUENTIAL] = [0, 2];
const OPEN_ACL = [new data.ACL(31, new data.Id('world', 'anyone'))];
const RESTRICTED_ACL = [
  new data.ACL(17, new data.Id('world', 'anyone')),
  new data.ACL(31, new data.Id('ip', '127.0.0.1')),
];
const [NODES, QUEUE, QUOTA] = ['/known/nodes', '/known/queue', '/zookeeper/quota/known'];
const MAX_QUEUE_LENGTH = 20;

/** The data and the stat fields of a znode. */
interface Znode {
  value: string;
  version: number;
  aversion: number;
  /** The number of times that a child was created or deleted. */
  cversion: number;
  czxid: bigint;
  mzxid: bigint;
  aclCount: number;
}

type Tree = Map<string, Znode>;

/**
 * A client that makes random changes to the znodes under /known and records each change. Because no other client writes
 * there, this class can compute the expected tree at any zxid.
 */
export class ModelWriter {
  readonly #session: Session;
  readonly #random: RandomGenerator;
  readonly #changes: { zxid: bigint; apply(tree: Tree): void }[] = [];
  readonly #currentTree: Tree = new Map();
  #isStopped = false;
  #writeLoop: Promise<void> = Promise.resolve();
  #valueCount = 0;

  private constructor(session: Session, random: RandomGenerator) {
    this.#session = session;
    this.#random = random;
  }

  static async start(member: LocalMember, random: RandomGenerator): Promise<ModelWriter> {
    const writer = new ModelWriter(await openSession(member), random);
    for (const path of ['/known', NODES, QUEUE]) await writer.#create(path);
    for (const [path, value] of [
      [QUOTA, ''],
      [`${QUOTA}/zookeeper_limits`, 'count=100000,bytes=-1'],
      [`${QUOTA}/zookeeper_stats`, 'count=0,bytes=0'],
    ] as const)
      await writer.#send(
        OP_CODES.CREATE,
        new protocol.CreateRequest(path, Buffer.from(value), OPEN_ACL, PERSISTENT),
      );
    writer.#writeLoop = writer.#writeUntilStopped();
    return writer;
  }

  get transactionCount(): number {
    return this.#changes.length;
  }

  async stop(): Promise<void> {
    this.#isStopped = true;
    await this.#writeLoop;
    await this.#session.close();
  }

  /** Returns the expected tree after the given transaction. */
  treeAt(zxid: bigint): Tree {
    const tree: Tree = new Map();
    for (const change of this.#changes) if (change.zxid <= zxid) change.apply(tree);
    return tree;
  }

  async #writeUntilStopped(): Promise<void> {
    const operations = {
      put: () => this.#put(),
      remove: () => this.#remove(),
      queue: () => this.#changeQueue(),
      multi: () => this.#runMulti(),
      acl: () => this.#setAcl(),
    };
    while (!this.#isStopped)
      await operations[
        pickRandom(this.#random, ['put', 'put', 'remove', 'queue', 'queue', 'multi', 'acl'] as const)
      ]();
  }

  #randomPath(): string {
    return `${NODES}/${Math.floor(this.#random() * 30)}`;
  }

  async #put(path = this.#randomPath()): Promise<void> {
    if (!this.#currentTree.has(path))
      return this.#create(path, pickRandom(this.#random, [OPEN_ACL, RESTRICTED_ACL]));
    const value = this.#nextValue();
    const { zxid } = await this.#send(
      OP_CODES.SET_DATA,
      new protocol.SetDataRequest(path, Buffer.from(value), -1),
    );
    this.#recordChange(zxid, (tree) => applySetData(tree, path, value, zxid));
  }

  async #remove(path = this.#randomPath()): Promise<void> {
    if (!this.#currentTree.has(path)) return;
    const { zxid } = await this.#send(OP_CODES.DELETE, new protocol.DeleteRequest(path, -1));
    this.#recordChange(zxid, (tree) => {
      tree.delete(path);
      parentOf(tree, path).cversion += 1;
    });
  }

  async #changeQueue(): Promise<void> {
    const queued = [...this.#currentTree.keys()].filter((path) => path.startsWith(`${QUEUE}/`));
    if (queued.length >= MAX_QUEUE_LENGTH) return this.#remove(queued[0]);
    await this.#create(`${QUEUE}/n-`, OPEN_ACL, SEQUENTIAL);
  }

  /** Updates one znode and creates another in a single multi transaction. */
  async #runMulti(): Promise<void> {
    const [one, other] = [this.#randomPath(), `${this.#randomPath()}-too`];
    if (!this.#currentTree.has(one) || this.#currentTree.has(other)) return this.#put(one);
    const value = this.#nextValue();
    const operations = [
      { type: OP_CODES.SET_DATA, path: one, data: Buffer.from(value), version: -1 },
      {
        type: OP_CODES.CREATE,
        path: other,
        data: Buffer.from(value),
        acls: OPEN_ACL.map((row) => ({ toRecord: () => row })),
        mode: PERSISTENT,
      },
    ];
    const { zxid } = await this.#send(OP_CODES.MULTI, new jute.TransactionRequest(operations));
    this.#recordChange(zxid, (tree) => {
      applySetData(tree, one, value, zxid);
      applyCreate(tree, other, value, zxid, OPEN_ACL.length);
    });
  }

  async #setAcl(path = this.#randomPath()): Promise<void> {
    if (!this.#currentTree.has(path)) return;
    const acls = pickRandom(this.#random, [OPEN_ACL, RESTRICTED_ACL]);
    const { zxid } = await this.#send(OP_CODES.SET_ACL, new protocol.SetACLRequest(path, acls, -1));
    this.#recordChange(zxid, (tree) => {
      const node = tree.get(path) as Znode;
      node.aversion += 1;
      node.aclCount = acls.length;
    });
  }

  async #create(requestedPath: string, acls = OPEN_ACL, mode = PERSISTENT): Promise<void> {
    const value = this.#nextValue();
    const request = new protocol.CreateRequest(requestedPath, Buffer.from(value), acls, mode);
    const { zxid, text: path } = await this.#send(OP_CODES.CREATE, request, readJuteString);
    this.#recordChange(zxid, (tree) => applyCreate(tree, path, value, zxid, acls.length));
  }

  #nextValue(): string {
    this.#valueCount += 1;
    return `value ${this.#valueCount}`;
  }

  #recordChange(zxid: bigint, apply: (tree: Tree) => void): void {
    this.#changes.push({ zxid, apply });
    apply(this.#currentTree);
  }

  async #send(operation: number, request: jute.Row, read: (body: Buffer) => string = () => '') {
    const reply = await this.#session.request(operation, request, (body) => ({
      zxid: readReplyZxid(body),
      text: read(body),
    }));
    if (reply.kind === 'failed') throw new Error(reply.message);
    return reply.value;
  }
}

/** Reads the zxid from the reply header that precedes the body. The zxid is at offset 4, and the body is at offset 16. */
const readReplyZxid = (body: Buffer) => new DataView(body.buffer, body.byteOffset - 12, 8).getBigInt64(0);

const parentOf = (tree: Tree, path: string) =>
  (tree.get(path.slice(0, path.lastIndexOf('/'))) ?? {}) as Znode;

function applyCreate(tree: Tree, path: string, value: string, zxid: bigint, aclCount: number): void {
  tree.set(path, { value, version: 0, aversion: 0, cversion: 0, czxid: zxid, mzxid: zxid, aclCount });
  parentOf(tree, path).cversion += 1;
}

function applySetData(tree: Tree, path: string, value: string, zxid: bigint): void {
  const node = tree.get(path) as Znode;
  Object.assign(node, { value, version: node.version + 1, mzxid: zxid });
}

async function openSession({ host, port }: LocalMember): Promise<Session> {
  const session = await Session.open({ host, port, timeoutMs: 10_000 });
  if ('kind' in session) throw new Error(session.message);
  return session;
}

/**
 * Reads all znodes under /known from a member, along with the znode count that ZooKeeper tracks for the quota on that
 * path.
 */
export async function readServerTree(member: LocalMember): Promise<{ tree: Tree; quotaCount: number }> {
  const session = await openSession(member);
  const send = async <Value>(
    operation: number,
    request: jute.Row,
    read: (body: Buffer) => Value,
  ): Promise<Value> => {
    const reply = await session.request(operation, request, read);
    if (reply.kind === 'failed') throw new Error(reply.message);
    return reply.value;
  };
  const get = (path: string) =>
    send(OP_CODES.GET_DATA, new protocol.GetDataRequest(path), (body) => {
      const response = new protocol.GetDataResponse();
      response.deserialize(body, 0);
      return {
        value: readJuteString(body),
        stat: response['stat'] as Record<string, number> & Record<'czxid' | 'mzxid', Buffer>,
      };
    });
  const tree: Tree = new Map();
  const visit = async (path: string): Promise<void> => {
    const { value, stat } = await get(path);
    const { version = 0, aversion = 0, cversion = 0 } = stat;
    const aclCount = await send(OP_CODES.GET_ACL, new protocol.GetACLRequest(path), (body) =>
      body.readInt32BE(0),
    );
    const [czxid, mzxid] = [stat.czxid, stat.mzxid].map((bytes) => Buffer.from(bytes).readBigInt64BE(0)) as [
      bigint,
      bigint,
    ];
    tree.set(path, { value, version, aversion, cversion, czxid, mzxid, aclCount });
    const children = await send(OP_CODES.GET_CHILDREN2, new protocol.GetChildren2Request(path), (body) => {
      const response = new protocol.GetChildren2Response();
      response.deserialize(body, 0);
      return response['children'] as string[];
    });
    for (const name of children) await visit(`${path}/${name}`);
  };
  await visit('/known');
  const { value: stats } = await get(`${QUOTA}/zookeeper_stats`);
  await session.close();
  return { tree, quotaCount: Number(/count=(\d+)/.exec(stats)?.[1]) };
}

/** Creates a sequential znode in the queue, and returns its sequence number. */
export async function createQueueNode(member: LocalMember): Promise<number> {
  const session = await openSession(member);
  const request = new protocol.CreateRequest(`${QUEUE}/n-`, Buffer.from(''), OPEN_ACL, SEQUENTIAL);
  const reply = await session.request(OP_CODES.CREATE, request, readJuteString);
  await session.close();
  if (reply.kind === 'failed') throw new Error(reply.message);
  return Number(reply.value.slice(-10));
}

/**
 * Returns the number that ZooKeeper will give the next sequential znode in the queue. That is the number of children
 * ever created. `cversion` counts creations plus deletions, and the current children are creations minus deletions.
 */
export function predictNextSequenceNumber(tree: Tree): number {
  const { cversion } = tree.get(QUEUE) as Znode;
  const queued = [...tree.keys()].filter((path) => path.startsWith(`${QUEUE}/`)).length;
  return (cversion + queued) / 2;
}
