import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { ensembleName } from '../admission/ensemble-name.ts';
import { type Member, quorumAddress } from '../ensemble/member.ts';
import { describeErrno, errorCode } from '../host/errno.ts';
import { keepOpen, type OpenFile } from '../host/files/read-file.ts';
import { readEpochs } from '../host/volume/read-heads.ts';
import { readVolume } from '../host/volume/read-volume.ts';
import type { Ready } from '../preparation/prepare.ts';
import { newestEpoch } from '../volume/epochs.ts';
import { HEAD_BYTES, isAsWritten, isPassedOver, TAIL_BYTES } from '../volume/file-head.ts';
import { isIntact, type LogRecord, readRecords } from '../volume/logs.ts';
import type { DataFile } from '../volume/volume-facts.ts';
import { epochOfZxid, readSrvr } from '../zookeeper/four-letter/answers.ts';
import type { Exchange } from '../zookeeper/four-letter/exchange.ts';
import { formatRelease } from '../zookeeper/release.ts';
import { fuzzyUntil, gapIn, openedLogs, SNAPSHOT_TAIL_BYTES } from './after-snapshot.ts';
import type { Manifest } from './archive.ts';

/** Why this volume gives no backup now, in a sentence. */
export class NoBackup extends Error {}

/** What goes into an archive: its files are open, and cut at a transaction that was committed. */
export interface Source {
  readonly manifest: Manifest;
  read(name: string): Iterable<Uint8Array>;
  close(): void;
}

type Moment = Pick<LogRecord, 'zxid' | 'timeMs'>;

interface Opened {
  readonly file: DataFile;
  readonly open: OpenFile;
}

/** A follower applies a write that the others have logged, and may log it itself a moment later. */
const LATE_MS = 10_000;
const PAUSE_MS = 100;

/**
 * The newest whole snapshot and the logs that it needs, of a server that runs or does not. `askServer` asks it `srvr`. With `since`
 * the snapshot is from before that moment, so that any later moment can be restored. @throws NoBackup
 */
export async function openSource(
  ready: Ready,
  askServer: () => Promise<Exchange>,
  since?: Date,
): Promise<Source> {
  const { settings, ensemble, distribution } = ready;
  for (let tries = 1; ; tries += 1) {
    const opened: Opened[] = [];
    const closeAll = () => {
      for (const { open } of opened) open.close();
    };
    const keep = (folder: string, file: DataFile) => {
      const each = { file, open: keepOpen(join(folder, file.name)) };
      opened.push(each);
      return each;
    };
    try {
      const facts = readVolume(settings, distribution.release);
      const { data, log } = facts;
      const snapshot = newestWhole(
        data.snapshots.map((file) => keep(data.path, file)),
        since,
      );
      const logs = openedLogs(log.logs, snapshot.file.zxid)
        .toReversed()
        .map((file) => keep(log.path, file));
      // Asked after the snapshot was found, so that the writes during it are committed too.
      const srvr = readSrvr(await askServer());
      const committed = srvr.serving && srvr.zxid !== undefined ? BigInt(srvr.zxid) : undefined;
      const end = await readLogs(snapshot, logs, committed);
      const epochs = readEpochs(data.path);
      const used = [{ ...snapshot, bytes: snapshot.open.bytes }, ...end.logs];
      const manifest: Manifest = {
        format: 1,
        ensemble: ensembleName(settings, ensemble),
        member: ensemble.name,
        members: ensemble.members.map((each: Member) => `${each.id}=${quorumAddress(each)}`),
        zookeeper: formatRelease(distribution.release),
        epoch: Math.max(newestEpoch(epochs, facts), Number(epochOfZxid(end.last.zxid))),
        first: momentOf(end.first),
        last: momentOf(end.last),
        takenAt: new Date().toISOString(),
        isCommitted: committed !== undefined,
        files: used.map(({ file, bytes }) => ({ name: file.name, bytes })),
      };
      return {
        manifest,
        read: (name) => {
          const { open, bytes } = used.find(({ file }) => file.name === name) as (typeof used)[number];
          return open.parts(bytes);
        },
        close: closeAll,
      };
    } catch (error) {
      closeAll();
      // A purge has removed a file between the list and its opening.
      if (errorCode(error) !== 'ENOENT' || tries > 3) throw explained(error);
    }
  }
}

