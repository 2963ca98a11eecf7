import { describe, expect, it } from 'vitest';
import { interpretSrvrResult, parseSrvr } from '../../../../src/zookeeper/four-letter/responses.ts';
import { listRecordedResponses, readRecordedResponse } from '../../health/recorded-responses.ts';

const servingFixtures = listRecordedResponses('srvr').filter((name) => !name.includes('no-quorum'));

// These tests use fixed responses. test/integration/fuzz/responses.test.ts tests the srvr parser with random ones.
describe('parsing a srvr response', () => {
  it.each(servingFixtures)(
    'the version and mode are read from a recorded srvr response (recording: %s)',
    (name) => {
      const [, version, mode] = /^([\d.]+)-(.+)-srvr$/.exec(name) ?? [];
      expect(parseSrvr(readRecordedResponse(name))).toMatchObject({ serving: true, version, mode });
    },
  );

  it('every field of a follower’s srvr response is parsed', () => {
    expect(parseSrvr(readRecordedResponse('3.8.0-follower-srvr'))).toEqual({
      serving: true,
      mode: 'follower',
      version: '3.8.0',
      latencyMs: { min: 0, avg: 4.0238, max: 19 },
      received: 46,
      sent: 45,
      connections: 1,
      outstanding: 0,
      zxid: '0x100000016',
      nodeCount: 25,
    });
  });

  it.each(['3.4.13', '3.8.0', '3.9.6'])(
    'a server without a quorum is recognized as not serving (ZooKeeper %s)',
    (version) => {
      expect(parseSrvr(readRecordedResponse(`${version}-no-quorum-srvr`))).toMatchObject({
        serving: false,
        cause: 'no-quorum',
      });
    },
  );

  it.each([
    ['a whitelist rejection', 'srvr is not executed because it is not in the whitelist.\n', 'whitelist'],
    ['an empty response', '', 'unrecognised'],
    ['imok', 'imok', 'unrecognised'],
    ['an invalid mode', 'Mode: \x1b[31m\n', 'unrecognised'],
    ['a mode in the middle of a line', 'not a Mode: leader\n', 'unrecognised'],
  ])(
    'the server counts as not serving if the response has no valid Mode line (case: %s)',
    (_what, text, cause) => {
      expect(parseSrvr(text)).toMatchObject({ serving: false, cause });
    },
  );

  it('if the srvr request fails, the server counts as not serving and the result gives the reason', () => {
    const srvr = interpretSrvrResult({ kind: 'too-long', bytes: 9, received: 'x', tookMs: 1 });
    expect(srvr).toMatchObject({
      serving: false,
      cause: 'no-answer',
      message: expect.stringContaining('response to srvr'),
    });
  });

  it('a corrupt field is omitted, and the other fields are still parsed', () => {
    const srvr = parseSrvr(readRecordedResponse('3.9.6-leader-srvr').replace('Zxid: 0x', 'Zxid: '));
    expect(srvr).toMatchObject({ mode: 'leader', connections: 1, zxid: undefined });
  });
});
