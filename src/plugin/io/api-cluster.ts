/** Implements `Cluster` for the upgrade Jobs, whose image has no kubectl. It has only the calls that their Role allows. */
import type { IncomingMessage } from 'node:http';
import type { Duplex } from 'node:stream';
import { setTimeout as sleep } from 'node:timers/promises';
import * as v from 'valibot';
import { randomHexDigits } from '../../platform/crypto.ts';
import { getErrorMessage } from '../../platform/errors.ts';
import type { readApiAccess } from '../../platform/network/kubernetes-api.ts';
import { CliError, ExitCode } from '../../util/exit-codes.ts';
import { parseJson } from '../../util/json.ts';
import { markEnd } from '../end-marker.ts';
import { parseResources, type ResourceType } from '../resources.ts';
import { type Cluster, ForbiddenError, InterruptedError } from '../session.ts';
import { EXEC_PROTOCOL, readExecOutput } from './pod-exec.ts';

const CALL_TIMEOUT_MS = 60_000;
const RETRY_DELAY_MS = 1_000;
const TYPES: Partial<Record<ResourceType | 'jobs', { readonly api: string; readonly kind: string }>> = {
  pods: { api: '/api/v1', kind: 'Pod' },
  statefulsets: { api: '/apis/apps/v1', kind: 'StatefulSet' },
};
const ListSchema = v.object({
  items: v.array(v.looseObject({ metadata: v.looseObject({ name: v.string() }) })),
});

interface ApiOptions {
  /** Called for each request, because the kubelet replaces the token before it expires. */
  readonly readAccess: () => ReturnType<typeof readApiAccess>;
  readonly signal: AbortSignal;
  /** Receives the output of a command that asks for the terminal. */
  readonly print: (text: string) => void;
}

