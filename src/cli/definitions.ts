import { Argument, Command, Option } from '@commander-js/extra-typings';
import type { NamedClientAddress } from '../config/ensemble/connect-string.ts';
import { connectStringType, znodePathType } from '../config/ensemble/connect-string.ts';
import { defineValueType, type ValueParseResult } from '../config/settings/setting.ts';
import { podName } from '../config/settings/types/hosts.ts';
import { duration, integerInRange } from '../config/settings/types/numbers.ts';
import {
  createDurationOption,
  createLevelArgument,
  createLoggerOption,
} from '../operations/log-level-flags.ts';
import { invalidFlagError } from '../util/exit-codes.ts';
import { parseZooKeeperVersion } from '../zookeeper/version.ts';

/** Creates a commander argument parser. An invalid value exits with code 64 and a message that describes the expected value. */
function createParser<T>(flag: string, parse: (text: string) => ValueParseResult<T>) {
  return (text: string): T => {
    const parsed = parse(text);
    if (parsed.ok) return parsed.value;
    throw invalidFlagError(flag, text, parsed);
  };
}

const collect = (value: string, previous: readonly string[] = []) => [...previous, value];

const envFileOption = new Option(
  '--env-file <file>',
  'read variables from a file of NAME=value lines; later files override earlier ones, and the environment overrides all files',
).argParser(collect);
const hostnameOption = new Option(
  '--hostname <name>',
  'use the settings of the pod with this host name, such as zk-1.zk-headless.default.svc.cluster.local',
).argParser(createParser('--hostname', podName.parse));
const VERSION_DESCRIPTION = 'the ZooKeeper version to assume, such as 3.9.3 or 3.8';
const versionOption = new Option('--zookeeper-version <version>', VERSION_DESCRIPTION).argParser(
  createParser('--zookeeper-version', defineValueType(VERSION_DESCRIPTION, parseZooKeeperVersion).parse),
);
const connectOption = new Option(
  '--connect <members>',
  'connect to these servers (host:port,host:port) instead of the configured members',
).argParser((text: string, previous: readonly NamedClientAddress[] = []) => [
  ...previous,
  ...createParser('--connect', connectStringType.parse)(text),
]);
const restoreTimeOption = new Option(
  '--at <time>',
  'restore the state at this RFC 3339 time, such as 2026-01-31T03:00:00Z',
);
const sourceEnsembleOption = new Option(
  '--of <ensemble>',
  'allow an archive from another ensemble; the value is the name of that ensemble',
);
const excludedMembersOption = new Option(
  '--without <member...>',
  'exclude members that are down, such as zk-2',
);
export const EXAMPLE_MEMBER_FLAGS = "--members zk1,zk2,zk3 --exec 'docker compose exec -T'";
/** With any of these flags, `restore` acts on the whole ensemble. */
export const COORDINATOR_FLAGS = ['members', 'exec', 'undo', 'source', 'timeout', 'yes'] as const;
const createTimeoutOption = (description: string, defaultSeconds: number) =>
  new Option('--timeout <duration>', `${description}, such as 3s or 500ms`)
    .argParser(createParser('--timeout', duration.parse))
    .default(defaultSeconds * 1_000, `${defaultSeconds}s`);
const createOutputOption = <const Format extends string>(...formats: readonly Format[]) =>
  new Option('-o, --output <format>', 'output format').choices(formats).default('text' as const);

const createLimitOption = (description: string) =>
  new Option('--limit <count>', description).argParser(
    createParser('--limit', integerInRange({ min: 1, max: 10_000 }).parse),
  );
const createReplicasOption = <const Flag extends string>(flag: Flag, description: string, min: number) =>
  new Option(`${flag} <count>`, description).argParser(
    createParser(flag, integerInRange({ min, max: 255 }).parse),
  );
/** Unlike a path that is written to, this one may be below /zookeeper, and may end in a slash. */
const inspectedPathType = defineValueType('znode path, such as /app/config', (text) =>
  /^(\/|(\/[^/]+)+\/?)$/.test(text) ? text.replace(/(?<=.)\/$/, '') : undefined,
);

