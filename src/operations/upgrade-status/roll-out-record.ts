/** What the controller has last achieved. It keeps this in a ConfigMap, for Helm's hook, `status` and its own successor. */
import * as v from 'valibot';
import { parseJson } from '../../util/json.ts';
import type { Resources } from '../cluster/resources.ts';
import type { Session } from '../session.ts';
import { getControllerName, QUERY_TIMEOUT_MS } from './release.ts';

const RECORD_KEY = 'roll-out.json';

const COMMON_FIELDS = {
  /** The version of the `Declaration` to which the record applies. */
  version: v.string(),
  /** True once a rollout has ended with a quorum. */
  hasServed: v.optional(v.boolean()),
  /** The `caSteps` of the last `Declaration` that was rolled out. */
  caSteps: v.optional(v.string()),
};

const RecordSchema = v.variant('state', [
  v.object({ ...COMMON_FIELDS, state: v.picklist(['running', 'complete']) }),
  v.object({ ...COMMON_FIELDS, state: v.literal('failed'), cause: v.string(), failedAtMs: v.number() }),
]);

export type RollOutRecord = v.InferOutput<typeof RecordSchema>;

export async function readRecord({ cluster }: Session, name: string): Promise<RollOutRecord | undefined> {
  const query = { names: [getControllerName(name)], timeoutMs: QUERY_TIMEOUT_MS };
  return parseRecord((await cluster.get(['configmaps'], query)).configmaps[0]);
}

export function parseRecord(
  configMap: Resources['configmaps'][number] | undefined,
): RollOutRecord | undefined {
  const { success, output } = v.safeParse(RecordSchema, parseJson(configMap?.data[RECORD_KEY] ?? ''));
  return success ? output : undefined;
}

export function isSameRecord(record: RollOutRecord, other: RollOutRecord | undefined): boolean {
  const keys = Object.keys(record).toSorted();
  return JSON.stringify(record, keys) === JSON.stringify(other, keys);
}

/** Returns the merge patch that stores a record in the ConfigMap. The members read `has-served` when they start. */
export function formatRecordPatch(record: RollOutRecord) {
  return {
    data: { [RECORD_KEY]: JSON.stringify(record), ...(record.hasServed && { 'has-served': 'true' }) },
  };
}
