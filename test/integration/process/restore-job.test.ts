import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import { expect, it } from 'vitest';
import { createTempDirectory, runWithMergedOutput, writeShellScript } from '../../support/run-program.ts';

const JOB = join(import.meta.dirname, '../../../image/kubernetes/components/backup-pvc/job.sh');

/**
 * A fake kubectl for new members that wait for an archive. The upload to the pod in $FAILING fails, and that pod then
 * stops waiting if $STOPS_WAITING is set. The pods are Ready once every one of them has stopped waiting. The check of
 * the selection exits with $CHECK_CODE. $DENIAL is the error of the first exec.
 */
const FAKE_KUBECTL = `
cd "$DIRECTORY"
case "$*" in
  get*) [ ! -e zk-0 ] || [ ! -e zk-1 ] || [ ! -e zk-2 ] || printf True ;;
  *' latest --upload=zk.tar')
    cat >/dev/null
    [ -z "$CHECK_CODE" ] || exit "$CHECK_CODE"
    [ -z "$REFUSAL" ] || echo "refuse $REFUSAL"; echo end ;;
  *' wants-upload')
    if [ -n "$DENIAL" ] && [ ! -e denied ]; then touch denied; echo "$DENIAL" >&2; exit 1; fi
    [ ! -e "$5" ] ;;
  *" $FAILING "*' upload') [ -z "$STOPS_WAITING" ] || touch "$5"; exit 69 ;;
  *' upload') touch "$5" ;;
esac`;

function prepareRestoreJob(variables: Readonly<Record<string, string>>) {
  const directory = createTempDirectory();
  writeShellScript(join(directory, 'kubectl'), FAKE_KUBECTL);
  for (const name of ['zk.tar', 'zk-2026-01-01T031700Z.tar']) writeFileSync(join(directory, name), '');
  if (variables['LISTING_FAILS']) writeShellScript(join(directory, 'ls'), 'exit 1');
  const env = {
    PATH: `${directory}:/usr/bin:/bin`,
    DIRECTORY: directory,
    RESTORE_FROM: 'zk.tar',
    ...variables,
  };
  return { args: [JOB, 'restore', 'zk-0', 'zk-1', 'zk-2'], env };
}

async function runRestoreJob(variables: Readonly<Record<string, string>>) {
  const { args, env } = prepareRestoreJob(variables);
  const { exitCode, lastLine } = await runWithMergedOutput(['sh', ...args], env);
  return { exitCode, lastLine };
}

it('the restore job shows a refusal of the API server while it waits', async () => {
  const DENIAL = 'Error from server (Forbidden): pods "zk-0" is forbidden';
  const { args, env } = prepareRestoreJob({ DENIAL });
  const options = { env, extendEnv: false, reject: false, timeout: 120_000 } as const;
  expect(await execa('sh', args, options)).toMatchObject({ exitCode: 0, stderr: DENIAL });
});

it('the restore job succeeds if a member stops waiting for its upload after other members have restored the archive', async () => {
  expect(await runRestoreJob({ FAILING: 'zk-2', STOPS_WAITING: '1' })).toEqual({
    exitCode: 0,
    lastLine: 'the ensemble serves the data of zk.tar',
  });
});

it.each([
  ['the member still waits for the archive', { FAILING: 'zk-2' }],
  ['no member has restored the archive', { FAILING: 'zk-0', STOPS_WAITING: '1' }],
])('the restore job fails if an upload fails and %s', async (_, variables) => {
  expect(await runRestoreJob(variables)).toEqual({
    exitCode: 1,
    lastLine: `error: ${variables.FAILING} did not restore zk.tar`,
  });
});

it('the restore job uploads nothing if the member finds its selection outdated', async () => {
  expect(await runRestoreJob({ REFUSAL: 'it is left over' })).toEqual({
    exitCode: 1,
    lastLine: 'error: it is left over',
  });
});

it.each([[{ CHECK_CODE: '1' }, 'zk-0 did not answer whether zk.tar is outdated']])(
  'the restore job fails if it cannot check its selection (%j)',
  async (variables, message) => {
    expect(await runRestoreJob(variables)).toEqual({
      exitCode: 1,
      lastLine: expect.stringContaining(message),
    });
  },
);

it('the restore job restores a named archive from storage that it may not list', async () => {
  expect(await runRestoreJob({ LISTING_FAILS: '1' })).toMatchObject({ exitCode: 0 });
});
