/** Reports what another image has read and zk-entrypoint does not. If that can restrict access, the server must not start. */
import { formatShortList } from '../../util/escape.ts';
import { listAccessRules } from './access-rules.ts';
import { listConfigPaths } from './detect.ts';
import type { CompatFinding, ImageProfile, TranslationInput } from './image-profile.ts';
import {
  ADJACENT_FILES,
  getAdjacentFileRemedy,
  isNamedByFlag,
  parseZooCfg,
  SUPPORTED_VARIABLE_PATTERN,
} from './mounted-zoo-cfg.ts';
import { parseShellAssignments } from './shell-variables.ts';

type Input = Pick<TranslationInput, 'variables' | 'readText' | 'inspector'>;

/** The files with which the other images generate their configuration. A mount can put any rule into them. */
const GENERATOR_PATHS = [
  '/etc/confluent/docker/zookeeper.properties.template',
  '/etc/confluent/docker/configure',
  '/etc/confluent/docker/launch',
  '/opt/bitnami/scripts/libzookeeper.sh',
  '/opt/bitnami/scripts/zookeeper-env.sh',
];

/** The files of the other images' Java that restrict TLS and JMX. */
const JAVA_SECURITY_PATHS = ['/opt/java/openjdk', '/opt/bitnami/java'].flatMap((home) => [
  `${home}/conf/security/java.security`,
  `${home}/conf/management/management.properties`,
]);

/**
 * The other files that the images read before they start the server. The container's command may run such a script
 * here too, so only the access rules in it that are not in effect count.
 */
const STARTUP_PATHS = [
  '/docker-entrypoint.sh',
  ...['run', 'ensure', 'bash-config'].map((name) => `/etc/confluent/docker/${name}`),
  ...['entrypoint', 'setup', 'run'].map((name) => `/opt/bitnami/scripts/zookeeper/${name}.sh`),
  '/opt/bitnami/zookeeper/conf/zoo_sample.cfg',
  ...['zoo.cfg', 'zoo_sample.cfg', 'zookeeper-env.sh'].map(
    (name) => `/opt/bitnami/zookeeper/conf.default/${name}`,
  ),
];

/** Bitnami's image overwrites this file, unless a zoo.cfg is mounted. */
const BITNAMI_GENERATED_PATH = '/opt/bitnami/zookeeper/conf/java.env';

/** Confluent's image puts these on the command line too, although they are meant for logging. */
const IGNORED_FLAG_VARIABLES = ['KAFKA_GC_LOG_OPTS', 'KAFKA_LOG4J_OPTS'];

/** `image` is the one whose variables were translated, if any. */
export function findUnusedConfig(input: Input, image: ImageProfile['id'] | undefined): CompatFinding[] {
  const flagVariables = image === 'confluent' ? IGNORED_FLAG_VARIABLES : [];
  return [
    ...findMountedGenerators(input),
    ...findUnusedStartupFiles(input),
    ...findUnusedFiles(input),
    ...flagVariables.flatMap((name) => findLostRules(name, input.variables[name] ?? '', input)),
  ];
}

function findMountedGenerators({ variables, readText, inspector }: Input): CompatFinding[] {
  const javaPaths = JAVA_SECURITY_PATHS.filter((path) => !path.startsWith(`${variables['JAVA_HOME']}/`));
  return [...GENERATOR_PATHS, ...javaPaths]
    .filter((path) => {
      const file = readText(path);
      // An image that is built on one of the others has its original files.
      return (file.ok || file.exists) && (inspector.isMounted?.(path) ?? true);
    })
    .map((path) => ({
      code: 'ZK-DIALECT-014',
      subject: path,
      problem: 'the file is not used, and it may restrict access',
      remedy: 'move your changes to ZK_EXTRA_CONFIG or JVMFLAGS, and remove the mount',
    }));
}

function findUnusedStartupFiles(input: Input): CompatFinding[] {
  return STARTUP_PATHS.flatMap((path) => {
    const file = input.readText(path);
    if (!file.ok || input.inspector.isMounted?.(path) === false) return [];
    return findLostRules(path, file.text.replaceAll(/^\s*#.*/gm, ''), input);
  });
}

/** Checks the files that bin/zkEnv.sh reads. Those beside a mounted zoo.cfg are applied in part (mounted-zoo-cfg.ts). */
function findUnusedFiles(input: Input): CompatFinding[] {
  const { variables, readText } = input;
  const getDirectory = (path: string) => path.slice(0, path.lastIndexOf('/'));
  const configPaths = listConfigPaths(variables);
  const mountedPath = configPaths.find((path) => parseZooCfg(readText(path)) !== undefined);
  const directories = new Set((mountedPath === undefined ? configPaths : [mountedPath]).map(getDirectory));
  return [...directories].flatMap((directory) => {
    // A directory with a generated zoo.cfg has the other generated files too.
    const isOwn = mountedPath === undefined && readText(`${directory}/zoo.cfg`).ok;
    return (isOwn ? ['zookeeper-env.sh'] : ADJACENT_FILES)
      .map((name) => `${directory}/${name}`)
      .flatMap((path) => checkFile(path, mountedPath !== undefined, input));
  });
}

function checkFile(path: string, hasZooCfg: boolean, input: Input): CompatFinding[] {
  const file = input.readText(path);
  if (!file.ok || file.text.trim() === '' || (!hasZooCfg && path === BITNAMI_GENERATED_PATH)) return [];
  const script = parseShellAssignments(path.match(/env(\.sh)?$/) ? file.text : '', input.variables);
  const assignments = [...script.values]
    .filter(([name]) => !hasZooCfg && SUPPORTED_VARIABLE_PATTERN.test(name))
    .map(([name, value]) => `${name}=${value}`);
  const lostRules = findLostRules(path, [...assignments, ...script.unparsedLines].join('\n'), input);
  // The others have a warning already (readAdjacentFiles, checkIgnoredConfigFiles).
  const needsWarning = !hasZooCfg && !isNamedByFlag(path, input.variables) && path !== '/conf/java.env';
  // An image that is built on one of the others has its logging configuration, but none of them has this script.
  const isOriginal = input.inspector.isMounted?.(path) === false && !path.endsWith('/zookeeper-env.sh');
  if (lostRules.length > 0 || !needsWarning || isOriginal) return lostRules;
  return [
    {
      code: 'ZK-DIALECT-011',
      subject: path,
      problem: 'the file is not used',
      remedy: getAdjacentFileRemedy(path),
    },
  ];
}

/** Reports the access rules in an unused text, except those that the user has also set where they take effect. */
function findLostRules(subject: string, text: string, { variables, readText }: Input): CompatFinding[] {
  const usedText = [
    ...['JVMFLAGS', 'SERVER_JVMFLAGS', 'KAFKA_OPTS', 'ZK_EXTRA_CONFIG', 'ZOO_CFG_EXTRA'].map(
      (name) => variables[name],
    ),
    ...listConfigPaths(variables)
      .map(readText)
      .map((file) => (file.ok ? file.text : '')),
  ].join(' ');
  const names = listAccessRules(text).filter(
    (name) => !variables[name] && !usedText.includes(`${name.replace(/^zookeeper\./, '')}=`),
  );
  if (names.length === 0) return [];
  return [
    {
      code: 'ZK-DIALECT-014',
      subject,
      problem: `${formatShortList([...new Set(names)])} would have no effect here, but can restrict access`,
      remedy: 'set that in JVMFLAGS or ZK_EXTRA_CONFIG, or remove it',
    },
  ];
}
