/** The commands of the plugin, with their flags and help. */
import { Argument, Command, type CommandUnknownOpts, Option } from '@commander-js/extra-typings';
import type { ValueType } from '../config/settings/setting.ts';
import { duration, integerInRange } from '../config/settings/types/numbers.ts';
import {
  createDurationOption,
  createLevelArgument,
  createLoggerOption,
} from '../operations/log-level-flags.ts';
import { formatFlags, formatTimeout } from '../operations/member-command.ts';
import { replaceVolume } from '../operations/replace-volume.ts';
import { restart } from '../operations/restart.ts';
import { deleteQuarantine, recover, restoreFile, undoRestore } from '../operations/restore/commands.ts';
import { createPodTarget } from '../operations/restore/pod-target.ts';
import { scale } from '../operations/scale.ts';
import { CliError, ExitCode, invalidFlagError } from '../util/exit-codes.ts';
import type { CaSession } from './ca/authority.ts';
import { selectCaAction } from './ca/command.ts';
import { backup } from './commands/backup.ts';
import { backups } from './commands/backups.ts';
import { inspect } from './commands/inspect.ts';
import { logLevel } from './commands/log-level.ts';
import { consent, hold, release, runInMember } from './commands/member.ts';
import { restoreStoredArchive } from './commands/restore.ts';
import { status } from './commands/status.ts';
import { top } from './commands/top.ts';
import { version } from './commands/version.ts';
import { collect } from './flags.ts';

/** What a command can use before it contacts the cluster. */
export interface Host {
  readonly args: readonly string[];
  readonly isOutputTerminal: boolean;
  isReadable(path: string): boolean;
  print(text: string): void;
  /** Runs a command, and records its exit code. */
  run(action: (connect: () => Promise<CaSession>) => Promise<number>): Promise<void>;
}

const EXEC = 'get and list pods, create pods/exec';
const JOBS = 'list cronjobs, create and delete jobs';

/** The permissions that the commands need in the namespace. */
export function describePermissions(command: string): string {
  const additional: Readonly<Record<string, string>> = {
    scale:
      'get statefulsets, patch statefulsets/scale; with Helm 4, patch statefulsets; to bring back removed members, delete pods',
    restart: 'list statefulsets, delete pods',
    'replace-volume': 'list statefulsets, delete pods, list and delete persistentvolumeclaims',
    inspect: 'and if the container is not running: create and delete jobs',
    ca: 'list statefulsets, get configmaps, get, list and delete certificates and secrets, create and patch secrets',
    backups: JOBS,
    restore: `and with --from: ${JOBS}`,
  };
  return [EXEC, additional[command]].filter(Boolean).join(', ');
}

function createCommand(name: string, summary: string, details: string, examples: readonly string[]) {
  const lines = examples.map((example) => `  kubectl zk ${example}`);
  return new Command(name)
    .summary(summary)
    .description(`${summary[0]?.toUpperCase()}${summary.slice(1)}. ${details}`.trim())
    .addHelpText('after', `\nExamples:\n${lines.join('\n')}`);
}

const usageError = (message: string) => new CliError(ExitCode.wrongFlags, message);

/** Accepts kubectl's TYPE/NAME form, such as statefulset/zk and pod/zk-0. */
function parseName(text: string): string {
  const name = text.replace(/^[a-z][^/]*\/(?=.)/, '');
  if (/^-|[\s/]/.test(name)) throw usageError(`"${text}" is not the name of a pod or a StatefulSet`);
  return name;
}

const parseOptionalName = (text: string | undefined) => (text ? parseName(text) : undefined);
const nameArgument = () =>
  new Argument('[name]', 'a StatefulSet or one of its pods (default: the only ensemble)').argParser(
    parseOptionalName,
  );
const podArgument = () =>
  new Argument('<pod>', 'the pod of the member').argParser((text) => {
    if (text === '') throw usageError('the name of the pod is empty');
    return parseName(text);
  });
const dryRunOption = () => new Option('--dry-run', 'run the checks, print the plan, and change nothing');
const yesOption = () => new Option('-y, --yes', 'skip the countdown before data is discarded');
const outputOption = <const Format extends string>(...formats: readonly Format[]) =>
  new Option('-o, --output <format>', 'output format').choices(['text', ...formats]).default('text');
