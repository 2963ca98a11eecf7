import * as v from 'valibot';
import { parseJson } from '../util/json.ts';
import { textMatching } from '../util/schema.ts';

export const DATA_MARK_NAME = 'zk-entrypoint.differs';

/**
 * The file that marks a member's data as different from the majority's, relative to the data directory. It is in
 * `version-2`, so that it moves with the data in a repair, a restore or an undo. ZooKeeper ignores it.
 */
export const DATA_MARK_FILE = `version-2/${DATA_MARK_NAME}`;

/** The content of that file, and `dataMark` in /status. */
export const DataMarkSchema = v.object({
  /** The member's zxid when the difference was confirmed. */
  zxid: textMatching(/^0x[0-9a-f]{1,16}$/),
  basis: v.picklist(['znode-count', 'digest', 'transactions', 'data-size']),
  detail: textMatching(/^[ -~]{1,200}$/),
});

export type DataMark = v.InferOutput<typeof DataMarkSchema>;

/** Returns undefined for invalid content. The next comparison then writes the file again. */
export function parseDataMark(text: string): DataMark | undefined {
  const result = v.safeParse(DataMarkSchema, parseJson(text));
  return result.success ? result.output : undefined;
}
