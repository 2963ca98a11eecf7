import { spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { createServer } from 'node:https';
import type { AddressInfo } from 'node:net';
import { expect, it, onTestFinished } from 'vitest';
import { type WebSocket, WebSocketServer } from 'ws';
import { connectFromPod } from '../../../src/controller/io/api-cluster.ts';
import { ForbiddenError, InterruptedError, NoAnswerError } from '../../../src/operations/session.ts';
import { readApiAccess } from '../../../src/platform/network/kubernetes-api.ts';
import { createOpensslWorkspace } from '../../support/openssl.ts';

const { directory, write, text, issue } = createOpensslWorkspace();
issue('api', { extensions: ['subjectAltName=IP:127.0.0.1'] });
write('ca.crt', text('api.crt'));
write('token', 'mine');
write('namespace', 'prod');

const createMessage = (channel: number, data: string | Buffer) =>
  Buffer.concat([Buffer.from([channel]), Buffer.from(data)]);
const SUCCESS = createMessage(3, '{"status":"Success"}');

const POD = {
  metadata: { name: 'zk-0' },
  spec: { containers: [{ name: 'proxy' }, { name: 'main', image: 'zookeeper' }] },
};
const STATEFUL_SET = { metadata: { name: 'zk' }, spec: { replicas: 11 } };

interface Behavior {
  /** The status codes of the first responses. */
  readonly statuses?: number[];
  readonly message?: string;
  readonly headers?: Record<string, string>;
  /** Sends the output of a command. */
  readonly reply?: (socket: WebSocket, stdout: Buffer, stderr: Buffer) => void;
}

/** Starts an API server that has one pod, and runs its commands on this machine. */
async function connect({ statuses = [], message = 'no', headers = {}, reply }: Behavior) {
  const requests: string[] = [];
  const server = createServer({ key: text('api.key'), cert: text('api.crt') }, async (request, response) => {
    const { method, url } = request;
    requests.push(`${method} ${decodeURIComponent(url ?? '')} ${(await request.toArray()).join('')}`.trim());
    const items = url?.includes('/pods') ? [POD] : [STATEFUL_SET];
    response.writeHead(statuses.shift() ?? 200, headers).end(JSON.stringify({ message, items }));
  });
  if (reply !== undefined)
    new WebSocketServer({ server }).on('connection', (socket, { url = '' }) => {
      onTestFinished(() => socket.terminate());
      const [program = '', ...args] = new URL(url, 'https://api').searchParams.getAll('command');
      const { stdout, stderr } = spawnSync(program, args);
      socket.on('error', () => {});
      reply(socket, stdout, stderr);
    });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => server.close().closeAllConnections());
  const port = String((server.address() as AddressInfo).port);
  const readAccess = () =>
    readApiAccess({ KUBERNETES_SERVICE_HOST: '127.0.0.1', KUBERNETES_SERVICE_PORT: port }, directory);
  const controller = new AbortController();
  return {
    cluster: connectFromPod({ readAccess, statefulSet: 'zk', signal: controller.signal, print() {} }),
    requests,
    controller,
  };
}

it('a command gets its input unchanged, and its output and exit code come back', async () => {
  const { cluster } = await connect({
    reply(socket, stdout, stderr) {
      const [start, end] = [stdout.subarray(0, 5), stdout.subarray(5)];
      for (const message of [createMessage(1, start), createMessage(2, stderr), createMessage(1, end)])
        socket.send(message);
      // The API server closes a connection whose pings go unanswered.
      socket.once('pong', () => socket.send(SUCCESS)).ping();
    },
  });
  const input = '-a|"b" $c %s \\n+&\nü\n';
  expect(await cluster.exec('zk-0', ['sh', '-c', 'cat; echo oh >&2; exit 3'], { input })).toEqual({
    exitCode: 3,
    stdout: input,
    stderr: 'oh',
    isLost: false,
  });
});

it.each<[string, NonNullable<Behavior['reply']>, string]>([
  [
    'the connection closes',
    (socket) => socket.send(createMessage(1, 'half'), () => socket.terminate()),
    'closed before',
  ],
  ['the server reports success too early', (socket) => socket.send(SUCCESS), 'closed before'],
  [
    'the container is gone',
    (socket) => socket.send(createMessage(3, '{"message":"not found"}')),
    'not found',
  ],
  ['the pod is silent', () => {}, 'no response in time'],
])('the outcome of a command is unknown if %s', async (_, reply, reason) => {
  const { cluster } = await connect({ reply });
  const timeoutMs = reason === 'no response in time' ? 500 : 60_000;
  expect(await cluster.exec('zk-0', ['true'], { timeoutMs })).toEqual({
    exitCode: 69,
    stdout: '',
    stderr: expect.stringContaining(reason),
    isLost: true,
  });
});

