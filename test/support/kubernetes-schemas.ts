import { listAt, stringAt, valueAt, type YamlValue } from '../../src/manifest/objects/yaml-value.ts';

/** A class that validates objects of one kind against the published schema. */
type Model = new (data: object) => { validate(): void };

/** The npm packages with the schemas of custom resources, generated from the CRDs of each project. */
const SCHEMA_PACKAGES: Readonly<Record<string, string>> = {
  'monitoring.coreos.com/v1': '@kubernetes-models/prometheus-operator/monitoring.coreos.com/v1',
  'cert-manager.io/v1': '@kubernetes-models/cert-manager/cert-manager.io/v1',
};

const getApiVersion = (object: YamlValue) => stringAt(object, 'apiVersion') ?? '';

/** Validates an object against the published schema of its kind. @throws Error that names the invalid field */
export async function validateAgainstSchema(object: YamlValue): Promise<void> {
  const kind = stringAt(object, 'kind') ?? '';
  const modulePath = SCHEMA_PACKAGES[getApiVersion(object)] ?? `kubernetes-models/${getApiVersion(object)}`;
  const module = (await import(/* @vite-ignore */ `${modulePath}/${kind}`)) as Record<string, Model>;
  const KindModel = module[kind];
  if (KindModel === undefined) throw new Error(`${modulePath} has no ${kind}`);
  new KindModel(object as object).validate();
}

/** Lists violations of the restricted Pod Security Standard (https://kubernetes.io/docs/concepts/security/pod-security-standards/). */
export function findPodSecurityViolations(spec: YamlValue): string[] {
  const podContext = valueAt(spec, 'securityContext');
  const containers = [...listAt(spec, 'initContainers'), ...listAt(spec, 'containers')];
  const volumes = listAt(spec, 'volumes').flatMap((volume) => Object.keys(volume as object));
  const allowed = ['name', 'emptyDir', 'projected', 'secret', 'configMap', 'persistentVolumeClaim'];
  return [
    ...volumes.filter((key) => !allowed.includes(key)).map((key) => `a volume of type ${key}`),
    ...['hostNetwork', 'hostPID', 'hostIPC'].filter((key) => valueAt(spec, key) === true),
    ...containers.flatMap((container) => {
      const containerContext = valueAt(container, 'securityContext');
      const getEffective = (key: string) => valueAt(containerContext, key) ?? valueAt(podContext, key);
      const problems = {
        runAsNonRoot: getEffective('runAsNonRoot') !== true,
        seccompProfile: valueAt(getEffective('seccompProfile'), 'type') !== 'RuntimeDefault',
        allowPrivilegeEscalation: valueAt(containerContext, 'allowPrivilegeEscalation') !== false,
        capabilities: !listAt(containerContext, 'capabilities', 'drop').includes('ALL'),
      };
      return Object.entries(problems).flatMap(([key, isViolated]) => (isViolated ? [key] : []));
    }),
  ];
}

/** Returns the pod or the pod template of each object that has one, with that object's kind and name. */
export const listPods = (objects: readonly YamlValue[]) =>
  objects.flatMap((object) => {
    const owner = valueAt(object, 'spec', 'jobTemplate') ?? object;
    const pod = valueAt(owner, 'spec', 'template') ?? owner;
    const [kind, name] = [stringAt(object, 'kind'), stringAt(object, 'metadata', 'name')];
    const [metadata, spec] = [valueAt(pod, 'metadata'), valueAt(pod, 'spec')];
    return valueAt(spec, 'containers') ? [{ kind, name, metadata, spec }] : [];
  });

export const listPodSpecs = (objects: readonly YamlValue[]) => listPods(objects).map(({ spec }) => spec);

/** The keys by which the API server identifies list items. Server-side apply rejects duplicates. */
const LIST_MERGE_KEYS: Readonly<Record<string, (item: YamlValue) => string>> = {
  env: (item) => String(valueAt(item, 'name')),
  volumes: (item) => String(valueAt(item, 'name')),
  volumeMounts: (item) => String(valueAt(item, 'mountPath')),
  imagePullSecrets: (item) => String(valueAt(item, 'name')),
  ports: (item) =>
    `${valueAt(item, 'containerPort') ?? valueAt(item, 'port')}/${valueAt(item, 'protocol') ?? 'TCP'}`,
};

/** Returns the merge keys that occur more than once in any list of an object. */
export function findDuplicateMergeKeys(tree: YamlValue): string[] {
  if (typeof tree !== 'object' || tree === null) return [];
  return Object.entries(tree).flatMap(([name, value]) => {
    const key = Array.isArray(value) ? LIST_MERGE_KEYS[name] : undefined;
    const keys = key === undefined ? [] : (value as YamlValue[]).map(key);
    return [
      ...keys.filter((candidate, index) => keys.indexOf(candidate) !== index),
      ...findDuplicateMergeKeys(value as YamlValue),
    ];
  });
}
