import { parseArgs } from 'node:util';
import { randomFaults, singleServerFaults } from './faults/all.ts';
import { leaderFaults } from './faults/leaders.ts';
import { actions } from './operator/actions.ts';
import type { RandomRun } from './run.ts';

/** The parsed command line. */
export interface Flags extends RandomRun {
  readonly seed: number;
  readonly release: string;
  /** The kind of run. The default, `random`, injects random faults into an ensemble of a fixed size. */
  readonly mode: 'random' | 'healthy' | 'elastic' | 'self-test' | 'operator';
  /** The options of `--operator`. `build` is the path of another zk-entrypoint executable. */
  readonly operator?: {
    readonly commands: number;
    readonly membership: 'static' | 'dynamic';
    readonly build: string | undefined;
  };
  readonly isMixed: boolean;
  readonly hasLowLimits: boolean;
  readonly hasFullHeap: boolean;
  readonly isPlain: boolean;
  readonly hasTls: boolean;
  readonly hasPassword: boolean;
  readonly hasFrequentPurges: boolean;
  /** The directory for report files, or undefined to write none. */
  readonly out: string | undefined;
}

export const USAGE = `Usage: npm run torture -- [--faults N | --each-kind] [--seed N] [--members 1|3|5] [--release R] [--only KINDS]
                         [--znodes N | --full-heap] [--mixed | --plain] [--low-limits | --frequent-purges] [--tls]
       npm run torture -- --leaders [--faults N] [--seed N]
       npm run torture -- --elastic [--faults N] [--seed N] [--mixed] [--tls]
       npm run torture -- --healthy [--release R [--other R]]
       npm run torture -- --operator [--commands N] [--seed N] [--membership M] [--only ACTIONS] [--build PATH]
       npm run torture -- --self-test

Runs an ensemble under zk-entrypoint and a simulated kubelet, injects faults while clients write, and checks that no
acknowledged write is lost. As root, it gives each member its own network namespace and volume. Faults that this
machine does not support are skipped and listed.

  --faults N     the number of faults, about 17 seconds each on two cores (default: 100)
  --each-kind    inject every kind of fault once, in an order that depends on the seed
  --seed N       the seed of the plan and of the security settings (default: a new seed, which is printed)
  --members N    the size of the ensemble, 3 or 5, or 1 for a standalone server, which gets fewer kinds of fault
                 (default: 3)
  --release R    the ZooKeeper version (default: 3.9)
  --other R      the ZooKeeper version for upgrades and downgrades (default: 3.8.0)
  --only K[,K]   inject only these kinds of fault, for example "volume full,data damaged"
  --znodes N     start with N generated znodes, and with the default JVM flags and initLimit (N from 1000 to 1000000)
  --full-heap    fill 60% of each member's heap with data before the first fault
  --plain        run every member without the Java extension, to compare the result of a seed
  --mixed        run the members with an even id without the Java extension
  --low-limits   make the extension shorten its cache of transactions and put off snapshots all the time
  --frequent-purges
                 write a snapshot every 50 to 100 transactions, and purge every 5 to 10 seconds
  --tls          use the production values' TLS and the members' password, whatever the seed
  --out DIR      write table.md and torture.json to DIR, except with --elastic, --healthy, --operator and --self-test
  --leaders      inject only leader kills and rolling restarts, on an idle machine and with every core busy, and
                 report how long writes were unavailable
  --elastic      scale through 1, 3, 5, 3, 1 and 3 members by dynamic reconfiguration while injecting faults
  --healthy      run normal operations (restarts, power failures, scaling, an upgrade) and check that no startup
                 is refused
  --operator     run an operator's commands, such as restore, --undo and recover, interrupt them, and check that
                 their results are true
  --commands N   with --operator: the number of commands (default: 100)
  --membership M with --operator: static or dynamic (default: dynamic)
  --build PATH   with --operator: test this zk-entrypoint and the kubectl-zk next to it (see scripts/earlier-build)
  --self-test    check that the test detects each deliberately broken build in test/torture/broken

Exit codes: 0 no violation, 1 violation found, 64 invalid flag, 70 the test harness failed, 130 interrupted

Examples:
  npm run torture -- --faults 300 --seed 7
  npm run torture -- --only "data damaged" --faults 300
  npm run torture -- --leaders --faults 200 --seed 1`;

/** The seed chooses between the image's defaults, the chart's defaults and the production values. */
const SECURITY_SETTINGS = ['none', 'password', 'production'] as const;

