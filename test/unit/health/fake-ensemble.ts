import type { NamedClientAddress } from '../../../src/config/ensemble/connect-string.ts';
import { listParentPaths } from '../../../src/health/sanity-check.ts';
import type {
  ClientAddress,
  ClientConnection,
  ClientResult,
  FailureReason,
  RequestFailure,
} from '../../../src/zookeeper/client-types.ts';

/** A fault to inject into the fake ensemble. A request that matches `host`, `operation` and `path` returns `answer`. */
export interface Fault {
  readonly host: string;
  readonly operation: 'connect' | 'create' | 'get' | 'set' | 'remove' | 'sync';
  readonly path?: string;
  readonly answer: RequestFailure | { kind: 'done'; value: string };
}

/** An in-memory ensemble whose members share one znode tree. It records every request. */
export interface FakeEnsemble {
  readonly tree: Map<string, string>;
  readonly requests: string[];
  readonly members: readonly NamedClientAddress[];
  openSessions(): number;
  connect(to: ClientAddress): Promise<ClientConnection | RequestFailure>;
}

export function createFailure(reason: FailureReason, message: string): RequestFailure {
  return { kind: 'failed', reason, message };
}

export function createFakeEnsemble(hosts: readonly string[], faults: readonly Fault[] = []): FakeEnsemble {
  const tree = new Map<string, string>();
  const requests: string[] = [];
  let openSessionCount = 0;
  const createSession = (host: string): ClientConnection => {
    const handleRequest =
      <T>(operation: Fault['operation'], path: string, execute: () => ClientResult<T>) =>
      async (): Promise<ClientResult<T>> => {
        requests.push(`${host} ${operation} ${path}`);
        const fault = faults.find(
          (candidate) =>
            candidate.host === host &&
            candidate.operation === operation &&
            [undefined, path].includes(candidate.path),
        );
        return fault === undefined ? execute() : (fault.answer as ClientResult<T>);
      };
    return {
      kind: 'connected',
      create: ({ path, value }) => handleRequest('create', path, () => create(tree, path, value))(),
      get: (path) => handleRequest('get', path, () => get(tree, path))(),
      set: (path, value) => handleRequest('set', path, () => done(void tree.set(path, value)))(),
      remove: (path) => handleRequest('remove', path, () => remove(tree, path))(),
      sync: (path) => handleRequest('sync', path, () => done(undefined))(),
      close: async () => {
        openSessionCount--;
      },
    };
  };
  return {
    tree,
    requests,
    members: hosts.map((host) => ({ name: host, host, port: 2181 })),
    openSessions: () => openSessionCount,
    async connect({ host }) {
      const fault = faults.find((candidate) => candidate.host === host && candidate.operation === 'connect');
      if (fault?.answer.kind === 'failed') return fault.answer;
      openSessionCount++;
      return createSession(host);
    },
  };
}

function done<T>(value: T): ClientResult<T> {
  return { kind: 'done', value };
}

function create(tree: Map<string, string>, path: string, value: string): ClientResult<void> {
  if (tree.has(path)) return createFailure('node-exists', 'has that node already');
  if (!listParentPaths(path).every((parent) => tree.has(parent)))
    return createFailure('no-node', 'has no such node');
  return done(void tree.set(path, value));
}

function get(tree: Map<string, string>, path: string): ClientResult<string> {
  const value = tree.get(path);
  return value === undefined ? createFailure('no-node', 'has no such node') : done(value);
}

function remove(tree: Map<string, string>, path: string): ClientResult<void> {
  if ([...tree.keys()].some((other) => other.startsWith(`${path}/`))) {
    return createFailure('not-empty', 'refuses it: the node has children');
  }
  return tree.delete(path) ? done(undefined) : createFailure('no-node', 'has no such node');
}
