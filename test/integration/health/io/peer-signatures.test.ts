import { describe, expect, it, onTestFinished } from 'vitest';
import { startHealthServer } from '../../../../src/health/io/http-server.ts';
import { SIGNATURES_HEADER } from '../../../../src/health/request-handler.ts';
import {
  fetchSignedStatus,
  isReconfigRequest,
  signWithPeerKeys,
  verifySignatures,
} from '../../../../src/quorum/io/supervisor-client.ts';

const OLD_KEY = '0123456789abcdef0123456789abcdef';
const NEW_KEY = 'fedcba9876543210fedcba9876543210';
const body = JSON.stringify({ entrypoint: { myid: 2 }, zookeeper: { mode: 'follower' } });

/**
 * Starts a fake peer that answers status requests. It signs each response by calling `signaturesFor`, and records the
 * nonce of each request.
 */
async function startSigningServer(signaturesFor: (nonce: string) => string | undefined) {
  const nonces: string[] = [];
  const handleRequest = async ({ url }: { url: string }) => {
    const nonce = /nonce=([0-9a-f]+)/.exec(url)?.[1] ?? '';
    nonces.push(nonce);
    const signatures = signaturesFor(nonce);
    return {
      status: 200,
      contentType: 'application/json',
      body,
      ...(signatures === undefined ? {} : { headers: { [SIGNATURES_HEADER]: signatures } }),
    };
  };
  const server = await startHealthServer({ address: '127.0.0.1', port: 0, handleRequest });
  onTestFinished(() => server.close());
  return { nonces, target: { host: '127.0.0.1', port: server.port, timeoutMs: 5_000 } };
}

const requireKeys = (...peerKey: string[]) => ({ peerKey, peerAuth: undefined });

describe('the signature that authenticates a member’s response to its peers', () => {
  // The expected value is the output of `openssl dgst -sha256 -hmac` for the same bytes (RFC 2104).
  it('the signature is the HMAC-SHA256 of the request’s nonce and the response body', () => {
    expect(signWithPeerKeys([OLD_KEY], '00'.repeat(16), 'x')).toBe(
      'a4b01fffa84b472abfa921bd1a4bc2f8d74b74a180974727daacefad6da12e82',
    );
  });

  it('verification fails if the nonce, the body or the key differs from what was used for signing', () => {
    const nonce = '5a'.repeat(16);
    const signatures = signWithPeerKeys([OLD_KEY], nonce, body);
    expect(verifySignatures([OLD_KEY], { nonce, body, signatures })).toBe('right');
    expect(verifySignatures([NEW_KEY], { nonce, body, signatures })).toBe('wrong');
    expect(verifySignatures([OLD_KEY], { nonce: 'a5'.repeat(16), body, signatures })).toBe('wrong');
    expect(verifySignatures([OLD_KEY], { nonce, body: `${body} `, signatures })).toBe('wrong');
    expect(verifySignatures([OLD_KEY], { nonce, body, signatures: signatures.slice(1) })).toBe('wrong');
    expect(verifySignatures([OLD_KEY], { nonce, body, signatures: '' })).toBe('none');
  });

  it.each<[string, string[], string[]]>([
    ['the signer has the old key and the verifier has both', [OLD_KEY], [OLD_KEY, NEW_KEY]],
    ['the signer has both keys and the verifier has the old one', [OLD_KEY, NEW_KEY], [OLD_KEY]],
    ['the signer has both keys and the verifier has the new one', [OLD_KEY, NEW_KEY], [NEW_KEY]],
    ['the signer has the new key and the verifier has both', [NEW_KEY], [OLD_KEY, NEW_KEY]],
  ])(
    'a signature is accepted at every step of rotating the shared key (step: %s)',
    (_case, signerKeys, verifierKeys) => {
      const nonce = '5a'.repeat(16);
      expect(
        verifySignatures(verifierKeys, {
          nonce,
          body,
          signatures: signWithPeerKeys(signerKeys, nonce, body),
        }),
      ).toBe('right');
    },
  );
});

