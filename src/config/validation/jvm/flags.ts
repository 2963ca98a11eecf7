import { createFinding, type Finding } from '../../../findings/finding.ts';
import {
  describeExpectedValue,
  exitsOnInvalidValue,
  isZooCfgOnlyKey,
  suggestFixForIneffectiveKey,
} from '../../../zookeeper/config-keys.ts';
import { parseDebuggerFlag } from '../../access/listeners.ts';
import { GENERATED_JAVA_ENV_PATTERN } from '../../render/plan.ts';
import { RENDERED_FILE_HEADER } from '../../render/properties.ts';
import { isLoopback } from '../../settings/types/hosts.ts';
import { getSystemProperty } from '../effective-values.ts';
import type { ValidationInput } from '../input.ts';
import { areValuesKnown } from '../unknown-values.ts';
import {
  formatJvmArgument,
  getSourceVariable,
  getTargetJava,
  listJvmArguments,
  VARIABLES_READ_BY_JAVA,
} from './command-line.ts';

/** Matches the Java options that take their value from the next argument (java.c, IsWhiteSpaceOption). */
const OPTION_WITH_VALUE = /^(-p|--[a-z-]+)$/;

/** Options that make `java` print something and exit, or run another program (java.c, ParseArguments). */
const NON_SERVER_OPTION =
  /^(--?(version|help)|-fullversion|--full-version|--help-extra|-[hX?md]|-jar|--(describe-)?module(=.*)?|--(list|validate)-modules|--dry-run|-Xinternalversion|-Xshare:dump)$/;

const CLASS_PATH_OPTION = /^(?:--class-path|-Djava\.class\.path)=(.*)$/;

/**
 * Reports JVM arguments that prevent `java` from starting ZooKeeper.
 *
 * An argument without a leading dash may be part of a password that contains a space. Java would print that argument in
 * its error message, so this check reports it first, and only by its position.
 */
