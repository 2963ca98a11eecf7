import { toDataView } from '../util/byte-window.ts';

/** The transaction types that this program inspects (ZooDefs.OpCode). */
export const OpCode = {
  setData: 5,
  multi: 14,
  createTtl: 21,
  createSession: -10,
  closeSession: -11,
} as const;

/**
 * The size of ZooKeeper's TxnHeader, which holds the session id, the client's request counter, the zxid, the
 * time and the type.
 */
export const TXN_HEADER_BYTES = 32;
export const ZXID_OFFSET = 12;
export const TIME_OFFSET = 20;
export const TYPE_OFFSET = 28;

export function readTxnHeader(bytes: Uint8Array): { readonly sessionId: bigint; readonly type: number } {
  const view = toDataView(bytes);
  return { sessionId: view.getBigInt64(0), type: view.getInt32(TYPE_OFFSET) };
}
