/** Runs the real job.sh against members on this machine, through a stand-in for kubectl. */
import { mkdirSync, mkdtempSync, readdirSync } from 'node:fs';
import { dirname, join } from 'node:path';
import type { LocalEnsemble } from './local-ensemble/ensemble.ts';
import type { Launcher } from './local-ensemble/launch.ts';
import { runWithMergedOutput, writeShellScript } from './run-program.ts';

const JOB_PATH = join(import.meta.dirname, '../../image/kubernetes/components/backup-pvc/job.sh');

/**
 * This kubectl reports every pod as Ready, as ZK_READINESS=ruok would. It runs $BEFORE_EXEC before each command. If
 * $TRUNCATE is set, it cuts an archive short but still exits with code 0.
 */
const FAKE_KUBECTL = `
if [ "$1" = get ]; then printf True; exit; fi
while [ "$2" != -- ]; do shift; done
pod=$1; shift 2
eval "\${BEFORE_EXEC-}"
if [ -n "\${TRUNCATE-}" ] && [ "$3" = --to ]; then "\${0%/*}/$pod" "$@" | head -c 2000; else exec "\${0%/*}/$pod" "$@"; fi`;

export const archiveName = (day: number) => `zk-2026-01-${String(day).padStart(2, '0')}T031700Z.tar`;

type Variables = Readonly<Record<string, string>>;

export function createBackupJob(
  { directory, members, memberAddresses }: LocalEnsemble,
  launch: Launcher,
  archiveDir = mkdtempSync(join(directory, 'backups-')),
) {
  const binDir = mkdtempSync(join(directory, 'job-'));
  mkdirSync(archiveDir, { recursive: true });
  writeShellScript(join(binDir, 'kubectl'), FAKE_KUBECTL);
  writeShellScript(join(binDir, 'date'), 'echo "$ARCHIVE_NAME"');
  const pods = members.map((member, index) => {
    const { file, env } = launch({ id: member.id, directory: member.directory, memberAddresses });
    const variables = Object.entries({ ...env, PATH: `${dirname(file)}:${env['PATH']}` });
    const quoted = variables.map(([name, value]) => `'${name}=${value}'`).join(' ');
    writeShellScript(join(binDir, `zk-${index}`), `exec env -i ${quoted} "$@"`);
    return `zk-${index}`;
  });
  const runShell = async (args: readonly string[], { PATH = '', ...variables }: Variables = {}) => {
    const env = {
      PATH: `${binDir}:${PATH}:${process.env['PATH']}`,
      DIRECTORY: archiveDir,
      KEEP: '7',
      ...variables,
    };
    const { exitCode, output } = await runWithMergedOutput(['sh', ...args], env);
    return { exitCode, output, files: readdirSync(archiveDir).toSorted() };
  };
  return {
    archiveDir,
    /** Runs the backup job as if it were this day in January. */
    backUp: (day: number, variables: Variables = {}, script = JOB_PATH) =>
      runShell([script, 'backup', ...pods], { ARCHIVE_NAME: archiveName(day), ...variables }),
    restore: (from: string) => runShell([JOB_PATH, 'restore', ...pods], { RESTORE_FROM: from }),
    /** Runs the command that ends the output of a failed job. */
    runPrintedCommand: (output: string) => runShell(['-c', output.split('\n').at(-1) ?? '']),
  };
}

/** Reads the metric that the alert ZooKeeperBackupOld uses. It is NaN if there was no backup. */
export async function readBackupTime({ members: [member] }: LocalEnsemble): Promise<number> {
  const text = await (await fetch(`http://${member?.host}:${member?.healthPort}/metrics`)).text();
  return Number(/^zk_entrypoint_backup_timestamp_seconds (\S+)$/m.exec(text)?.[1]);
}
