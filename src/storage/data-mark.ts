import * as v from 'valibot';
import { textMatching } from '../util/schema.ts';

/**
 * The file that marks a member's data as different from the majority's, relative to the data directory. It is in
 * `version-2`, so that it moves with the data in a repair, a restore or an undo. ZooKeeper ignores it.
 */
export const DATA_MARK_FILE = 'version-2/zk-entrypoint.differs';

/** The content of that file, and `dataMark` in /status. */
export const DataMarkSchema = v.object({
  /** The member's zxid when the difference was confirmed. */
  zxid: textMatching(/^0x[0-9a-f]{1,16}$/),
  basis: v.picklist(['znode-count', 'digest', 'transactions', 'data-size']),
  detail: textMatching(/^[ -~]{1,200}$/),
});

export type DataMark = v.InferOutput<typeof DataMarkSchema>;