const withoutOption = (description: string) =>
  new Option('--without <pod>', `${description}; can be repeated`).argParser(
    (text, previous: string[] = []) => [...previous, ...text.split(',').map(parseName)],
  );
const timeoutOption = (description: string) =>
  new Option('--timeout <duration>', description).argParser(parseWith('--timeout', duration));
/** As in `kubectl rollout status`, 0 means no limit. Giving up right after a deletion would help nobody. */
const rejoinTimeoutOption = (description: string) =>
  new Option('--timeout <duration>', `${description}, or 0 for no limit`)
    .argParser((text) => parseWith('--timeout', duration)(text) || Number.POSITIVE_INFINITY)
    .default(600_000, '10m');
const parseWith =
  (flag: string, type: ValueType<number>) =>
  (text: string): number => {
    const parsed = type.parse(text);
    if (!parsed.ok) throw invalidFlagError(flag, text, parsed);
    return parsed.value;
  };
const limitOption = (description: string) =>
  new Option('--limit <count>', description).argParser(
    parseWith('--limit', integerInRange({ min: 1, max: 10_000 })),
  );
/** A rarely used flag of the command in the pod. Its value refers to that pod. */
const podOption = <const Usage extends string>(usage: Usage) =>
  new Option(usage).argParser(collect).hideHelp();
const envFileOption = () => podOption('--env-file <file>');

