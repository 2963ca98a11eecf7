import * as v from 'valibot';
import { hasControlChars } from '../util/escape.ts';
import { CountSchema, listOf, textOfLength } from '../util/schema.ts';

/** What keeps a member from committing writes, as `stall` in /status. It is absent while nothing does. */
export const StallReportSchema = v.object({
  /** The directories in which no write completes. `hasLog` is true for the one with the transaction log. */
  volumes: listOf(
    v.object({
      name: v.picklist(['data', 'log']),
      path: v.pipe(
        textOfLength(1_024),
        v.check((text) => !hasControlChars(text)),
      ),
      hasLog: v.boolean(),
      seconds: CountSchema,
    }),
    2,
  ),
  /** On a leader, how long it has had proposals without committing one. */
  commitSeconds: v.optional(CountSchema),
  /** On a follower or observer, how long its clients have waited while it has applied no transaction. */
  waitingSeconds: v.optional(CountSchema),
});

export type StallReport = v.InferOutput<typeof StallReportSchema>;

/** Checks whether the member cannot acknowledge a write. With a hung snapshot volume alone, it still can for a while. */
export function isLogStalled(stall: StallReport | undefined): boolean {
  return stall?.volumes.some(({ hasLog }) => hasLog) === true;
}

/** Describes the stalled volumes in a complete clause, or returns undefined if there is none. */
export function describeStalledVolumes(stall: StallReport | undefined): string | undefined {
  if (!stall?.volumes.length) return undefined;
  const seconds = Math.max(...stall.volumes.map((volume) => volume.seconds));
  return `the volume is stalled: no write to ${formatStalledPaths(stall)} has completed for ${seconds} s`;
}

export function formatStalledPaths({ volumes }: StallReport): string {
  return volumes.map(({ path }) => path).join(' or ');
}
