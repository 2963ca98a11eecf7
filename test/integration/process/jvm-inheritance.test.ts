import { expect, it } from 'vitest';
import { startContainer } from '../../support/supervised-process.ts';

const PRINT_PROCESS_STATE = `
  grep -E '^(SigBlk|SigIgn|Umask):' /proc/self/status
  echo "cwd $(pwd)"
  echo "group $(ps -o pgid= -p $$ | tr -d ' ') of $$"
  for file in /proc/$$/fd/*; do echo "descriptor \${file##*/} $(readlink "$file")"; done
  tr '\\0' '\\n' </proc/$$/environ
  exit 4`;

it('the JVM inherits the supervisor’s umask, working directory and environment, but not its secrets, ignored signals or unrelated open files', async () => {
  const script = 'trap "" HUP PIPE USR1; umask 027; cd /; exec "$@"';
  const variables = { ZK_EXTRA_CONFIG: 'ssl.keyStore.password=hunter2', MINE: 'kept' };
  const container = startContainer(PRINT_PROCESS_STATE, variables, { wrapper: ['sh', '-c', script, 'sh'] });
  const { output } = await container.waitForExit();
  for (const line of [
    /^SigBlk:\t0{16}$/m,
    /^SigIgn:\t0{16}$/m,
    /^Umask:\t0027$/m,
    /^cwd \/$/m,
    /^MINE=kept$/m,
  ])
    expect(output).toMatch(line);
  expect(output).toMatch(/^group (\d+) of \1$/m);
  expect(output).not.toContain('hunter2');
  // The JVM may have only two kinds of files open: the lock files on the volume, and the script that acts as the
  // fake JVM.
  const allowedPaths = ['data', 'datalog', 'java/bin/java'].map((name) => `${container.directory}/${name}`);
  const openPaths = output.match(/(?<=^descriptor ([3-9]|\d\d+) )(\/|socket).*$/gm) ?? [];
  const unexpectedPaths = openPaths.filter(
    (path) => !allowedPaths.some((allowed) => path.startsWith(allowed)),
  );
  expect(unexpectedPaths).toEqual([]);
});
