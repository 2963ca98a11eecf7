/** Encodes transactions of every type, and snapshots of any tree, independently of the parsers under test. */
import { adler32, LOG_HEADER, START_MS } from './data-files.ts';

export function int(value: number): Buffer {
  const bytes = Buffer.alloc(4);
  bytes.writeInt32BE(value);
  return bytes;
}

export function long(value: bigint | number): Buffer {
  const bytes = Buffer.alloc(8);
  bytes.writeBigInt64BE(BigInt(value));
  return bytes;
}

export const text = (value: string | Buffer) =>
  Buffer.concat([int(Buffer.byteLength(value)), Buffer.from(value)]);
export const OPEN_ACL = Buffer.concat([int(1), int(31), text('world'), text('anyone')]);

export interface Operation {
  readonly type: number;
  readonly body: Buffer;
}

const operation = (type: number, ...fields: Buffer[]): Operation => ({ type, body: Buffer.concat(fields) });

export const op = {
  create: (path: string, data = '', isEphemeral = false) =>
    operation(1, text(path), text(data), OPEN_ACL, Buffer.of(Number(isEphemeral)), int(1)),
  delete: (path: string) => operation(2, text(path)),
  setData: (path: string, data: string) => operation(5, text(path), text(data), int(1)),
  setAcl: (path: string, id = 'anyone') =>
    operation(7, text(path), int(1), int(31), text('x'), text(id), int(1)),
  error: () => operation(-1, int(-101)),
  createSession: () => operation(-10, int(30_000)),
  /** Without `paths`, it has the format of ZooKeeper 3.4. */
  closeSession: (paths?: readonly string[]): Operation => ({
    type: -11,
    body: Buffer.concat(paths === undefined ? [] : [int(paths.length), ...paths.map(text)]),
  }),
  multi: (operations: readonly Operation[]): Operation => ({
    type: 14,
    body: Buffer.concat([
      int(operations.length),
      ...operations.flatMap(({ type, body }) => [int(type), text(body)]),
    ]),
  }),
};

/** Encodes a log record. Its time is START_MS plus one second for each zxid. */
export function encodeOperation({ type, body }: Operation, zxid: number, session = 7n): Buffer {
  const bytes = Buffer.concat([
    long(session),
    int(1),
    long(zxid),
    long(START_MS + 1_000 * zxid),
    int(type),
    body,
  ]);
  return Buffer.concat([long(adler32(bytes)), text(bytes), Buffer.from('B')]);
}

export function encodeOperations(firstZxid: number, operations: readonly Operation[]): Buffer {
  return Buffer.concat([
    LOG_HEADER,
    ...operations.map((each, index) => encodeOperation(each, firstZxid + index)),
  ]);
}

/** Encodes a snapshot. The znodes must be in depth-first order, and the root is added. Only the ACL with id 1 exists. */
export function encodeTree(
  znodes: readonly (readonly [
    path: string,
    data?: string,
    owner?: bigint,
    aclId?: number,
    sequence?: number,
  ])[],
): Buffer {
  const bytes = Buffer.concat([
    ...[Buffer.from('ZKSN'), int(2), long(-1), int(0), int(1), long(1), OPEN_ACL],
    ...[[''] as const, ...znodes].map(([path, data = '', owner = 0n, aclId = 1, sequence = 0]) =>
      Buffer.concat([
        text(path),
        text(data),
        long(aclId),
        Buffer.alloc(36),
        int(sequence),
        int(0),
        long(owner),
        long(0),
      ]),
    ),
    text('/'),
  ]);
  return Buffer.concat([bytes, long(adler32(bytes)), text('/')]);
}