export function connectFromPod({ readAccess, signal: interruption, print }: ApiOptions): Cluster {
  const requireAccess = () => {
    const access = readAccess();
    if (access !== undefined) return access;
    throw new CliError(ExitCode.noAnswer, 'this command runs only in a pod with a ServiceAccount token');
  };
  const { namespace } = requireAccess();
  const refuse = (action: string): never => {
    throw new ForbiddenError(ExitCode.noAnswer, `an upgrade Job may not ${action}`);
  };
  const locate = (type: keyof typeof TYPES) =>
    `${(TYPES[type] ?? refuse(`use ${type}`)).api}/namespaces/${namespace}/${type}`;
  const createDeadline = (timeoutMs = CALL_TIMEOUT_MS) =>
    AbortSignal.any([interruption, AbortSignal.timeout(Math.ceil(timeoutMs))]);

  /** Resolves to the response's body, or to the socket if the server has switched protocols. */
  const send = async (method: string, path: string, signal: AbortSignal, headers = {}) => {
    const { options } = requireAccess();
    const response = await new Promise<IncomingMessage | { socket: Duplex }>((resolve, reject) => {
      process
        .getBuiltinModule('node:https')
        .request({ ...options, method, path, signal, headers: { ...options.headers, ...headers } }, resolve)
        .on('upgrade', (_, socket, head) => {
          socket.unshift(head);
          resolve({ socket: process.getBuiltinModule('node:stream').addAbortSignal(signal, socket) });
        })
        .on('error', reject)
        .end();
    });
    if (!('statusCode' in response)) return { status: 101, body: '', socket: response.socket };
    const { statusCode: status = 0 } = response;
    const body = (await response.setEncoding('utf8').toArray()).join('');
    if (status < 300 || (status === 404 && method === 'DELETE')) return { status, body };
    const parsed = parseJson(body);
    const message = v.is(v.object({ message: v.string() }), parsed) ? parsed.message : body.trim();
    if (status === 401)
      throw new ForbiddenError(
        ExitCode.noAnswer,
        'the ServiceAccount of this Job is gone, as after a timeout of Helm',
      );
    if (status === 403) throw new ForbiddenError(ExitCode.noAnswer, message);
    throw new Error(`HTTP ${status}: ${message}`);
  };
  const explain = (error: unknown, signal: AbortSignal) => {
    if (interruption.aborted) throw new InterruptedError();
    if (error instanceof CliError) throw error;
    return signal.aborted ? 'no response in time' : getErrorMessage(error);
  };

  /** Retries until the deadline, because a new pod's network or the API server can be briefly unavailable. */
  const list = async (type: ResourceType, signal: AbortSignal) => {
    const path = locate(type);
    for (let reason: string | undefined; ; await sleep(RETRY_DELAY_MS)) {
      try {
        const { items } = v.parse(ListSchema, JSON.parse((await send('GET', path, signal)).body));
        return items.map((item) => ({ ...item, kind: TYPES[type]?.kind }));
      } catch (error) {
        const current = explain(error, signal);
        if (signal.aborted)
          throw new CliError(ExitCode.noAnswer, `cannot list the ${type}: ${reason ?? current}`);
        reason = current;
      }
    }
  };

  const cluster: Cluster = {
    context: '',
    namespace,
    async get(types, { names, timeoutMs } = {}) {
      const signal = createDeadline(timeoutMs);
      const items = [];
      for (const type of types) items.push(...(await list(type, signal)));
      return parseResources({
        items: items.filter(({ metadata }) => names?.includes(metadata.name) ?? true),
      });
    },
    async exec(pod, command, { container = 'zookeeper', input, output, onMessage, timeoutMs } = {}) {
      if (typeof input === 'object' || typeof output === 'object') refuse('copy files');
      // This protocol cannot close standard input, and its successor needs Kubernetes 1.30.
      const words =
        typeof input === 'string' ? ['sh', '-c', 'printf %s "$0" | "$@"', input, ...command] : command;
      const query = new URLSearchParams({ container, stdout: 'true', stderr: 'true' });
      const chunks: Buffer[] = [];
      const marked = markEnd(words, (chunk) => chunks.push(chunk));
      for (const word of marked.command) query.append('command', word);
      const signal = createDeadline(timeoutMs);
      const result = await send('GET', `${locate('pods')}/${pod}/exec?${query}`, signal, {
        accept: '*/*',
        connection: 'Upgrade',
        upgrade: 'websocket',
        'sec-websocket-version': '13',
        'sec-websocket-key': Buffer.from(randomHexDigits(16)).toString('base64'),
        'sec-websocket-protocol': EXEC_PROTOCOL,
      })
        .then(async ({ socket, status }) => {
          if (socket === undefined) throw new Error(`HTTP ${status} instead of a WebSocket`);
          const { stdout, stderr, failure } = await readExecOutput(socket);
          marked.write(stdout);
          const exitCode = marked.end();
          if (exitCode === undefined)
            throw new Error(failure || 'the connection closed before the command ended');
          return { exitCode, stdout: Buffer.concat(chunks).toString(), stderr, isLost: false };
        })
        .catch((error) => ({
          exitCode: ExitCode.noAnswer,
          stdout: '',
          stderr: explain(error, signal),
          isLost: true,
        }));
      if (output === 'terminal' && result.stdout !== '') print(result.stdout.trimEnd());
      if (result.stderr !== '') onMessage?.(result.stderr);
      return result;
    },
    async delete(type, names, { isDryRun, timeoutMs } = {}) {
      const signal = createDeadline(timeoutMs);
      for (const name of names)
        await send('DELETE', `${locate(type)}/${name}${isDryRun ? '?dryRun=All' : ''}`, signal).catch(
          (error) => {
            throw new CliError(ExitCode.noAnswer, `cannot delete ${name}: ${explain(error, signal)}`);
          },
        );
    },
    scale: async () => refuse('scale'),
    patch: async () => refuse('patch'),
    create: async () => refuse('create objects'),
    forCleanup: () => cluster,
  };
  return cluster;
}
