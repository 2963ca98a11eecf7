import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { buildStandaloneEnv, createTempDirectory, runEntrypoint } from '../../support/run-program.ts';
import { buildMemberEnv, createEnsemble, extractFindingCodes } from './members.ts';

/**
 * The `check` command always prints this note about the ZooKeeper version that these tests use, so the tests filter
 * it out. ZK_STRICT does not turn the note into an error.
 */
const VERSION_NOTE = 'note ZK-DISTRIBUTION-010';

/** Runs the `check` command for a new member, optionally with a `myid` file on its volume. */
async function check(variables: Record<string, string> = {}, myid?: string, ...args: string[]) {
  const directory = createTempDirectory();
  if (myid !== undefined) {
    mkdirSync(join(directory, 'data'));
    writeFileSync(join(directory, 'data/myid'), myid);
  }
  const { exitCode, stdout } = await runEntrypoint(
    ['check', ...args],
    buildStandaloneEnv(directory, variables),
  );
  return { exitCode, stdout, codes: extractFindingCodes(stdout).filter((code) => code !== VERSION_NOTE) };
}

describe('the check command', () => {
  it('--before-rollout ignores the data on the volume, but not the settings or the directories', async () => {
    const checkStandIn = (variables = {}) => check(variables, '7', '--before-rollout');
    expect(await checkStandIn()).toMatchObject({ exitCode: 0, codes: [] });
    expect(await checkStandIn({ ZK_EXTRA_CONFIG: 'snapCount=many', ZK_LOG_DIR: '/dev/null' })).toMatchObject({
      exitCode: 78,
      codes: ['error ZK-CONFIG-001', 'error ZK-VOLUME-003'],
    });
  });

  it('--before-rollout says that it could not ask the members, but lets the upgrade repair them', async () => {
    const variables = { ...buildMemberEnv(await createEnsemble(), {}, 1), ZK_STRICT: 'all' };
    expect(await check(variables, undefined, '--before-rollout')).toMatchObject({
      exitCode: 0,
      codes: ['warning ZK-PEER-020'],
      stdout: expect.stringContaining('would start, but not all members could be asked'),
    });
  });

  it("--memory-limit judges the heap by the member's limit instead of this container's", async () => {
    const checkHeap = (limit: string) =>
      check({ ZK_HEAP_SIZE: '700m' }, '7', '--before-rollout', `--memory-limit=${limit}`);
    expect(await checkHeap('768Mi')).toMatchObject({ exitCode: 78, codes: ['error ZK-MEMORY-001'] });
    expect(await checkHeap('64Gi')).toMatchObject({ exitCode: 0, codes: [] });
  });

  it.each<[string, Record<string, string>, number, string[], string?]>([
    ['0 if the member would start', {}, 0, []],
    [
      '78 and reports all problems at once',
      { ZK_CLIENT_PORT: 'x', ZK_REPLICA: '3', ZK_PURGE_INTERVAL: '0' },
      78,
      ['error ZK-SETTING-001', 'warning ZK-PURGE-001', 'warning ZK-SETTING-004'],
    ],
    [
      '78 for conflicting settings and a volume of another member',
      { ZK_EXTRA_CONFIG: 'forceSync=off' },
      78,
      ['error ZK-CONFIG-001', 'error ZK-VOLUME-001'],
      '2\n',
    ],
    [
      '0 if the only finding is in ZK_IGNORE_FINDINGS',
      { ZK_PURGE_INTERVAL: '0', ZK_STRICT: 'true', ZK_IGNORE_FINDINGS: 'zk-purge-001' },
      0,
      [],
    ],
  ])(
    'the exit code tells whether the member would start (case: exits with %s)',
    async (_case, variables, expectedExitCode, codes, myid) => {
      const result = await check(variables, myid);
      expect([result.exitCode, result.codes]).toEqual([expectedExitCode, codes]);
    },
  );

  it('if java is missing, the command fails and prints the exit code that the start command would return', async () => {
    const result = await check({ JAVA_HOME: '/nowhere' });
    expect(result).toMatchObject({ exitCode: 78, codes: [] });
    expect(result.stdout).toContain('would exit: cannot execute /nowhere/bin/java: ENOENT (exit code 127)');
  });

  it('--output json prints each warning as an object with its code, problem and fix, and adds a summary of the counts', async () => {
    const { stdout } = await check({ ZK_PURGE_INTERVAL: '0' }, undefined, '--output', 'json');
    const { findings, summary } = JSON.parse(stdout);
    expect(findings[0]).toEqual({
      code: 'ZK-PURGE-001',
      severity: 'warning',
      subject: 'ZK_PURGE_INTERVAL',
      problem: expect.any(String),
      remedy: expect.any(String),
      link: expect.stringMatching(/^https:/),
    });
    expect(summary).toEqual({ errors: 0, warnings: 1, notes: 1, silenced: 0, wouldStart: true });
  });

  it('the command does not inspect the local volume when --hostname is given', async () => {
    expect((await check({ POD_NAME: '' }, '2\n', '--hostname', 'zk-0')).exitCode).toBe(0);
  });

  it.each<[string[], number, string]>([
    [['zk-volume-001'], 0, 'ZK-VOLUME-001 (error)'],
    [[], 0, 'ZK-PURGE-001'],
    [['ZK-VOLUM-001'], 64, 'lists them all'],
  ])(
    '--explain describes one error code, lists all codes if none is given, and rejects an unknown code (arguments: %j)',
    async (code, expectedExitCode, expectedText) => {
      const { exitCode, stdout, stderr } = await runEntrypoint(['check', '--explain', ...code]);
      expect([exitCode, stdout + stderr]).toEqual([expectedExitCode, expect.stringContaining(expectedText)]);
    },
  );
});