/** Parses the command line. Returns the help text or an error message if nothing should run. */
export function readFlags(args: string[]): Flags | string {
  try {
    const { values } = parseArgs({ args, options: OPTIONS });
    if (values.help) return USAGE;
    const members = parseInteger('members', values.members, 3);
    if (![1, 3, 5].includes(members)) return '--members must be 1, 3 or 5';
    const znodes = parseInteger('znodes', values.znodes, 0);
    const mode =
      (['self-test', 'elastic', 'healthy', 'operator'] as const).find((name) => values[name]) ?? 'random';
    if (values.znodes !== undefined && (znodes < 1_000 || znodes > 1_000_000))
      return '--znodes must be from 1000 to 1000000';
    if (znodes > 0 && mode !== 'random') return `--znodes cannot be combined with --${mode}`;
    const randomFlag = (['full-heap', 'plain', 'frequent-purges'] as const).find((name) => values[name]);
    if (randomFlag !== undefined && mode !== 'random')
      return `--${randomFlag} cannot be combined with --${mode}`;
    if (values.tls && (mode === 'operator' || mode === 'self-test'))
      return `--tls cannot be combined with --${mode}`;
    if (znodes > 0 && values['full-heap']) return '--znodes cannot be combined with --full-heap';
    if (values.mixed && values.plain) return '--mixed cannot be combined with --plain';
    if (values['low-limits'] && values['frequent-purges'])
      return '--low-limits cannot be combined with --frequent-purges';
    const operatorFlag = (['commands', 'membership', 'build'] as const).find(
      (name) => values[name] !== undefined,
    );
    if (operatorFlag !== undefined && mode !== 'operator') return `--${operatorFlag} needs --operator`;
    const { membership = 'dynamic', build } = values;
    if (membership !== 'static' && membership !== 'dynamic') return '--membership must be static or dynamic';
    const faultKinds = members === 1 ? singleServerFaults : randomFaults;
    const kinds = mode === 'operator' ? actions : faultKinds;
    const seed = parseInteger('seed', values.seed, Date.now() % 100_000);
    const supportsTls = ![values.release, values.other].some((release) => release?.startsWith('3.4'));
    const security = values.tls ? 'production' : SECURITY_SETTINGS[seed % SECURITY_SETTINGS.length];
    return {
      ...(mode === 'operator' && {
        operator: { commands: parseInteger('commands', values.commands, 100), membership, build },
      }),
      znodes,
      faults: values['each-kind'] ? 'each kind' : parseInteger('faults', values.faults, 100),
      seed,
      members,
      release: values.release ?? '3.9',
      mode,
      isMixed: values.mixed ?? false,
      hasLowLimits: values['low-limits'] ?? false,
      hasFullHeap: values['full-heap'] ?? false,
      isPlain: values.plain ?? false,
      hasTls: security === 'production' && supportsTls,
      hasPassword: security !== 'none' && members > 1,
      hasFrequentPurges: values['frequent-purges'] ?? false,
      only: values.leaders ? leaderFaults.map(({ name }) => name) : parseFaultKinds(kinds, values.only),
      out: values.out,
    };
  } catch (error) {
    return `${(error as Error).message}; see --help`;
  }
}

const OPTIONS = {
  faults: { type: 'string' },
  'each-kind': { type: 'boolean' },
  seed: { type: 'string' },
  members: { type: 'string' },
  release: { type: 'string' },
  // Read by scripts/torture/start.
  other: { type: 'string' },
  only: { type: 'string' },
  znodes: { type: 'string' },
  mixed: { type: 'boolean' },
  'low-limits': { type: 'boolean' },
  'full-heap': { type: 'boolean' },
  plain: { type: 'boolean' },
  tls: { type: 'boolean' },
  'frequent-purges': { type: 'boolean' },
  out: { type: 'string' },
  leaders: { type: 'boolean' },
  elastic: { type: 'boolean' },
  healthy: { type: 'boolean' },
  operator: { type: 'boolean' },
  commands: { type: 'string' },
  membership: { type: 'string' },
  build: { type: 'string' },
  'self-test': { type: 'boolean' },
  help: { type: 'boolean', short: 'h' },
} as const;

function parseFaultKinds(kinds: readonly { readonly name: string }[], text = ''): string[] {
  const requested = text.split(',').filter((name) => name !== '');
  const known = kinds.map(({ name }) => name);
  const unknown = requested.find((name) => !known.includes(name));
  if (unknown === undefined) return requested;
  throw new Error(
    `--only ${JSON.stringify(unknown)} is not a known fault; expected one of: ${known.join(', ')}`,
  );
}

function parseInteger(name: string, text: string | undefined, defaultValue: number): number {
  if (text === undefined) return defaultValue;
  if (!/^\d{1,9}$/.test(text))
    throw new Error(`--${name} must be a non-negative integer, but is ${JSON.stringify(text)}`);
  return Number(text);
}
