import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { LogParser, type LogRecord } from '../../../src/storage/txn-log.ts';
import type { LocalMember } from '../../support/local-ensemble/member.ts';

type Transaction = Pick<LogRecord, 'zxid' | 'timeMs'>;

/** A restore raises the epoch by far more than the elections of a run do. */
const MAX_EPOCH_STEP = 50n;

/**
 * Checks from the files alone whether a member's volume has the state at the given time: a snapshot from before it,
 * and every transaction from that snapshot to the first one after it. A restore to that time must then not be refused.
 */
export function coversTime({ directory }: LocalMember, timeMs: number): boolean {
  const snapshotZxids = listFiles(join(directory, 'data'), 'snapshot').map(({ zxid }) => zxid);
  const transactions = listFiles(join(directory, 'datalog'), 'log').flatMap(({ path }) => readLog(path));
  const nextIndex = transactions.findIndex((transaction) => transaction.timeMs > timeMs);
  // Walk back from the first later transaction until a snapshot or a possible gap.
  for (let index = nextIndex; index > 0; index -= 1) {
    const [{ zxid: previous }, { zxid }] = transactions.slice(index - 1) as [Transaction, Transaction];
    const startsEpoch = (zxid & 0xffffffffn) === 1n && (zxid >> 32n) - (previous >> 32n) < MAX_EPOCH_STEP;
    const hasSnapshotBetween = snapshotZxids.some((snapshot) => snapshot > previous && snapshot < zxid);
    if (zxid !== previous + 1n && (!startsEpoch || hasSnapshotBetween)) return false;
    if (snapshotZxids.includes(previous)) return true;
  }
  return nextIndex > 0 && transactions[0]?.zxid === 0x100000001n && snapshotZxids.includes(0n);
}

function listFiles(directory: string, kind: string): { path: string; zxid: bigint }[] {
  return readdirSync(join(directory, 'version-2'))
    .filter((name) => new RegExp(`^${kind}\\.[0-9a-f]+$`).test(name))
    .map((name) => ({ path: join(directory, 'version-2', name), zxid: BigInt(`0x${name.split('.')[1]}`) }))
    .toSorted((a, b) => Number(a.zxid - b.zxid));
}

function readLog(path: string): Transaction[] {
  const transactions: Transaction[] = [];
  new LogParser(({ zxid, timeMs }) => transactions.push({ zxid, timeMs })).write(readFileSync(path));
  return transactions;
}
