import { isDeepStrictEqual } from 'node:util';
import { stringify } from 'yaml';

type Mapping = Readonly<Record<string, unknown>>;

/**
 * Lists how the second tree differs from the first, one line per path: `spec.replicas: 5` for a changed value,
 * and `-spec.replicas` for a removed one. The order of object keys is ignored.
 */
export function listTreeDifferences(original: unknown, changed: unknown, path = ''): string[] {
  if (isDeepStrictEqual(original, changed)) return [];
  if (changed === undefined) return [`-${path}`];
  const after = asMapping(changed);
  const before = Array.isArray(original) === Array.isArray(changed) ? asMapping(original) : undefined;
  if (after === undefined || before === undefined) {
    const text = stringify(changed, { collectionStyle: 'flow', lineWidth: 0 }).trimEnd();
    if (after === undefined || text.length <= MAX_INLINE_LENGTH) return [`${path}: ${text}`];
  }
  const keys = [...new Set([...Object.keys(before ?? {}), ...Object.keys(after)])];
  const lines = keys.flatMap((key) =>
    listTreeDifferences(before?.[key], after[key], path + formatPathSegment(key, path)),
  );
  const expected = keys.filter((key) => Object.hasOwn(after, key));
  const isReordered = Array.isArray(changed) && !isDeepStrictEqual(expected, Object.keys(after));
  return isReordered ? [...lines, `${path}, in this order: ${Object.keys(after).join(' ')}`] : lines;
}

/** An added subtree is printed on one line if it is at most this long. */
const MAX_INLINE_LENGTH = 90;

const formatPathSegment = (key: string, path: string) =>
  path === '' || key.startsWith('[') ? key : `.${key}`;

/**
 * Converts a YAML value to a mapping, so that it can be compared key by key. List items are keyed by their
 * `name` field, as in Kubernetes, or else by index. The lines of a multi-line string are keyed by line
 * number.
 */
function asMapping(tree: unknown): Mapping | undefined {
  if (typeof tree === 'string' && tree.includes('\n')) return keyByIndex(tree.split('\n'), 'line ');
  if (typeof tree !== 'object' || tree === null) return undefined;
  if (!Array.isArray(tree)) return tree as Mapping;
  const names = tree.map((item) => (item as { name?: unknown } | null)?.name);
  const isNamed = names.every((name) => typeof name === 'string') && new Set(names).size === names.length;
  return isNamed ? Object.fromEntries(tree.map((item) => [`[${item.name}]`, item])) : keyByIndex(tree);
}

const keyByIndex = (items: readonly unknown[], prefix = '') =>
  Object.fromEntries(items.map((item, index) => [`[${prefix}${index}]`, item]));
