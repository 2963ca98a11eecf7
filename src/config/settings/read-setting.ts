import { createFinding, type Finding } from '../../findings/finding.ts';
import { truncateForMessage } from '../../util/escape.ts';
import type { FileText, Variables } from '../../util/input.ts';
import { maskUrlCredentials } from './mask.ts';
import { rejectAsInvalid, rejectValue, type SettingDefinition } from './setting.ts';

/** An unparsed value and where it came from. */
export interface RawValue {
  readonly text: string;
  readonly origin: Origin;
}

/**
 * Values that were translated from the variables and files of another ZooKeeper image. Each key is the name of the
 * equivalent zk-entrypoint variable, such as ZK_TICK_TIME for ZOO_TICK_TIME.
 */
export type TranslatedSettingValues = ReadonlyMap<string, RawValue>;

/** Everything that settings are read from, as plain data, so that parsing needs no I/O. */
export interface SettingSources {
  readonly variables: Variables;
  /** The variables from `--env-file`. The process environment takes precedence over them. */
  readonly envFile?: {
    readonly path: string;
    readonly variables: Variables;
    readonly findings?: readonly Finding[];
  };
  /** The contents of the files that NAME_FILE variables point to, by path. */
  readonly files: ReadonlyMap<string, FileText>;
  readonly foreign?: TranslatedSettingValues;
  /** Defaults that replace the built-in defaults on this machine, by variable name. */
  readonly defaults?: ReadonlyMap<string, string>;
}

/** Where a value came from, for `render --explain` and error messages. */
export interface Origin {
  /** The kind of source. `foreign` means a variable, path or configuration file of another ZooKeeper image. */
  readonly kind: 'variable' | 'env-file' | 'file' | 'foreign' | 'default';
  /** The source as shown to the user, such as `ZK_TICK_TIME in zk.env`. */
  readonly label: string;
}

// Matches NUL and the Unicode replacement character, which appear when a binary or UTF-16 file is read as UTF-8.
// biome-ignore lint/suspicious/noControlCharactersInRegex: the pattern is meant to find NUL bytes
const BINARY_CONTENT_PATTERN = /[\ufffd\u0000]/;

/** Matches a value such as `tcp://10.0.0.1:2181`, which Kubernetes injects as NAME_PORT for each Service. */
const SERVICE_LINK_VALUE = /^(tcp|udp|sctp):\/\//;
const SERVICE_LINK_NAME =
  /_(SERVICE_HOST|SERVICE_PORT(_[A-Z0-9_]+)?|PORT_\d+_(TCP|UDP|SCTP)(_(ADDR|PORT|PROTO))?)$/;

/** Checks whether Kubernetes injected the variable for a Service in the namespace (`enableServiceLinks`). */
export function isServiceLink(name: string, value: string): boolean {
  return SERVICE_LINK_VALUE.test(value.trim()) || SERVICE_LINK_NAME.test(name);
}

/** Matches an unexpanded variable reference: `$(NAME)` in Kubernetes syntax, or `${NAME}` in shell syntax. */
const VARIABLE_REFERENCE_PATTERN = /\$(\([A-Za-z_][\w.-]*\)|\{[A-Za-z_]\w*\})/;
/**
 * Matches an unexpanded `$(NAME)` only as a whole word. Secrets are tested with this stricter pattern, because a random
 * password may contain `$(…)` by chance.
 */
const WHOLE_WORD_REFERENCE_PATTERN = /(?<![^\s=])\$\([A-Za-z_][\w.-]*\)(?!\S)/;
const UNEXPANDED_REFERENCE_FAILURE = rejectValue(
  'contains a variable reference that was not expanded',
  'use the literal value (Kubernetes expands $(NAME) only in env, not in a ConfigMap, and only if NAME is defined earlier)',
);

/** The result of reading one setting. Both fields are absent if the setting is not set. */
export interface SettingReadResult {
  readonly configured?: { readonly value: unknown; readonly origin: Origin };
  readonly finding?: Finding;
}

/** Reads one setting from its variable, from `--env-file`, or from the file that NAME_FILE points to. */
export function readSingleSetting(
  setting: SettingDefinition<unknown>,
  allSources: SettingSources,
): SettingReadResult {
  const { variable } = setting;
  const sources = dropImageDefault(setting, allSources);
  const variableValue = lookUpVariable(sources, variable);
  const filePath = lookUpVariable(sources, `${variable}_FILE`);
  if (variableValue && SERVICE_LINK_VALUE.test(variableValue.text))
    return {
      finding: createFinding('ZK-SETTING-005', {
        subject: variable,
        problem: `the value "${maskUrlCredentials(truncateForMessage(variableValue.text))}" is a Kubernetes service link, so the default is used instead`,
        remedy: 'set enableServiceLinks: false in the pod spec, or rename the Service',
      }),
    };
  if (variableValue && filePath)
    return {
      finding: createFinding('ZK-SETTING-001', {
        subject: variable,
        problem: `both ${variable} and ${variable}_FILE are set`,
        remedy: `remove either ${variable} or ${variable}_FILE`,
      }),
    };
  if (filePath) return readFromFile(setting, filePath.text, allSources.files.get(filePath.text));
  return variableValue === undefined ? {} : parseSetting(setting, variableValue);
}

