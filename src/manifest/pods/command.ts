import { stringAt, stringsAt, type YamlValue } from '../objects/yaml-value.ts';

/**
 * Matches a command that starts the server in the zk-entrypoint image. Besides `zk-entrypoint start`, the image
 * provides scripts with the same names as those of ZooKeeper and of the Kubernetes ZooKeeper tutorial.
 */
export const SERVER_COMMAND_PATTERN =
  /(?:^|[\s/'"])(zk-entrypoint\s+start|start-zookeeper|zkGenConfig\.sh|zkServer\.sh)(?=$|[\s;&|'"])(?!(?:\s+--config\s+\S+)?\s+(?:status|stop|version|print-cmd)\b)/;

/**
 * Matches a command that probably starts the server in another ZooKeeper image: any shell script, or a program whose
 * name ends in a word such as `start` or `run`. ZooKeeper's clients and tools, such as zkCli.sh, do not match.
 */
const LAUNCH_SCRIPT_PATTERN =
  /(?:^|[\s/'"])(?!zk-entrypoint\b|zk(?:Cli|Cleanup|\w+Toolkit)\.)[\w.-]*(?:\.sh|start|run|entrypoint|QuorumPeerMain)(?=$|[\s;&|'"])/;

/**
 * Patterns for the names of the other ZooKeeper images that zk-entrypoint can replace, each with the id of that image.
 */
const OTHER_IMAGE_PATTERNS = [
  [/(^|\/)(bitnami|bitnamilegacy|bitnamisecure|signoz)\/zookeeper$/, 'bitnami'],
  [/(^|\/)cp-zookeeper$/, 'confluent'],
  [/^(docker\.io\/)?zookeeper$|(^|\/)library\/zookeeper$/, 'docker-library'],
] as const;

function getImageName(container: YamlValue): string {
  return /^[^@]+?(?=(:[^/]*)?(@.*)?$)/.exec(stringAt(container, 'image') ?? '')?.[0] ?? '';
}

function isEntrypointImage(container: YamlValue): boolean {
  return (stringAt(container, 'image') ?? '').includes('zk-entrypoint');
}

/**
 * Returns `zk-entrypoint` if the user named this image with the --image option, with or without its tag. Otherwise,
 * returns the image unchanged.
 */
export function resolveImage(image: string, overriddenImages: readonly string[] = []): string {
  return overriddenImages.includes(image) || overriddenImages.includes(getImageName({ image }))
    ? 'zk-entrypoint'
    : image;
}

/**
 * Checks whether the container uses the unmodified zk-entrypoint image, or another ZooKeeper image that zk-entrypoint
 * replaces. Only for these images is it known which programs are available. A custom image built from them may contain
 * more programs.
 */
export function isStockImage(container: YamlValue): boolean {
  return /(^|\/)zk-entrypoint$/.test(getImageName(container)) || detectOtherImage(container) !== undefined;
}

/** Matches wrappers such as `sh -c`, `exec` and tini, which only run the rest of the command line. */
const COMMAND_WRAPPER_PATTERN =
  /^(?:(?:(?:\/usr)?\/bin\/)?(?:ba)?sh(?:\s+-\w+)+|exec|(?:\/usr\/bin\/)?tini(?:\s+-\w+)*\s+--|\/(?:docker-|opt\/bitnami\/scripts\/zookeeper\/)?entrypoint\.sh)(?:\s+|$)/;

/** Matches a program in the zk-entrypoint image that starts or configures the server, with only literal arguments. */
const KNOWN_COMMAND_PATTERN =
  /^(?:(?:(?:\/opt\/(?:bitnami\/)?zookeeper\/|\.\/)?bin\/)?(?:zkServer\.sh|zkGenConfig\.sh|start-zookeeper)|(?:\/usr\/local\/bin\/)?zk-entrypoint|(?:\/usr\/bin\/)?zookeeper-server-start|zookeeper-server-start\.sh|\/run\.sh|\/opt\/bitnami\/scripts\/zookeeper\/(?:run|setup)\.sh|\/etc\/confluent\/docker\/run|set\s+-\w+)(?:\s[^|&$`<>]*)?$/;

/** Checks whether a command line runs only known programs of the zk-entrypoint image, so that its effect can be predicted. */
export function isKnownCommand(commandLine: string): boolean {
  return commandLine
    .replaceAll(/\\\r?\n/g, ' ')
    .split(/&&|[;\n]/)
    .every((part) => {
      let command = splitShellWords(part).join(' ');
      while (COMMAND_WRAPPER_PATTERN.test(command)) command = command.replace(COMMAND_WRAPPER_PATTERN, '');
      return command === '' || command.startsWith('#') || KNOWN_COMMAND_PATTERN.test(command);
    });
}

/**
 * Returns which other ZooKeeper image the container uses, such as `bitnami`. The result is undefined unless
 * zk-entrypoint can replace that image.
 */
export function detectOtherImage(container: YamlValue): (typeof OTHER_IMAGE_PATTERNS)[number][1] | undefined {
  const name = getImageName(container);
  return OTHER_IMAGE_PATTERNS.find(([pattern]) => pattern.test(name))?.[1];
}

/** Checks whether the image is zk-entrypoint, or one that it can replace. wurstmeister's has no variables to translate. */
export function isKnownImage(container: YamlValue): boolean {
  const isWurstmeister = /(^|\/)wurstmeister\/zookeeper$/.test(getImageName(container));
  return isEntrypointImage(container) || isWurstmeister || detectOtherImage(container) !== undefined;
}

/** Other projects' images on Docker Hub. Any other name, including a plain `zookeeper`, may be that of a user's own build. */
const PUBLIC_IMAGE_PATTERN =
  /^((docker\.io\/)?((bitnami\w*|signoz|pravega|wurstmeister|debezium|31z4|library)\/|confluentinc\/cp-)|docker\.io\/)zookeeper$/;

/** Checks whether the container runs `zk-entrypoint` from its PATH, in a public image that does not have it. */
export function lacksEntrypoint(container: YamlValue): boolean {
  return (
    PUBLIC_IMAGE_PATTERN.test(getImageName(container)) &&
    stringsAt(container, 'command')[0] === 'zk-entrypoint'
  );
}

/** Guesses from its name or its image name whether a container or service is meant to run ZooKeeper. */
export function looksLikeZooKeeper(container: YamlValue, name: string): boolean {
  // The controller of managed upgrades has the members' image.
  if (/zk-entrypoint (controller|upgrade-step)/.test(getCommandLine(container))) return false;
  return (
    /(^|[/_-])(zookeeper|zk)\b/.test(getImageName(container)) || /^(zk|zoo(keeper)?)([-_\d]|$)/i.test(name)
  );
}

export function getCommandLine(container: YamlValue): string {
  return [...stringsAt(container, 'command'), ...stringsAt(container, 'args')].join(' ');
}

/**
 * Checks whether a container starts a ZooKeeper server. Many unrelated images have a generic script such as
 * /entrypoint.sh. Such a script therefore counts only in the zk-entrypoint image and in the ZooKeeper images that it
 * replaces.
 */
export function startsZooKeeperServer(container: YamlValue): boolean {
  const commandLine = getCommandLine(container);
  if (SERVER_COMMAND_PATTERN.test(commandLine)) return true;
  return isKnownImage(container) && (commandLine === '' || LAUNCH_SCRIPT_PATTERN.test(commandLine));
}

/** Splits a simple shell command line into arguments and removes the quotes. A trailing backslash continues the line. */
export function splitShellWords(commandLine: string): string[] {
  const words = commandLine.replaceAll(/\\\r?\n/g, ' ').match(/(?:"[^"]*"|'[^']*'|[^\s"';]|["'])+|;/g) ?? [];
  return words.map((word) => word.replaceAll(/["']/g, ''));
}
