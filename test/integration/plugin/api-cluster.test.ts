import { spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { createServer } from 'node:https';
import type { AddressInfo } from 'node:net';
import type { Duplex } from 'node:stream';
import { Readable } from 'node:stream';
import { expect, it, onTestFinished } from 'vitest';
import { readApiAccess } from '../../../src/platform/network/kubernetes-api.ts';
import { connectFromPod } from '../../../src/plugin/io/api-cluster.ts';
import { readExecOutput } from '../../../src/plugin/io/pod-exec.ts';
import { ForbiddenError, InterruptedError } from '../../../src/plugin/session.ts';
import { createOpensslWorkspace } from '../../support/openssl.ts';

const { directory, write, text, issue } = createOpensslWorkspace();
issue('api', { extensions: ['subjectAltName=IP:127.0.0.1'] });
write('ca.crt', text('api.crt'));
write('token', 'mine');
write('namespace', 'prod');

function createFrame(opcode: number, payload: Buffer): Buffer {
  const { length } = payload;
  const header = Buffer.from([0x80 | opcode, length < 126 ? length : length < 65_536 ? 126 : 127]);
  const size = Buffer.alloc(8);
  size.writeBigUInt64BE(BigInt(length));
  return Buffer.concat([header, size.subarray(length < 126 ? 8 : length < 65_536 ? 6 : 0), payload]);
}

const createMessage = (channel: number, data: string | Buffer) =>
  createFrame(2, Buffer.concat([Buffer.from([channel]), Buffer.from(data)]));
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
  /** Sends the output of a command. */
  readonly reply?: (socket: Duplex, stdout: Buffer, stderr: Buffer) => void;
}

/** Starts an API server that has one pod, and runs its commands on this machine. */
async function connect({ statuses = [], message = 'no', reply }: Behavior) {
  const requests: string[] = [];
  const server = createServer({ key: text('api.key'), cert: text('api.crt') }, async (request, response) => {
    const { method, url } = request;
    requests.push(`${method} ${decodeURIComponent(url ?? '')} ${(await request.toArray()).join('')}`.trim());
    const items = url?.includes('/pods') ? [POD] : [STATEFUL_SET];
    response.writeHead(statuses.shift() ?? 200).end(JSON.stringify({ message, items }));
  });
  if (reply !== undefined)
    server.on('upgrade', ({ url = '' }, socket) => {
      onTestFinished(() => void socket.destroy());
      const [program = '', ...args] = new URL(url, 'https://api').searchParams.getAll('command');
      const { stdout, stderr } = spawnSync(program, args);
      socket.on('error', () => {});
      socket.write('HTTP/1.1 101 Switching Protocols\r\nConnection: Upgrade\r\nUpgrade: websocket\r\n\r\n');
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
    reply: (socket, stdout, stderr) =>
      socket.write(Buffer.concat([createMessage(1, stdout), createMessage(2, stderr), SUCCESS])),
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
  ['the connection closes', (socket) => socket.end(createMessage(1, 'half')), 'closed before'],
  ['the server reports success too early', (socket) => socket.write(SUCCESS), 'closed before'],
  [
    'the container is gone',
    (socket) => socket.write(createMessage(3, '{"message":"not found"}')),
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

it.each([1, 7, 100_000])(
  'messages of every length can arrive in pieces of %d bytes, and in fragments',
  async (size) => {
    const parts = ['a', 'b'.repeat(125), 'c'.repeat(size === 1 ? 300 : 70_000)];
    const frames = [
      ...parts.map((part) => createMessage(1, part)),
      createFrame(9, Buffer.from('ping')),
      createFrame(0, Buffer.from('d')),
    ];
    const bytes = Buffer.concat([...frames, SUCCESS]);
    const pieces = Array.from({ length: Math.ceil(bytes.length / size) }, (_, index) =>
      bytes.subarray(index * size, (index + 1) * size),
    );
    expect((await readExecOutput(Readable.from(pieces))).stdout.toString()).toBe(`${parts.join('')}d`);
  },
);

it('a listing is retried, a deletion only after a 429, and a pod that is already gone is no error', async () => {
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

it('a missing permission, a deleted ServiceAccount and SIGTERM end the Job', async () => {
  const { cluster, controller } = await connect({ statuses: [403, 401] });
  await expect(cluster.exec('zk-0', ['true'])).rejects.toThrow(ForbiddenError);
  await expect(cluster.get(['pods'])).rejects.toThrow('ServiceAccount of this pod is gone');
  controller.abort();
  await expect(cluster.get(['pods'])).rejects.toThrow(InterruptedError);
});
