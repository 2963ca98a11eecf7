/** kubectl's global flags, and the spellings that kubectl accepts but commander does not. */

import { type CommandUnknownOpts, Option } from '@commander-js/extra-typings';
import type { Cluster } from '../operations/session.ts';
import { quoteShellArgument } from '../util/escape.ts';
import { CliError, ExitCode } from '../util/exit-codes.ts';

/** The flags from `kubectl options` that every call gets. They are accepted, but left out of the help. */
const FORWARDED_FLAGS = [
  '--as',
  '--as-group',
  '--as-uid',
  '--as-user-extra',
  '--cache-dir',
  '--certificate-authority',
  '--client-certificate',
  '--client-key',
  '--cluster',
  '--kubeconfig',
  '--kuberc',
  '--log-flush-frequency',
  '--password',
  '--profile',
  '--profile-output',
  '--request-timeout',
  '-s, --server',
  '--tls-server-name',
  '--token',
  '--user',
  '--username',
  '-v, --v',
  '--vmodule',
];
const FORWARDED_SWITCHES = [
  '--disable-compression',
  '--insecure-skip-tls-verify',
  '--match-server-version',
  '--warnings-as-errors',
];

export interface Target {
  readonly context: string | undefined;
  readonly namespace: string | undefined;
  readonly container: string | undefined;
  /** The other flags for kubectl. */
  readonly flags: readonly string[];
}

export const collect = (value: string, previous: readonly string[] = []): string[] => [...previous, value];

export function addGlobalFlags(command: CommandUnknownOpts): void {
  command
    .option('-n, --namespace <name>', 'the namespace of the ensemble')
    .option('--context <name>', 'the kubeconfig context; all flags in "kubectl options" work too')
    .option('-c, --container <name>', 'the ZooKeeper container, if the plugin does not recognize it');
  for (const flag of FORWARDED_FLAGS)
    command.addOption(new Option(`${flag} <value>`).argParser(collect).hideHelp());
  for (const flag of FORWARDED_SWITCHES) command.addOption(new Option(flag).hideHelp());
}

export function readTarget(command: CommandUnknownOpts): Target {
  const read = (flag: string): unknown => {
    const option = command.options.find(({ long }) => long === flag);
    return option && command.getOptionValue(option.attributeName());
  };
  const readList = (flag: string) => [read(flag) ?? []].flat().map(String);
  const valueFlags = FORWARDED_FLAGS.map((flag) => flag.replace(/^-\w, /, ''));
  return {
    context: readList('--context')[0],
    namespace: readList('--namespace')[0],
    container: readList('--container')[0],
    flags: [
      ...valueFlags.flatMap((flag) => readList(flag).map((value) => `${flag}=${value}`)),
      ...FORWARDED_SWITCHES.filter(read),
    ],
  };
}

/** Removes `user:password@` from a server address. An `@` in the path stays. */
const removeUserInfo = (address: string): string => address.replace(/^(\w+:\/\/)?[^/]*@/, '$1');

/**
 * Returns the flags that select the cluster and the namespace, quoted for a shell and without credentials. The user may
 * switch to another context before pasting a command, so they include the defaults.
 */
export function formatTargetFlags(
  { flags }: Pick<Target, 'flags'>,
  { namespace, context }: Pick<Cluster, 'namespace' | 'context'>,
): string {
  return [`-n=${namespace}`, `--context=${context}`, ...flags]
    .flatMap((flag) => {
      const [, name, value] = /^(-n|--context|--kubeconfig|--cluster|--server)=(.+)$/s.exec(flag) ?? [];
      if (value === undefined) return [];
      return `${name} ${quoteShellArgument(name === '--server' ? removeUserInfo(value) : value)}`;
    })
    .join(' ');
}

/** Helm's names for kubectl's flags. Those with an empty name do not affect where a request goes, or as whom. */
const HELM_FLAGS: Readonly<Record<string, string>> = {
  '--kubeconfig': '--kubeconfig',
  '--as': '--kube-as-user',
  '--as-group': '--kube-as-group',
  '--cache-dir': '',
  '--request-timeout': '',
  '--v': '',
};

/** Returns the flags with which Helm reaches the same namespace as the same user. */
export function formatHelmFlags(
  { flags }: Pick<Target, 'flags'>,
  { namespace, context }: Pick<Cluster, 'namespace' | 'context'>,
): string[] {
  const translated = flags.flatMap((flag) => {
    const [name = ''] = flag.split('=');
    const helmName = HELM_FLAGS[name];
    if (helmName !== undefined) return helmName === '' ? [] : helmName + flag.slice(name.length);
    throw new CliError(
      ExitCode.wrongFlags,
      `${name} cannot be passed on to Helm: use a kubeconfig, or leave out --chart`,
    );
  });
  return [
    `--namespace=${namespace}`,
    ...(context === '' ? [] : [`--kube-context=${context}`]),
    ...translated,
  ];
}

const OFFERED_CHANGE =
  /kubectl zk (restore (--undo|zk\.tar)|(replace-volume|release) [a-z\d-]+-\d+)(?![\w-]| -)/g;

/** Adds the target flags to the commands in a message that change data. A pod does not know how the user reaches it. */
export function completeOfferedCommands(message: string, targetFlags: string): string {
  return message.replace(OFFERED_CHANGE, (command) => `${command} ${targetFlags}`.trim());
}

/** Moves the command to the front, and rewrites `-n=db`, `--watch=true` and `--dry-run=client`. */
export function normalizeArguments(program: CommandUnknownOpts, args: readonly string[]): string[] {
  const options = program.commands.flatMap((command) => command.options);
  const findOption = (flag: string) => options.find(({ long, short }) => flag === long || flag === short);
  const words: string[] = [];
  let command: string | undefined;
  for (let index = 0; index < args.length; index += 1) {
    const arg = args[index] ?? '';
    const [, flag = arg, value] = /^(--[\w-]+|-\w)=(.*)$/s.exec(arg) ?? [];
    const option = findOption(flag);
    if (arg === '--') {
      words.push(...args.slice(index));
      break;
    }
    if (option?.required) {
      if (value === undefined) index += 1;
      const text = value ?? args[index];
      // An empty value usually comes from an unset shell variable. kubectl takes `--namespace=` for the default.
      if (value === '' && ['--namespace', '--context', '--container', '--reason'].includes(flag)) continue;
      if (!text && !(value === '' && option.hidden))
        throw new CliError(ExitCode.wrongFlags, `${flag} needs a value`);
      words.push(`${option.long}=${text}`);
    } else if (option !== undefined && !option.optional && value !== undefined) {
      const isDryRun = flag === '--dry-run';
      if (value === 'true' || (isDryRun && ['client', 'server'].includes(value))) words.push(flag);
      else if (value !== 'false' && !(isDryRun && value === 'none'))
        throw new CliError(
          ExitCode.wrongFlags,
          `${flag} takes ${isDryRun ? 'client, server or none' : 'true or false'}`,
        );
      else if (findOption(`--no-${flag.slice(2)}`)) words.push(`--no-${flag.slice(2)}`);
    } else if (command === undefined && !arg.startsWith('-')) command = arg;
    else words.push(arg);
  }
  return command === undefined ? words : [command, ...words];
}
