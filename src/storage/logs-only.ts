/**
 * ZooKeeper 3.4 writes its first snapshot only after 50,000 transactions or more, so an intact volume may have nothing
 * but transaction logs. So has a volume that lost its snapshots. This module tells them apart as far as the files can.
 */
import { toDataView } from '../util/byte-window.ts';
import { epochOfZxid } from '../zookeeper/zxid.ts';
import { findRecoveryChain, type ReadableTxnLog } from './recovery-chain.ts';
import { listChanges, OpCode, readTxnHeader, type ZnodeChange } from './transactions.ts';

/** Transaction logs without a snapshot, which show no sign of a missing transaction. */
export interface LogsOnly {
  /** True if the files prove that the logs have every transaction since the database was empty. */
  readonly isComplete: boolean;
  /** True if the files prove that the database was empty before the first log. */
  readonly startsEmpty: boolean;
  /** The last logged zxid of each epoch, oldest first. */
  readonly epochEnds: readonly bigint[];
}

/**
 * Reads logs that have no snapshot. Returns undefined if a snapshot or a log was certainly lost. `logs` is sorted newest
 * first, and `currentEpoch` is 0 for a standalone server.
 *
 * Consecutive zxids are not enough, because each epoch numbers its transactions from 1. A lost snapshot may have held
 * the data of a standalone server from which the ensemble grew, or the end of an epoch (SNAP sync).
 */
export function inspectLogsOnly(logs: readonly ReadableTxnLog[], currentEpoch: number): LogsOnly | undefined {
  const lastZxidByEpoch = new Map<bigint, bigint>();
  let firstWrite: { readonly zxid: bigint; readonly isFirstZnode: boolean } | undefined;
  const { gap, lastZxid, segments } = findRecoveryChain(logs, {
    base: 0n,
    checkContents: true,
    onTransaction({ zxid, bytes }) {
      lastZxidByEpoch.set(epochOfZxid(zxid), zxid);
      const change = firstWrite === undefined ? findChangeOfUserZnode(bytes) : undefined;
      if (change !== undefined) firstWrite = { zxid, isFirstZnode: createsFirstZnode(bytes, change) };
    },
  });
  // The epoch files are kept with the snapshots, so without them that whole directory was lost.
  const hasLostEpochFiles = epochOfZxid(lastZxid) > currentEpoch;
  if (gap !== undefined || hasLostEpochFiles || firstWrite?.isFirstZnode === false) return undefined;
  const emptyUntil = firstWrite?.zxid ?? (segments[0]?.firstZxid === 1n ? 1n : undefined);
  return {
    isComplete: emptyUntil !== undefined && epochOfZxid(emptyUntil) === BigInt(currentEpoch),
    startsEmpty: emptyUntil !== undefined,
    epochEnds: [...lastZxidByEpoch.values()],
  };
}

/** An empty database already has the root and /zookeeper. */
function findChangeOfUserZnode(transaction: Uint8Array): ZnodeChange | undefined {
  if (readTxnHeader(transaction).type === OpCode.closeSession) return undefined;
  return listChanges(transaction)?.find(
    (change) => !/^\/(zookeeper(\/|$)|$)/.test(readPath(transaction, change)),
  );
}

/**
 * Checks whether a change creates the first child that the root has ever had. A create records how many children its
 * parent has had, including the new one (parentCVersion in CreateTxn).
 */
function createsFirstZnode(transaction: Uint8Array, change: ZnodeChange): boolean {
  const { operation, parentVersionStart } = change;
  return (
    operation === 'create' &&
    readPath(transaction, change).lastIndexOf('/') === 0 &&
    parentVersionStart + 4 <= transaction.length &&
    toDataView(transaction).getInt32(parentVersionStart) === 1
  );
}

function readPath(transaction: Uint8Array, { pathStart, pathEnd }: ZnodeChange): string {
  return new TextDecoder().decode(transaction.subarray(pathStart, pathEnd));
}