interface CommandHelp {
  /** The one-line summary that `zk-entrypoint --help` shows in its list of commands. */
  readonly summary: string;
  /** The text that `zk-entrypoint COMMAND --help` shows. Defaults to the summary. */
  readonly description?: string;
  readonly example: string;
}

function createCommand(name: string, { summary, description = summary, example }: CommandHelp) {
  const command = new Command(name).summary(summary).description(description);
  return command.addHelpText('after', `\nExample:\n  ${example}`);
}

/** Creates a command that reads a member's settings, and therefore accepts --env-file. */
function createMemberCommand(name: string, help: CommandHelp) {
  return createCommand(name, help).addOption(envFileOption);
}

/** Creates a command that acts on a whole ensemble from outside its members. */
function createEnsembleCommand(name: string, help: CommandHelp) {
  return createCommand(name, help)
    .option(
      '--members <names>',
      'the containers or hosts of all voters and observers, separated by commas',
      collect,
    )
    .option(
      '--exec <command>',
      'a single command that runs its arguments in a member, such as "docker exec -i" or "ssh"; the name replaces {}, or is appended',
    )
    .addOption(excludedMembersOption)
    .option(
      '--env-file <file>',
      'a file in each member that has its settings, as for the start command',
      collect,
    )
    .option(
      '--timeout <duration>',
      'how long to wait for a quorum, or for a silent member (default: 30m)',
      createParser('--timeout', duration.parse),
    )
    .option('--dry-run', 'run the checks, and change nothing')
    .option('-y, --yes', 'skip the countdown before data is discarded');
}

function createProbeCommand(name: 'live' | 'ready', summary: string) {
  const example = `zk-entrypoint ${name} --timeout 1s`;
  return createCommand(name, { summary, example }).addOption(
    createTimeoutOption('how long to wait for a response', 3),
  );
}

const UPGRADE_STEPS = [
  'compare',
  'compare-rollback',
  'check-size',
  'check-rollback',
  'watch-image',
  'wait-for-controller',
  'roll-out',
  'read-size',
] as const;

export type UpgradeStep = (typeof UPGRADE_STEPS)[number];

/**
 * Defines every command with its flags and help text. The flag types are inferred from these definitions, so the compiler finds every
 * use of a renamed flag.
 */
