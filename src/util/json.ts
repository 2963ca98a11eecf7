/**
 * Validates a parsed JSON value. The JSON comes from other programs, so no field is trusted without a check.
 */
export type JsonValidator = (value: unknown) => boolean;

/** The validators for the fields of an object type. */
export type FieldValidators<T> = Readonly<Partial<Record<keyof T, JsonValidator>>>;

/** Parses JSON, or returns undefined if it is invalid. */
export function parseJson(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    return undefined;
  }
}

export function isObject(value: unknown): value is Readonly<Record<string, unknown>> {
  return typeof value === 'object' && value !== null && !Array.isArray(value);
}

/** Returns the value at a path of keys, or undefined if the path does not exist. */
export function getAtPath(value: unknown, ...path: readonly string[]): unknown {
  return path.reduce((current, name) => (isObject(current) ? current[name] : undefined), value);
}

/** Returns the name of the first field that fails its validator, if any. */
export function findInvalidField<T>(json: Readonly<Record<string, unknown>>, fields: FieldValidators<T>) {
  return Object.entries<JsonValidator | undefined>(fields).find(
    ([name, validate]) => !validate?.(json[name]),
  )?.[0];
}

/** Creates a type guard for objects whose fields pass these validators. */
export function objectValidator<T>(fields: FieldValidators<T>) {
  return (value: unknown): value is T => isObject(value) && findInvalidField(value, fields) === undefined;
}

/** Creates a validator that also accepts a missing value. */
export function optional(validate: JsonValidator): JsonValidator {
  return (value) => value === undefined || validate(value);
}

/** Creates a validator that also accepts null. */
export function orNull(validate: JsonValidator): JsonValidator {
  return (value) => value === null || validate(value);
}

/**
 * Creates a validator for arrays of at most `maxLength` items. The limit keeps a huge array from another
 * program from exhausting the memory of this process.
 */
export function arrayValidator(validate: JsonValidator, maxLength = Number.POSITIVE_INFINITY): JsonValidator {
  return (value) => Array.isArray(value) && value.length <= maxLength && value.every(validate);
}

export function isString(value: unknown): value is string {
  return typeof value === 'string';
}

/** Accepts only `true` and `false`, not the 0 and 1 that some programs write. */
export function isBoolean(value: unknown): value is boolean {
  return typeof value === 'boolean';
}

/** Creates a validator for strings that match a pattern. Anchor the pattern to validate the whole string. */
export function patternValidator(pattern: RegExp) {
  return (value: unknown): value is string => isString(value) && pattern.test(value);
}

export function isNonNegativeInteger(value: unknown): value is number {
  return Number.isSafeInteger(value) && (value as number) >= 0;
}

/** Returns the value if it passes the type guard, otherwise undefined. */
export function validOrUndefined<T>(value: unknown, validate: (value: unknown) => value is T): T | undefined {
  return validate(value) ? value : undefined;
}
