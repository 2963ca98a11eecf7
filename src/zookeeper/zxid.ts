/**
 * Checks whether a zxid is the start of an epoch. Such a zxid has the counter 0 and does not belong to any
 * transaction (Leader.lead).
 */
export function isEpochStart(zxid: bigint): boolean {
  return BigInt.asUintN(32, zxid) === 0n;
}

/** Returns the upper 32 bits of a zxid (ZxidUtils). */
export function epochOfZxid(zxid: bigint): bigint {
  return zxid >> 32n;
}

/** Returns the lower 32 bits of a zxid, which count the transactions of its epoch (ZxidUtils). */
export function counterOfZxid(zxid: bigint): number {
  return Number(BigInt.asUintN(32, zxid));
}

export function makeZxid(epoch: number | bigint, counter: number | bigint): bigint {
  return (BigInt(epoch) << 32n) | BigInt(counter);
}

/** Parses the hexadecimal digits, without `0x`, with which file names, state files and manifests give a zxid. */
export function parseZxid(hexDigits: string): bigint {
  return BigInt(`0x${hexDigits}`);
}

export function formatZxid(zxid: bigint): string {
  return `0x${zxid.toString(16)}`;
}

export function maxZxid(first: bigint, ...others: readonly bigint[]): bigint {
  let max = first;
  for (const zxid of others) if (zxid > max) max = zxid;
  return max;
}

/**
 * The restored data starts this many epochs above the highest known epoch. Members that were excluded from
 * the restore may keep holding elections, each of which raises their epoch by one. The margin keeps their old
 * data from reaching a higher epoch than the restored data.
 */
export const EPOCH_SAFETY_MARGIN = 1_000;
