import { describe, expect, it } from 'vitest';
import type { RequestResult } from '../../../../src/util/request-result.ts';
import { evaluateRuok, isServerAlive } from '../../../../src/zookeeper/four-letter/responses.ts';
import { listRecordedResponses, readRecordedResponse } from '../../health/recorded-responses.ts';

const tookMs = 1;

function response(text: string): RequestResult {
  return { kind: 'answer', text, tookMs };
}

function timeout(stage: 'connect' | 'answer', received = ''): RequestResult {
  return { kind: 'timeout', stage, timeoutMs: 3_000, received, tookMs: 3_000 };
}

const failures: [what: string, result: RequestResult, message: string][] = [
  ['a whitelist rejection', response(readRecordedResponse('3.9.6-refused-ruok')), 'ZK_4LW_WHITELIST'],
  ['a refused connection', { kind: 'refused', tookMs }, 'nothing listens'],
  ['no route', { kind: 'unreachable', code: 'EHOSTUNREACH', tookMs }, 'EHOSTUNREACH'],
  ['no socket left', { kind: 'no-socket', code: 'EMFILE', tookMs }, 'EMFILE'],
  ['a connect timeout', timeout('connect'), 'within 3000 ms'],
  ['a frozen JVM', timeout('answer'), 'paused or frozen'],
  ['a partial response at the timeout', timeout('answer', 'im'), 'no complete response within 3000 ms'],
  ['an HTTP server that keeps the connection open', timeout('answer', 'HTTP/1.1 400 '), 'AdminServer'],
  ['a TLS alert', response('\x15\x03\x03\x00\x02\x02\x32'), 'TLS'],
  ['an HTTP server', response('HTTP/1.1 400 Bad Request\r\n\r\n'), 'ZK_ADMIN_PORT'],
  ['a long HTTP page', { kind: 'too-long', bytes: 8, received: 'HTTP/1.1', tookMs }, 'HTTP'],
  ['a megabyte', { kind: 'too-long', bytes: 1_024, received: 'xxx', tookMs }, '1024 bytes'],
  ['another program', response('SSH-2.0-OpenSSH\r\n'), String.raw`"SSH-2.0-OpenSSH\r\n"`],
  ['imok with trailing bytes', response('imok\n'), String.raw`"imok\n"`],
  ['IMOK', response('IMOK'), '"IMOK"'],
  ['half a response', response('imo'), 'without a complete response'],
  ['a reset', { kind: 'reset', received: '', tookMs }, 'without a complete response'],
  ['a reset mid-response', { kind: 'reset', received: 'im', tookMs }, 'ZK_MAX_CLIENT_CNXNS'],
  ['a close without data', { kind: 'empty', tookMs }, 'ZK_MAX_CLIENT_CNXNS, or maxCnxns'],
];

// These tests use fixed responses. test/integration/fuzz/responses.test.ts tests the ruok check with random ones.
describe('the health check that sends ruok to ZooKeeper', () => {
  it('the check succeeds if the response is exactly "imok"', () => {
    expect(evaluateRuok(response('imok'))).toEqual({ ok: true });
  });

  it.each(failures)(
    'the check fails with a one-line explanation for any result other than "imok" (case: %s)',
    (_what, result, message) => {
      expect(evaluateRuok(result)).toMatchObject({ ok: false, message: expect.stringContaining(message) });
      expect(evaluateRuok(result)).toHaveProperty(
        'message',
        expect.stringMatching(/^(?=.*[;:(] ?\w)[^\n]{20,230}[^.\n]$/),
      );
    },
  );

  it('the server still counts as alive if it closes the connection, rejects the command or requires TLS', () => {
    const alive = failures.filter(([, result]) => isServerAlive(evaluateRuok(result))).map(([what]) => what);
    expect(alive).toEqual([
      'a whitelist rejection',
      'a TLS alert',
      'half a response',
      'a reset',
      'a reset mid-response',
      'a close without data',
    ]);
    expect(isServerAlive({ ok: true })).toBe(true);
  });

  it.each(listRecordedResponses('ruok'))(
    'the check reports a whitelist problem if ZooKeeper answers that ruok is not in its command whitelist (recording: %s)',
    (name) => {
      expect(evaluateRuok(response(readRecordedResponse(name)))).toHaveProperty(
        'message',
        expect.stringContaining('whitelist'),
      );
    },
  );

  it('the failure message quotes the beginning of an unexpected response, with control characters escaped', () => {
    const verdict = evaluateRuok(response(`\x1b[31m${'é'.repeat(100)}`));
    expect(verdict).toHaveProperty('message', expect.stringMatching(/"\\x1b\[31mé{20,40}…"/));
  });
});
