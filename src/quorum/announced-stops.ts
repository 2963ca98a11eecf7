/**
 * Keeps two commands from each stopping a member that the other counts on. A command announces its stop through the local
 * supervisor's /status, and only then queries the members, so of two concurrent commands at least one sees the other.
 */
import * as v from 'valibot';
import { ServerIdSchema, textOfLength } from '../util/schema.ts';

/**
 * A member that `kubectl zk` is about to delete. It is identified by its supervisor process, so the announcement does
 * not apply to the pod that replaces it.
 */
export const ApprovedStopSchema = v.object({ id: ServerIdSchema, instance: textOfLength(1_024) });
export type ApprovedStop = v.InferOutput<typeof ApprovedStopSchema>;

/** The request on the control socket. `hold` is about the local member. Without `stop`, the command withdraws. */
export const StopRequestSchema = v.object({
  announceStop: v.object({
    command: v.string(),
    stop: v.optional(v.union([v.literal('hold'), ApprovedStopSchema])),
  }),
});
export type Stop = 'hold' | ApprovedStop;

/** Announcements expire, because their command may have been killed. The plugin needs time to delete the pod. */
export const HOLD_ANNOUNCEMENT_MS = 10_000;
const APPROVAL_MS = 30_000;

/** The announcements that a supervisor publishes. */
export class AnnouncedStops {
  readonly #byCommand = new Map<string, { readonly stop: Stop; readonly untilMs: number }>();
  readonly #nowMs: () => number;

  constructor(nowMs: () => number) {
    this.#nowMs = nowMs;
  }

  set(command: string, stop: Stop | undefined): void {
    const durationMs = stop === 'hold' ? HOLD_ANNOUNCEMENT_MS : APPROVAL_MS;
    if (stop === undefined) this.#byCommand.delete(command);
    else this.#byCommand.set(command, { stop, untilMs: this.#nowMs() + durationMs });
  }

  get isHoldPending(): boolean {
    return this.#list().includes('hold');
  }

  /** Undefined if there are none, so that /status omits the key. */
  get approved(): ApprovedStop[] | undefined {
    const stops = this.#list().filter((stop) => stop !== 'hold');
    return stops.length === 0 ? undefined : stops;
  }

  #list(): Stop[] {
    for (const [command, { untilMs }] of this.#byCommand)
      if (untilMs <= this.#nowMs()) this.#byCommand.delete(command);
    return [...this.#byCommand.values()].map(({ stop }) => stop);
  }
}
