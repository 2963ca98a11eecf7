import { spawnSync } from 'node:child_process';
import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { execa } from 'execa';
import { Document, parse, stringify } from 'yaml';

const repositoryDir = join(import.meta.dirname, '../..');
export const CHART_PATH = join(repositoryDir, 'chart');

/**
 * Returns the path of Helm or kubectl, as provided by scripts/fetch-tool. If the tool is unavailable, prints
 * a notice and returns an empty string. The tests that need the tool are then skipped.
 */
export function fetchToolOrSkip(
  name: 'helm' | 'helm3' | 'kubectl' | 'rclone' | 'snappy' | 'docker-registry',
): string {
  const fetched = spawnSync(join(repositoryDir, 'scripts/fetch-tool'), [name], { encoding: 'utf8' });
  if (fetched.status === 0) return fetched.stdout.trim();
  process.stderr.write(`SKIPPED: no ${name}, so the tests that need it do not run: ${fetched.stderr}\n`);
  return '';
}

export const CHART_VERSION: string = parse(readFileSync(join(CHART_PATH, 'Chart.yaml'), 'utf8')).version;

export const HELM_PATH = fetchToolOrSkip('helm');

/** The result of a Helm command. */
interface HelmResult {
  readonly exitCode: number | undefined;
  readonly stdout: string;
  readonly stderr: string;
}

/** Runs Helm without the user's configuration and plugins. */
export const runHelm = (...args: readonly string[]): Promise<HelmResult> => runHelmAt(HELM_PATH, args);

async function runHelmAt(path: string, args: readonly string[]): Promise<HelmResult> {
  const home = join(tmpdir(), 'zk-chart-helm');
  // By default, Helm spends much of a rendering on garbage collection.
  const env = { PATH: process.env['PATH'] ?? '', HOME: home, HELM_NO_PLUGINS: '1', GOGC: '400' };
  const { exitCode, stdout, stderr } = await execa(path, args, { reject: false, env, extendEnv: false });
  return { exitCode, stdout, stderr };
}

/** The content of a values file. */
export type Values = Readonly<Record<string, unknown>>;

/** Runs `helm template` with these values, for the release `zoo` in the namespace `default`. */
export async function tryRenderChart(
  values: Values,
  {
    chartPath = CHART_PATH,
    extraArgs = [],
    helmPath = HELM_PATH,
  }: { chartPath?: string; extraArgs?: readonly string[]; helmPath?: string } = {},
): Promise<HelmResult> {
  const directory = mkdtempSync(join(tmpdir(), 'zk-chart-'));
  try {
    const file = join(directory, 'values.yaml');
    writeFileSync(file, stringify(values));
    return await runHelmAt(helmPath, [
      'template',
      'zoo',
      chartPath,
      '--namespace',
      'default',
      '-f',
      file,
      ...extraArgs,
    ]);
  } finally {
    rmSync(directory, { recursive: true, force: true });
  }
}

const renderCache = new Map<string, Promise<string>>();

/** Renders the chart, and caches the result within a test file. Throws Helm's error if rendering fails. */
export function renderChartTemplates(values: Values, extraArgs: readonly string[] = []): Promise<string> {
  const key = JSON.stringify([values, extraArgs]);
  const text = renderCache.get(key) ?? render(values, extraArgs);
  renderCache.set(key, text);
  return text;
}

async function render(values: Values, extraArgs: readonly string[]): Promise<string> {
  const { exitCode, stdout, stderr } = await tryRenderChart(values, { extraArgs });
  if (exitCode !== 0) throw new Error(stderr);
  return `${stdout}\n`;
}

const VALUE_SETS_DIR = join(import.meta.dirname, '../fixtures/chart/sets');

/** The sample values files in test/fixtures/chart/sets. Together they set every value of the chart. */
export const CHART_VALUE_SETS = readdirSync(VALUE_SETS_DIR).map((name) => {
  const directory = join(VALUE_SETS_DIR, name);
  return {
    name,
    directory,
    values: parse(readFileSync(join(directory, 'values.yaml'), 'utf8')) as Values,
  };
});

/** Returns a copy of the values without the value at a dotted path. */
export function withoutValue(values: Values, path: string): Values {
  const copy = new Document(values);
  copy.deleteIn(path.split('.'));
  return copy.toJS() as Values;
}

/** Returns a copy of the values with the value at a dotted path replaced. */
export function withValue(values: Values, path: string, value: unknown): Values {
  const copy = new Document(values);
  copy.setIn(path.split('.'), copy.createNode(value));
  return copy.toJS() as Values;
}

/** Builds nested values from dotted paths, such as `tls.client.enabled`. */
export const buildValuesFromPaths = (valuesByPath: Values) =>
  Object.entries(valuesByPath).reduce<Values>((all, [path, value]) => withValue(all, path, value), {});

/** Checks whether a value exists at a dotted path. */
export function hasValueAtPath(values: Values, path: string): boolean {
  const getChild = (parent: unknown, key: string) => (parent as Values | undefined)?.[key];
  return path.split('.').reduce<unknown>(getChild, values) !== undefined;
}