const momentOf = ({ zxid, timeMs }: Moment) => ({
  zxid: zxid.toString(16),
  time: new Date(timeMs).toISOString(),
});

function explained(error: unknown): unknown {
  return error instanceof NoBackup || errorCode(error) === undefined
    ? error
    : new NoBackup(`the volume cannot be read: ${describeErrno(error)}`);
}

/** The newest snapshot whose end and checksum are right. */
function newestWhole(snapshots: readonly Opened[], since: Date | undefined): Opened {
  let oldest: OpenFile | undefined;
  for (const each of snapshots) {
    const { file, open } = each;
    const { bytes } = open;
    const ends = { head: endOf(open, HEAD_BYTES, 0), tail: endOf(open, TAIL_BYTES) };
    if (isPassedOver({ file, bytes, ...ends })) continue;
    if (since !== undefined && open.writtenMs > since.getTime()) {
      oldest = open;
      continue;
    }
    const parts = (add: (part: Uint8Array) => void) => {
      for (const part of open.parts()) add(part);
    };
    if (isAsWritten({ file, bytes }, parts) !== false) return each;
  }
  throw new NoBackup(
    oldest === undefined
      ? 'the volume has no whole snapshot yet: take the backup on another member, or later'
      : `its oldest snapshot is of ${new Date(oldest.writtenMs).toISOString()}, and --since cannot be earlier; ZK_SNAP_RETAIN_COUNT keeps more`,
  );
}

/** So many bytes of the end, or of another place. */
function endOf(open: OpenFile, length: number, from = Math.max(0, open.bytes - length)): Uint8Array {
  return open.reader()(from, length).slice();
}

/** Reads all logs up to the last committed transaction. A server that runs may need a moment to write it. */
async function readLogs(snapshot: Opened, logs: readonly Opened[], committed: bigint | undefined) {
  for (const untilMs = Date.now() + LATE_MS; ; await sleep(PAUSE_MS)) {
    const end = lastIn(snapshot, logs, committed);
    // An epoch begins with 0, which is no transaction of the log.
    const isBeginning = committed !== undefined && BigInt.asUintN(32, committed) === 0n;
    if (committed === undefined || isBeginning || end.last.zxid >= committed) return end;
    if (Date.now() > untilMs)
      throw new NoBackup(
        `its log ends at ${end.last.zxid.toString(16)}, and its server is at ${committed.toString(16)}; ${ELSEWHERE}`,
      );
  }
}

const ELSEWHERE = 'take the backup on another member';

function lastIn({ file, open }: Opened, logs: readonly Opened[], committed: bigint | undefined) {
  const needed = (file.packing === 'plain' && fuzzyUntil(endOf(open, SNAPSHOT_TAIL_BYTES))) || file.zxid;
  let first: Moment = { zxid: file.zxid, timeMs: open.writtenMs };
  let last = first;
  const zxids: bigint[] = [];
  const read = logs.map((log) => {
    let bytes = HEAD_BYTES;
    readRecords(log.open.reader(), (record) => {
      if (committed !== undefined && record.zxid > committed) return false;
      if (!isIntact(record))
        throw new NoBackup(`${log.file.name} has a record with a wrong checksum; ${ELSEWHERE}`);
      const { zxid, timeMs, end } = record;
      zxids.push(zxid);
      bytes = end;
      if (zxid <= needed) first = { zxid, timeMs };
      if (zxid > file.zxid) last = { zxid, timeMs };
      return true;
    });
    return { ...log, bytes };
  });
  const gap = gapIn(zxids, file.zxid);
  if (gap !== undefined)
    throw new NoBackup(`its log lacks transactions after ${gap[0].toString(16)}; ${ELSEWHERE}`);
  if (last.zxid < needed) throw new NoBackup(`its log ends before its newest snapshot does; ${ELSEWHERE}`);
  return { first, last, logs: read };
}
