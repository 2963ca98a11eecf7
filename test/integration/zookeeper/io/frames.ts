import jute from 'node-zookeeper-client/lib/jute/index.js';
import { buildJuteRecord } from '../../../../src/zookeeper/io/protocol.ts';

/** Encodes the given fields as a length-prefixed message of ZooKeeper's client protocol. */
function frame(...fields: readonly (readonly [string, unknown])[]): Buffer {
  return new jute.Request(undefined, buildJuteRecord(...fields)).toBuffer();
}

const LONG = Buffer.alloc(8);

/**
 * Builds the server's reply to a session request (ConnectResponse). A timeout of 0 means that the server refused the
 * session.
 */
export const connectResponseFrame = (timeoutMs = 10_000) =>
  frame(['int', 0], ['int', timeoutMs], ['long', LONG], ['buffer', Buffer.alloc(16)]);

/**
 * Builds the server's reply to a request: a ReplyHeader with the request id (`xid`) and the error code, followed by the
 * given strings.
 */
export const replyFrame = (xid: number, code = 0, ...text: string[]) =>
  frame(['int', xid], ['long', LONG], ['int', code], ...text.map((each) => ['ustring', each] as const));
