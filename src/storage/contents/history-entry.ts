import type { ZnodeChange } from '../transactions.ts';

/** A change of one znode, as `inspect --history --output json` prints it. */
export interface HistoryEntry {
  readonly time: string;
  readonly zxid: string;
  readonly session: string;
  readonly operation: ZnodeChange['operation'];
  readonly path: string;
  /** The type of the transaction, if the change is only a part of it. */
  readonly partOf?: 'multi' | 'closeSession';
  readonly isEphemeral?: true;
  readonly dataBytes?: number;
  /** Only on request. A value that is not UTF-8 is in `valueBase64`. */
  readonly value?: string;
  readonly valueBase64?: string;
  /** The latest time for `restore --at` that excludes this change. */
  readonly restoreAt: string;
}
