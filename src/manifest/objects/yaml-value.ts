/** A parsed YAML value that has not been validated. The accessors in this file treat a value of the wrong type as absent. */
export type YamlValue = unknown;

type KeyPath = readonly (string | number)[];

export function valueAt(tree: YamlValue, ...path: KeyPath): YamlValue {
  return path.reduce<YamlValue>((value, key) => {
    if (typeof value !== 'object' || value === null || !Object.hasOwn(value, key)) return undefined;
    return (value as Readonly<Record<string | number, YamlValue>>)[key];
  }, tree);
}

/**
 * Checks whether the YAML tree has a value at a key path. Null counts as no value, as it does in Kubernetes
 * (encoding/json).
 */
export function hasValueAt(tree: YamlValue, ...path: KeyPath): boolean {
  return (valueAt(tree, ...path) ?? undefined) !== undefined;
}

export function listAt(tree: YamlValue, ...path: KeyPath): readonly YamlValue[] {
  const value = valueAt(tree, ...path);
  return Array.isArray(value) ? value : [];
}

export function entriesAt(tree: YamlValue, ...path: KeyPath): readonly (readonly [string, YamlValue])[] {
  const value = valueAt(tree, ...path);
  return typeof value === 'object' && value !== null && !Array.isArray(value) ? Object.entries(value) : [];
}

/** Returns the scalar at a path as a string, or undefined for any other value. */
export function stringAt(tree: YamlValue, ...path: KeyPath): string | undefined {
  const value = valueAt(tree, ...path);
  return ['string', 'number', 'boolean'].includes(typeof value) ? String(value) : undefined;
}

/** Returns the items of the list at a path as strings. An item that is not a scalar becomes an empty string. */
export function stringsAt(tree: YamlValue, ...path: KeyPath): string[] {
  return listAt(tree, ...path).map((item) => stringAt(item) ?? '');
}

/**
 * Returns the non-negative integer at a key path, or `defaultValue` if there is none. A quoted number is accepted too,
 * because reporting type errors is left to Kubernetes.
 */
export function countAt(tree: YamlValue, defaultValue: number, ...path: KeyPath): number {
  const rawValue = valueAt(tree, ...path);
  const value = typeof rawValue === 'string' && /^\d+$/.test(rawValue) ? Number(rawValue) : rawValue;
  return typeof value === 'number' && Number.isSafeInteger(value) && value >= 0 ? value : defaultValue;
}

/**
 * Converts a Kubernetes resource.Quantity to bytes. It supports the forms that occur in practice: `512Mi`, `2G`, `1.5Gi`, `1e9`, and
 * `1181116006400m`, which is how Kubernetes prints `1.1Gi`. Returns undefined for any other form.
 */
export function parseMemoryQuantity(text = ''): number | undefined {
  const [, digits, unit = '', binarySuffix] =
    /^((?:\d+(?:\.\d+)?|\.\d+)(?:[eE]\d+)?)(?:([kKmMGT])(i?))?$/.exec(text) ?? [];
  const exponent = unit === 'm' ? -1 : ['', 'K', 'M', 'G', 'T'].indexOf(unit.toUpperCase());
  return digits === undefined ? undefined : Number(digits) * (binarySuffix ? 1_024 : 1_000) ** exponent;
}
