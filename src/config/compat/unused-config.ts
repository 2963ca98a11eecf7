/** Reports the user's files that another image has read, and that zk-entrypoint cannot apply. */
import { SAMPLE_PATHS } from './bitnami.ts';
import { CONFLUENT_TEMPLATE_PATH } from './confluent-template.ts';
import type { CompatFinding, ImageProfile, TranslationInput } from './image-profile.ts';
import { findMountedConfigPath, listConfigDirs } from './mounted-zoo-cfg.ts';

type Input = Pick<TranslationInput, 'variables' | 'readText' | 'inspector'>;

/** The scripts with which the other images generate their configuration. A replacement can have any rule. */
const GENERATOR_PATHS = [
  ...['configure', 'launch', 'ensure', 'bash-config'].map((name) => `/etc/confluent/docker/${name}`),
  '/opt/bitnami/scripts/libzookeeper.sh',
  '/opt/bitnami/scripts/zookeeper-env.sh',
];

/** The files of the other images' Java that restrict TLS and JMX. */
const JAVA_SECURITY_PATHS = ['/opt/java/openjdk', '/opt/bitnami/java'].flatMap((home) => [
  `${home}/conf/security/java.security`,
  `${home}/conf/management/management.properties`,
]);

/** The container's command may run one of these scripts here too. */
const ENTRYPOINT_PATHS = [
  '/docker-entrypoint.sh',
  '/etc/confluent/docker/run',
  ...['entrypoint', 'setup', 'run'].map((name) => `/opt/bitnami/scripts/zookeeper/${name}.sh`),
];

/** Matches the command line of PID 1 if the container's command starts the server directly, and so runs none of those scripts. */
const DIRECT_START_PATTERN = /^tini\0--\0(zk-entrypoint\0start|zkServer\.sh)\0/;

/** `image` is the one whose variables were translated, if any. */
export function findUnusedConfig(input: Input, image: ImageProfile['id'] | undefined): CompatFinding[] {
  const { variables, readText, inspector } = input;
  const isOwnScript = (path: string) => {
    const file = readText(path);
    return file.ok && /^# Replaces the \w+ scripts? of (other images|the Bitnami image)/m.test(file.text);
  };
  // An image that is built on one of the others has its original files. In ours, even a copied file is the user's.
  const isOwnImage = ENTRYPOINT_PATHS.some(isOwnScript);
  const isUserFile = (path: string) => {
    const file = readText(path);
    return (
      (file.ok || file.exists) && !isOwnScript(path) && (isOwnImage || (inspector.isMounted?.(path) ?? true))
    );
  };
  const report = (paths: readonly string[], finding: Omit<CompatFinding, 'subject'>) =>
    paths.filter(isUserFile).map((subject) => ({ ...finding, subject }));
  const hasZooCfg = findMountedConfigPath(input) !== undefined;
  const javaPaths = JAVA_SECURITY_PATHS.filter((path) => !path.startsWith(`${variables['JAVA_HOME']}/`));
  const loggingPaths = listConfigDirs(input)
    .slice(0, hasZooCfg ? 1 : undefined)
    // A directory with a generated zoo.cfg has the other generated files too.
    .filter((directory) => hasZooCfg || !readText(`${directory}/zoo.cfg`).ok)
    .flatMap((directory) => [`${directory}/logback.xml`, `${directory}/log4j.properties`])
    .filter(
      (path) =>
        readText(path).ok && !['JVMFLAGS', 'SERVER_JVMFLAGS'].some((name) => variables[name]?.includes(path)),
    );
  const command = readText('/proc/1/cmdline');
  const skipsEntrypoint = command.ok && DIRECT_START_PATTERN.test(command.text);
  const templatePaths = hasZooCfg ? [CONFLUENT_TEMPLATE_PATH] : image === 'bitnami' ? [] : SAMPLE_PATHS;
  return [
    ...report(
      [...templatePaths, ...GENERATOR_PATHS, ...javaPaths, ...(skipsEntrypoint ? ENTRYPOINT_PATHS : [])],
      {
        code: 'ZK-DIALECT-014',
        problem: 'the file is not used, and it may restrict access',
        remedy: 'move your changes to ZK_EXTRA_CONFIG or JVMFLAGS, and remove the file',
      },
    ),
    ...report(skipsEntrypoint ? [] : ENTRYPOINT_PATHS, {
      code: 'ZK-DIALECT-011',
      problem:
        "the script runs only if the container's command names it; otherwise its settings are lost, including access rules",
      remedy: 'move those settings to ZK_EXTRA_CONFIG or JVMFLAGS, and remove the script',
      isNeverStrict: true,
    }),
    ...report(loggingPaths, {
      code: 'ZK-DIALECT-011',
      problem: 'the file is not used, and logs go to standard output',
      remedy: 'set ZK_LOG_LEVEL, or pass your own logging configuration as docs/monitoring.md#logs describes',
    }),
  ];
}
