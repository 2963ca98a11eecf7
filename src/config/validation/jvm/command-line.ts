import { isRemovedJvmFlag } from '../../removed-jvm-flag-table.ts';
import { buildDefaultJvmFlags } from '../../render/java-command.ts';
import { maskJvmArguments } from '../../render/mask-values.ts';
import { MASK } from '../../settings/mask.ts';
import { getSaslJvmFlags } from '../../settings/sasl.ts';
import type { ValidationInput } from '../input.ts';

export interface JvmArgument {
  readonly argument: string;
  /** The variable that supplies the argument, or `generated` for a flag that zk-entrypoint adds. */
  readonly source: string;
  /** The 1-based position of the argument within its variable. */
  readonly position: number;
}

export type JvmInput = Pick<ValidationInput, 'settings' | 'jvm' | 'podFiles' | 'readText'>;

/** The environment variables that Java reads by itself. Unlike JVMFLAGS, they support quoted values with spaces. */
export const VARIABLES_READ_BY_JAVA = ['JAVA_TOOL_OPTIONS', 'JDK_JAVA_OPTIONS', '_JAVA_OPTIONS'];

/** The major version of Java in the image. */
const IMAGE_JAVA = 25;

/** Returns the version of the Java that will run the server. Where ZooKeeper is not installed, that is the image's. */
export function getTargetJava({
  jvm,
  distribution,
}: Pick<ValidationInput, 'jvm' | 'distribution'>): number | undefined {
  return distribution?.assumed ? IMAGE_JAVA : jvm.java;
}

/**
 * Lists all JVM arguments in the order in which the JVM applies them. A later argument overrides an earlier one.
 *
 * The JVM reads JAVA_TOOL_OPTIONS before the command line, and _JAVA_OPTIONS after the command line (HotSpot,
 * Arguments::parse_vm_init_args). The `java` launcher inserts JDK_JAVA_OPTIONS at the start of the command line
 * (JLI_AddArgsFromEnvVar).
 */
export function listJvmArguments(input: JvmInput): readonly JvmArgument[] {
  const { settings, jvm } = input;
  // Replace each argument file (@file or -XX:VMOptionsFile) with its contents. This is more lenient than Java, which
  // does not allow such files, or comments in them, everywhere. Where Java does not allow them, it fails to start
  // anyway.
  const expandArgumentFiles = (args: readonly string[]) =>
    args.flatMap((arg) => {
      const file = readArgumentFile(arg, input);
      return file === undefined ? [arg] : splitArguments(file.text);
    });
  const listArgumentsOfSource = (source: string, args: readonly string[]) =>
    expandArgumentFiles(args).map(
      (argument, index): JvmArgument => ({ argument, source, position: index + 1 }),
    );
  const splitVariable = (name: string) => splitArguments(jvm.variables[name] ?? '');
  return [
    ...listArgumentsOfSource('JAVA_TOOL_OPTIONS', splitVariable('JAVA_TOOL_OPTIONS')),
    ...listArgumentsOfSource('JDK_JAVA_OPTIONS', splitVariable('JDK_JAVA_OPTIONS')),
    ...listArgumentsOfSource('generated', [...buildDefaultJvmFlags(settings), ...getSaslJvmFlags(settings)]),
    ...listArgumentsOfSource('SERVER_JVMFLAGS', settings.serverJvmFlags),
    ...listArgumentsOfSource('JVMFLAGS', settings.jvmFlags),
    ...listArgumentsOfSource('_JAVA_OPTIONS', splitVariable('_JAVA_OPTIONS')),
  ];
}

/** Reads the file that `@file` or `-XX:VMOptionsFile=file` names, without its comments. */
export function readArgumentFile(
  argument: string,
  { podFiles, readText }: JvmInput,
): { readonly prefix: string; readonly text: string } | undefined {
  const [, prefix = '', path] = /^(@|-XX:VMOptionsFile=)(.+)/.exec(argument) ?? [];
  const file = path === undefined ? undefined : (podFiles?.readText ?? readText)?.(path);
  if (!file?.ok) return undefined;
  // In an @file, a comment starts at any # outside quotes, and takes the word that it interrupts with it (args.c).
  const commentPattern = prefix === '@' ? /("[^"\n]*"|'[^'\n]*')|(?<![^\s"'])[^\s"'#]*#.*/g : /()^\s*#.*/gm;
  return { prefix, text: file.text.replaceAll(commentPattern, '$1') };
}

/** Lists the user's arguments that reach the JVM. */
export function listArgumentsToTest(input: JvmInput & Pick<ValidationInput, 'distribution'>): JvmArgument[] {
  return listJvmArguments(input).filter(
    ({ argument, source }) => source !== 'generated' && !isRemovedJvmFlag(argument, getTargetJava(input)),
  );
}

/**
 * Checks whether the argument comes from a variable that the JVM reads before the command line. The flags that
 * zk-entrypoint generates override such an argument.
 */
export function isBeforeGeneratedFlags({ source }: JvmArgument): boolean {
  return source === 'JAVA_TOOL_OPTIONS' || source === 'JDK_JAVA_OPTIONS';
}

const ARGUMENT_PATTERN = /(?:[^\s"']|"[^"]*"|'[^']*')+/g;
const removeQuotes = (argument: string) => argument.replaceAll(/"([^"]*)"|'([^']*)'/g, '$1$2');

/** Splits text into arguments as the JVM does: at whitespace outside quotes, and with the quotes removed. */
export function splitArguments(text: string): string[] {
  return (text.match(ARGUMENT_PATTERN) ?? []).map(removeQuotes);
}

/** Replaces or removes the arguments in a text. Those that `replace` returns unchanged keep their quotes. */
export function filterArguments(text: string, replace: (argument: string) => readonly string[]): string {
  return text.replaceAll(ARGUMENT_PATTERN, (quoted) => {
    const replacement = replace(removeQuotes(quoted)).join(' ');
    return replacement === removeQuotes(quoted) ? quoted : replacement;
  });
}

/**
 * Returns the variable that an error message about this JVM argument should name. A flag that zk-entrypoint generated
 * is attributed to JMXPORT, because the JMX flags are the only generated flags that can fail a check.
 */
export function getSourceVariable({ source }: JvmArgument): string {
  return source === 'generated' ? 'JMXPORT' : source;
}

/**
 * Returns the variables that load the agent which an error message names. If it names none, returns all variables that
 * load an agent.
 */
export function listAgentVariables(jvmArguments: readonly JvmArgument[], message: string): string[] {
  const agents = jvmArguments.flatMap(({ argument, source }) => {
    const [, name] = /^-(?:javaagent|agentpath|agentlib):([^=]+)/.exec(argument) ?? [];
    return name === undefined ? [] : [{ name, source }];
  });
  const namedAgents = agents.filter(({ name }) => message.includes(name));
  return [...new Set((namedAgents.length > 0 ? namedAgents : agents).map(({ source }) => source))];
}

/**
 * Formats a JVM argument for a message, with secrets masked. If the whole argument would be masked, the result is its
 * position instead, such as `argument 3`.
 */
export function formatJvmArgument({ argument, position }: JvmArgument): string {
  const [masked = MASK] = maskJvmArguments([argument]);
  return masked.startsWith(MASK) ? `argument ${position}` : masked;
}
