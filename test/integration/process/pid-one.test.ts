import { writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { execaSync } from 'execa';
import { describe, expect, it } from 'vitest';
import { LAUNCHER_PATH } from '../../support/run-program.ts';
import {
  createPathWithout,
  listTestProcesses,
  readProcessCommandLine,
  startContainer,
  waitUntilExited,
} from '../../support/supervised-process.ts';

/** The path of the tini init program. scripts/test downloads tini and sets this environment variable. */
const tini = process.env['ZK_ENTRYPOINT_TEST_TINI'] ?? '';
const canUnshare = execaSync('unshare', ['--pid', '--fork', 'true'], { reject: false }).exitCode === 0;
const before = ['unshare', '--pid', '--fork', '--mount-proc', '--kill-child'];

const PATH = {
  with: `${dirname(tini)}:${process.env['PATH']}`,
  without: () => createPathWithout('tini'),
  withNonExecutableInit: () => {
    const directory = createPathWithout('tini');
    writeFileSync(join(directory, 'tini'), '');
    return directory;
  },
};

/**
 * A shell script that creates orphan processes, as happens when an exec probe is killed. After the orphans have
 * exited, the script prints how many zombie processes remain.
 */
const ORPHAN_MAKER = `
  for i in 1 2 3; do ( sh -c 'sleep 0.1' & ) ; done
  sleep 0.5
  echo "zombies $(grep -ls '^State:.Z' /proc/[0-9]*/status | wc -l), init $init"
  exit 9`;

it('when the supervisor is killed with SIGKILL, the JVM that it started is killed too', async () => {
  const container = startContainer({ ignore: ['SIGTERM'] });
  await container.waitForJvm();
  await container.stop('SIGKILL');
  await waitUntilExited(container.directory);
});

describe.skipIf(!canUnshare)('zk-entrypoint started as PID 1', () => {
  it.each([
    ['without an init', PATH.without],
    ['with an init that is not executable', PATH.withNonExecutableInit],
  ])(
    'the supervisor warns that no init process will reap zombies, and still returns the exit code of the JVM (case: %s)',
    async (_case, path) => {
      const { exitCode, output } = await startContainer(
        ORPHAN_MAKER,
        { PATH: path() },
        { wrapper: before },
      ).waitForExit();
      expect([exitCode, output]).toEqual([
        9,
        expect.stringMatching(/PID 1 without an init[\s\S]*zombies [1-9]/),
      ]);
    },
  );

  it.skipIf(tini === '').each([
    ['the launcher', [LAUNCHER_PATH]],
    ['Node', [process.execPath, '--', LAUNCHER_PATH]],
  ])(
    'if the tini init program is on PATH, tini takes over as PID 1 and reaps all zombies (started through %s)',
    async (_case, program) => {
      const variables = { PATH: PATH.with, init: 'mine' };
      const { exitCode, output } = await startContainer(ORPHAN_MAKER, variables, {
        wrapper: before,
        program,
      }).waitForExit();
      expect([exitCode, output]).toEqual([9, expect.stringContaining('zombies 0, init mine')]);
      expect(output).not.toContain('without an init');
    },
  );

  it.skipIf(tini === '').each([
    ['the init', () => PATH.with, /^\S*tini /],
    ['the supervisor without an init', PATH.without, new RegExp(`^${process.execPath} -- `)],
  ])(
    'SIGTERM to PID 1 stops the JVM, and the container exits with 0 (PID 1 is %s)',
    async (_case, path, commandPattern) => {
      const container = startContainer({}, { PATH: path() }, { wrapper: before });
      await container.waitForJvm();
      const initPid = listTestProcesses(container.directory).find((pid) =>
        commandPattern.test(readProcessCommandLine(pid)),
      );
      process.kill(initPid as number, 'SIGTERM');
      const { exitCode, output } = await container.waitForExit();
      expect([exitCode, output]).toEqual([0, expect.stringContaining('got SIGTERM')]);
    },
  );
});
