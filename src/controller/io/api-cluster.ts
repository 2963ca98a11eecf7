/** Implements `Cluster` for the controller and the upgrade Jobs, whose image has no kubectl. It has only the calls that their Role allows. */
import * as v from 'valibot';
import { rememberContainers, runsZooKeeper } from '../../operations/cluster/recognize.ts';
import {
  getName,
  listPodNames,
  parseResources,
  type ResourceType,
  type StatefulSet,
} from '../../operations/cluster/resources.ts';
import { markEnd } from '../../operations/end-marker.ts';
import {
  ADMISSION_DENIAL,
  type ChangeOptions,
  type Cluster,
  ForbiddenError,
  InterruptedError,
  NoAnswerError,
  RejectedError,
} from '../../operations/session.ts';
import { errorCode, getErrorMessage } from '../../platform/errors.ts';
import {
  type ApiAccess,
  type ApiRequest,
  type ApiResponse,
  requestApi,
  retryRequest,
} from '../../platform/network/kubernetes-api.ts';
import { CliError, ExitCode } from '../../util/exit-codes.ts';
import { parseJson } from '../../util/json.ts';
import { requestExec } from './pod-exec.ts';

const CALL_TIMEOUT_MS = 60_000;
/** Keeps one dead connection from using up the time of a whole call. A change can take longer, because of webhooks. */
const LIST_ATTEMPT_TIMEOUT_MS = 15_000;
/** Pods outlive their StatefulSet after `kubectl delete --cascade=orphan`, and a scale-down takes a while to delete them. */
const MIN_LISTED_ORDINALS = 9;
const TYPES: Partial<Record<ResourceType, { readonly api: string; readonly kind: string }>> = {
  pods: { api: '/api/v1', kind: 'Pod' },
  statefulsets: { api: '/apis/apps/v1', kind: 'StatefulSet' },
  jobs: { api: '/apis/batch/v1', kind: 'Job' },
  deployments: { api: '/apis/apps/v1', kind: 'Deployment' },
  configmaps: { api: '/api/v1', kind: 'ConfigMap' },
  secrets: { api: '/api/v1', kind: 'Secret' },
  persistentvolumeclaims: { api: '/api/v1', kind: 'PersistentVolumeClaim' },
  services: { api: '/api/v1', kind: 'Service' },
  networkpolicies: { api: '/apis/networking.k8s.io/v1', kind: 'NetworkPolicy' },
  events: { api: '/api/v1', kind: 'Event' },
};
const ListSchema = v.object({
  items: v.array(v.looseObject({ metadata: v.looseObject({ name: v.string() }) })),
});

interface ApiOptions {
  /** Called for each request, because the kubelet replaces the token before it expires. */
  readonly readAccess: () => ApiAccess | undefined;
  /** The StatefulSet of the voters. Unless a query selects other pods, only those that may be its members are listed. */
  readonly statefulSet: string;
  readonly signal: AbortSignal;
  /** Receives the output of a command that asks for the terminal. */
  readonly print: (text: string) => void;
}

type TextMap = Readonly<Record<string, string>>;

export interface ApiCluster extends Cluster {
  mergePatch(
    type: 'jobs' | 'configmaps' | 'persistentvolumeclaims',
    name: string,
    patch: object,
    options?: ChangeOptions,
  ): Promise<void>;
  /** Keeps a Secret that already exists. */
  createSecret(name: string, stringData: TextMap, labels?: TextMap): Promise<void>;
}

/** Observers have a StatefulSet of their own, and can also have their own headless Service. */
function selectMemberPods(name: string, sets: readonly StatefulSet[]): string {
  const service = sets.find((set) => getName(set) === name)?.spec.serviceName;
  const names = sets
    .filter(({ spec }) => spec.serviceName === service || runsZooKeeper(spec.template))
    .flatMap((set) =>
      listPodNames(set, Math.max(MIN_LISTED_ORDINALS, set.spec.replicas, set.status.replicas)),
    );
  for (let ordinal = 0; ordinal < MIN_LISTED_ORDINALS; ordinal += 1)
    names.push(`${name}-${ordinal}`, `${name}-observer-${100 + ordinal}`);
  return `statefulset.kubernetes.io/pod-name in (${[...new Set(names)].filter((pod) => pod.length <= 63)})`;
}

/** The API server has answered, and would give the same answer again. */
class RequestError extends Error {}

function assertAccepted({ status, body }: ApiResponse): void {
  if (status < 300) return;
  const parsed = parseJson(body);
  const message = v.is(v.object({ message: v.string() }), parsed) ? parsed.message : body.trim();
  if (status === 401)
    throw new ForbiddenError(
      ExitCode.noAnswer,
      'the API server rejects the token of this pod; its ServiceAccount may have been deleted',
    );
  if (ADMISSION_DENIAL.test(message)) throw new RejectedError(ExitCode.noAnswer, message);
  if (status === 403) throw new ForbiddenError(ExitCode.noAnswer, message);
  const isTemporary = status >= 500 || status === 408 || status === 429;
  throw new (isTemporary ? Error : RequestError)(`HTTP ${status}: ${message}`);
}

