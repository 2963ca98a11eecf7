import { hash, randomBytes } from 'node:crypto';
import type { RequestFailure, SaslUser } from '../client-types.ts';
import { createRequestFailure, type RequestReply } from './protocol.ts';

/**
 * Authenticates a new session with SASL DIGEST-MD5. The `sendToken` callback sends a SASL token and returns the
 * server's token. The result is undefined on success, and otherwise describes the failure.
 */
export async function authenticateWithSasl(
  user: SaslUser,
  sendToken: (token: string) => Promise<RequestReply<string>>,
): Promise<RequestFailure | undefined> {
  const challenge = await sendToken('');
  if (challenge.kind === 'failed') return challenge;
  const cnonce = randomBytes(16).toString('base64');
  const digest = computeDigestResponse(challenge.value, user, { cnonce });
  if (digest === undefined)
    return createRequestFailure('not-allowed', 'requires a SASL mechanism other than DIGEST-MD5');
  const serverProof = await sendToken(digest.response);
  if (serverProof.kind === 'done' && serverProof.value === digest.expected) return undefined;
  if (serverProof.kind === 'done')
    return createRequestFailure(
      'other',
      'could not prove that it knows the password, so it may be an impostor',
    );
  // Treat every failure except a timeout as bad credentials, because servers do not always report AUTHFAILED.
  // A server that enforces authentication sends another code (AuthenticationHelper), and older servers just
  // close the connection.
  if (serverProof.reason === 'timeout') return serverProof;
  return createRequestFailure(
    'not-allowed',
    `rejected the SASL authentication of ${user.name}: the user is unknown, or the password is wrong`,
  );
}

/** The digest-uri that ZooKeeper servers expect from clients (SecurityUtils.createSaslServer). */
const DIGEST_URI = 'zookeeper/zk-sasl-md5';

/**
 * Computes the response to a DIGEST-MD5 challenge (RFC 2831) with md5-sess and qop=auth, like Java's client. The
 * client nonce `cnonce` must be new for each attempt. In the result, `expected` is the reply with which the server
 * proves that it knows the password. Returns undefined for any other kind of challenge.
 */
export function computeDigestResponse(
  challenge: string,
  { name, password }: SaslUser,
  { cnonce, uri = DIGEST_URI }: { readonly cnonce: string; readonly uri?: string },
): { readonly response: string; readonly expected: string } | undefined {
  const nonce = readDirective(challenge, 'nonce');
  if (nonce === undefined) return undefined;
  const realm = readDirective(challenge, 'realm') ?? '';
  const credentialsHash = hash(
    'md5',
    Buffer.concat([encodeCredential(name), Buffer.from(`:${realm}:`), encodeCredential(password)]),
    'buffer',
  );
  const sessionKey = hash('md5', Buffer.concat([credentialsHash, Buffer.from(`:${nonce}:${cnonce}`)]));
  const computeProof = (method: string) =>
    hash('md5', `${sessionKey}:${nonce}:00000001:${cnonce}:auth:${hash('md5', `${method}:${uri}`)}`);
  const directives = `charset=utf-8,username="${name}",realm="${realm}",nonce="${nonce}",nc=00000001,cnonce="${cnonce}"`;
  const response = `${directives},digest-uri="${uri}",maxbuf=65536,response=${computeProof('AUTHENTICATE')},qop=auth`;
  return { response, expected: `rspauth=${computeProof('')}` };
}

function readDirective(challenge: string, name: string): string | undefined {
  return new RegExp(`(?:^|,)\\s*${name}="([^"]*)"`).exec(challenge)?.[1];
}

/**
 * Encodes a user name or password for hashing. RFC 2831 (section 2.1.2.1) requires ISO 8859-1 if the text fits that
 * encoding, regardless of the charset directive. Any other text is encoded as UTF-8.
 */
function encodeCredential(text: string): Buffer {
  return Buffer.from(text, /^[\0-\xff]*$/.test(text) ? 'latin1' : 'utf8');
}