export function createCommands(host: Host): CommandUnknownOpts[] {
  const run = (action: (session: CaSession) => Promise<number>) =>
    host.run(async (connect) => action(await connect()));
  const requireRedirection = (example: string) => {
    if (host.isOutputTerminal)
      throw usageError(`the archive goes to standard output, so redirect it: kubectl zk ${example} > zk.tar`);
  };
  return [
    createCommand(
      'status',
      'show the quorum, the members, and why pods are down',
      'Exits with 0 if all members are healthy, 1 if there is a quorum but a member is unhealthy, and 69 if there is no quorum.',
      ['status', 'status zk -n shop -o wide', 'status -w'],
    )
      .addArgument(nameArgument())
      .addOption(outputOption('wide', 'json'))
      .option('-w, --watch', 'refresh until Ctrl-C')
      .addOption(timeoutOption('how long to wait for each member (default: 3s)'))
      .addOption(envFileOption())
      .action((name, flags) => {
        const { output, envFile } = flags;
        const args = formatFlags({ output, envFile, timeout: formatTimeout(flags.timeout) });
        return run((session) => status(session, name, args, flags));
      }),

    createCommand(
      'inspect',
      'show what fills the data, or how a znode has changed',
      'Also works while the members keep crashing. Exits with 1 if the result is partial. For an archive, run zk-entrypoint inspect --from.',
      ['inspect', 'inspect zk-1 /app', 'inspect /app/config --history --values'],
    )
      .argument('[name]', 'a StatefulSet or one of its pods (default: the only ensemble)')
      .argument('[path]', 'look only at this znode and its descendants')
      .option(
        '--history',
        'list the changes that the transaction logs still have, with a time for restore --at',
      )
      .option('--values', 'with --history: also show the data that was written')
      .addOption(limitOption('the number of rows in each list (default: 5), or of changes'))
      .addOption(outputOption('json'))
      .action((first, second, { history, values, limit, output }) => {
        const [name, path = '/'] =
          first?.startsWith('/') && second === undefined
            ? [undefined, first]
            : [parseOptionalName(first), second];
        if (!path.startsWith('/'))
          throw usageError(`"${path}" is not a znode path, which starts with a slash`);
        const args = formatFlags({
          history,
          values,
          limit: limit?.toString(),
          output: output === 'text' ? undefined : output,
        });
        return run((session) => inspect(session, name, [path, ...args]));
      }),

    createCommand(
      'top',
      'show which clients, sessions and paths cause the load',
      'Adds up all members, unless you name a pod. Exits with 1 if a member is missing.',
      ['top', 'top -w', 'top zk-1 --interval 10s -o json'],
    )
      .addArgument(nameArgument())
      .option('-w, --watch', 'measure again and again until Ctrl-C')
      .addOption(
        new Option('--interval <duration>', 'how long to measure')
          .argParser(parseWith('--interval', duration))
          .default(3_000, '3s'),
      )
      .addOption(limitOption('the number of rows in each list').default(5))
      .addOption(outputOption('json'))
      .action((name, flags) => run((session) => top(session, name, flags))),

    createCommand(
      'log-level',
      'change a log level for a while, without a restart',
      'Applies to all members, unless you name a pod. Exits with 1 if only some were changed.',
      [
        'log-level DEBUG zk-1',
        'log-level DEBUG --logger org.apache.zookeeper.server.quorum --for 2m',
        'log-level reset',
      ],
    )
      .addArgument(createLevelArgument())
      .addArgument(nameArgument())
      .addOption(createLoggerOption())
      .addOption(createDurationOption())
      .addOption(dryRunOption())
      .addOption(envFileOption())
      .action((level, name, flags) => {
        const { logger, envFile } = flags;
        const args = [level, ...formatFlags({ logger, for: formatTimeout(flags.for), envFile })];
        return run((session) => logLevel(session, name, args, flags));
      }),

    createCommand(
      'check',
      "report problems with a member's settings and volume",
      'Exits with 78 if the member would not start.',
      ['check zk-1', 'check --explain ZK-VOLUME-003'],
    )
      .addArgument(nameArgument())
      .addOption(outputOption('json'))
      .option('--explain [code]', 'explain an error or warning code, or list all codes')
      .addOption(envFileOption())
      .action((name, { output, explain, envFile }) => {
        const args = formatFlags({ output: output === 'text' ? undefined : output, explain, envFile });
        return run((session) => runInMember(session, name, ['check', ...args]));
      }),

    createCommand(
      'scale',
      'change the number of members',
      'Members leave the ensemble before their pods are deleted. After a scale-up, the command waits until the new members have joined.',
      ['scale 5', 'scale 3 --dry-run', 'scale 0 observers'],
    )
      .argument('<replicas>', 'the new number of pods; 0 only for observers', (text) => {
        if (/^(0|[1-9]\d*)$/.test(text) && Number(text) <= 255) return Number(text);
        throw usageError('scale needs the new number of replicas, from 0 to 255: kubectl zk scale 3');
      })
      .argument('[name]', 'a StatefulSet, or the word observers (default: the voters)', parseOptionalName)
      .addOption(new Option('--wait').default(true).hideHelp())
      .option('--no-wait', 'do not wait until new members have joined')
      .addOption(timeoutOption('how long members may take to leave (default: 1m) or to join (10m)'))
      .addOption(dryRunOption())
      .addOption(yesOption())
      .addOption(envFileOption())
      .action((replicas, name, flags) => run((session) => scale(session, replicas, name, flags))),

    createCommand(
      'restart',
      'restart the pods one at a time, the leader last',
      'A pod is restarted only while the others have a quorum. If you name a pod, only that one is restarted.',
      ['restart', 'restart zk-1', 'restart --outdated --without zk-2'],
    )
      .addArgument(nameArgument())
      .option('--outdated', 'only pods that do not have the current pod template (updateStrategy: OnDelete)')
      .addOption(withoutOption('skip this pod'))
      .option('--without-quorum', 'accept an outage')
      .addOption(rejoinTimeoutOption('how long each pod may take to rejoin'))
      .addOption(dryRunOption())
      .addOption(envFileOption())
      .action((name, flags) => {
        if (
          name &&
          /-\d+$/.test(name) &&
          host.args.some((arg, index) => arg === '--without' && host.args[index + 2] === name)
        )
          throw usageError(
            `to skip ${name} too, repeat --without; to restart only ${name}, put it before --without`,
          );
        return run((session) => restart(session, name, flags));
      }),

    createCommand(
      'replace-volume',
      'give one member a new, empty volume',
      'Deletes its PVCs and its pod if the other members have all data, and waits until it has synced.',
      ['replace-volume zk-1 --dry-run', 'replace-volume zk-1'],
    )
      .addArgument(podArgument())
      .addOption(rejoinTimeoutOption('how long the member may take to sync'))
      .addOption(dryRunOption())
      .addOption(yesOption())
      .action((pod, flags) => run((session) => replaceVolume(session, pod, flags))),

    createCommand(
      'ca',
      "save, restore or replace the chart's CAs",
      'A replacement continues where it stands. It exits with 1 if you must act first.',
      [
        'ca save zk-cas',
        'ca restore zk-cas',
        'ca replace clients --save-to zk-cas --chart chart',
        'ca replace members --save-to zk-cas --dry-run',
      ],
    )
      .addArgument(new Argument('<action>', 'what to do').choices(['save', 'restore', 'replace'] as const))
      .argument('<target>', 'the directory of the copies, or for replace: clients or members')
      .argument('[name]', 'a StatefulSet (default: the only ensemble)', parseOptionalName)
      .option('--save-to <directory>', 'with replace: where to save the new CA')
      .option('--chart <chart>', 'run the Helm upgrades with this chart, instead of printing the next value')
      .option('--subchart <name>', 'the key of the values, if the chart is a dependency')
      .option('--helm-arg <flag>', 'a further flag for helm upgrade; can be repeated', collect)
      .option(
        '--generation <number>',
        'the generation that takes over, from the second replacement on',
        parseWith('--generation', integerInRange({ min: 1, max: 1_000 })),
      )
      .option('--lock-out', 'remove the old CA although clients still use it')
      .addOption(timeoutOption('how long each step may take').default(1_800_000, '30m'))
      .addOption(dryRunOption())
      .addOption(yesOption())
      .action((action, target, name, flags) => run(selectCaAction(action, target, name, flags))),

    createCommand(
      'hold',
      'stop ZooKeeper but keep the pod running',
      'Exits with 69 if the others have no quorum without this member.',
      ['hold zk-1 --reason "new disk"'],
    )
      .addArgument(podArgument())
      .option('--reason <text>', 'a note to show in the status and in the log')
      .option('--without-quorum', 'accept an outage')
      .addOption(dryRunOption())
      .addOption(envFileOption())
      .action((pod, flags) => {
        const { reason, withoutQuorum, envFile } = flags;
        return run((session) => hold(session, pod, formatFlags({ reason, withoutQuorum, envFile }), flags));
      }),

    createCommand('release', 'start ZooKeeper again after hold', '', ['release zk-1'])
      .addArgument(podArgument())
      .addOption(dryRunOption())
      .addOption(envFileOption())
      .action((pod, flags) =>
        run((session) => release(session, pod, formatFlags({ envFile: flags.envFile }), flags)),
      ),

    createCommand(
      'consent',
      'allow a waiting member to start',
      'This overrides a safety check, so read its log first.',
      ['consent 1f0c9a3e zk-2'],
    )
      .argument('<token>', 'the one-time token from the log of the member')
      .addArgument(podArgument())
      .option(
        '--allow-empty-majority',
        'let a majority of the voters start without data, which can lose all data',
      )
      .addOption(dryRunOption())
      .addOption(yesOption())
      .addOption(envFileOption())
      .action((token, pod, flags) => {
        const { allowEmptyMajority, envFile } = flags;
        return run((session) =>
          consent(session, pod, [token, ...formatFlags({ allowEmptyMajority, envFile })], flags),
        );
      }),

    createCommand(
      'backup',
      'write a verified archive to standard output',
      'It needs room for a copy in TMPDIR.',
      ['backup > zk.tar', 'backup --since 2026-01-31T03:00:00Z > zk.tar'],
    )
      .addArgument(nameArgument())
      .option('--since <time>', 'reach back to this RFC 3339 time, on a member that has the data')
      .option('--until <time>', 'end at this time')
      .addOption(envFileOption())
      .action((name, flags) => {
        requireRedirection('backup');
        if (name?.endsWith('.tar'))
          throw usageError(`backup writes to standard output: kubectl zk backup > ${name}`);
        return run((session) => backup(session, name, flags));
      }),

    createCommand(
      'backups',
      'list the archives that the backup job has stored',
      'Starts a temporary pod of that job.',
      [
        'backups',
        'backups --get zk-2026-01-31T031700Z.tar > zk.tar',
        'backups --pvc zk-backup --image registry.example/zk-entrypoint:3.9-backup',
      ],
    )
      .addArgument(nameArgument())
      .addOption(outputOption('json', 'wide'))
      .option('--get <archive>', 'write this archive to standard output')
      .option('--cronjob <name>', 'the backup job, if there are several')
      .addOption(
        new Option('--pvc <name>', 'read this backup PVC, if the CronJob is gone').conflicts('cronjob'),
      )
      .option('--image <name>', 'with --pvc: the image of the backup job')
      .action((name, flags) => {
        if ((flags.pvc === undefined) !== (flags.image === undefined))
          throw usageError('--pvc and --image need each other');
        if (flags.get !== undefined) requireRedirection(`backups --get ${flags.get}`);
        return run((session) => backups(session, name, flags));
      }),

    createCommand(
      'restore',
      'replace the data of the whole ensemble',
      'The old data stays in quarantine on each volume. If the command is interrupted, run it again.',
      [
        'restore zk.tar --dry-run',
        'restore zk.tar --at 2026-01-31T03:00:00Z',
        'restore --from latest',
        'restore --undo',
      ],
    )
      .argument(
        '[file]',
        'an archive, a data directory, a tar file of one, or a snapshot; - is standard input',
      )
      .addArgument(nameArgument())
      .option('--from <archive>', 'instead of a file: an archive that the backup job has stored, or "latest"')
      .option('--cronjob <name>', 'with --from: the backup job, if there are several')
      .option('--undo', 'restore the data that the last restore replaced, or cancel an interrupted restore')
      .option('--source <pod/name>', 'with --undo: the quarantine to restore')
      .addOption(
        new Option('--delete-quarantine', 'delete the data that restores have replaced').conflicts([
          'undo',
          'source',
          'at',
          'of',
          'timeout',
        ]),
      )
      .option('--at <time>', 'restore the state at this RFC 3339 time')
      .option('--of <ensemble>', 'confirm a restore from another ensemble by giving its name')
      .addOption(withoutOption('leave out a member that is down'))
      .addOption(timeoutOption('how long to wait for a quorum, or for a silent member (default: 30m)'))
      .addOption(dryRunOption())
      .addOption(yesOption())
      .action((file, name, flags) => {
        const { from, undo } = flags;
        if (flags.cronjob !== undefined && from === undefined)
          throw usageError('--cronjob can be used only with --from');
        if (flags.source !== undefined && !undo) throw usageError('--source can be used only with --undo');
        if (undo || flags.deleteQuarantine) {
          if (name !== undefined || from !== undefined)
            throw usageError('--undo and --delete-quarantine take no archive');
          const target = parseOptionalName(file);
          return run((session) =>
            (undo ? undoRestore : deleteQuarantine)(session, createPodTarget(session, target), flags),
          );
        }
        if (from !== undefined) {
          if (name !== undefined) throw usageError('restore takes either a file or --from');
          const target = parseOptionalName(file);
          return run((session) =>
            restoreStoredArchive(session, from, createPodTarget(session, target), flags),
          );
        }
        if (file === undefined)
          throw usageError(
            'restore needs an archive: kubectl zk restore zk.tar, or kubectl zk restore --from latest',
          );
        if (!host.isReadable(file))
          throw usageError(`${file} cannot be read: expected a file or directory on this machine`);
        return run((session) => restoreFile(session, file, createPodTarget(session, name), flags));
      }),

    createCommand(
      'recover',
      'rebuild an ensemble that has lost most of its volumes',
      'Restores the newest data that a member still has.',
      ['recover --dry-run', 'recover --without zk-2'],
    )
      .addArgument(nameArgument())
      .addOption(withoutOption('leave out a member that is down'))
      .addOption(timeoutOption('how long to wait for a quorum, or for a silent member (default: 30m)'))
      .addOption(dryRunOption())
      .addOption(yesOption())
      .action((name, flags) => run((session) => recover(session, createPodTarget(session, name), flags))),

    createCommand('version', 'show the version of the plugin and of each member', '', [
      'version',
      'version --client',
    ])
      .addArgument(nameArgument())
      .option('--client', 'do not contact the cluster')
      .addOption(outputOption('json'))
      .action((name, { client, output }) =>
        host.run((connect) => version(host.print, client ? undefined : connect, name, output === 'json')),
      ),
  ];
}