export function connectFromPod({
  readAccess,
  statefulSet,
  signal: interruption,
  print,
}: ApiOptions): ApiCluster {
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

  const send = async (request: ApiRequest) => {
    const response = await requestApi(requireAccess(), request);
    // With 409, the object has another uid.
    const isGone = request.method === 'DELETE' && (response.status === 404 || response.status === 409);
    const exists = request.method === 'POST' && response.status === 409;
    if (!isGone && !exists) assertAccepted(response);
    return response;
  };
  const explain = (error: unknown) => {
    if (interruption.aborted) throw new InterruptedError();
    if (error instanceof CliError) throw error;
    const isTimeout = errorCode(error) === 'ABORT_ERR' || error instanceof DOMException;
    return isTimeout ? 'no response in time' : getErrorMessage(error);
  };
  const failTo =
    (action: string) =>
    (error: unknown): never => {
      const message = `cannot ${action}: ${explain(error)}`;
      throw new (error instanceof RequestError ? CliError : NoAnswerError)(ExitCode.noAnswer, message);
    };

  const list = (type: ResourceType, selectors: Record<string, string>, signal: AbortSignal) => {
    const query = new URLSearchParams(Object.entries(selectors).filter(([, value]) => value !== ''));
    const path = `${locate(type)}${query.size > 0 ? `?${query}` : ''}`;
    return send({ method: 'GET', path, signal, attemptTimeoutMs: LIST_ATTEMPT_TIMEOUT_MS })
      .then(({ body }) =>
        v.parse(ListSchema, JSON.parse(body)).items.map((item) => ({ ...item, kind: TYPES[type]?.kind })),
      )
      .catch(failTo(`list the ${type}`));
  };
  const containers = new Map<string, string>();
  let sets: readonly StatefulSet[] | undefined;

  const cluster: ApiCluster = {
    context: '',
    namespace,
    async get(types, { names, selector = '', fieldSelector = '', timeoutMs } = {}) {
      const signal = createDeadline(timeoutMs);
      const items = [];
      for (const type of types) {
        let labelSelector = selector;
        if (type === 'pods' && !names && !selector) {
          sets ??= parseResources({ items: await list('statefulsets', {}, signal) }).statefulsets;
          labelSelector = selectMemberPods(statefulSet, sets);
        }
        for (const fields of names?.map((name) => `metadata.name=${name}`) ?? [fieldSelector])
          items.push(...(await list(type, { labelSelector, fieldSelector: fields }, signal)));
      }
      const resources = parseResources({ items });
      if (types.includes('statefulsets') && !names) sets = resources.statefulsets;
      rememberContainers(containers, resources.pods);
      return resources;
    },
    async exec(pod, command, { container = containers.get(pod), input, output, onMessage, timeoutMs } = {}) {
      if (typeof input === 'object' || typeof output === 'object') refuse('copy files');
      // This protocol cannot close standard input, and its successor needs Kubernetes 1.30.
      const words =
        typeof input === 'string' ? ['sh', '-c', 'printf %s "$0" | "$@"', input, ...command] : command;
      const query = new URLSearchParams({ ...(container && { container }), stdout: 'true', stderr: 'true' });
      const chunks: Buffer[] = [];
      const marked = markEnd(words, (chunk) => chunks.push(chunk));
      for (const word of marked.command) query.append('command', word);
      const path = `${locate('pods')}/${pod}/exec?${query}`;
      const signal = createDeadline(timeoutMs);
      const result = await retryRequest(() => requestExec(requireAccess(), path, signal), false, signal)
        .then((response) => {
          assertAccepted(response);
          if (response.output === undefined)
            throw new Error(`HTTP ${response.status} instead of a WebSocket`);
          const { stdout, stderr, failure } = response.output;
          marked.write(stdout);
          const exitCode = marked.end();
          if (exitCode === undefined)
            throw new Error(failure || 'the connection closed before the command ended');
          return {
            exitCode,
            stdout: Buffer.concat(chunks).toString(),
            stderr: marked.hideId(stderr),
            isLost: false,
          };
        })
        .catch((error) => ({
          exitCode: ExitCode.noAnswer,
          stdout: '',
          stderr: explain(error),
          isLost: true,
        }));
      if (output === 'terminal' && result.stdout !== '') print(result.stdout.trimEnd());
      if (result.stderr !== '') onMessage?.(result.stderr);
      return result;
    },
    async delete(type, names, { isDryRun, timeoutMs, uid } = {}) {
      const signal = createDeadline(timeoutMs);
      // With a body, the API server would ignore dryRun in the query.
      const body = uid === undefined || isDryRun ? '' : JSON.stringify({ preconditions: { uid } });
      // Node sends no length with DELETE.
      const headers = { 'content-type': 'application/json', 'content-length': String(body.length) };
      // Without a uid, a second request could delete the replacement.
      const isRepeatable = isDryRun === true || uid !== undefined;
      for (const name of names) {
        const path = `${locate(type)}/${name}${isDryRun ? '?dryRun=All' : ''}`;
        await send({ method: 'DELETE', path, headers, body, isRepeatable, signal }).catch(
          failTo(`delete ${name}`),
        );
      }
    },
    async mergePatch(type, name, patch, { isDryRun } = {}) {
      await send({
        method: 'PATCH',
        path: `${locate(type)}/${name}${isDryRun ? '?dryRun=All' : ''}`,
        headers: { 'content-type': 'application/merge-patch+json' },
        body: JSON.stringify(patch),
        isRepeatable: true,
        signal: createDeadline(),
      }).catch(failTo(`patch ${name}`));
    },
    async createSecret(name, stringData, labels) {
      await send({
        method: 'POST',
        path: `/api/v1/namespaces/${namespace}/secrets`,
        headers: { 'content-type': 'application/json' },
        body: JSON.stringify({ apiVersion: 'v1', kind: 'Secret', metadata: { name, labels }, stringData }),
        isRepeatable: true,
        signal: createDeadline(),
      }).catch(failTo(`create the Secret ${name}`));
    },
    scale: async () => refuse('scale'),
    patch: async () => refuse('patch'),
    create: async () => refuse('create objects'),
    forCleanup: () => cluster,
  };
  return cluster;
}
