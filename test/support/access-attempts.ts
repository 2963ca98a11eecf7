/** Connects to a test's server as a client or as a member, to see whether it is admitted. */
import { createHash } from 'node:crypto';
import { connect } from 'node:net';
import { connect as connectTls } from 'node:tls';
import type { ClientAddress, SaslUser } from '../../src/zookeeper/client-types.ts';
import { connectToMember } from '../../src/zookeeper/io/client.ts';
import type { SessionOptions } from '../../src/zookeeper/io/session.ts';

/** Checks whether a client can write. A timeout is not taken for a rejection. */
export async function isClientAdmitted(options: SessionOptions): Promise<boolean> {
  const session = await connectToMember(options);
  const result = session.kind === 'failed' ? session : await session.set('/', '');
  if (session.kind === 'connected') await session.close();
  if (result.kind === 'failed' && result.reason === 'timeout') throw new Error(result.message);
  return result.kind === 'done';
}

/** The packet types of the class Leader, and the constants of QuorumAuth. */
const OBSERVERINFO = 16;
const LEADERINFO = 17;
const AUTH_MAGIC = Buffer.from('5f2435013501edcc', 'hex');
const AUTH_SUCCESS = 1;

const encodeInts = (...values: number[]) => Buffer.from(Int32Array.from(values).buffer).swap32();

/** Checks whether a leader answers the first packet of an observer. `duringLogin` runs before the last step of a login. */
export async function isMemberAdmitted(
  { host, port, credentials: { tls, user } = {} }: SessionOptions,
  duringLogin?: () => Promise<void>,
): Promise<boolean> {
  const socket = tls ? connectTls({ host, port, ...tls }) : connect({ host, port });
  const chunks = socket[Symbol.asyncIterator]();
  const exchange = async (...parts: Buffer[]): Promise<Buffer | undefined> => {
    socket.write(Buffer.concat(parts));
    return (await chunks.next().catch(() => undefined))?.value;
  };
  const sendToken = (token: string) => exchange(AUTH_MAGIC, encodeInts(0, token.length), Buffer.from(token));
  try {
    if (user !== undefined) {
      const [, nonce] = /nonce="([^"]+)"/.exec(String(await sendToken(''))) ?? [];
      await duringLogin?.();
      const reply = nonce === undefined ? undefined : await sendToken(answerChallenge(user, nonce));
      if (reply?.readInt32BE(AUTH_MAGIC.length) !== AUTH_SUCCESS) return false;
    }
    // A QuorumPacket with the zxid 0, and a LearnerInfo of 20 bytes: the server id 9, the protocol and a version.
    const reply = await exchange(encodeInts(OBSERVERINFO, 0, 0, 20, 0, 9, 0x10000, 0, 0, -1));
    return reply?.readInt32BE(0) === LEADERINFO;
  } finally {
    socket.destroy();
  }
}

/** A ConnectRequest for a new session. */
export const SESSION_REQUEST = encodeInts(44, 0, 0, 0, 10_000, 0, 0, 16, 0, 0, 0, 0);

/** Sends a first message from another address than the member's own, and checks whether it gets any answer. */
export async function answersOtherHost({ host, port }: ClientAddress, message: Buffer | string) {
  const socket = connect({ host, port, localAddress: '127.0.0.99' }).on('error', () => {});
  socket.write(message);
  const { promise, resolve } = Promise.withResolvers<boolean>();
  socket.once('data', () => resolve(true)).once('close', () => resolve(false));
  return promise.finally(() => socket.destroy());
}

/** Computes a DIGEST-MD5 response (RFC 2831). */
function answerChallenge({ name, password }: SaslUser, nonce: string): string {
  const realm = 'zk-quorum-sasl-md5';
  const uri = `zookeeper-quorum/${realm}`;
  const md5 = (data: string | Buffer) => createHash('md5').update(data);
  const secret = md5(md5(`${name}:${realm}:${password}`).digest())
    .update(`:${nonce}:c`)
    .digest('hex');
  const response = md5(
    `${secret}:${nonce}:00000001:c:auth:${md5(`AUTHENTICATE:${uri}`).digest('hex')}`,
  ).digest('hex');
  return `username="${name}",realm="${realm}",nonce="${nonce}",nc=00000001,cnonce="c",digest-uri="${uri}",response=${response},qop=auth`;
}
