/** Helpers for the commands that read an archive. */
import { rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { isatty } from 'node:tty';
import { InvalidArchiveError } from '../backup/archive.ts';
import type { RestoreInput } from '../backup/io/foreign-data.ts';
import { readFileChunks, withRestoreInput } from '../backup/io/restore-input.ts';
import { formatTime, type VerifiedArchive } from '../backup/io/verify.ts';
import type { LocalMember } from '../backup/local-member.ts';
import { monotonicMs } from '../platform/clock.ts';
import { randomHexDigits } from '../platform/crypto.ts';
import { IMPORT_DIR } from '../storage/io/marker-files.ts';
import { CliError, ExitCode } from '../util/exit-codes.ts';
import { formatSize } from '../util/units.ts';
import { formatZxid } from '../zookeeper/zxid.ts';
import { printToStderr } from './output.ts';

const PROGRESS_INTERVAL_MS = 5_000;
const STOP_SIGNALS = ['SIGTERM', 'SIGINT', 'SIGHUP'] as const;

/**
 * Opens a backup archive or other restorable data, and passes it to `consumeInput`. The path "-" means
 * standard input. If the input cannot be restored, the command exits with code 69.
 *
 * Some input must be unpacked first, such as a tar file of a data directory. It is unpacked on the data
 * volume of `localMember`, or in the system's temporary directory if `localMember` is undefined.
 */
export async function readRestoreInput<T>(
  { path, atMs }: { readonly path: string; readonly atMs?: number | undefined },
  localMember: LocalMember | undefined,
  consumeInput: (input: RestoreInput) => Promise<T>,
): Promise<T> {
  if (path === '-' && isatty(0))
    throw new CliError(
      ExitCode.wrongFlags,
      'standard input is a terminal, which corrupts an archive; redirect the archive to it, and run kubectl exec or docker exec with -i but without -t',
    );
  const scratchDir = localMember
    ? join(localMember.config.settings.dataDir, IMPORT_DIR)
    : join(tmpdir(), `zk-entrypoint-${randomHexDigits(16)}`);
  const read = () =>
    showProgress(
      path === '-' ? process.stdin.iterator({ destroyOnReturn: false }) : readFileChunks(path),
      'read',
    );
  const stopBySignal = (signal: NodeJS.Signals) => {
    rmSync(scratchDir, { recursive: true, force: true });
    process.kill(process.pid, signal);
  };
  for (const signal of STOP_SIGNALS) process.once(signal, stopBySignal);
  try {
    return await withRestoreInput(
      path,
      { read, scratchDir, atMs, volume: localMember?.config.settings },
      (input) => consumeInput({ ...input, chunks: allowSignals(input.chunks) }),
    );
  } catch (error) {
    if (!(error instanceof InvalidArchiveError)) throw error;
    throw new CliError(ExitCode.noAnswer, `${path === '-' ? 'standard input' : path} ${error.message}`);
  } finally {
    await handlePendingSignals();
    for (const signal of STOP_SIGNALS) process.off(signal, stopBySignal);
  }
}

/** Node handles signals in the poll phase of its event loop, which certainly lies between two turns. */
async function handlePendingSignals(): Promise<void> {
  await nextTurn();
  await nextTurn();
}

/** Unpacked files are read synchronously, which would delay a signal handler until the restore is done. */
async function* allowSignals(chunks: RestoreInput['chunks']): AsyncGenerator<Uint8Array> {
  for await (const chunk of chunks) {
    await handlePendingSignals();
    yield chunk;
  }
}

/**
 * Passes the chunks through unchanged, and prints a progress line such as "12 MiB read so far" every few
 * seconds.
 */
export async function* showProgress(
  chunks: AsyncIterable<Uint8Array> | Iterable<Uint8Array>,
  pastTenseVerb: string,
): AsyncGenerator<Uint8Array> {
  let totalBytes = 0;
  let nextReportMs = monotonicMs() + PROGRESS_INTERVAL_MS;
  for await (const chunk of chunks) {
    yield chunk;
    totalBytes += chunk.length;
    if (monotonicMs() < nextReportMs) continue;
    printToStderr(`${formatSize(totalBytes)} ${pastTenseVerb} so far`);
    nextReportMs = monotonicMs() + PROGRESS_INTERVAL_MS;
  }
}

/** Formats the point in time that a restore returns to, such as `2026-01-31T03:00:00.000Z (zxid 0x100000003)`. */
export function describeRestorePoint({ manifest, chain }: VerifiedArchive, atMs: number | undefined): string {
  return `${atMs === undefined ? manifest.last.time : formatTime(atMs)} (zxid ${formatZxid(chain.lastZxid)})`;
}

/** Formats one line for each property of the restore input that could not be verified. */
export function formatCaveats(caveats: readonly string[]): string[] {
  return caveats.map((caveat) => `not verified: ${caveat}`);
}

/** Formats what a restore cannot bring back, followed by the caveats of its input. */
export function formatRestoreNotes({ contents }: VerifiedArchive, caveats: readonly string[]): string[] {
  const aclLoss = contents.acls.describeLoss();
  return [...(aclLoss === undefined ? [] : [`warning: ${aclLoss}`]), ...formatCaveats(caveats)];
}
