import jute from 'node-zookeeper-client/lib/jute/index.js';
import { type CommittedConfiguration, parseDynamicConfig } from '../../config/ensemble/dynamic-config.ts';
import {
  buildJuteRecord,
  INVALID_RESPONSE_FAILURE,
  type RequestReply,
  readJuteString,
} from '../../zookeeper/io/protocol.ts';
import { Session, type SessionOptions } from '../../zookeeper/io/session.ts';
import {
  describeReconfigRejection,
  type ReconfigFailure,
  type ReconfigRequest,
} from '../reconfig/next-change.ts';

/** The result of reading or changing the dynamic configuration. */
export type ReconfigResult =
  | { readonly kind: 'done'; readonly configuration: CommittedConfiguration }
  | ({ readonly kind: 'failed' } & ReconfigFailure);

const CONFIG_ZNODE = '/zookeeper/config';
/** ZooDefs.OpCode.reconfig, which node-zookeeper-client does not define. */
const RECONFIG_OPCODE = 16;

/**
 * Reads the committed configuration from /zookeeper/config. It first sends a `sync` request, so that the
 * server has applied every earlier reconfig. If the superuser password is given, the read succeeds regardless
 * of the ACL on that znode.
 */
export function fetchCommittedConfig(
  options: SessionOptions & { readonly password?: string },
): Promise<ReconfigResult> {
  return runConfigRequest(options, async (session) => {
    const syncReply = await session.request(
      jute.OP_CODES.SYNC,
      buildJuteRecord(['ustring', CONFIG_ZNODE]),
      () => '',
    );
    if (syncReply.kind === 'failed') return syncReply;
    return session.request(
      jute.OP_CODES.GET_DATA,
      new jute.protocol.GetDataRequest(CONFIG_ZNODE),
      readJuteString,
    );
  });
}

/**
 * Sends a reconfig request to the local server as its superuser. The server forwards the authenticated
 * identity to the leader, so no other member needs the password.
 */
export function sendReconfig(
  options: SessionOptions & { readonly change: ReconfigRequest; readonly password: string },
): Promise<ReconfigResult> {
  const { members, expectedVersion } = options.change;
  // The four values are the fields of ZooKeeper's ReconfigRequest record: joiningServers, leavingServers,
  // newMembers and curConfigId.
  const request = buildJuteRecord(
    ['ustring', undefined],
    ['ustring', undefined],
    ['ustring', members.join('\n')],
    ['long', Buffer.from(expectedVersion.toString(16).padStart(16, '0'), 'hex')],
  );
  return runConfigRequest(options, (session) => session.request(RECONFIG_OPCODE, request, readJuteString));
}

/**
 * Opens a session, authenticates as the superuser if there is a password, runs `sendRequest`, and parses the
 * response as a configuration.
 */
async function runConfigRequest(
  options: SessionOptions & { readonly password?: string },
  sendRequest: (session: Session) => Promise<RequestReply<string>>,
): Promise<ReconfigResult> {
  const session = await Session.open(options);
  if ('kind' in session) return toFailedResult(session);
  const { password } = options;
  const authPacket = new jute.protocol.AuthPacket(0, 'digest', Buffer.from(`super:${password}`));
  const authReply =
    password === undefined
      ? undefined
      : await session.request(jute.OP_CODES.AUTH, authPacket, () => '', jute.XID_AUTHENTICATION);
  const reply = authReply?.kind === 'failed' ? authReply : await sendRequest(session);
  void session.close();
  if (reply.kind === 'failed') return toFailedResult(reply);
  const parsed = parseDynamicConfig(reply.value);
  return parsed.kind === 'read'
    ? { kind: 'done', configuration: parsed.configuration }
    : {
        kind: 'failed',
        isRetryable: false,
        message: `has an unsupported line in its configuration: "${parsed.line}"`,
      };
}

function toFailedResult(failure: Extract<RequestReply<string>, { kind: 'failed' }>): ReconfigResult {
  const { code, message } = failure;
  const isRetryable = code === undefined && failure !== INVALID_RESPONSE_FAILURE;
  return {
    kind: 'failed',
    ...(describeReconfigRejection(code) ?? { isRetryable, message }),
  };
}
