import * as v from 'valibot';
import { TimestampSchema, textMatching } from '../util/schema.ts';

/**
 * The identity of a history: the sequence of transactions that began with one empty or restored database. Epochs and
 * zxids cannot serve as the identity, because they start again in every ensemble that starts empty. The state file,
 * /status and archives record it, so the key names must not change.
 */
export const HistorySchema = v.object({
  id: textMatching(/^[0-9a-f]{16}$/),
  /** How the history began. `existing` is data that was written before it had an identity. */
  origin: v.picklist(['empty', 'restore', 'existing']),
  /** When the identity was created. */
  since: TimestampSchema,
});

export type History = Readonly<v.InferOutput<typeof HistorySchema>>;

/** Returns the id of the history that begins when the archive with the given id is restored into `epoch`. */
export function deriveRestoredHistoryId(archiveId: string, epoch: number): string {
  const archiveDigits = archiveId
    .replaceAll(/[^0-9a-f]/g, '')
    .padEnd(8, '0')
    .slice(0, 8);
  return `${archiveDigits}${epoch.toString(16).padStart(8, '0')}`;
}

/** Returns the epoch in which a restored history began. The second half of its id is that epoch. */
export function getRestoreEpochOf({ id }: Pick<History, 'id'>): number {
  return Number.parseInt(id.slice(8), 16);
}
