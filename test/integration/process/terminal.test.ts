import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import { describe, expect, it } from 'vitest';
import {
  buildStandaloneEnv,
  createTempDirectory,
  LAUNCHER_PATH,
  runEntrypoint,
} from '../../support/run-program.ts';

const COLUMNS = 80;

/** Runs a command in a pseudo-terminal, and returns the lines that it prints. */
async function runInTerminal(args: readonly string[], variables: Record<string, string>): Promise<string[]> {
  const command = [process.execPath, '--', LAUNCHER_PATH, ...args].map((arg) => `'${arg}'`).join(' ');
  const { stdout } = await execa(
    'script',
    ['-qec', `stty cols ${COLUMNS} rows 24; ${command}`, '/dev/null'],
    {
      env: { PATH: process.env['PATH'] ?? '', ...variables },
      extendEnv: false,
      reject: false,
      stdin: 'ignore',
    },
  );
  return stdout.split(/\r?\n/);
}

/**
 * Settings that cause a warning to be detected before an error. The tests use them to verify that errors are still
 * printed first.
 */
const FAULTY_SETTINGS = {
  ZK_TICKTIME: '2000',
  ZK_EXTRA_CONFIG: 'forceSync=no\nclientPort=1',
  ZK_HEAP_SIZE: '900g',
};

function checkManifestArgs(): string[] {
  const path = join(createTempDirectory(), 'compose.json');
  const environment = { ZOO_MY_ID: 1, ...FAULTY_SETTINGS };
  writeFileSync(path, JSON.stringify({ services: { zk: { image: 'zookeeper:3.9', environment } } }));
  return ['check', '--manifest', path];
}

const CHECK_COMMANDS = [
  ['check', () => ['check']],
  ['check --manifest', checkManifestArgs],
] as const;

const splitWords = (text: string) => text.trim().split(/\s+/);

describe('text output', () => {
  it.each([...CHECK_COMMANDS, ['settings', () => ['settings']] as const])(
    'the `%s` command wraps long lines at word boundaries on a terminal, but not when its output is piped',
    async (_name, createArgs) => {
      const args = createArgs();
      const variables = buildStandaloneEnv(createTempDirectory(), FAULTY_SETTINGS);
      const piped = (await runEntrypoint(args, variables)).stdout;
      const lines = await runInTerminal(args, variables);
      expect(piped.split('\n').some((line) => line.length > COLUMNS)).toBe(true);
      expect(lines.filter((line) => line.length > COLUMNS && line.trim().includes(' '))).toEqual([]);
      expect(splitWords(lines.join('\n'))).toEqual(splitWords(piped));
    },
  );

  it('`render --explain` fits a terminal, and prints one row per setting when its output is piped', async () => {
    const variables = buildStandaloneEnv(createTempDirectory(), { ZK_TICK_TIME: '3000' });
    const lines = await runInTerminal(['render', '--explain'], variables);
    const table = lines.slice(lines.findIndex((line) => /^ZK_\w+ = /.test(line)));
    expect(table.filter((line) => line.length > COLUMNS && line.trim().includes(' '))).toEqual([]);
    expect(table.join('\n')).toMatch(
      /^ZK_TICK_TIME = .*\n {4}from: variable\n {4}goes to: zoo.cfg tickTime$/m,
    );
    const { stdout } = await runEntrypoint(['render', '--explain'], variables);
    expect(stdout).toMatch(/^ZK_TICK_TIME .* variable +zoo.cfg tickTime$/m);
  });

  it.each(CHECK_COMMANDS)(
    'the `%s` command lists errors first, then warnings, then notes',
    async (_name, createArgs) => {
      const { stdout } = await runEntrypoint(
        createArgs(),
        buildStandaloneEnv(createTempDirectory(), FAULTY_SETTINGS),
      );
      const severities = stdout.match(/^(error|warning|note)(?= ZK-)/gm) ?? [];
      expect(severities.join(' ')).toMatch(/^(error )+warning( warning)*( note)*$/);
    },
  );
});