/**
 * Removes a variable from the sources if it only has the default value that the container image sets. Otherwise the
 * image's value would override `--env-file` and conflict with NAME_FILE.
 */
function dropImageDefault(setting: SettingDefinition<unknown>, sources: SettingSources): SettingSources {
  if (!setting.setByImage) return sources;
  const { [setting.variable]: value, ...variables } = sources.variables;
  return value?.trim() === setting.defaultValue ? { ...sources, variables } : sources;
}

function readFromFile(
  setting: SettingDefinition<unknown>,
  path: string,
  file: FileText | undefined,
): SettingReadResult {
  const fileVariable = `${setting.variable}_FILE`;
  const reportInvalidFile = (problem: string) => ({
    finding: createFinding('ZK-SETTING-003', {
      subject: fileVariable,
      problem,
      remedy: 'mount a valid file at that path, or correct the path',
    }),
  });
  if (!file?.ok) return reportInvalidFile(`${path} ${file?.problem ?? 'was not read'}`);
  if (BINARY_CONTENT_PATTERN.test(file.text)) return reportInvalidFile(`${path} is not UTF-8 text`);
  // Remove only the final line breaks from a password file, because trimming spaces would
  // silently change the password. The password parser reports leading and trailing spaces as an error.
  const text = setting.secret === 'password' ? file.text.replace(/[\r\n]+$/, '') : file.text.trim();
  if (text.trim() === '') return setting.rejectsEmptyFile ? reportInvalidFile(`${path} is empty`) : {};
  return parseSetting(setting, { text, origin: { kind: 'file', label: `${fileVariable} ${path}` } });
}

/**
 * Parses a setting's value, or returns an error that explains why the value is invalid. The error never quotes the
 * contents of a file, because NAME_FILE may point to a secret by mistake.
 */
export function parseSetting(
  setting: SettingDefinition<unknown>,
  { text, origin }: RawValue,
): SettingReadResult {
  const parsed = setting.kind.parse(text);
  const hasUnexpandedReference = (
    setting.secret ? WHOLE_WORD_REFERENCE_PATTERN : VARIABLE_REFERENCE_PATTERN
  ).test(text);
  const result = parsed.ok && hasUnexpandedReference ? UNEXPANDED_REFERENCE_FAILURE : parsed;
  if (result.ok) return { configured: { value: result.value, origin } };
  const isFromFile = origin.kind === 'file';
  // A parser's error message may quote its input, which must not happen for the contents of a file. Use a generic
  // message in that case. The parsers of secret settings never quote their input, so their messages are kept.
  const { problem, remedy } =
    isFromFile && !setting.secret ? rejectAsInvalid(setting.kind.description) : result;
  const quotedValue = setting.secret || isFromFile ? '' : `"${truncateForMessage(text)}" `;
  const sourceSuffix = origin.kind === 'variable' ? '' : ` (from ${origin.label})`;
  // Users often quote a value where the quotes become part of it, such as in a Docker env file or in Compose's list
  // syntax (`- ZK_TICK_TIME="2000"`). The error message then says to remove the quotes.
  const isInQuotes = /^(["']).*\1$/s.test(text);
  return {
    finding: createFinding('ZK-SETTING-001', {
      subject: setting.variable,
      problem: `the value ${maskUrlCredentials(`${quotedValue}${problem}`)}${sourceSuffix}`,
      remedy: `${maskUrlCredentials(remedy)}${isInQuotes ? ', without quotes around it' : ''}`,
    }),
  };
}

/** Looks up a variable in the environment and then in the env file. The value is trimmed, and an empty value is treated as not set. */
export function lookUpVariable(
  { variables, envFile }: Pick<SettingSources, 'variables' | 'envFile'>,
  name: string,
): RawValue | undefined {
  const fromEnvironment = variables[name]?.trim();
  if (fromEnvironment) return { text: fromEnvironment, origin: { kind: 'variable', label: name } };
  const fromEnvFile = envFile?.variables[name]?.trim();
  if (!fromEnvFile) return undefined;
  return { text: fromEnvFile, origin: { kind: 'env-file', label: `${name} in ${envFile?.path}` } };
}
