/** Tests how the backup job moves files. Its decisions are tested with real members in test/e2e. */
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, it } from 'vitest';
import { fetchToolOrSkip } from '../../support/helm.ts';
import { runWithMergedOutput, writeShellScript } from '../../support/run-program.ts';

const JOB = join(import.meta.dirname, '../../../image/kubernetes/components/backup-pvc/job.sh');
const ARCHIVE_BYTES = 10_000_000;

/** A fake kubectl for members that accept every archive. It runs $BEFORE first. zk-0 hangs at the step in $STALL. */
const FAKE_KUBECTL = `
eval "$BEFORE"
[ "$1" != get ] || { printf True; exit; }
stall() { [ "$pod:$1" != "zk-0:$STALL" ] || sleep 600; }
pod=$5
case "$*" in
  *' --to -') stall first-byte; head -c 1000 /dev/zero; stall upload; head -c ${ARCHIVE_BYTES - 1_000} /dev/zero; exit ;;
  *' verify') stall verify; [ "$(wc -c)" = ${ARCHIVE_BYTES} ] || exit 65 ;;
  *' check'*) stall check; cat >"$TEST_DIR/catalog" ;;
  *' publish'*) cat >/dev/null; echo "name $pod.tar" ;;
esac
echo end`;

// createTempDirectory does not work in concurrent tests.
const root = mkdtempSync(join(tmpdir(), 'zk-entrypoint-test-'));
afterAll(() => rmSync(root, { recursive: true, force: true }));

function createJob() {
  const directory = mkdtempSync(join(root, 'job-'));
  const archiveDir = join(directory, 'archives');
  mkdirSync(archiveDir);
  writeShellScript(join(directory, 'kubectl'), FAKE_KUBECTL);
  const run = async (variables: Readonly<Record<string, string>>, script = JOB) => {
    const env = {
      PATH: `${directory}:/usr/bin:/bin`,
      TEST_DIR: directory,
      DIRECTORY: archiveDir,
      KEEP: '7',
      ...variables,
    };
    const { exitCode, output } = await runWithMergedOutput(['sh', script, 'backup', 'zk-0', 'zk-1'], env);
    return { exitCode, output, files: readdirSync(archiveDir) };
  };
  return { directory, archiveDir, run };
}

describe.concurrent('the backup job and the API server', () => {
  it.for([
    [{}, '10.96.0.1'],
    [{ NO_PROXY: '.example' }, '.example,10.96.0.1'],
    [{ no_proxy: '.example' }, '.example,10.96.0.1'],
  ] as const)(
    'only kubectl bypasses the proxy, besides the exceptions in %j',
    async ([given, expected], { expect }) => {
      const { exitCode, output } = await createJob().run({
        ...given,
        KUBERNETES_SERVICE_HOST: '10.96.0.1',
        BEFORE: `[ "$NO_PROXY $no_proxy" = '${expected} ${expected}' ] || exit 1`,
        SAVE: 'cat >/dev/null; case "${NO_PROXY-}${no_proxy-}" in *10.96*) exit 1 ;; esac',
        LOAD: `head -c ${ARCHIVE_BYTES} /dev/zero`,
      });
      expect(exitCode, output).toBe(0);
    },
  );

  it.for(['get', 'exec'])('a failure of kubectl %s is not blamed on a member', async (verb, { expect }) => {
    const BEFORE = `[ "$1" != ${verb} ] || { echo Forbidden >&2; exit 1; }`;
    const { exitCode, output } = await createJob().run({ BEFORE });
    expect([exitCode, output.split('\n').at(-1)]).toEqual([1, expect.stringContaining('the API server')]);
    expect(output).not.toContain('not serving');
  });

  it.for([
    ['get pod zk-0', 'zk-0, which cannot be reached through the API server'],
    ['exec*zk-0*ready', 'zk-0, which is not serving'],
  ] as const)(
    'the job backs up the next member if "kubectl %s" fails',
    async ([pattern, message], { expect }) => {
      const BEFORE = `case "$*" in ${pattern.replaceAll(' ', '*')}*) exit 1 ;; esac`;
      expect(await createJob().run({ BEFORE })).toEqual({
        exitCode: 0,
        output: expect.stringContaining(message),
        files: ['zk-1.tar'],
      });
    },
  );
});

describe.concurrent('the watchdog of the backup job', () => {
  it.for(['check', 'first-byte', 'upload', 'verify'])(
    'the job backs up the next member if one stalls (step: %s)',
    async (STALL, { expect }) => {
      expect(
        await createJob().run({ STALL, STORAGE_TIMEOUT: /upload|verify/.test(STALL) ? '15' : '4' }),
      ).toEqual({
        exitCode: 0,
        output: expect.stringContaining('giving up on zk-0'),
        files: ['zk-1.tar'],
      });
    },
  );

  it.for([
    { SAVE: 'sleep 600', LOAD: 'true' },
    { SAVE: 'cat >/dev/null', LOAD: 'sleep 600' },
  ])('the job blames the storage, and not a member, if that stalls (%j)', async (hooks, { expect }) => {
    const { exitCode, output } = await createJob().run({ ...hooks, STORAGE_TIMEOUT: '3' });
    expect([exitCode, output]).toEqual([69, expect.stringContaining('cannot run the custom')]);
    expect(output).not.toContain('giving up');
  });

  it('the default limit does not apply to a custom command', async ({ expect }) => {
    const { directory, run } = createJob();
    const script = join(directory, 'impatient.sh');
    const text = readFileSync(JOB, 'utf8');
    expect(text).toContain('STORAGE_TIMEOUT:-75');
    writeFileSync(script, text.replace('STORAGE_TIMEOUT:-75', 'STORAGE_TIMEOUT:-3'));
    expect(await run({ TIDY: 'sleep 10' }, script)).toMatchObject({ exitCode: 0 });
  });
});

const rclone = fetchToolOrSkip('rclone');

it.skipIf(rclone === '').each([
  ['with one rclone process', '', 0],
  ['one by one if that process fails', 'case "$*" in cat*--files-from-raw*) exit 1 ;; esac', 12],
  ['one by one if its output is incomplete', 'case "$*" in cat*--files-from-raw*) echo; exit ;; esac', 12],
])('the job reads the start of all archives %s', async (_, fault, singleReads) => {
  const { directory, archiveDir, run } = createJob();
  writeShellScript(
    join(directory, 'rclone'),
    `echo "$*" >>"$TEST_DIR/calls"\n${fault}\nexec ${rclone} --config=/dev/null "$@"`,
  );
  const expected = Array.from({ length: 12 }, (_, index) => {
    // Each second has a name with a suffix and one without, whose order depends on the locale.
    const name = `zk-2026-01-01T0317${10 + Math.floor(index / 2)}Z${index % 2 ? '' : '-ffffffff'}.tar`;
    const content = Buffer.alloc(100 + ((index * 7_919) % 50_000), name);
    writeFileSync(join(archiveDir, name), content);
    return `${name} ${content.subarray(0, 32_768).toString('base64')}`;
  });
  expect(await run({ REMOTE: `:local:${archiveDir}` })).toMatchObject({ exitCode: 0 });
  expect(readFileSync(join(directory, 'catalog'), 'utf8')).toBe(`${expected.join('\n')}\nend\n`);
  expect(readFileSync(join(directory, 'calls'), 'utf8').match(/^cat --head.*\.tar$/gm) ?? []).toHaveLength(
    singleReads,
  );
});
