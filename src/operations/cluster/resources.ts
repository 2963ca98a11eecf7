/** The fields of Kubernetes objects that the plugin and the controller read. */
import * as v from 'valibot';

const text = v.nullish(v.string(), '');
const count = v.nullish(v.number(), 0);
const textMap = v.nullish(v.record(v.string(), v.string()), {});
const anyMap = v.nullish(v.record(v.string(), v.unknown()), {});
const list = <Item extends v.GenericSchema>(item: Item) => v.nullish(v.array(item), []);

const metadata = v.object({
  name: v.string(),
  namespace: text,
  uid: text,
  generation: count,
  creationTimestamp: text,
  deletionTimestamp: text,
  labels: textMap,
  annotations: textMap,
  ownerReferences: list(v.object({ kind: text, name: text })),
  managedFields: list(
    v.object({
      manager: text,
      operation: text,
      subresource: text,
      fieldsV1: v.nullish(v.object({ 'f:spec': anyMap }), {}),
    }),
  ),
});

const conditions = list(
  v.object({ type: text, status: text, reason: text, message: text, lastTransitionTime: text }),
);

const containerState = v.nullish(
  v.object({
    running: v.optional(v.object({ startedAt: text })),
    waiting: v.optional(v.object({ reason: text, message: text })),
    terminated: v.optional(v.object({ exitCode: count, reason: text, message: text, finishedAt: text })),
  }),
  {},
);

const containerStatuses = list(
  v.object({ name: text, restartCount: count, state: containerState, lastState: containerState }),
);

const antiAffinityTerm = v.object({
  topologyKey: text,
  labelSelector: v.nullish(
    v.object({
      matchLabels: textMap,
      matchExpressions: list(v.object({ key: text, operator: text, values: list(v.string()) })),
    }),
    {},
  ),
});

const probe = v.nullish(v.object({ exec: v.nullish(v.object({ command: list(v.string()) }), {}) }), {});

/** `kubectl zk inspect` copies some of the unknown fields to its own pod. */
const podSpec = v.nullish(
  v.object({
    subdomain: text,
    nodeName: text,
    hostNetwork: v.optional(v.boolean()),
    securityContext: v.optional(v.unknown()),
    tolerations: v.optional(v.unknown()),
    imagePullSecrets: v.optional(v.unknown()),
    affinity: v.nullish(
      v.object({
        podAntiAffinity: v.nullish(
          v.object({ requiredDuringSchedulingIgnoredDuringExecution: list(antiAffinityTerm) }),
          {},
        ),
      }),
      {},
    ),
    readinessGates: list(v.unknown()),
    containers: list(
      v.object({
        name: text,
        image: text,
        command: list(v.string()),
        args: list(v.string()),
        ports: list(v.object({ name: text, containerPort: count })),
        livenessProbe: probe,
        readinessProbe: probe,
        imagePullPolicy: v.optional(v.string()),
        securityContext: v.optional(v.unknown()),
        resources: v.nullish(
          v.object({ requests: v.optional(v.unknown()), limits: v.optional(v.unknown()) }),
          {},
        ),
        envFrom: v.optional(v.unknown()),
        env: list(v.looseObject({ name: text })),
        volumeMounts: list(v.looseObject({ name: text, mountPath: text })),
      }),
    ),
    volumes: list(
      v.looseObject({ name: text, persistentVolumeClaim: v.optional(v.object({ claimName: text })) }),
    ),
  }),
  {},
);

const PodSchema = v.object({
  kind: v.literal('Pod'),
  metadata,
  spec: podSpec,
  status: v.nullish(
    v.object({
      phase: text,
      message: text,
      startTime: text,
      podIP: text,
      podIPs: list(v.object({ ip: text })),
      conditions,
      initContainerStatuses: containerStatuses,
      containerStatuses,
    }),
    {},
  ),
});

const JobSchema = v.object({
  kind: v.literal('Job'),
  metadata,
  status: v.nullish(v.object({ conditions }), {}),
});

