import { readdirSync, readFileSync } from 'node:fs';

const fixtureDir = new URL('../../fixtures/four-letter/', import.meta.url);

/**
 * Reads a response that was recorded from a real ZooKeeper server (Debian's packages, on loopback). The fixture files
 * are named `<version>-<state>-<command>.txt`.
 *
 * A file whose first line is `like <other fixture>` stores only its differences from that fixture. It lists the changed
 * lines that matter to a test, and `-name` for each line to remove.
 */
export function readRecordedResponse(name: string): string {
  const text = readFileSync(new URL(`${name}.txt`, fixtureDir), 'utf8').replaceAll(SUMMARY, expandSummaryRow);
  const [, baseName] = /^like (.+)\n/.exec(text) ?? [];
  return baseName === undefined
    ? text
    : applyDiff(readRecordedResponse(baseName), text.slice(text.indexOf('\n') + 1));
}

/**
 * The statistics that `mntr` prints for a summary metric, one per line (AvgMinMaxPercentileCounter). To save space, the
 * fixtures store them in this order in a single row, such as `summary fsynctime 0.4 0 2 …`.
 */
const STATISTICS = ['avg', 'min', 'max', 'cnt', 'sum', 'p50', 'p95', 'p99', 'p999'];
const SUMMARY = /^(-?)summary (\S+)(.*)\n/gm;

function expandSummaryRow(_row: string, missing: string, name: string, row: string): string {
  const values = missing
    ? STATISTICS.map(() => '')
    : row
        .split('\t')
        .slice(1)
        .map((value) => `\t${value}`);
  return values.map((value, index) => `${missing}zk_${STATISTICS[index]}_${name}${value}\n`).join('');
}

const indexLinesByKey = (text: string) =>
  new Map(text.match(/.+\n/g)?.map((line) => [line.split(/[\t\n]/)[0], line]));

function applyDiff(text: string, diff: string): string {
  const result = indexLinesByKey(text);
  for (const [name = '', line] of indexLinesByKey(diff))
    if (name.startsWith('-')) result.delete(name.slice(1));
    else result.set(name, line);
  return [...result.values()].join('');
}

/** Lists the names of all fixtures for a four-letter command. */
export function listRecordedResponses(command: string): string[] {
  const names = readdirSync(fixtureDir).map((file) => file.replace(/\.txt$/, ''));
  return names.filter((name) => name.endsWith(`-${command}`)).sort();
}
