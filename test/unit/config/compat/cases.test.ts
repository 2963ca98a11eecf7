import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { parse } from 'yaml';
import { resolveConfig } from '../../../../src/config/resolve.ts';
import { createFakeMachine } from '../../../support/fake-machine.ts';
import { parseRenderedZooCfg } from './zoo-cfg.ts';

type Environment = Readonly<Record<string, string>>;

/**
 * The words that a test case can use to describe a directory:
 * - `data`: a volume with snapshots
 * - `logs`: a volume with snapshots and transaction logs
 * - `apart`: a directory with only transaction logs
 * - `empty`: an empty directory outside any volume
 * - `mount`: an empty volume
 * - `anonymous`: data on an anonymous Docker volume that the image declares
 * - `last`: an empty directory outside any volume, which the state file names as the transaction log directory
 */
const DIRECTORY_STATES = ['data', 'logs', 'apart', 'empty', 'mount', 'anonymous', 'last'];

/**
 * Builds the configuration for one test case. A key that starts with a slash describes a directory or file.
 * Every other key is an environment variable.
 */
function resolveCase({ HOSTNAME = 'abc123', ...rest }: Environment) {
  const entries = Object.entries(rest);
  const variables = Object.fromEntries(entries.filter(([name]) => !name.startsWith('/')));
  const paths = Object.fromEntries(entries.filter(([name]) => name.startsWith('/')));
  const files = Object.fromEntries(
    Object.entries(paths).filter(([, text]) => !DIRECTORY_STATES.includes(text)),
  );
  const hasState = (path: string, ...states: readonly string[]) => states.includes(paths[path] ?? '');
  const otherImageDirectoryInspector = {
    findData: (path: string) =>
      hasState(path, 'data', 'logs', 'anonymous')
        ? 'data'
        : hasState(path, 'empty', 'mount', 'last')
          ? 'empty'
          : 'absent',
    hasTransactionLogs: (path: string) => hasState(path, 'logs'),
    findSeparateLogDirs: () => Object.keys(paths).filter((path) => hasState(path, 'apart')),
    readLastLogDir: () => Object.keys(paths).find((path) => hasState(path, 'last')),
    isMounted: (path: string) => hasState(path, 'data', 'logs', 'mount'),
  } as const;
  const machine = createFakeMachine({
    variables,
    files,
    hostName: HOSTNAME,
    release: '3.9.6',
    memoryMiB: 4_096,
  });
  return resolveConfig(
    { ...machine, otherImageDirectoryInspector },
    { versionAssumption: { kind: 'nothing' } },
  );
}

/**
 * Returns the result of a test case as lines of text: the server list, the non-default settings, and any
 * errors or warnings.
 */
async function summarizeCase(environment: Environment, omittedCodes: readonly string[]): Promise<string[]> {
  const result = await resolveCase(environment);
  const { config, settings } = result;
  const findings = result.findings
    .filter(({ code }) => !omittedCodes.includes(code))
    .map(({ severity, code, subject }) => `${severity} ${code} ${subject}`);
  if (config === undefined) return [`  refused: ${findings.join('; ')}`];
  const { self, members } = config.ensemble;
  const baseline = await resolveCase({ HOSTNAME: 'zk-0', ZK_REPLICAS: String(members.length) });
  const defaultKeys = parseRenderedZooCfg(baseline);
  const keys = parseRenderedZooCfg(result);
  const isServerKey = (key: string) => key.startsWith('server.');
  const summary = [
    `member ${self.id} of ${members.length}`,
    ...[...keys]
      .filter(([key, value]) => isServerKey(key) || defaultKeys.get(key) !== value)
      .map((pair) => pair.join('=')),
    ...[...defaultKeys.keys()].filter((key) => !isServerKey(key) && !keys.has(key)).map((key) => `no ${key}`),
    ...(config.heapBytes === baseline.config?.heapBytes ? [] : [`heap=${config.heapBytes / 2 ** 20}MiB`]),
    ...(settings.logLevel === baseline.settings.logLevel ? [] : [`log=${settings.logLevel}`]),
    ...(settings.confDir === baseline.settings.confDir ? [] : [`conf=${settings.confDir}`]),
    ...(settings.logDir === baseline.settings.logDir ? [] : [`logs=${settings.logDir}`]),
    ...settings.serverJvmFlags,
    ...settings.jvmFlags,
  ];
  return [`  ${summary.join(' ')}`, ...findings.map((finding) => `  ${finding}`)];
}

// Each fixture file has one test case per line, with the expected result indented below it. The first case is the
// minimal environment. Its warnings and notes would repeat in the other cases, so they are listed only once.
it.each(['bitnami', 'docker-library', 'confluent', 'several', 'directories'])(
  'the environments in compat-cases/%s.txt resolve to the recorded configurations',
  async (name) => {
    const path = join(import.meta.dirname, '../../../fixtures/compat-cases', `${name}.txt`);
    const lines = readFileSync(path, 'utf8')
      .split('\n')
      .filter((line) => !line.startsWith('  '));
    const firstCase = lines.find((line) => line.startsWith('{'));
    const { findings } = await resolveCase(parse(firstCase ?? '') as Environment);
    const commonCodes = findings.map(({ code }) => code);
    const blocks = lines.map(async (line) => {
      if (!line.startsWith('{')) return [line];
      return [
        line,
        ...(await summarizeCase(parse(line) as Environment, line === firstCase ? [] : commonCodes)),
      ];
    });
    await expect((await Promise.all(blocks)).flat().join('\n')).toMatchFileSnapshot(path);
  },
);