export function* checkLauncherArguments(input: ValidationInput): Generator<Finding> {
  const allArguments = listJvmArguments(input);
  const ignoresUnrecognizedOptions = allArguments.some(
    ({ argument }) => argument === '-XX:+IgnoreUnrecognizedVMOptions',
  );
  // Java 8 does not read JDK_JAVA_OPTIONS.
  const isIgnoredByJava = (source: string) =>
    source === 'JDK_JAVA_OPTIONS'
      ? input.jvm.java === 8
      : ignoresUnrecognizedOptions && VARIABLES_READ_BY_JAVA.includes(source);
  const userArguments = allArguments.filter(
    ({ source }) => source !== 'generated' && !isIgnoredByJava(source),
  );
  const createArgumentFinding = (subject: string, problem: string, remedy: string) =>
    createFinding('ZK-JVM-003', { subject, problem, remedy });
  for (const [index, { argument, source, position }] of userArguments.entries()) {
    const previousArgument = userArguments[index - 1]?.argument ?? '';
    const isReadByJava = VARIABLES_READ_BY_JAVA.includes(source);
    const isValueOfPreviousOption =
      OPTION_WITH_VALUE.test(previousArgument) ||
      (isReadByJava && /^-(cp|classpath)$/.test(previousArgument));
    const classPath = previousArgument === '--class-path' ? argument : CLASS_PATH_OPTION.exec(argument)?.[1];
    if (NON_SERVER_OPTION.test(argument))
      yield createArgumentFinding(
        source,
        `the option ${argument.split('=', 1)[0]} prevents java from starting ZooKeeper`,
        'remove the option',
      );
    else if (!isReadByJava && classPath !== undefined && !/zookeeper|\*/i.test(classPath))
      yield createArgumentFinding(
        source,
        'an option replaces the class path with one that does not contain ZooKeeper',
        'remove the option, and put additional jars into the lib directory of ZK_HOME',
      );
    else if (!/^[-@]/.test(argument) && !isValueOfPreviousOption)
      yield isReadByJava
        ? createArgumentFinding(
            source,
            `argument ${position} is not a JVM option`,
            'remove the argument, or quote a value that contains spaces',
          )
        : createArgumentFinding(
            source,
            `argument ${position} is not a JVM option (the value is split on spaces, even inside quotes)`,
            `remove ${/^["']/.test(argument) ? 'the quotes' : 'the argument'}, or put options that contain spaces in a file, in quotes, and set ${source}=@/path/to/file`,
          );
  }
  for (const name of VARIABLES_READ_BY_JAVA)
    if (
      !isIgnoredByJava(name) &&
      /["']/.test((input.jvm.variables[name] ?? '').replaceAll(/"[^"]*"|'[^']*'/g, ''))
    )
      yield createArgumentFinding(
        name,
        'the value has an unmatched quote, so the JVM would exit',
        'close or remove the quote',
      );
}

/** Reports a flag that enables or allows the Security Manager, with which Java 24 and later exit (JEP 486). */
export function* checkSecurityManager(input: ValidationInput): Generator<Finding> {
  const flag = getSystemProperty(input, 'java.security.manager');
  const java = getTargetJava(input) ?? 0;
  if (flag !== undefined && flag.value !== 'disallow' && java >= 24)
    yield createFinding('ZK-JVM-009', {
      subject: flag.subject,
      problem: `Java ${java} has no Security Manager, and exits if -Djava.security.manager is set`,
      remedy: 'remove the flag, and restrict the container instead if you relied on a security policy',
    });
}

/** Reports a debugger port through which anyone can run code in the server, or that keeps it from starting. */
export function* checkDebugger(input: ValidationInput): Generator<Finding> {
  for (const argument of listJvmArguments(input)) {
    const options = parseDebuggerFlag(argument.argument, input.jvm.java);
    if (options === undefined) continue;
    const { host, waitsForDebugger } = options;
    if (isLoopback(host) && !waitsForDebugger) continue;
    yield createFinding('ZK-JVM-007', {
      subject: getSourceVariable(argument),
      problem: waitsForDebugger
        ? `${formatJvmArgument(argument)} makes the JVM wait for a debugger before it starts ZooKeeper`
        : `${formatJvmArgument(argument)} lets anyone who can reach the debugger port run code in the server`,
      remedy: {
        kubernetes: 'set suspend=n and address=127.0.0.1:PORT in that flag, and use kubectl port-forward',
        docker:
          'set suspend=n and address=127.0.0.1:PORT in that flag, and run the debugger in the network namespace of the container',
      },
    });
  }
}

/** Reports -Dzookeeper.<key> flags that ZooKeeper silently ignores or misreads. */
export function* checkZooKeeperProperties(input: ValidationInput): Generator<Finding> {
  for (const argument of listJvmArguments(input).filter(({ source }) => source !== 'generated')) {
    const [, key = '', value = ''] = /^-Dzookeeper\.([^=]+)=?(.*)$/s.exec(argument.argument) ?? [];
    const zooCfgEntry = input.entries.find((entry) => entry.key === key);
    const ineffectiveKeyRemedy = zooCfgEntry === undefined ? suggestFixForIneffectiveKey(key) : undefined;
    const isTakenFromZooCfg = zooCfgEntry === undefined ? isZooCfgOnlyKey(key) : zooCfgEntry.value !== value;
    const expectedValue =
      zooCfgEntry === undefined && !isTakenFromZooCfg ? describeExpectedValue(key, value) : undefined;
    if (isTakenFromZooCfg || ineffectiveKeyRemedy !== undefined)
      yield createFinding('ZK-JVM-005', {
        subject: getSourceVariable(argument),
        problem:
          ineffectiveKeyRemedy === undefined
            ? `-Dzookeeper.${key} has no effect, because ZooKeeper takes this key from zoo.cfg`
            : `-Dzookeeper.${key} has no effect`,
        remedy:
          ineffectiveKeyRemedy ??
          `remove the flag, and set ${zooCfgEntry?.variable ?? `${key} in ZK_EXTRA_CONFIG`}`,
      });
    else if (expectedValue !== undefined)
      yield createFinding(exitsOnInvalidValue(key) ? 'ZK-CONFIG-001' : 'ZK-JVM-005', {
        subject: getSourceVariable(argument),
        problem: `-Dzookeeper.${key} has a value that ZooKeeper cannot parse`,
        remedy: `specify ${expectedValue}`,
      });
  }
}

/** Reports a jute.maxbuffer flag that is misspelled, that ZooKeeper cannot parse, or that is too small for any client. */
export function* checkJuteMaxBuffer(input: ValidationInput): Generator<Finding> {
  const maxBuffer = getSystemProperty(input, 'jute.maxbuffer');
  const misspelled = listJvmArguments(input).find(({ argument }) => /^-Djute\.maxbuffer=/i.test(argument));
  if (maxBuffer === undefined && misspelled !== undefined)
    yield createFinding('ZK-JVM-005', {
      subject: getSourceVariable(misspelled),
      problem: `${misspelled.argument.split('=', 1)[0]} has no effect, because the names of properties are case-sensitive`,
      remedy: 'write -Djute.maxbuffer',
    });
  const maxBufferBytes = Number(maxBuffer?.value || Number.NaN);
  // jute.maxbuffer is in bytes. A value below 1024 was almost certainly meant as KiB or MiB, since even a client's
  // connect request takes 45 bytes.
  if (maxBuffer !== undefined && !(maxBufferBytes >= 1_024 && maxBufferBytes < 2 ** 31))
    yield createFinding(maxBufferBytes < 1_024 ? 'ZK-CONFIG-001' : 'ZK-JVM-005', {
      subject: maxBuffer.subject,
      problem:
        maxBufferBytes < 1_024
          ? `-Djute.maxbuffer=${maxBuffer.value} is so small that the server would reject client requests while it still reports itself healthy`
          : `-Djute.maxbuffer=${maxBuffer.value} is not a valid integer, so ZooKeeper uses its default`,
      remedy: 'specify the size in bytes without a unit, such as 4194304 for 4 MiB',
    });
}

/** Reports a user's zoo.cfg or java.env in ZK_CONF_DIR, where zk-entrypoint overwrites it. */
export function* checkIgnoredConfigFiles(input: ValidationInput): Generator<Finding> {
  if (!areValuesKnown(input, 'confDir')) return;
  const { confDir } = input.settings;
  for (const path of [`${confDir}/zoo.cfg`, `${confDir}/java.env`]) {
    const file = input.readText?.(path);
    if (
      !file?.ok ||
      file.text.trim() === '' ||
      file.text.startsWith(RENDERED_FILE_HEADER) ||
      GENERATED_JAVA_ENV_PATTERN.test(file.text)
    )
      continue;
    yield createFinding('ZK-DIALECT-011', {
      subject: path,
      problem: 'the file is ignored, because zk-entrypoint generates it from environment variables',
      remedy: path.endsWith('zoo.cfg')
        ? 'move the lines to ZK_EXTRA_CONFIG, or mount the file at /conf/zoo.cfg, where zk-entrypoint reads it'
        : 'mount the file at /conf/java.env, where zk-entrypoint reads it',
    });
  }
}
