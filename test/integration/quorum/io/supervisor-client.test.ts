import { subscribe, unsubscribe } from 'node:diagnostics_channel';
import { createServer } from 'node:http';
import type { Socket } from 'node:net';
import { describe, expect, it, onTestFinished } from 'vitest';
import { startHealthServer } from '../../../../src/health/io/http-server.ts';
import {
  fetchSignedStatus,
  isReconfigRequest,
  querySupervisor,
  signWithPeerKeys,
} from '../../../../src/quorum/io/supervisor-client.ts';
import {
  findClosedPort,
  listenForTest,
  startRespondingServer,
  startTcpServer,
} from '../../../support/tcp-servers.ts';

const VALID_HEADERS = 'HTTP/1.1 200 OK\r\nServer: zk-entrypoint\r\nContent-Length: 3\r\n\r\n';

function requestLivez(port: number, timeoutMs = 60_000) {
  return querySupervisor({ port, path: '/livez', timeoutMs });
}

/** Starts a health server that responds with the given HTTP status and echoes the request path. */
async function startSupervisor(status: number): Promise<number> {
  const respond = async ({ url }: { url: string }) => ({
    status,
    contentType: 'text/plain',
    body: `${url} é\n`,
  });
  const server = await startHealthServer({ address: '127.0.0.1', port: 0, handleRequest: respond });
  onTestFinished(() => server.close());
  return server.port;
}

describe('the HTTP client for the supervisor’s health port', () => {
  it.each([200, 503])(
    'the client returns the HTTP status and the body of the response (status: %i)',
    async (status) => {
      expect(await requestLivez(await startSupervisor(status))).toEqual({
        kind: 'answer',
        status,
        body: '/livez é\n',
        signatures: '',
      });
    },
  );

  it('the client reports a refused connection if nothing is listening', async () => {
    expect(await requestLivez(await findClosedPort())).toMatchObject({ kind: 'refused' });
  });

  it('the client rejects the response of an HTTP server that is not zk-entrypoint', async () => {
    const other = createServer((_request, response) => response.end('ok\n'));
    await using server = await listenForTest(other);
    expect(await requestLivez(server.port)).toEqual({ kind: 'invalid' });
  });

  it.each([
    ['a response with a truncated body', `${VALID_HEADERS}ok`],
    ['a response that is longer than its Content-Length', `${VALID_HEADERS}ok\n\n`],
    ['a response without Content-Length', `${VALID_HEADERS.replace('Content-Length: 3\r\n', '')}ok\n`],
    ['a response with truncated headers', VALID_HEADERS.slice(0, -2)],
    [
      'a Server header that only starts with zk-entrypoint',
      `${VALID_HEADERS.replace('zk-entrypoint', 'zk-entrypoint2')}ok\n`,
    ],
    ['a Server header inside the body', 'HTTP/1.1 200 OK\r\n\r\n\r\nServer: zk-entrypoint\r\n'],
    ['an invalid HTTP status code', VALID_HEADERS.replace('200', '2000')],
    ['the ZooKeeper response imok', 'imok'],
  ])(
    'the client rejects a response that is malformed or does not come from zk-entrypoint (case: %s)',
    async (_title, text) => {
      await using server = await startRespondingServer(() => text);
      expect(await requestLivez(server.port)).toEqual({ kind: 'invalid' });
    },
  );

  it('the client times out and closes its socket if the body never arrives', async () => {
    await using server = await startTcpServer((socket) => socket.write(VALID_HEADERS));
    const clientSockets: Socket[] = [];
    const recordSocket = (message: unknown) => clientSockets.push((message as { socket: Socket }).socket);
    subscribe('net.client.socket', recordSocket);
    onTestFinished(() => void unsubscribe('net.client.socket', recordSocket));
    expect(await requestLivez(server.port, 100)).toMatchObject({ kind: 'timeout', stage: 'answer' });
    expect(clientSockets.map(({ destroyed }) => destroyed)).toEqual([true]);
  });
});

// Members that run other zk-entrypoint versions must compute the same signatures, so the expected values must never
// change. They were computed with:
// printf 'zk-entrypoint status 1\nNONCE\nPAYLOAD' | openssl dgst -sha256 -hmac KEY
describe('the signatures that authenticate messages between members', () => {
  const settings = { peerKey: ['a-peer-key-for-tests'] };
  const nonce = '00112233445566778899aabbccddeeff';

  it('the signature of a status response matches the value that OpenSSL computes', () => {
    expect(signWithPeerKeys(settings.peerKey, nonce, '{"entrypoint":{}}')).toBe(
      '9de1a49812d6cc6b3a5fcdf2be5b216873a94324e7e8d2261cbf5bcd1d1ad913',
    );
  });

  it('the signature of a membership change request is valid only with the nonce that was signed', () => {
    const signature = 'f1289b146d35160760377446316d721b616a361c80327f83e88890c1d35c3db8';
    expect(isReconfigRequest(`/status?nonce=${nonce}&change=${signature}`, settings)).toBe(true);
    expect(isReconfigRequest(`/status?nonce=00&change=${signature}`, settings)).toBe(false);
  });

  it('a membership change request is signed over the same fixed text as in older zk-entrypoint versions, so that they accept it', async () => {
    let requestUrl = '';
    await using server = await listenForTest(
      createServer((request, response) => {
        requestUrl = request.url ?? '';
        response.end();
      }),
    );
    await fetchSignedStatus({ port: server.port, timeoutMs: 60_000, requestsReconfig: true }, settings);
    const query = new URL(requestUrl, 'http://localhost').searchParams;
    const expected = signWithPeerKeys(
      settings.peerKey,
      query.get('nonce') ?? '',
      'the members are to change',
    );
    expect(query.get('change')).toBe(expected);
  });
});