const DeploymentSchema = v.object({
  kind: v.literal('Deployment'),
  metadata,
  spec: v.object({ replicas: count }),
  status: v.nullish(v.object({ conditions }), {}),
});

const claimSpec = v.nullish(
  v.object({
    /** A missing class stands for the default one, and an empty one for none. */
    storageClassName: v.nullish(v.string()),
    accessModes: list(v.string()),
    selector: anyMap,
    resources: v.nullish(v.object({ requests: v.nullish(v.object({ storage: text }), {}) }), {}),
  }),
  {},
);

const ClaimSchema = v.object({
  kind: v.literal('PersistentVolumeClaim'),
  metadata,
  spec: claimSpec,
  status: v.nullish(
    v.object({ phase: text, capacity: v.nullish(v.object({ storage: text }), {}), conditions }),
    {},
  ),
});

const StatefulSetSchema = v.object({
  kind: v.literal('StatefulSet'),
  metadata,
  spec: v.object({
    serviceName: text,
    replicas: count,
    minReadySeconds: count,
    podManagementPolicy: v.nullish(v.string(), 'OrderedReady'),
    selector: v.nullish(v.object({ matchLabels: textMap }), {}),
    ordinals: v.nullish(v.object({ start: count }), {}),
    updateStrategy: v.nullish(
      v.object({ type: text, rollingUpdate: v.nullish(v.object({ partition: count }), {}) }),
      {},
    ),
    persistentVolumeClaimRetentionPolicy: v.nullish(v.object({ whenScaled: text }), {}),
    template: v.nullish(
      v.object({
        metadata: v.nullish(v.object({ labels: textMap, annotations: textMap }), {}),
        spec: podSpec,
      }),
      {},
    ),
    volumeClaimTemplates: list(
      v.object({
        metadata: v.object({ name: text, labels: textMap, annotations: textMap }),
        spec: claimSpec,
      }),
    ),
  }),
  status: v.nullish(v.object({ replicas: count, updateRevision: text, observedGeneration: count }), {}),
});

/** Unknown fields are kept, because the plugin creates a Job from the template. */
const JobTemplateSchema = v.looseObject({
  metadata: v.nullish(v.object({ labels: textMap, annotations: textMap }), {}),
  spec: v.looseObject({
    template: v.looseObject({
      spec: v.looseObject({
        containers: v.array(v.looseObject({ name: text, args: v.optional(v.array(v.string())) })),
      }),
    }),
  }),
});

const ResourceSchema = v.variant('kind', [
  PodSchema,
  StatefulSetSchema,
  JobSchema,
  DeploymentSchema,
  v.object({ kind: v.literal('ConfigMap'), metadata, data: textMap }),
  v.object({ kind: v.literal('Secret'), metadata, data: textMap }),
  v.object({
    kind: v.literal('Service'),
    metadata,
    spec: v.object({
      type: text,
      loadBalancerClass: v.optional(v.string()),
      selector: textMap,
      ports: list(v.object({ targetPort: v.optional(v.unknown()) })),
      loadBalancerSourceRanges: list(v.string()),
    }),
  }),
  v.object({
    kind: v.literal('NetworkPolicy'),
    metadata,
    spec: v.object({ podSelector: anyMap, policyTypes: list(v.string()), ingress: list(v.unknown()) }),
  }),
  ClaimSchema,
  v.object({
    kind: v.literal('Certificate'),
    metadata,
    spec: v.object({
      secretName: text,
      isCA: v.optional(v.boolean()),
      issuerRef: v.object({ name: text, kind: v.nullish(v.string(), 'Issuer') }),
    }),
  }),
  v.object({ kind: v.literal('StorageClass'), metadata }),
  v.object({ kind: v.literal('CronJob'), metadata, spec: v.object({ jobTemplate: JobTemplateSchema }) }),
  v.object({ kind: v.literal('Node'), metadata, status: v.nullish(v.object({ conditions }), {}) }),
  v.object({
    kind: v.literal('Event'),
    metadata,
    involvedObject: v.object({ name: text }),
    type: text,
    reason: text,
    message: text,
    lastTimestamp: text,
  }),
]);

