import { parseArgs } from 'node:util';
import { DIFFERENCES, type DifferenceName } from './differences.ts';

const BENCHMARK_NAMES = [
  'start',
  'exec',
  'end',
  'probes',
  'idle',
  'restarts',
  'scaling',
  'restore',
  'restore-exec',
  'inspect',
  'image',
  'size',
  'steady',
  'tls',
  'typical',
  'greedy',
  'comparison',
  'distant',
  'reconnect',
  'dead-node',
  'kafka',
  'solr',
] as const;

export type BenchmarkName = (typeof BENCHMARK_NAMES)[number];

/** These take longer than all others together, or need root, so they run only on request. */
const ON_REQUEST: readonly BenchmarkName[] = [
  'restore-exec',
  'size',
  'steady',
  'tls',
  'typical',
  'greedy',
  'comparison',
  'distant',
  'reconnect',
  'dead-node',
  'kafka',
  'solr',
];
const BENCHMARKS_BY_FLAG = {
  znodes: ['size', 'steady', 'tls', 'inspect'],
  rounds: [
    'size',
    'steady',
    'tls',
    'typical',
    'greedy',
    'comparison',
    'distant',
    'reconnect',
    'dead-node',
    'kafka',
    'solr',
    'inspect',
  ],
  set: [
    'size',
    'steady',
    'tls',
    'typical',
    'greedy',
    'comparison',
    'distant',
    'reconnect',
    'dead-node',
    'kafka',
    'solr',
  ],
  without: ['steady'],
  cores: ['typical'],
} as const;

const DEFAULT_ZNODE_COUNTS = ['300000', '3000000'];
const ZNODE_COUNTS_BY_BENCHMARK = [
  ['steady', ['1000000', '3000000']],
  ['tls', ['1000000']],
] as const;

export interface BenchFlags {
  readonly names: readonly BenchmarkName[];
  readonly quick: boolean;
  readonly json: boolean;
  readonly znodeCounts: readonly number[];
  readonly rounds: number | undefined;
  readonly cores: number | undefined;
  readonly variables: Readonly<Record<string, string>>;
  /** The differences from zkServer.sh to remove, one per run. */
  readonly without: readonly DifferenceName[];
}

/** Parses the arguments of scripts/bench. @throws if an argument is invalid */
export function parseBenchFlags(args: string[]): BenchFlags {
  const { values, positionals } = parseArgs({
    args,
    allowPositionals: true,
    options: {
      quick: { type: 'boolean', default: false },
      output: { type: 'string', default: 'text' },
      znodes: { type: 'string', multiple: true },
      rounds: { type: 'string' },
      cores: { type: 'string' },
      set: { type: 'string', multiple: true },
      without: { type: 'string', multiple: true },
    },
  });
  if (values.output !== 'text' && values.output !== 'json')
    throw new Error(`invalid value "${values.output}" for --output: expected text or json`);
  const selected = positionals.map(parseName);
  for (const [flag, names] of Object.entries(BENCHMARKS_BY_FLAG))
    if (Object.hasOwn(values, flag) && !names.some((name) => selected.includes(name)))
      throw new Error(`--${flag} applies only to these benchmarks: ${names.join(', ')}`);
  const defaultZnodeCounts =
    ZNODE_COUNTS_BY_BENCHMARK.find(([name]) => selected.includes(name))?.[1] ?? DEFAULT_ZNODE_COUNTS;
  return {
    names: BENCHMARK_NAMES.filter((name) =>
      selected.length === 0 ? !ON_REQUEST.includes(name) : selected.includes(name),
    ),
    quick: values.quick,
    json: values.output === 'json',
    znodeCounts: (values.znodes ?? defaultZnodeCounts).map(parseZnodeCount),
    rounds: values.rounds === undefined ? undefined : parseCount('rounds', values.rounds),
    cores: values.cores === undefined ? undefined : parseCount('cores', values.cores),
    variables: Object.fromEntries((values.set ?? []).map(parseVariable)),
    without: (values.without ?? []).flatMap(parseDifferences),
  };
}

function parseName(text: string): BenchmarkName {
  const name = BENCHMARK_NAMES.find((candidate) => candidate === text);
  if (name === undefined)
    throw new Error(`unknown name ${text}: expected one of ${BENCHMARK_NAMES.join(', ')}`);
  return name;
}

function parseDifferences(text: string): DifferenceName[] {
  const names = Object.keys(DIFFERENCES) as DifferenceName[];
  const selected = names.filter((name) => text === 'each' || text === name);
  if (selected.length === 0)
    throw new Error(`invalid value "${text}" for --without: expected each, or one of ${names.join(', ')}`);
  return selected;
}

function parseZnodeCount(text: string): number {
  if (!/^[1-9]\d{3,7}$/.test(text))
    throw new Error(`invalid value "${text}" for --znodes: expected an integer from 1000 to 99999999`);
  return Number(text);
}

function parseCount(flag: string, text: string): number {
  if (!/^[1-9]\d?$/.test(text))
    throw new Error(`invalid value "${text}" for --${flag}: expected an integer from 1 to 99`);
  return Number(text);
}

function parseVariable(text: string): [string, string] {
  const [, name, value] = /^(\w+)=(.*)$/s.exec(text) ?? [];
  if (name === undefined || value === undefined)
    throw new Error(`invalid value "${text}" for --set: expected NAME=VALUE`);
  return [name, value];
}
