/** Encodes the requests of the client protocol (zookeeper.jute), including those that node-zookeeper-client lacks. */

export interface RawRequest {
  readonly type: number;
  readonly body: Buffer;
}

export type AclEntry = readonly [permissions: number, scheme: string, id: string];

export const OPEN_ACL: readonly AclEntry[] = [[31, 'world', 'anyone']];

/** The operation code and the CreateMode flag of each kind of znode. */
const CREATE_KINDS = {
  persistent: [1, 0],
  'persistent with stat': [15, 0],
  ephemeral: [1, 1],
  'ephemeral sequential': [1, 3],
  container: [19, 4],
  ttl: [21, 5],
} as const;

export type ZnodeKind = keyof typeof CREATE_KINDS;
export const ZNODE_KINDS = Object.keys(CREATE_KINDS) as ZnodeKind[];

const TTL_MS = 1_500;

function int(value: number): Buffer {
  const bytes = Buffer.alloc(4);
  bytes.writeInt32BE(value);
  return bytes;
}

const text = (value: string | Buffer) => Buffer.concat([int(Buffer.byteLength(value)), Buffer.from(value)]);
const build = (type: number, ...fields: Buffer[]): RawRequest => ({ type, body: Buffer.concat(fields) });
const multiHeader = (type: number) => Buffer.concat([int(type), Buffer.of(Number(type === -1)), int(-1)]);
const encodeAcl = (acl: readonly AclEntry[]) =>
  Buffer.concat([
    int(acl.length),
    ...acl.flatMap(([bits, scheme, id]) => [int(bits), text(scheme), text(id)]),
  ]);

export const requests = {
  create(path: string, value: string | Buffer = '', acl = OPEN_ACL, kind: ZnodeKind = 'persistent') {
    const [type, flags] = CREATE_KINDS[kind];
    const ttl = kind === 'ttl' ? [int(0), int(TTL_MS)] : [];
    return build(type, text(path), text(value), encodeAcl(acl), int(flags), ...ttl);
  },
  delete: (path: string, version = -1) => build(2, text(path), int(version)),
  getData: (path: string) => build(4, text(path), Buffer.of(0)),
  setData: (path: string, value: string | Buffer, version = -1) =>
    build(5, text(path), text(value), int(version)),
  getAcl: (path: string) => build(6, text(path)),
  setAcl: (path: string, acl: readonly AclEntry[], version = -1) =>
    build(7, text(path), encodeAcl(acl), int(version)),
  check: (path: string, version: number) => build(13, text(path), int(version)),
  multi: (parts: readonly RawRequest[]) =>
    build(14, ...parts.flatMap(({ type, body }) => [multiHeader(type), body]), multiHeader(-1)),
};