type Resource = v.InferOutput<typeof ResourceSchema>;
export type Pod = v.InferOutput<typeof PodSchema>;
export type StatefulSet = v.InferOutput<typeof StatefulSetSchema>;
export type Claim = v.InferOutput<typeof ClaimSchema>;
export type Job = v.InferOutput<typeof JobSchema>;
export type Deployment = v.InferOutput<typeof DeploymentSchema>;
export type JobTemplate = v.InferOutput<typeof JobTemplateSchema>;
export type Resources = ReturnType<typeof parseResources>;
export type ResourceType = keyof Resources;

/**
 * Groups the objects of a `kubectl get` by their type.
 * @throws ValiError if an object does not have the expected form
 */
export function parseResources(output: unknown) {
  const items = v.is(v.object({ items: v.array(v.unknown()) }), output) ? output.items : [output];
  const resources = v.parse(v.array(ResourceSchema), items);
  const select = <Kind extends Resource['kind']>(kind: Kind) =>
    resources.filter((item): item is Extract<Resource, { kind: Kind }> => item.kind === kind);
  return {
    pods: select('Pod'),
    statefulsets: select('StatefulSet'),
    persistentvolumeclaims: select('PersistentVolumeClaim'),
    storageclasses: select('StorageClass'),
    jobs: select('Job'),
    deployments: select('Deployment'),
    configmaps: select('ConfigMap'),
    secrets: select('Secret'),
    certificates: select('Certificate'),
    services: select('Service'),
    networkpolicies: select('NetworkPolicy'),
    cronjobs: select('CronJob'),
    nodes: select('Node'),
    events: select('Event'),
  };
}

export function getName({ metadata }: { readonly metadata: { readonly name: string } }): string {
  return metadata.name;
}

/** Returns the name of the pod's StatefulSet, or an empty string if it has none. */
export function getOwner({ metadata }: Pod): string {
  return metadata.ownerReferences.find(({ kind }) => kind === 'StatefulSet')?.name ?? '';
}

export function findCondition({ status }: { status: Pick<Pod['status'], 'conditions'> }, type: string) {
  return status.conditions.find((condition) => condition.type === type);
}

export function isReady(pod: Pod): boolean {
  return findCondition(pod, 'Ready')?.status === 'True';
}

/** Kubernetes rounds timestamps to seconds. */
const ROUNDING_MS = 1_000;

export function wasNeverReady(pod: Pod): boolean {
  const ready = findCondition(pod, 'Ready');
  if (ready === undefined) return pod.status.phase === 'Pending';
  // The kubelet sets both times in its first update of the status (updateStatusInternal).
  const sinceStartMs = Date.parse(ready.lastTransitionTime) - Date.parse(pod.status.startTime);
  return ready.status !== 'True' && Math.abs(sinceStartMs) <= ROUNDING_MS;
}

export function isTerminating({ metadata }: Pod): boolean {
  return metadata.deletionTimestamp !== '';
}

/** Checks whether a pod refuses to share a node with pods that have the same labels. */
export function needsOwnNode({ metadata: { labels }, spec }: StatefulSet['spec']['template']): boolean {
  return spec.affinity.podAntiAffinity.requiredDuringSchedulingIgnoredDuringExecution.some(
    ({ topologyKey, labelSelector: { matchLabels, matchExpressions } }) =>
      topologyKey === 'kubernetes.io/hostname' &&
      Object.entries(matchLabels).every(([key, value]) => labels[key] === value) &&
      matchExpressions.every(
        ({ key, operator, values }) => operator === 'In' && values.includes(labels[key] ?? ''),
      ),
  );
}

export function listPodNames({ metadata, spec }: StatefulSet, replicas = spec.replicas): string[] {
  return Array.from({ length: replicas }, (_, index) => `${metadata.name}-${spec.ordinals.start + index}`);
}
