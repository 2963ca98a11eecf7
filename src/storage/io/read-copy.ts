import { join } from 'node:path';
import { tryReadText } from '../../platform/fs/read.ts';
import type { DataCopy } from '../data-copy.ts';
import { DATA_MARK_NAME, parseDataMark } from '../data-mark.ts';
import { readTimeline } from '../reach.ts';
import { readStateData } from './read-state-file.ts';

/** Reads the timeline and the mark of a copy. A quarantine has its state file and its snapshots in one directory. */
export function readCopyRecord(
  stateDir: string,
  snapshotDir = join(stateDir, 'version-2'),
): Pick<DataCopy, 'timeline' | 'mark'> {
  const mark = parseDataMark(tryReadText(join(snapshotDir, DATA_MARK_NAME)) ?? '');
  return { timeline: readTimeline(readStateData(stateDir)), ...(mark && { mark }) };
}
