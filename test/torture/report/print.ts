import { mkdirSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import type { Flags } from '../flags.ts';
import type { ReportOptions } from '../machine/workspace.ts';
import type { ZooKeeperDefect } from '../runner/defects.ts';
import type { TortureResult } from './outcome.ts';
import { formatSyncCounts } from './syncs.ts';
import { formatFaultTable } from './table.ts';

type PrintOptions = Flags & Pick<ReportOptions, 'print'>;

/** Prints the summary of a run and returns the exit code. */
export function printOutcome(outcome: TortureResult, flags: PrintOptions): number {
  const { print } = flags;
  print(`\n${formatSummary(outcome, flags)}\n\n${formatFaultTable(outcome)}`);
  if (outcome.violations.length === 0) return 0;
  printViolations(outcome, print);
  print(formatRepeatCommand(flags));
  return 1;
}

/** Writes table.md and torture.json to the directory of `--out`, if one was given. */
export function writeReportFiles(outcome: TortureResult, flags: PrintOptions): void {
  const { out, print, ...options } = flags;
  if (out === undefined) return;
  const { violations, writes, fromMs, toMs, faults: injectedFaults, exits, wipedVolumes } = outcome;
  const report = {
    ...options,
    zookeeper: readZooKeeperVersion(),
    violations,
    writes,
    fromMs,
    toMs,
    injectedFaults,
    exits,
    wipedVolumes,
    syncs: outcome.syncs,
  };
  mkdirSync(out, { recursive: true });
  writeFileSync(join(out, 'table.md'), `${formatFaultTable(outcome)}\n\n${formatSummary(outcome, flags)}\n`);
  writeFileSync(join(out, 'torture.json'), `${JSON.stringify(report, null, 2)}\n`);
  print(`wrote table.md and torture.json to ${out}`);
}

/** Prints the violations and the location of the logs, and returns the exit code. */
export function printViolations(
  { violations, directory }: Pick<TortureResult, 'violations' | 'directory'>,
  print: ReportOptions['print'],
): number {
  print(`\n${violations.length} violations:`);
  for (const { guarantee, text } of violations.slice(0, 20)) print(`  ${guarantee}: ${text}`);
  print(
    `the logs, history.jsonl and the volumes are kept in ${directory} (to inspect a volume: mount -o loop zk-0.ext4 DIR)`,
  );
  return 1;
}

/**
 * Reports an error in the torture test's own code. Such a run neither passes nor fails zk-entrypoint. Returns
 * the exit code.
 */
export function printHarnessError(error: unknown, flags: PrintOptions): number {
  const { print } = flags;
  print(`\nINCONCLUSIVE: the test harness failed: ${error instanceof Error ? error.stack : error}`);
  print(formatRepeatCommand(flags));
  return 70;
}

/** Formats the command that repeats a run. */
function formatRepeatCommand({
  mode,
  faults,
  seed,
  members,
  release,
  only,
  znodes,
  isMixed,
  hasLowLimits,
  hasFullHeap,
  isPlain,
  hasTls,
  hasFrequentPurges,
  operator,
}: Flags): string {
  const { commands, membership, build } = operator ?? {};
  const faultCountFlag = faults === 'each kind' ? '--each-kind' : `--faults ${faults}`;
  const onlyFlag = only.length === 0 ? '' : ` --only ${JSON.stringify(only.join(','))}`;
  const znodesFlag = znodes ? ` --znodes ${znodes}` : '';
  const modeFlags = {
    random: `${faultCountFlag} --members ${members}${onlyFlag}${znodesFlag}`,
    elastic: `--elastic ${faultCountFlag}`,
    operator: `--operator --commands ${commands} --membership ${membership}${onlyFlag}${build ? ` --build ${build}` : ''}`,
    healthy: '--healthy',
    'self-test': '--self-test',
  }[mode];
  return `to repeat this run: npm run torture -- ${modeFlags}${isMixed ? ' --mixed' : ''}${hasLowLimits ? ' --low-limits' : ''}${hasFullHeap ? ' --full-heap' : ''}${isPlain ? ' --plain' : ''}${hasTls ? ' --tls' : ''}${hasFrequentPurges ? ' --frequent-purges' : ''} --seed ${seed} --release ${release}`;
}

const readZooKeeperVersion = () => basename(process.env['ZK_HOME'] ?? '');

/** Describes the known ZooKeeper bugs that occurred. They are reported, but do not count as violations. */
function describeDefects({ wipedVolumes }: TortureResult): string {
  if (wipedVolumes.length === 0) return '';
  const countDefects = (kind: ZooKeeperDefect) => wipedVolumes.filter(({ defect }) => defect === kind).length;
  return `\nVolumes wiped and resynchronized because of known ZooKeeper bugs: ${countDefects('gap')} with a gap in the transaction log (ZOOKEEPER-4712), ${countDefects('corrupt log')} with a transaction log that a full disk corrupted, ${countDefects('dirty snapshot')} with a snapshot of uncommitted writes.`;
}

export function describeSecurity({ hasTls, hasPassword }: Flags): string {
  const features = [hasTls && 'TLS', hasPassword && 'a password'].filter(Boolean);
  return features.length === 0 ? '' : ` with ${features.join(' and ')}`;
}

function formatSummary(outcome: TortureResult, flags: Flags): string {
  const { seed, members } = flags;
  const { writes, faults, exits, fromMs, toMs, violations } = outcome;
  const minutesText = ((toMs - fromMs) / 60_000).toFixed(1);
  const formatCount = (value: number) => value.toLocaleString('en');
  return [
    `Seed ${seed}, ${members} members of ${readZooKeeperVersion()}${describeSecurity(flags)}: ${faults.length} faults in ${minutesText} minutes,`,
    `${formatCount(exits.length)} container exits, ${formatCount(writes.acknowledged)} acknowledged writes, ${formatCount(writes.unknown)} writes without a response.`,
    formatSyncCounts(outcome.syncs),
    `Violations: ${violations.length}.${describeDefects(outcome)}`,
  ].join('\n');
}
