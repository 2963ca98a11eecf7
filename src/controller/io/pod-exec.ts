/** Runs a command in a pod through the API server's WebSocket (the protocol v4.channel.k8s.io). */
import { isIPv6 } from 'node:net';
import * as v from 'valibot';
import WebSocket from 'ws';
import { type ApiAccess, type ApiResponse, readResponse } from '../../platform/network/kubernetes-api.ts';
import { parseJson } from '../../util/json.ts';

const PROTOCOL = 'v4.channel.k8s.io';
const SWITCHING_PROTOCOLS = 101;

/** The first byte of a message names its channel. */
const Channel = { stdout: 1, stderr: 2, status: 3 } as const;

const StatusSchema = v.object({ message: v.optional(v.string(), '') });

interface ExecResponse extends ApiResponse {
  /** Undefined if the server has not started the command. `failure` is the server's message, if any. */
  readonly output?: { readonly stdout: Buffer; readonly stderr: string; readonly failure: string };
}

/** Resolves once the server reports the command's end, closes the connection, or refuses the request. */
export function requestExec(
  { options }: ApiAccess,
  path: string,
  signal: AbortSignal,
): Promise<ExecResponse> {
  const { host, port = '443', headers, ca } = options;
  const chunks = new Map<number | undefined, Buffer[]>(Object.values(Channel).map((id) => [id, []]));
  const read = (id: number) => Buffer.concat(chunks.get(id) ?? []);
  const parseStatus = () => v.safeParse(StatusSchema, parseJson(read(Channel.status).toString()));
  const socket = new WebSocket(`wss://${isIPv6(host) ? `[${host}]` : host}:${port}${path}`, PROTOCOL, {
    ca,
    headers: { ...headers, accept: '*/*' },
    perMessageDeflate: false,
  });
  const { promise, resolve, reject } = Promise.withResolvers<ExecResponse>();
  const abort = () => reject(signal.reason);
  const finish = () => {
    const status = parseStatus();
    const output = {
      stdout: read(Channel.stdout),
      stderr: read(Channel.stderr).toString().trimEnd(),
      failure: status.success ? status.output.message : '',
    };
    resolve({ status: SWITCHING_PROTOCOLS, body: '', output });
  };
  socket
    .on('unexpected-response', (_, response) => resolve(readResponse(response)))
    .on('message', (message: Buffer) => {
      chunks.get(message[0])?.push(message.subarray(1));
      if (parseStatus().success) finish();
    })
    .on('close', finish)
    .on('error', reject);
  if (signal.aborted) abort();
  signal.addEventListener('abort', abort);
  return promise.finally(() => {
    signal.removeEventListener('abort', abort);
    socket.terminate();
  });
}
