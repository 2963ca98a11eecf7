/** The results of the benchmarks, as a table or as JSON. The field names of the types are those of `--output json`. */
import { spawnSync } from 'node:child_process';
import { readdirSync } from 'node:fs';
import { availableParallelism, totalmem } from 'node:os';
import { join } from 'node:path';
import { formatMarkdownTable } from '../../scripts/lib/markdown-table.ts';
import type { Installation } from '../support/local-ensemble/launch.ts';
import { median, percentile } from './statistics.ts';

/** A limit on the value itself, or on its ratio to the reference. */
export interface Target {
  readonly of: 'ratio' | 'value';
  readonly word: 'at most' | 'at least';
  readonly limit: number;
}

type Interval = readonly [number, number];

/** The median of some samples, and how much they differ. */
interface Summary {
  readonly value: number;
  /** The lower and the upper quartile. */
  readonly spread?: Interval;
  /** The lowest and the highest sample. */
  readonly range?: Interval;
}

/** One result. The value is a median unless `what` says otherwise. */
export interface Measurement extends Summary {
  readonly what: string;
  readonly unit: 'ms' | 'bytes' | 'MiB' | 'MB' | 'MB/s' | '%' | 'per s' | 'in all';
  /** The baseline, which was measured in alternation with the value. */
  readonly reference?: Summary & { readonly what: string };
  readonly target?: Target | undefined;
  /** The number of samples behind the value. */
  readonly runs: number;
}

/** A result, or the reason why there is none. */
export type Row = Measurement | { readonly what: string; readonly why: string };

export const ratioAtMost = (limit: number): Target => ({ of: 'ratio', word: 'at most', limit });
export const ratioAtLeast = (limit: number): Target => ({ of: 'ratio', word: 'at least', limit });
export const valueAtMost = (limit: number): Target => ({ of: 'value', word: 'at most', limit });

/** Summarizes the samples of zk-entrypoint and of its baseline. */
export function compareSamples(
  ours: readonly number[],
  plain: readonly number[],
  baseline = 'zkServer.sh',
): Pick<Measurement, keyof Summary | 'reference' | 'runs'> {
  const summarize = (samples: readonly number[]) => ({
    value: median(samples),
    spread: [percentile(samples, 25), percentile(samples, 75)] as const,
    range: [Math.min(...samples), Math.max(...samples)] as const,
  });
  return { ...summarize(ours), reference: { what: baseline, ...summarize(plain) }, runs: ours.length };
}

interface Machine {
  readonly cores: number;
  readonly memoryGiB: number;
  readonly node: string;
  readonly java: string;
  readonly zookeeper: string;
}

export function describeMachine({ javaHome, zkHome }: Installation): Machine {
  const { stderr } = spawnSync(join(javaHome, 'bin/java'), ['-version'], { encoding: 'utf8' });
  const jars = readdirSync(join(zkHome, 'lib')).join('\n');
  return {
    cores: availableParallelism(),
    memoryGiB: Math.round(totalmem() / 2 ** 30),
    node: process.versions.node,
    java: /version "([^"]+)"/.exec(stderr)?.[1] ?? 'unknown',
    zookeeper: /^zookeeper-(\d[\d.]*)\.jar$/m.exec(jars)?.[1] ?? 'unknown',
  };
}

export function formatJson(machine: Machine, rows: readonly Row[]): string {
  const results = rows.map((row) =>
    'why' in row ? row : { ...row, ratio: computeRatio(row), met: meetsTarget(row) },
  );
  return JSON.stringify({ machine, rows: results }, null, 2);
}

export function formatTable(machine: Machine, rows: readonly Row[]): string {
  const { cores, memoryGiB, node, java, zookeeper } = machine;
  const header = ['what', 'zk-entrypoint', 'compared with', 'ratio', 'target', 'runs'];
  const measurements = rows.filter((row) => 'value' in row);
  return [
    `${cores} cores, ${memoryGiB} GiB of memory; Node ${node}, Java ${java}, ZooKeeper ${zookeeper}\n`,
    ...(measurements.length > 0 ? [formatMarkdownTable([header, ...measurements.map(formatCells)])] : []),
    ...rows.filter((row) => 'why' in row).map(({ what, why }) => `${what}: not measured: ${why}`),
  ].join('\n');
}

function formatCells(row: Measurement): string[] {
  const { what, unit, reference, target, runs } = row;
  const round = (amount: number) => Number(amount.toPrecision(3));
  const formatAmount = ({ value, range }: Summary) =>
    unit === 'in all'
      ? String(value)
      : `${round(value)} ${unit}${range ? ` (${range.map(round).join(' to ')})` : ''}`;
  return [
    what,
    formatAmount(row),
    reference ? `${reference.what}: ${formatAmount(reference)}` : '',
    computeRatio(row)?.toFixed(2) ?? '',
    target ? `${target.word} ${target.limit}: ${meetsTarget(row) ? 'met' : 'MISSED'}` : '',
    String(runs),
  ];
}

function computeRatio({ value, reference }: Measurement): number | undefined {
  return reference === undefined || reference.value === 0 ? undefined : value / reference.value;
}

function meetsTarget(row: Measurement): boolean | undefined {
  const { target } = row;
  if (target === undefined) return undefined;
  const figure = target.of === 'value' ? row.value : (computeRatio(row) ?? Number.NaN);
  return target.word === 'at most' ? figure <= target.limit : figure >= target.limit;
}
