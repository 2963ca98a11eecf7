import { listAt, parseMemoryQuantity, stringAt, valueAt, type YamlValue } from '../objects/yaml-value.ts';
import type { Workload } from './workload.ts';

export type ContainerContext = Pick<Workload, 'object' | 'objects' | 'container'> & {
  readonly podName: string;
};

/** Resolves a `fieldRef` or `resourceFieldRef`, if its value is known before the pod exists. */
export function resolveDownwardApi(source: YamlValue, context: ContainerContext): string | undefined {
  const { kind, tree } = context.object;
  const template = kind === 'Pod' ? tree : valueAt(tree, 'spec', 'template');
  const fieldPath = stringAt(source, 'fieldRef', 'fieldPath');
  return fieldPath === undefined
    ? resolveResource(valueAt(source, 'resourceFieldRef'), template, context.container)
    : resolveField(fieldPath, template, context);
}

function resolveField(
  fieldPath: string,
  template: YamlValue,
  { object, podName }: ContainerContext,
): string | undefined {
  const knownValues: Readonly<Record<string, string | undefined>> = {
    'metadata.name': podName,
    'metadata.namespace': object.namespace,
    // A placeholder is enough, because the checks only need to know that the uid is set.
    'metadata.uid': '00000000-0000-0000-0000-000000000000',
    ...(object.kind === 'StatefulSet' && {
      "metadata.labels['apps.kubernetes.io/pod-index']": podName.split('-').at(-1),
      "metadata.labels['statefulset.kubernetes.io/pod-name']": podName,
    }),
  };
  const [, map, key = ''] = /^metadata\.(labels|annotations)\['(.+)'\]$/.exec(fieldPath) ?? [];
  return knownValues[fieldPath] ?? (map && stringAt(template, 'metadata', map, key));
}

/**
 * Divides a limit or request by the divisor and rounds up, as the kubelet does (ExtractContainerResourceValue). One that
 * the manifest leaves out depends on the node or on a LimitRange.
 */
function resolveResource(reference: YamlValue, template: YamlValue, own: YamlValue): string | undefined {
  const name = stringAt(reference, 'containerName');
  const container = name
    ? ['containers', 'initContainers']
        .flatMap((list) => listAt(template, 'spec', list))
        .find((candidate) => stringAt(candidate, 'name') === name)
    : own;
  const [kind = '', resource = ''] = stringAt(reference, 'resource')?.split('.') ?? [];
  // A request defaults to the limit.
  const amount = parseMemoryQuantity(
    stringAt(container, 'resources', kind, resource) ?? stringAt(container, 'resources', 'limits', resource),
  );
  // The API server prints a missing divisor as 0.
  const divisor = parseMemoryQuantity(stringAt(reference, 'divisor')) || 1;
  if (amount === undefined) return undefined;
  return String(Math.ceil(Math.round(amount * 1_000) / Math.round(divisor * 1_000)));
}
