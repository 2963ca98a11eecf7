import { withProgress } from '../../operations/announce.ts';
import { getName, listPodNames } from '../../operations/cluster/resources.ts';
import { findEnsemble, listWorkloads, selectEnsemble } from '../../operations/cluster/select-ensemble.ts';
import type { Session } from '../../operations/session.ts';
import { formatColumns, stringifyEscapedJson } from '../../util/escape.ts';
import { CliError, ExitCode } from '../../util/exit-codes.ts';
import { formatSize } from '../../util/units.ts';
import { createClaimReader, findBackupJob, withBackupPod } from '../backup-job.ts';

export interface BackupsFlags {
  readonly cronjob?: string;
  readonly pvc?: string;
  readonly image?: string;
  readonly get?: string;
  readonly output: string;
}

/** These do not use job.sh, because a CronJob keeps the version of that script with which it was installed. */
const LOCATION = `set -eu; at=\${REMOTE:-\${DIRECTORY:-/backups}}`;
const LIST_SCRIPT = `${LOCATION}
[ -z "\${SAVE-}" ] || { echo 'the job has a custom save command, so its archives cannot be listed' >&2; exit 69; }
case $at in
  /*) cd "$at"; for file in zk-*.tar; do [ ! -f "$file" ] || echo "$(wc -c <"$file") $file"; done ;;
  *) rclone lsf --files-only --format=sp --separator=' ' --retries=2 --low-level-retries=2 "$at" || [ $? = 3 ] ;;
esac
echo "end $at"`;
const READ_SCRIPT = `${LOCATION}
case $at in /*) exec cat "$at/$1" ;; *[:/]) exec rclone cat "$at$1" ;; *) exec rclone cat "$at/$1" ;; esac`;
const ARCHIVE_LINE = /^ *(\d+) (zk-([\d-]{10})T(\d\d)(\d\d)(\d\d)Z(?:-[0-9a-f]{8})?\.tar)$/gm;

/** Lists the archives that the backup job has stored, or writes one of them to standard output. */
export async function backups(
  session: Session,
  name: string | undefined,
  flags: BackupsFlags,
): Promise<number> {
  await withBackupPod(session, await selectJob(session, name, flags), async (run) => {
    const { stdout } = await run(['sh', '-c', LIST_SCRIPT]);
    const location = /^end (.*)$/m.exec(stdout)?.[1];
    if (location === undefined) throw new CliError(ExitCode.noAnswer, 'cannot list the archives');
    const archives = [...stdout.matchAll(ARCHIVE_LINE)]
      .map(([, bytes, file = '', date, ...time]) => ({
        name: file,
        time: `${date}T${time.join(':')}Z`,
        bytes: Number(bytes),
      }))
      .toSorted((a, b) => a.time.localeCompare(b.time));
    if (flags.get === undefined) {
      if (flags.output === 'json') return session.print(stringifyEscapedJson({ location, archives }));
      if (archives.length === 0) return session.log(`There is no archive in ${location}.`);
      const rows = archives.map((archive) => [archive.name, archive.time, formatSize(archive.bytes)]);
      return session.print(formatColumns([['NAME', 'TIME', 'SIZE'], ...rows]).join('\n'));
    }
    const archive = archives.find((candidate) => candidate.name === flags.get);
    if (archive === undefined)
      throw new CliError(
        ExitCode.noAnswer,
        `${location} has no ${flags.get}; kubectl zk backups lists its archives`,
      );
    const copy = session.createTemporaryFile();
    const { exitCode } = await run(['sh', '-c', READ_SCRIPT, 'sh', archive.name], {
      output: withProgress(session, copy, 'Fetched'),
    });
    if (exitCode !== 0 || copy.size !== archive.bytes)
      throw new CliError(
        ExitCode.noAnswer,
        `received ${copy.size} of the ${archive.bytes} bytes of ${archive.name}, so nothing was written; try again`,
      );
    await session.writeOutput(copy);
  });
  return 0;
}

async function selectJob(session: Session, name: string | undefined, { cronjob, pvc, image }: BackupsFlags) {
  if (pvc !== undefined && image !== undefined) return createClaimReader(pvc, image);
  if (cronjob !== undefined && name === undefined) return findBackupJob(session, [], cronjob);
  const { pods, statefulSets } = await listWorkloads(session, name);
  if (name === undefined && findEnsemble(name, pods, statefulSets) === undefined)
    return findBackupJob(session, [], cronjob);
  const ensemble = selectEnsemble(session, { name, pods, statefulSets, isChange: false, allowsNoPods: true });
  const firstPods = statefulSets
    .filter((set) => getName(set) === ensemble.statefulSet)
    .flatMap((set) => listPodNames(set, 1));
  return findBackupJob(session, [...new Set([...firstPods, ...ensemble.pods.map(getName)])], cronjob);
}
