import { describe, expect, it } from 'vitest';
import { computeDigestResponse } from '../../../../src/zookeeper/io/sasl.ts';

describe('the client’s response to a SASL DIGEST-MD5 challenge', () => {
  // The challenge, the credentials and the expected values come from section 4 of RFC 2831.
  it('the computed response matches the example in RFC 2831', () => {
    const challenge =
      'realm="elwood.innosoft.com",nonce="OA6MG9tEQGm2hh",qop="auth",algorithm=md5-sess,charset=utf-8';
    const answer = computeDigestResponse(
      challenge,
      { name: 'chris', password: 'secret' },
      { cnonce: 'OA6MHXh6VqTrRk', uri: 'imap/elwood.innosoft.com' },
    );
    expect(answer?.response).toContain('response=d388dad90d4bbd760a152321f2143af7');
    expect(answer?.response).toContain('username="chris",realm="elwood.innosoft.com"');
    expect(answer?.expected).toBe('rspauth=ea40f60335c427b5527b84dbabcdfffd');
  });

  it('no response is computed for a challenge without a valid nonce', () => {
    const user = { name: 'chris', password: 'secret' };
    for (const challenge of ['', 'rspauth=1', 'nonce=unquoted', '\0'])
      expect(computeDigestResponse(challenge, user, { cnonce: 'x' })).toBeUndefined();
  });
});
