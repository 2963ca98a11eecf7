import * as v from 'valibot';
import { getName } from '../../operations/cluster/resources.ts';
import { type Ensemble, listRunningPods, loadEnsemble } from '../../operations/cluster/select-ensemble.ts';
import { formatFlags, SCAN_TIMEOUT_MS } from '../../operations/member-command.ts';
import { awaitAll, type DataFile, ignoreFailure, type Session } from '../../operations/session.ts';
import { CliError, ExitCode } from '../../util/exit-codes.ts';
import { parseJson } from '../../util/json.ts';
import { parseHeader } from '../../util/tar-header.ts';
import { selectMember } from './member.ts';

export interface BackupFlags {
  readonly since?: string;
  readonly until?: string;
  readonly envFile?: readonly string[];
}

/** Writes an archive to standard output, after a member has verified the copy that has arrived on this machine. */
export async function backup(
  session: Session,
  name: string | undefined,
  flags: BackupFlags,
): Promise<number> {
  const ensemble = await loadEnsemble(session, name, { isChange: false });
  const { pod, archive } = await downloadFromQuorum(session, ensemble, flags);
  // The variable keeps this verification from counting as a scheduled backup.
  const command = ['env', 'ZK_BACKUP_SCHEDULED=false', 'zk-entrypoint', 'backup', '--verify', '-'];
  const { exitCode, stdout } = await session.cluster.exec(pod, command, {
    input: archive,
    onMessage: session.log,
    timeoutMs: SCAN_TIMEOUT_MS,
  });
  if (exitCode !== 0)
    throw new CliError(
      exitCode,
      `could not verify the archive received from ${pod}, so it was not written; try again`,
    );
  await session.writeOutput(archive);
  session.log(stdout.trimEnd());
  return 0;
}

/** A member refuses a backup that may have discarded writes, but one that is cut off cannot know that a quorum serves. */
async function downloadFromQuorum(session: Session, ensemble: Ensemble, flags: BackupFlags) {
  const attempt = await downloadArchive(session, ensemble, flags);
  if ((await readManifest(attempt.archive))?.isCommitted !== false) return attempt;
  const servingPod = await findQuorumWithout(session, ensemble, attempt.pod);
  if (servingPod === undefined) return attempt;
  attempt.archive.close();
  const problem = `${attempt.pod} is cut off from the serving quorum, which may have discarded its last writes`;
  if (ensemble.namedPod)
    throw new CliError(
      ExitCode.noAnswer,
      `${problem}; take the backup on ${servingPod}, or to save this data anyway, run zk-entrypoint backup in ${attempt.pod}`,
    );
  session.log(`${problem}; trying ${servingPod}`);
  return downloadArchive(session, { ...ensemble, namedPod: servingPod }, flags);
}

const STATUS_TIMEOUT_MS = 20_000;
const StatusOutputSchema = v.object({
  members: v.array(v.object({ name: v.string(), serves: v.boolean() })),
  quorum: v.object({ exists: v.boolean() }),
});

/** If the given pod reaches no serving member, returns another pod that reaches a quorum, if possible one that serves. */
async function findQuorumWithout(
  session: Session,
  ensemble: Ensemble,
  pod: string,
): Promise<string | undefined> {
  const queryStatus = async (name: string) => {
    const command = ['zk-entrypoint', 'status', '--output=json'];
    const result = await session.cluster
      .exec(name, command, { timeoutMs: STATUS_TIMEOUT_MS })
      .catch(ignoreFailure);
    const status = parseJson(result?.stdout ?? '');
    return v.is(StatusOutputSchema, status) ? status : undefined;
  };
  const others = listRunningPods(session, ensemble)
    .map(getName)
    .filter((name) => name !== pod);
  if (others.length === 0) return undefined;
  const [own, ...statuses] = await awaitAll([pod, ...others].map(queryStatus));
  if (own?.members.some(({ serves }) => serves)) return undefined;
  const witnesses = others.filter((_, index) => statuses[index]?.quorum.exists);
  const serving = statuses.flatMap((status) => status?.members.filter(({ serves }) => serves) ?? []);
  // The server list may have other names than the pods.
  return witnesses.find((other) => serving.some(({ name }) => name.split('.')[0] === other)) ?? witnesses[0];
}

async function download(session: Session, pod: string, { since, until, envFile }: BackupFlags) {
  const archive = session.createTemporaryFile();
  // The last line is held back. It is an error that another member may avoid, or a summary that the verification repeats.
  const remarks: string[] = [];
  const command = ['zk-entrypoint', 'backup', '--to', '-', ...formatFlags({ since, until, envFile })];
  const { exitCode, isLost } = await session.cluster.exec(pod, command, {
    output: archive,
    timeoutMs: SCAN_TIMEOUT_MS,
    onMessage(line) {
      for (const earlier of remarks.splice(0, 1, line)) session.log(earlier);
    },
  });
  return { pod, archive, remarks, exitCode, isRefused: exitCode === ExitCode.noAnswer && !isLost };
}

/**
 * For a period, tries each member until one has logs that cover it. If all of them have a gap after --since, returns the
 * archive that ends last.
 */
async function downloadArchive(session: Session, ensemble: Ensemble, flags: BackupFlags) {
  const first = await download(session, selectMember(session, ensemble), flags);
  if (first.exitCode === 0) return first;
  const errors = [...first.remarks];
  const fail = () =>
    new CliError(first.exitCode, [...errors, 'the backup failed; no archive was written'].join('\n'));
  if (!first.isRefused || (flags.since ?? flags.until) === undefined) throw fail();

  const pods = ensemble.namedPod ? [first.pod] : listRunningPods(session, ensemble).map(getName);
  for (const pod of pods.filter((candidate) => candidate !== first.pod)) {
    session.log(`trying ${pod}`);
    const attempt = await download(session, pod, flags);
    if (attempt.exitCode === 0) return attempt;
    errors.push(...attempt.remarks.map((line) => `${pod}: ${line}`));
  }
  if (flags.until !== undefined) throw fail();
  session.log('looking for a backup that ends before the gap');
  let best: { attempt: typeof first; endMs: number } | undefined;
  for (const pod of pods) {
    const attempt = await download(session, pod, { ...flags, until: 'gap' });
    const endMs = Date.parse(
      (attempt.exitCode === 0 && (await readManifest(attempt.archive))?.takenAt) || '',
    );
    const isBest = endMs > (best?.endMs ?? 0);
    (isBest ? best?.attempt : attempt)?.archive.close();
    if (isBest) best = { attempt, endMs };
  }
  if (best === undefined) throw fail();
  session.log(
    `warning: the archive ends before a gap in the transaction logs of ${best.attempt.pod}, at ${new Date(best.endMs).toISOString()}, so it lacks all later writes`,
  );
  return best.attempt;
}

const TAR_BLOCK_BYTES = 512;

const ManifestSchema = v.object({ takenAt: v.string(), isCommitted: v.optional(v.boolean()) });

/** Reads the manifest, which is the first file in an archive. A damaged archive is left to the verification. */
async function readManifest(archive: DataFile) {
  for await (const chunk of archive.read()) {
    const head = Buffer.from(chunk);
    if (head.length < TAR_BLOCK_BYTES) return undefined;
    const { size } = parseHeader(head);
    const manifest = parseJson(head.toString('utf8', TAR_BLOCK_BYTES, TAR_BLOCK_BYTES + size));
    return v.is(ManifestSchema, manifest) ? manifest : undefined;
  }
  return undefined;
}
