import { entriesAt, listAt, stringAt, stringsAt, type YamlValue } from './yaml-value.ts';

export interface KubernetesObject {
  readonly kind: string;
  readonly name: string;
  readonly namespace: string;
  /** The whole object as parsed YAML. */
  readonly tree: YamlValue;
}

/** Extracts the Kubernetes objects from YAML documents, including the items of a `kind: List`, which `kubectl get` produces. */
export function extractObjects(documents: readonly YamlValue[], maxListDepth = 3): KubernetesObject[] {
  return documents.flatMap((tree) => {
    const kind = stringAt(tree, 'kind');
    if (kind === undefined) return [];
    if (kind.endsWith('List'))
      return maxListDepth > 0 ? extractObjects(listAt(tree, 'items'), maxListDepth - 1) : [];
    const name = stringAt(tree, 'metadata', 'name') ?? '(unnamed)';
    return [{ kind, name, namespace: stringAt(tree, 'metadata', 'namespace') ?? 'default', tree }];
  });
}

/** Keeps the last of several objects with the same kind, namespace and name, as `kubectl apply` does. */
export function deduplicateObjects(objects: readonly KubernetesObject[]): KubernetesObject[] {
  const objectsByIdentity = new Map(
    objects.map((object) => [`${object.kind} ${object.namespace} ${object.name}`, object]),
  );
  return [...objectsByIdentity.values()];
}

export function findKubernetesObject(
  objects: readonly KubernetesObject[],
  { kind, namespace, name }: Pick<KubernetesObject, 'kind' | 'namespace' | 'name'>,
): KubernetesObject | undefined {
  return objects.find(
    (object) => object.kind === kind && object.namespace === namespace && object.name === name,
  );
}

export type Labels = ReadonlyMap<string, string>;

export function labelsAt(tree: YamlValue, ...path: readonly (string | number)[]): Labels {
  return new Map(entriesAt(tree, ...path).map(([key, value]) => [key, stringAt(value) ?? '']));
}

/**
 * Checks whether a LabelSelector matches the labels of a pod. An empty selector matches all pods, and a missing
 * selector matches none (Kubernetes docs, "Labels and Selectors").
 */
export function matchesSelector(selector: YamlValue, labels: Labels): boolean {
  if (selector === undefined || selector === null) return false;
  const matchesExpression = (expression: YamlValue) => {
    const operator = stringAt(expression, 'operator') ?? '';
    const value = labels.get(stringAt(expression, 'key') ?? '');
    const isPresent =
      value !== undefined && (operator.includes('Exist') || stringsAt(expression, 'values').includes(value));
    return operator.includes('Not') ? !isPresent : isPresent;
  };
  return (
    [...labelsAt(selector, 'matchLabels')].every(([key, value]) => labels.get(key) === value) &&
    listAt(selector, 'matchExpressions').every(matchesExpression)
  );
}

export function formatLabels(labels: Labels): string {
  return [...labels].map(([key, value]) => `${key}=${value}`).join(', ') || 'no labels';
}
