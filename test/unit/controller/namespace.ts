/** A namespace in memory, in which the safety check of a rendered chart runs with the permissions of its Role. */
import { compareRollback, compareUpgrade, parseDeclaration } from '../../../src/controller/hooks/compare.ts';
import { listAt, stringAt, stringsAt, valueAt } from '../../../src/manifest/objects/yaml-value.ts';
import { parseResources } from '../../../src/operations/cluster/resources.ts';
import { ForbiddenError } from '../../../src/operations/session.ts';

type Trees = readonly unknown[];

const KINDS = {
  statefulsets: 'StatefulSet',
  pods: 'Pod',
  services: 'Service',
  networkpolicies: 'NetworkPolicy',
  configmaps: 'ConfigMap',
  secrets: 'Secret',
  persistentvolumeclaims: 'PersistentVolumeClaim',
};
/** Stands for the environment with which a container has started. */
const STARTED_WITH = 'has-password';

const nameOf = (tree: unknown) => stringAt(tree, 'metadata', 'name') ?? '';
const isKind = (kind: string) => (tree: unknown) => stringAt(tree, 'kind') === kind;
const findHook = (rendered: Trees, kind: string, event: string) =>
  rendered
    .filter(isKind(kind))
    .find((tree) => stringAt(tree, 'metadata', 'annotations', 'helm.sh/hook')?.includes(event));

export function createSecret(name: string, files: Record<string, string> = {}) {
  const data = Object.fromEntries(Object.entries(files).map(([key, text]) => [key, btoa(text)]));
  return { kind: 'Secret', metadata: { name }, data };
}

/** A bound PVC. The StorageClass `fixed` cannot expand it. */
export function createClaim(
  name: string,
  request: string,
  capacity = request,
  storageClassName = 'standard',
) {
  return {
    kind: 'PersistentVolumeClaim',
    metadata: { name },
    spec: { storageClassName, resources: { requests: { storage: request } } },
    status: { phase: 'Bound', capacity: { storage: capacity }, conditions: [] as object[] },
  };
}

export const NOT_EXPANDABLE =
  'only dynamically provisioned pvc can be resized and the storageclass that provisions the pvc must support resize';

/** Returns the objects of a release, with running pods. With `password`, they have started with that Secret. */
export function deploy(rendered: Trees, password?: string): unknown[] {
  const objects = rendered.filter((tree) => !valueAt(tree, 'metadata', 'annotations', 'helm.sh/hook'));
  const pods = objects.filter(isKind('StatefulSet')).flatMap((set) =>
    Array.from({ length: Number(valueAt(set, 'spec', 'replicas')) }, (_, index) => ({
      kind: 'Pod',
      metadata: {
        name: `${nameOf(set)}-${index + Number(valueAt(set, 'spec', 'ordinals', 'start') ?? 0)}`,
        namespace: 'default',
        labels: valueAt(set, 'spec', 'template', 'metadata', 'labels'),
        annotations: { [STARTED_WITH]: password ? 'yes' : 'no' },
        ownerReferences: [{ kind: 'StatefulSet', name: nameOf(set) }],
      },
      spec: {
        ...(valueAt(set, 'spec', 'template', 'spec') as object),
        volumes: [
          ...listAt(set, 'spec', 'template', 'spec', 'volumes'),
          ...listAt(set, 'spec', 'volumeClaimTemplates').map((claim) => ({
            name: nameOf(claim),
            persistentVolumeClaim: {
              claimName: `${nameOf(claim)}-${nameOf(set)}-${index + Number(valueAt(set, 'spec', 'ordinals', 'start') ?? 0)}`,
            },
          })),
        ],
      },
      status: { phase: 'Running' },
    })),
  );
  return structuredClone([...objects, ...pods, ...(password ? [createSecret(password)] : [])]);
}

export const without = (live: Trees, ...kinds: string[]) =>
  live.filter((tree) => !kinds.some((kind) => isKind(kind)(tree)));

export const changePods = (live: Trees, change: (pod: { metadata: object }) => object) =>
  live.map((tree) => (isKind('Pod')(tree) ? { ...(tree as object), ...change(tree as never) } : tree));

/** Like `kubectl delete statefulset --cascade=orphan`. */
export const orphan = (live: Trees) =>
  changePods(without(live, 'StatefulSet'), ({ metadata }) => ({
    metadata: { ...metadata, ownerReferences: [] },
  }));

export function readDeclaration(rendered: Trees, event = 'pre-install') {
  const [container] = listAt(findHook(rendered, 'Job', event), 'spec', 'template', 'spec', 'containers');
  return parseDeclaration(String(valueAt(container, 'env', 0, 'value')).replaceAll('$$', '$'));
}

/** Returns the refusal, which is empty if the check passes, and the Secrets that it has created. */
export async function runSafetyCheck(
  rendered: Trees,
  live: Trees,
  { event = 'pre-install', wanted = readDeclaration(rendered, event) } = {},
) {
  const created: string[] = [];
  const authorize = (verb: string, resource: string, name = '') => {
    const isAllowed = listAt(findHook(rendered, 'Role', event), 'rules').some((rule) => {
      const names = stringsAt(rule, 'resourceNames');
      const has = (key: string, word: string) => stringsAt(rule, key).includes(word);
      return has('verbs', verb) && has('resources', resource) && (names.length === 0 || names.includes(name));
    });
    if (!isAllowed) throw new ForbiddenError(69, `cannot ${verb} ${resource} ${name}`);
  };
  const cluster = {
    async get(types: (keyof typeof KINDS)[], { names = [''] } = {}) {
      const items = types.flatMap((type) =>
        names.flatMap((name) => {
          authorize('list', type, name);
          return live.filter(isKind(KINDS[type])).filter((tree) => name === '' || name === nameOf(tree));
        }),
      );
      return parseResources({ items });
    },
    async exec(pod: string, [program]: string[]) {
      authorize('create', 'pods/exec', pod);
      const tree = live.filter(isKind('Pod')).find((each) => nameOf(each) === pod);
      const stdout = program === 'sh' ? stringAt(tree, 'metadata', 'annotations', STARTED_WITH) : '';
      return { exitCode: 0, stdout, stderr: '', isLost: false };
    },
    async mergePatch(type: string, name: string, _: object, { isDryRun = false } = {}) {
      authorize('patch', type, name);
      if (!isDryRun) throw new Error(`the safety check has changed ${name}`);
      const claim = live.find((tree) => nameOf(tree) === name);
      if (stringAt(claim, 'spec', 'storageClassName') === 'fixed')
        throw new ForbiddenError(69, NOT_EXPANDABLE);
    },
    async createSecret(name: string) {
      authorize('create', 'secrets');
      created.push(name);
    },
  };
  let nowMs = 0;
  const sleep = async (ms: number) => {
    nowMs += ms;
  };
  const session = { cluster, targetFlags: '-n default', print() {}, now: () => nowMs, sleep } as never;
  const check =
    event === 'pre-rollback' ? compareRollback(session, wanted) : compareUpgrade(session, wanted, 'random');
  const refusal = await check.then(
    () => '',
    (error) => String(error.message),
  );
  return { refusal, created };
}
