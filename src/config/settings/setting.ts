export type ZooCfgValue = string | number | boolean;

/**
 * Converts a setting's value to the value of a zoo.cfg key. A result of undefined omits the key.
 *
 * The type is written as a method, because TypeScript checks method parameters less strictly (bivariantly). Settings
 * with different value types can then be stored in one list.
 */
type ZooCfgMapper<T> = { map(value: T): ZooCfgValue | undefined }['map'];

interface SettingOptions<T> {
  /** The text for `zk-entrypoint settings` and docs/settings.md. */
  readonly description: string;
  /**
   * Where the value is used apart from the keys in `zooCfg`, such as `java command`. docs/settings.md shows this text.
   */
  readonly goesTo?: string;
  /** The zoo.cfg keys that this setting controls. isReservedZooCfgKey says whether ZK_EXTRA_CONFIG may set them. */
  readonly zooCfg?: Readonly<Record<string, ZooCfgMapper<T>>>;
  /**
   * True if the container image sets this variable to its default value. That value then counts as not set by the user.
   */
  readonly setByImage?: true;
  /**
   * Merges this variable's list with the list that was translated from another ZooKeeper image's variables. `overrides`
   * is true if a translated entry was dropped. Without this method, the translated value is ignored if this variable is
   * set.
   */
  merge?(nativeValue: T, translatedValue: T): { readonly value: T; readonly overrides: boolean };
  /**
   * Marks a value that may contain secrets. Such a value is never quoted in messages, is masked in rendered output, and
   * is removed from the JVM's environment.
   *
   * The marking `password` adds two rules for a value in a file: spaces are not trimmed, and the file must not be
   * world-readable.
   */
  readonly secret?: true | 'password';
  /**
   * Makes it an error if the file that NAME_FILE points to is empty. Treating the setting as unset would silently
   * disable authentication.
   */
  readonly rejectsEmptyFile?: true;
}

/** Defines one setting: how it is parsed, documented, masked and written to zoo.cfg. */
export interface SettingDefinition<T> extends SettingOptions<T> {
  readonly variable: string;
  /** The type of the value, which parses and formats it. */
  readonly kind: ValueType<T>;
  /** The value if the variable is not set. It is undefined for an optional setting. */
  readonly defaultValue: T;
  /**
   * Describes what happens if an optional setting is not set. For a setting with a default value, the text is
   * `default`.
   */
  readonly whenUnset: string;
}

/** Defines a setting that has a default value. */
export function defineSetting<T>(
  variable: string,
  kind: ValueType<T>,
  defaultValue: NoInfer<T>,
  options: SettingOptions<T>,
): SettingDefinition<T> {
  return { variable, kind, defaultValue, whenUnset: 'default', ...options };
}

/** Defines a setting whose value is undefined if it is not set. */
export function defineOptionalSetting<T>(
  variable: string,
  kind: ValueType<T>,
  options: SettingOptions<T> & { whenUnset: string },
): SettingDefinition<T | undefined> {
  const setting: SettingDefinition<T | undefined> = { variable, kind, defaultValue: undefined, ...options };
  return setting;
}

/** A converter for the `zooCfg` option that writes the setting's value to zoo.cfg unchanged. */
export function writeUnchanged<T extends ZooCfgValue | undefined>(value: T): T {
  return value;
}

/**
 * A converter for the `zooCfg` option that writes nothing, but still keeps the key out of ZK_EXTRA_CONFIG. It is used
 * for a key whose value config/render/ derives from the server list.
 */
export function reserveKeyWithoutWriting(): undefined {
  return undefined;
}

/** Formats a setting's value for display. The caller must mask secrets first. */
export function formatSettingValue(
  { kind }: Pick<SettingDefinition<unknown>, 'kind'>,
  value: unknown,
): string {
  if (value === undefined) return '(unset)';
  return kind.format === undefined ? String(value) : kind.format(value);
}

/** Describes where a setting's value is used, for example `zoo.cfg dataDir, myid`. */
export function describeSettingUsage({
  zooCfg = {},
  goesTo,
}: Pick<SettingDefinition<never>, 'zooCfg' | 'goesTo'>): string {
  const keys = Object.keys(zooCfg).join(', ');
  return [keys && `zoo.cfg ${keys}`, goesTo].filter(Boolean).join(', ') || 'the supervisor';
}

export interface ParseFailure {
  readonly ok: false;
  /** The part of the error message that follows the value, such as `is not an absolute path`. */
  readonly problem: string;
  readonly remedy: string;
  /**
   * The parsed value, if the only problem is a weak password. The password is still used if it comes from the variables
   * of another ZooKeeper image, because existing clients and members depend on it.
   */
  readonly weakValue?: unknown;
}

export type ValueParseResult<T> = { readonly ok: true; readonly value: T } | ParseFailure;

/** The type of a setting or command-line option, such as a port or a duration. It parses and formats values. */
export interface ValueType<T> {
  /** Describes the valid values in documentation and error messages, for example `a port from 1 to 65535`. */
  readonly description: string;
  parse(text: string): ValueParseResult<T>;
  /** Converts a value back to text. The default is `String()`, which joins a list with commas. */
  format?(value: T): string;
}

export function acceptValue<T>(value: T): ValueParseResult<T> {
  return { ok: true, value };
}

export function rejectValue(problem: string, remedy: string): ParseFailure {
  return { ok: false, problem, remedy };
}

/** Rejects a value with a generic message that only describes the expected type. */
export function rejectAsInvalid(description: string): ParseFailure {
  return rejectValue('is not valid', `expected ${description}`);
}

/** Splits a list that is separated by commas or whitespace. */
export function splitList(text: string): string[] {
  return text.split(/[\s,]+/).filter((item) => item !== '');
}

/**
 * Defines a value type from a function that returns undefined for invalid text. The error message for such text is
 * "expected" followed by `description`.
 */
export function defineValueType<T>(
  description: string,
  tryParse: (text: string) => T | undefined,
  format?: (value: T) => string,
): ValueType<T> {
  return {
    description,
    ...(format && { format }),
    parse(text) {
      const value = tryParse(text);
      return value === undefined ? rejectAsInvalid(description) : acceptValue(value);
    },
  };
}

/** Defines a list type whose items are separated by commas or whitespace. Duplicates are dropped. */
export function defineListType<T>(
  description: string,
  tryParseItem: (item: string) => T | undefined,
): ValueType<readonly T[]> {
  return defineValueType(`a comma-separated list of ${description}`, (text) => {
    const values = splitList(text).map(tryParseItem);
    return values.every((value) => value !== undefined) ? [...new Set(values)] : undefined;
  });
}
