import jute from 'node-zookeeper-client/lib/jute/index.js';
import type { ClientConnection, ClientResult, RequestFailure } from '../client-types.ts';
import { readJuteString } from './protocol.ts';
import { Session, type SessionOptions } from './session.ts';

const { OP_CODES, data, protocol } = jute;

/** ZooKeeper's OPEN_ACL_UNSAFE, which grants all permissions to everyone. */
export const OPEN_ACL_UNSAFE = [new data.ACL(31, new data.Id('world', 'anyone'))];
const ANY_ZNODE_VERSION = -1;
const CREATE_MODE_PERSISTENT = 0;
const CREATE_MODE_EPHEMERAL = 1;

/** Opens a session with a single member. */
export async function connectToMember(options: SessionOptions): Promise<ClientConnection | RequestFailure> {
  const session = await Session.open(options);
  if ('kind' in session) return session;
  return {
    kind: 'connected',
    create({ path, value, ephemeral }) {
      const createMode = ephemeral ? CREATE_MODE_EPHEMERAL : CREATE_MODE_PERSISTENT;
      const request = new protocol.CreateRequest(path, Buffer.from(value), OPEN_ACL_UNSAFE, createMode);
      return session.request(OP_CODES.CREATE, request, ignoreResponseBody);
    },
    get: (path) => session.request(OP_CODES.GET_DATA, new protocol.GetDataRequest(path), readJuteString),
    set(path, value) {
      const request = new protocol.SetDataRequest(path, Buffer.from(value), ANY_ZNODE_VERSION);
      return session.request(OP_CODES.SET_DATA, request, ignoreResponseBody);
    },
    remove: (path) => remove(session, path),
    sync: (path) => sync(session, path),
    close: () => session.close(),
  };
}

/**
 * Waits until the connected member has applied all earlier writes. It does so by trying to delete a znode that never
 * exists. ZooKeeper's PrepRequestProcessor turns that failed delete into an error transaction, which the quorum
 * commits in order with all other writes.
 *
 * ZooKeeper's own `sync` operation is weaker: a leader that was just deposed can still answer it, and then return
 * stale data (ZOOKEEPER-1675, ZOOKEEPER-2136).
 */
export async function sync(session: Session, path: string): Promise<ClientResult<void>> {
  const result = await remove(session, `${path === '/' ? '' : path}/zk-entrypoint-never-made`);
  const isCommitted = result.kind === 'failed' && result.reason === 'no-node';
  return isCommitted ? { kind: 'done', value: undefined } : result;
}

function remove(session: Session, path: string): Promise<ClientResult<void>> {
  return session.request(
    OP_CODES.DELETE,
    new protocol.DeleteRequest(path, ANY_ZNODE_VERSION),
    ignoreResponseBody,
  );
}

function ignoreResponseBody(): void {}