export const commandDefinitions = {
  start: () =>
    createMemberCommand('start', {
      summary: 'derive myid, write zoo.cfg, and run ZooKeeper (the container command)',
      example: 'ZK_REPLICAS=3 zk-entrypoint start',
    }),

  render: () =>
    createMemberCommand('render', {
      summary: 'show the files and the java command that the start command would generate',
      description:
        'Shows the files and the java command that the start command would generate. If it runs outside a pod and the settings identify ' +
        'no member, it shows the files for zk-0 of an example StatefulSet, and prints its assumptions to stderr.',
      example: 'zk-entrypoint render --env-file zk.env --hostname zk-1.zk --explain',
    })
      .addOption(hostnameOption)
      .addOption(versionOption)
      .addOption(
        new Option(
          '--from <image>',
          'the ZooKeeper image that the environment variables were written for (default: detected from their names)',
        ).choices(['bitnami', 'docker-library', 'confluent'] as const),
      )
      .option('--explain', 'show each setting with its value, its source and what it configures')
      .addOption(createOutputOption('text', 'json'))
      .addOption(new Option('--write', 'write the files to their real paths').conflicts(['out', 'explain']))
      .addOption(new Option('--out <dir>', 'write the files under this directory').conflicts('explain')),

  check: () =>
    createMemberCommand('check', {
      summary: 'check the settings and the volume, or a manifest, for problems',
      description:
        'Reports all problems with the settings and the volume, errors first. Exits with code 78 if the start command would fail.',
      example: 'kubectl get sts,cm,svc,pdb -o yaml | zk-entrypoint check --manifest -',
    })
      .addOption(hostnameOption)
      .addOption(versionOption)
      .addOption(
        new Option(
          '--manifest <file...>',
          'check Kubernetes manifests or Compose files instead of this machine, including those written for other ZooKeeper images; - is standard input',
        ).conflicts(['envFile', 'hostname']),
      )
      .option(
        '--image <name...>',
        'with --manifest: check containers with this image as if they ran zk-entrypoint; the tag is optional',
      )
      .option(
        '--fail-unchecked',
        'with --manifest: exit with code 78 if no server was checked, or if any server was checked only partly',
      )
      .addOption(
        new Option(
          '--before-rollout',
          "check new settings in a pod that stands in for a member: ignore the volume's data and storage type",
        ).conflicts(['manifest', 'hostname']),
      )
      .option(
        '--memory-limit <quantity>',
        "with --before-rollout: the member's memory limit, such as 4Gi, or 0 if it has none",
      )
      .addOption(createOutputOption('text', 'json'))
      .option(
        '--explain [code]',
        'explain an error or warning code, such as ZK-VOLUME-003, or list all codes',
      ),

  settings: () =>
    createCommand('settings', {
      summary: 'list all settings, or describe one',
      example: 'zk-entrypoint settings ZK_HEAP_SIZE',
    })
      .argument('[name]', 'a variable name or a zoo.cfg key')
      .addOption(createOutputOption('text', 'json', 'markdown')),

  live: () =>
    createProbeCommand('live', 'liveness probe: exit with code 0 if this member is alive, otherwise 1'),

  ready: () =>
    createProbeCommand('ready', 'readiness probe: exit with code 0 if this member is ready, otherwise 1'),

  status: () =>
    createMemberCommand('status', {
      summary: 'show the state of the quorum and of every member',
      description:
        'Queries all members, and shows the state of the quorum, the members and their problems. ' +
        '--output wide adds addresses, latency, notes, disk and memory usage, and whom each port admits. ' +
        'Exits with code 0 if all members are healthy, 1 if there is a quorum but a member is unhealthy, and 69 if there is no quorum.',
      example: 'zk-entrypoint status --connect zk-0.zk:2181,zk-1.zk:2181 --watch',
    })
      .option(
        '--watch',
        'refresh every two seconds until Ctrl-C; in a pipe, print once a minute and whenever a voter joins or leaves the quorum',
      )
      .addOption(connectOption)
      .addOption(createTimeoutOption('how long to wait for each member', 3))
      .addOption(createOutputOption('text', 'wide', 'json')),

  inspect: () =>
    createMemberCommand('inspect', {
      summary: 'show what fills the data, or how a znode has changed',
      description:
        'Shows the largest subtrees, the parents with the most children, the largest znodes, and the sessions with the most ' +
        'ephemeral znodes. It reads the snapshot and the transaction logs, whether or not ZooKeeper runs, and changes nothing. ' +
        'Exits with code 1 if the result is partial because of a gap or a corrupt file.',
      example: 'kubectl exec zk-0 -- zk-entrypoint inspect /app/config --history',
    })
      .argument(
        '[path]',
        'look only at this znode and its descendants',
        createParser('[path]', inspectedPathType.parse),
        '/',
      )
      .option(
        '--history',
        'list the changes that the transaction logs still have, with a time for restore --at',
      )
      .option('--values', 'with --history: also show the data that was written')
      .addOption(
        new Option(
          '--from <source>',
          'read an archive, a data directory, a tar file of one, or a snapshot; - is standard input',
        ).conflicts('envFile'),
      )
      .addOption(createLimitOption('the number of rows in each list (default: 5), or of changes'))
      .addOption(createOutputOption('text', 'json')),

  top: () =>
    createMemberCommand('top', {
      summary: 'show which clients, sessions and paths cause the load',
      description:
        'Measures the requests, connections and watches of each client of this member, and the writes of the whole ensemble. ' +
        'Exits with code 1 if the clients cannot be measured, and 69 if ZooKeeper is not serving.',
      example: 'kubectl exec zk-0 -- zk-entrypoint top',
    })
      .option('--watch', 'measure again and again until Ctrl-C')
      .addOption(
        new Option('--interval <duration>', 'how long to measure, such as 10s')
          .argParser(createParser('--interval', duration.parse))
          .default(3_000, '3s'),
      )
      .addOption(createLimitOption('the number of rows in each list').default(5))
      .addOption(createOutputOption('text', 'json')),

  'plan-tool-heap': () =>
    createCommand('plan-tool-heap', {
      summary: "choose the heap size of one of ZooKeeper's tools; changes nothing",
      example: 'zk-entrypoint plan-tool-heap zkSnapShotToolkit.sh',
    }).argument('<tool>', 'the name of the script'),

  scale: () =>
    createMemberCommand('scale', {
      summary: 'remove members from the ensemble before scaling down the StatefulSet',
      description:
        'Removes the members beyond the given replica count through dynamic reconfiguration, highest ordinal first. ' +
        'A member is removed only while a majority of the others is in sync. Exits with code 69 if not all of them could be removed.',
      example: 'kubectl exec zk-0 -- zk-entrypoint scale 3 && kubectl scale statefulset zk --replicas=3',
    })
      .argument(
        '<replicas>',
        'the number of pods that remain; 0 only for observers',
        createParser('<replicas>', integerInRange({ min: 0, max: 255 }).parse),
      )
      // Not a flag, because saved copies of kubectl-zk would pass a flag on, and then scale the wrong StatefulSet.
      .argument(
        '[group]',
        "a StatefulSet of the ensemble, or the word observers (default: this member's StatefulSet)",
      )
      .addOption(createTimeoutOption('how long to wait for all removals', 60)),

  sanity: () =>
    createMemberCommand('sanity', {
      summary: 'write a znode through one member, read it through all others, and delete it',
      example: 'zk-entrypoint sanity --connect zk-0.zk:2181,zk-1.zk:2181',
    })
      .addOption(
        new Option('--path <path>', 'the znode to write')
          .argParser(createParser('--path', znodePathType.parse))
          .default('/hello'),
      )
      .addOption(connectOption)
      .addOption(createTimeoutOption('how long to wait for each member', 10))
      .addOption(createOutputOption('text', 'json')),

  hold: () =>
    createMemberCommand('hold', {
      summary: 'stop ZooKeeper but keep the pod running, for maintenance of its volume',
      description:
        'Stops ZooKeeper on this member until you run the release command. The pod keeps running but is not ready, and ZooKeeper ' +
        'stays stopped even if the pod restarts. Exits with code 69 if the other members have no quorum without this one.',
      example: 'kubectl exec zk-1 -- zk-entrypoint hold --reason "new disk"',
    })
      .option('--reason <text>', 'a note to show in the status and in the log', '')
      .option('--dry-run', 'check the quorum, and change nothing')
      .option('--without-quorum', 'stop this member even if the ensemble loses its quorum'),

  release: () =>
    createMemberCommand('release', {
      summary: 'start ZooKeeper again after the hold command has stopped it',
      example: 'kubectl exec zk-1 -- zk-entrypoint release',
    }),

  'plan-restart': () =>
    createMemberCommand('plan-restart', {
      summary: 'choose the next step of kubectl zk restart',
      description:
        'Reads the pods that kubectl zk restart lists on standard input, queries every member, and prints the next step: ' +
        'a pod that is safe to delete, or a reason to wait or stop. Run kubectl zk restart instead of this command.',
      example: 'kubectl zk restart zk',
    })
      .requiredOption('--statefulset <name...>', 'the StatefulSets to restart')
      .option('--pod <name>', 'restart only this pod')
      .option('--outdated', 'restart only pods that do not have the current pod template')
      .option('--without <pod...>', 'skip these pods')
      .option('--without-quorum', 'restart a pod even if the others have no quorum without it')
      .addOption(createTimeoutOption('how long each pod may take to rejoin', 600)),

  controller: () =>
    createCommand('controller', {
      summary: 'replace the outdated pods whenever a StatefulSet changes',
      description: 'With the chart value managedUpgrades.enabled, a Deployment runs this command.',
      example: 'kubectl logs deployment/zk-rollout',
    })
      .argument('<statefulset>', 'the StatefulSet of the voters')
      .addOption(createReplicasOption('--observers', 'the number of observers', 0))
      .addOption(createTimeoutOption('how long each pod may take to rejoin', 600)),

  'upgrade-step': () =>
    createCommand('upgrade-step', {
      summary: 'run a Job of managed upgrades',
      description:
        "Helm's hooks run this command to check an upgrade and to wait for the controller. With kustomize, a Job runs " +
        'roll-out to replace the outdated pods.',
      example: 'helm upgrade zk chart --reuse-values --set managedUpgrades.enabled=true',
    })
      .addArgument(new Argument('<step>').choices(UPGRADE_STEPS))
      .argument('<statefulset>', 'the StatefulSet of the voters')
      .addOption(createReplicasOption('--replicas', 'for a check: the new number of voters', 1))
      .addOption(createReplicasOption('--observers', 'for a check: the new number of observers', 0))
      .addOption(createTimeoutOption('with roll-out: how long each pod may take to rejoin', 600)),

  'plan-replace-volume': () =>
    createMemberCommand('plan-replace-volume', {
      summary: 'choose the next step of kubectl zk replace-volume',
      example: 'kubectl zk replace-volume zk-1',
    })
      .argument('<pod>', 'the pod whose volume is replaced')
      .option('--dry-run', 'run the checks, and stop')
      .addOption(createTimeoutOption('how long the member may take to sync', 600)),

  backup: () =>
    createMemberCommand('backup', {
      summary: 'back up the data of this member to an archive, or verify an archive',
      description:
        'Writes the newest snapshot and the transaction logs up to the last committed write. The server can keep ' +
        'running. Exits with code 0 only if the archive can be restored.',
      example: 'kubectl exec zk-2 -- zk-entrypoint backup --to - > zk.tar',
    })
      .addOption(
        new Option('--to <file>', 'write the archive to this file; - is standard output').conflicts([
          'verify',
          'list',
        ]),
      )
      .addOption(
        new Option(
          '--since <time>',
          'include older data, so that the archive can restore any point in time since this RFC 3339 time',
        ).conflicts(['verify', 'list']),
      )
      .addOption(
        new Option(
          '--until <time>',
          'end the archive at this RFC 3339 time, or with "gap" at the first gap in the transaction logs',
        ).conflicts(['verify', 'list', 'confirm']),
      )
      .addOption(
        new Option(
          '--verify <file>',
          'check that an archive is complete and can be restored; - is standard input',
        ).conflicts('list'),
      )
      .option('--list <file>', 'verify an archive and list its contents; - is standard input')
      .addOption(
        new Option(
          '--confirm <token>',
          'let the backup job store data that does not continue the stored archives, which it then keeps; the token is in its log',
        ).conflicts(['to', 'since', 'verify', 'list']),
      ),

  'backup-step': () =>
    createCommand('backup-step', {
      summary: 'run one step of the backup job',
      description:
        'The backup and restore jobs run this command in a pod. Create a Job from the CronJob instead.',
      example: 'kubectl create job zk-backup-now --from=cronjob/zk-backup',
    })
      .addArgument(
        new Argument('<step>').choices(['check', 'verify', 'publish', 'record', 'latest'] as const),
      )
      .option('--upload <name>', 'the temporary name of the new archive')
      .addOption(
        new Option('--keep <count>', 'how many archives to keep').argParser(
          createParser('--keep', integerInRange({ min: 1, max: 2_147_483_647 }).parse),
        ),
      )
      .option('--taken <time>', 'the time of the backup that the job has stored'),

  restore: () =>
    createEnsembleCommand('restore', {
      summary: 'replace the data of an ensemble with a backup, or undo that',
      description:
        'With --members and --exec, replaces the data of the whole ensemble. The old data stays in quarantine on each volume, and ' +
        'every session expires. If the command is interrupted, run it again. In Kubernetes, use kubectl zk restore.\n\n' +
        'Without those flags, it changes only the member in which it runs, which must be on hold. See "Restore by hand" in docs/recovery.md.',
      example: `zk-entrypoint restore zk.tar ${EXAMPLE_MEMBER_FLAGS}`,
    })
      .argument(
        '[file]',
        'an archive, a data directory, a tar file of one, or a snapshot; - is standard input',
      )
      .addOption(restoreTimeOption.conflicts(['join', 'deleteQuarantine']))
      .addOption(sourceEnsembleOption)
      .option('--undo', 'restore the data that the last restore replaced, or cancel an interrupted restore')
      .option('--source <member/name>', 'with --undo: the quarantine to restore')
      .option('--delete-quarantine', 'delete the data that restores have replaced')
      .addOption(
        new Option(
          '--join',
          "move this member's data to a quarantine directory, so that this member syncs from the restored member",
        ).conflicts(['without', 'dryRun', ...COORDINATOR_FLAGS]),
      ),

  recover: () =>
    createEnsembleCommand('recover', {
      summary: 'rebuild an ensemble that has lost most of its volumes',
      description:
        'Restores the newest data that a member still has on all members. In Kubernetes, use kubectl zk recover.',
      example: `zk-entrypoint recover --dry-run ${EXAMPLE_MEMBER_FLAGS}`,
    }),

  'restore-step': () =>
    createMemberCommand('restore-step', {
      summary: 'run one step of a restore',
      description:
        'kubectl zk restore, restore --members and the restore job run this command in each member.',
      example: 'kubectl zk restore zk.tar',
    })
      .addArgument(
        new Argument('<step>').choices([
          'report',
          'choose-undo',
          'choose-survivor',
          'export-survivor',
          'export',
          'plan',
          'stage',
          'confirm',
          'abort',
          'switch',
          'verify',
          'finish',
          'wants-upload',
          'upload',
        ] as const),
      )
      .addOption(restoreTimeOption)
      .addOption(sourceEnsembleOption)
      .addOption(excludedMembersOption)
      .option('--dry-run', 'print the restore plan, and change nothing')
      .option('--undo', 'restore the data that the last restore replaced')
      .addOption(createTimeoutOption('how long to wait for a quorum after the data is replaced', 1_800))
      .option('--recover', 'also report how far the data of this member reaches')
      .option('--pod <name>', 'the name of the pod that this member runs in')
      .option('--report <report...>', 'the output of the report step of each member')
      .option('--plan <plan>', 'the output of the plan step')
      .option('--source <source>', 'the quarantine that --undo restores, as POD/NAME'),

  'log-level': () =>
    createMemberCommand('log-level', {
      summary: 'change a log level for a while, without a restart',
      example: 'zk-entrypoint log-level DEBUG --logger org.apache.zookeeper.server.quorum --for 2m',
    })
      .addArgument(createLevelArgument())
      .addOption(createLoggerOption())
      .addOption(createDurationOption()),
  consent: () =>
    createMemberCommand('consent', {
      summary: 'allow a waiting member to start after data loss or a change of the voter list',
      example: 'kubectl exec zk-2 -- zk-entrypoint consent 1f0c9a3e',
    })
      .argument('<token>', 'the one-time confirmation token from the log of the waiting member')
      .option(
        '--allow-empty-majority',
        'let a majority of the voters start without data, which can lose all data',
      ),
};

export type FlagsOf<Name extends keyof typeof commandDefinitions> = Readonly<
  ReturnType<ReturnType<(typeof commandDefinitions)[Name]>['opts']>
>;
