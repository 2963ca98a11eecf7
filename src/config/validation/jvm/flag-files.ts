import { createFinding, type Finding } from '../../../findings/finding.ts';
import { JMX_PROPERTY } from '../../access/jmx.ts';
import { getSystemProperty } from '../effective-values.ts';
import { getSourceVariable, type JvmInput, listJvmArguments } from './command-line.ts';

/**
 * Matches the JVM flags that refer to a path which must exist, and captures the path. For a log file, the captured path
 * is the directory.
 */
const REQUIRED_PATH_PATTERNS = [
  /^(?:@|-XX:VMOptionsFile=|-XX:Flags=)(\/.*)$/,
  /^-(?:javaagent|agentpath):(\/[^=]*)/,
  /^-(?:Xloggc|Xlog:[^:]*):(?:file=)?"?(\/[^:"%]*)\//,
];

interface FileAccess {
  /** The path of the `java` executable. */
  readonly java: string;
  /** Checks whether the path is readable now, or will be created by zk-entrypoint before the JVM starts. */
  isAvailable(path: string): boolean;
}

/** Reports missing files that JVM flags refer to. The JVM or ZooKeeper would exit at startup without them. */
export function* findMissingFlagFiles(input: JvmInput, fileAccess: FileAccess): Generator<Finding> {
  const flagPaths = listJvmArguments(input).flatMap((jvmArgument) =>
    REQUIRED_PATH_PATTERNS.flatMap((pattern) => pattern.exec(jvmArgument.argument)?.[1] ?? []).map(
      (value) => {
        return { value, subject: getSourceVariable(jvmArgument) };
      },
    ),
  );
  const jmxPort = getSystemProperty(input, `${JMX_PROPERTY}.port`);
  const jmxConfigFile = getSystemProperty(input, 'com.sun.management.config.file');
  const needsJmxPassword =
    jmxPort !== undefined &&
    jmxConfigFile === undefined &&
    getSystemProperty(input, `${JMX_PROPERTY}.login.config`) === undefined &&
    getSystemProperty(input, `${JMX_PROPERTY}.authenticate`)?.value.toLowerCase() !== 'false';
  const passwordFile = needsJmxPassword
    ? getSystemProperty(input, `${JMX_PROPERTY}.password.file`)
    : undefined;
  for (const pathFlag of [...flagPaths, jmxConfigFile, passwordFile])
    if (
      pathFlag?.value.startsWith('/') &&
      pathFlag.subject !== 'JMXPORT' &&
      !fileAccess.isAvailable(pathFlag.value)
    )
      yield createFinding('ZK-JVM-009', {
        subject: pathFlag.subject,
        problem: `a JVM flag refers to ${pathFlag.value}, which does not exist or is not readable, so the JVM would exit at startup`,
        remedy: 'mount the file at that path, or correct the path',
      });
  if (needsJmxPassword && passwordFile === undefined && !hasDefaultPasswordFile(fileAccess))
    yield createFinding('ZK-JVM-009', {
      subject: jmxPort.subject,
      problem: 'JMX authentication is enabled without a password file, so the JVM would exit at startup',
      remedy: `add -D${JMX_PROPERTY}.password.file=/path to SERVER_JVMFLAGS, and set the mode of that file to 0400 or 0600`,
    });
}

/**
 * Checks whether the Java installation has a jmxremote.password file, which JMX uses if no password file is specified.
 * The directory of that file depends on the Java version.
 */
function hasDefaultPasswordFile({ java, isAvailable }: FileAccess): boolean {
  const javaHome = java.replace(/\/bin\/java$/, '');
  return ['conf', 'lib', 'jre/lib'].some((directory) =>
    isAvailable(`${javaHome}/${directory}/management/jmxremote.password`),
  );
}