it('a listing is retried, a deletion without a uid only after a 429, and a pod that is already gone is no error', async () => {
  const { cluster, requests } = await connect({ statuses: [503, 200, 429, 404, 500] });
  expect((await cluster.get(['pods'], { names: ['zk-0'] })).pods).toMatchObject([
    { metadata: { name: 'zk-0' } },
  ]);
  await cluster.delete('pods', ['zk-0'], { isDryRun: true, uid: 'old' });
  await expect(cluster.delete('pods', ['zk-1'])).rejects.toThrow('cannot delete zk-1: HTTP 500: no');
  const pods = '/api/v1/namespaces/prod/pods';
  expect(requests).toEqual([
    ...Array(2).fill(`GET ${pods}?fieldSelector=metadata.name=zk-0`),
    ...Array(2).fill(`DELETE ${pods}/zk-0?dryRun=All`),
    `DELETE ${pods}/zk-1`,
  ]);
});

it.each([500, 503])('a call that is safe to repeat outlasts HTTP %d', async (status) => {
  const { cluster, requests } = await connect({ statuses: [status, 200, status, 200, status, 200] });
  await cluster.delete('pods', ['zk-0'], { isDryRun: true });
  await cluster.delete('pods', ['zk-0'], { uid: 'old' });
  await cluster.mergePatch('configmaps', 'zk-rollout', {});
  expect(requests).toHaveLength(6);
});

it('every request is repeated after a 503 with Retry-After, which a server sends while it shuts down', async () => {
  const { cluster, requests } = await connect({
    statuses: [503, 200, 503, 400],
    headers: { 'retry-after': '0' },
  });
  await cluster.delete('pods', ['zk-0']);
  expect(await cluster.exec('zk-0', ['true'])).toMatchObject({ stderr: 'HTTP 400: no' });
  expect(requests).toHaveLength(4);
});

it.each([
  [500, true],
  [422, false],
])('after HTTP %d, the outcome of a call is unknown: %s', async (status, isUnknown) => {
  const { cluster } = await connect({ statuses: [status] });
  const error = await cluster.delete('pods', ['zk-0']).catch((error) => error);
  expect([error.message, error instanceof NoAnswerError]).toEqual([
    `cannot delete zk-0: HTTP ${status}: no`,
    isUnknown,
  ]);
});

it('a deletion can name the uid, and a pod that has another one is no error', async () => {
  const { cluster, requests } = await connect({ statuses: [409] });
  await cluster.delete('pods', ['zk-0'], { uid: 'old' });
  expect(requests).toEqual(['DELETE /api/v1/namespaces/prod/pods/zk-0 {"preconditions":{"uid":"old"}}']);
});

it("the API server selects the ensemble's pods, and a command enters the container of ZooKeeper", async () => {
  const { cluster, requests } = await connect({});
  await cluster.get(['pods']);
  expect(requests.at(-1)).toMatch(
    /pods\?labelSelector=statefulset.kubernetes.io\/pod-name\+in\+\(zk-0,.*,zk-10,zk-observer-100,/,
  );
  await cluster.exec('zk-0', ['true']);
  expect(requests.at(-1)).toContain('container=main');
});

it.each([
  [400, 'admission webhook "policy.example" denied the request: no exec'],
  [422, "ValidatingAdmissionPolicy 'exec' with binding 'exec' denied request: no exec"],
])(
  'a command that is denied with HTTP %d is reported as denied, also after a 429',
  async (status, message) => {
    const { cluster } = await connect({ statuses: [429, status], message });
    await expect(cluster.exec('zk-0', ['true'])).rejects.toThrow(message);
  },
);

it('a missing permission, a rejected token and SIGTERM have errors of their own', async () => {
  const { cluster, controller } = await connect({ statuses: [403, 401] });
  await expect(cluster.exec('zk-0', ['true'])).rejects.toThrow(ForbiddenError);
  await expect(cluster.get(['pods'])).rejects.toThrow('rejects the token of this pod');
  controller.abort();
  await expect(cluster.get(['pods'])).rejects.toThrow(InterruptedError);
});
