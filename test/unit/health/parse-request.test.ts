import { describe, expect, it } from 'vitest';
import { MAX_REQUEST_HEAD_BYTES, parseRequestHead } from '../../../src/health/parse-request.ts';

const request = (url: string, method = 'GET') => ({ method, url });

describe('the parser for the HTTP request line and headers', () => {
  it.each([
    ['accepts HTTP/1.1', 'GET /livez HTTP/1.1\r\nHost: x\r\n\r\n', request('/livez')],
    ['accepts HTTP/1.0', 'HEAD /readyz HTTP/1.0\r\n\r\n', request('/readyz', 'HEAD')],
    ['accepts LF line endings', 'GET /livez HTTP/1.1\nHost: x\n\n', request('/livez')],
    ['ignores a pipelined second request', 'GET /a HTTP/1.1\r\n\r\nGET /b HTTP/1.1\r\n\r\n', request('/a')],
    [
      'accepts an absolute URL',
      'GET http://zk-0:8090/livez?verbose HTTP/1.1\r\n\r\n',
      request('/livez?verbose'),
    ],
    ['accepts an absolute URL without a path', 'GET http://[::1]:8090 HTTP/1.1\r\n\r\n', request('/')],
    [
      'accepts the host:port target of a CONNECT request',
      'CONNECT x:1 HTTP/1.1\r\n\r\n',
      request('x:1', 'CONNECT'),
    ],
    ['waits for more data after empty input', '', undefined],
    ['waits for more data after a partial method', 'GE', undefined],
    ['waits for the blank line after the headers', 'GET /livez HTTP/1.1\r\nHost: x\r\n', undefined],
    ['rejects a TLS handshake with 400', '\x16\x03\x01\x02\x00\x01', 400],
    ['rejects a four-letter command with 400', 'ruok', 400],
    ['rejects the HTTP/2 preface with 400', 'PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n', 400],
    ['rejects a space in the path with 400', 'GET /a b HTTP/1.1\r\n\r\n', 400],
    ['rejects a control character in the path with 400', 'GET /a\x1b[2J HTTP/1.1\r\n\r\n', 400],
    ['rejects an overlong method with 400', `${'G'.repeat(30)} / HTTP/1.1\r\n\r\n`, 400],
    [
      'rejects an oversized request line with 431',
      `GET /${'x'.repeat(MAX_REQUEST_HEAD_BYTES)} HTTP/1.1\r\n\r\n`,
      431,
    ],
    [
      'rejects an oversized, unterminated header with 431',
      `GET / HTTP/1.1\r\nX: ${'x'.repeat(MAX_REQUEST_HEAD_BYTES)}`,
      431,
    ],
    [
      'does not count the body toward the size limit',
      `POST / HTTP/1.1\r\n\r\n${'x'.repeat(60_000)}`,
      request('/', 'POST'),
    ],
  ])(
    'the parser accepts valid requests, waits on incomplete ones and rejects invalid ones (case: the parser %s)',
    (_case, text, head) => {
      expect(parseRequestHead(text)).toEqual(head);
    },
  );

  it('the parser waits for more data, wherever an incomplete request is cut off', () => {
    const text = 'GET /livez HTTP/1.1\r\nHost: x\r\n\r\n';
    const heads = Array.from({ length: text.length }, (_, bytes) => parseRequestHead(text.slice(0, bytes)));
    expect(new Set(heads)).toEqual(new Set([undefined]));
  });
});