describe('requesting the signed status of another member', () => {
  it('each request sends a new nonce, and a response that is signed with that nonce is accepted', async () => {
    const { nonces, target } = await startSigningServer((nonce) => signWithPeerKeys([OLD_KEY], nonce, body));
    for (const _time of [1, 2])
      expect((await fetchSignedStatus(target, requireKeys(OLD_KEY))).report).toMatchObject({
        zookeeper: { mode: 'follower' },
      });
    expect(new Set(nonces).size).toBe(2);
    expect(nonces.every((nonce) => nonce.length === 32)).toBe(true);
  });

  it.each<[string, (nonce: string) => string | undefined, string]>([
    ['no signature', () => undefined, 'none'],
    ['the signature of another key', (nonce) => signWithPeerKeys([NEW_KEY], nonce, body), 'wrong'],
    [
      'a signature replayed from an earlier response',
      () => signWithPeerKeys([OLD_KEY], '00'.repeat(16), body),
      'wrong',
    ],
    ['the nonce echoed as the signature', (nonce) => nonce, 'wrong'],
    ['a signature of only commas', () => ',,,', 'wrong'],
  ])(
    'a response without a valid signature is rejected, unless ZK_PEER_AUTH is "want" (case: %s)',
    async (_case, signaturesFor, signature) => {
      const { target } = await startSigningServer(signaturesFor);
      expect(await fetchSignedStatus(target, requireKeys(OLD_KEY))).toMatchObject({
        signature,
        report: undefined,
      });
      const lenient = await fetchSignedStatus(target, { peerKey: [OLD_KEY], peerAuth: 'want' });
      expect(lenient).toMatchObject({ signature, report: { zookeeper: { mode: 'follower' } } });
    },
  );

  it('if no shared key is configured, the request has no nonce and an unsigned response is accepted', async () => {
    const { nonces, target } = await startSigningServer(() => undefined);
    expect(await fetchSignedStatus(target, { peerKey: undefined, peerAuth: undefined })).toMatchObject({
      signature: undefined,
      report: { zookeeper: { mode: 'follower' } },
    });
    expect(nonces).toEqual(['']);
  });
});

describe('a request from another member to change the ensemble membership', () => {
  /**
   * Sends a membership change request that is signed with the given shared keys to a fake peer, and returns the URL
   * that the peer received.
   */
  async function captureRequestUrl(...peerKey: string[]): Promise<string> {
    const urls: string[] = [];
    const handleRequest = async ({ url }: { url: string }) => {
      urls.push(url);
      return { status: 200, contentType: 'application/json', body };
    };
    const server = await startHealthServer({ address: '127.0.0.1', port: 0, handleRequest });
    onTestFinished(() => server.close());
    const target = { host: '127.0.0.1', port: server.port, timeoutMs: 5_000, requestsReconfig: true };
    await fetchSignedStatus(target, {
      peerKey: peerKey.length === 0 ? undefined : peerKey,
      peerAuth: undefined,
    });
    return urls[0] ?? '';
  }

  it('if peer authentication is required, the request is accepted only when it is signed with the shared key', async () => {
    const [unsigned, signed] = [await captureRequestUrl(), await captureRequestUrl(OLD_KEY)];
    expect(isReconfigRequest(unsigned, { peerKey: undefined, peerAuth: undefined })).toBe(true);
    expect(isReconfigRequest('/status', { peerKey: undefined, peerAuth: undefined })).toBe(false);
    expect(isReconfigRequest(signed, requireKeys(OLD_KEY, NEW_KEY))).toBe(true);
    expect(isReconfigRequest(signed, requireKeys(NEW_KEY))).toBe(false);
    expect(isReconfigRequest(unsigned, requireKeys(OLD_KEY))).toBe(false);
    expect(isReconfigRequest(unsigned, { peerKey: [OLD_KEY], peerAuth: 'want' })).toBe(true);
  });
});
