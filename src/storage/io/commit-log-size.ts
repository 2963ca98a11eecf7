import { join } from 'node:path';
import { CommitLogMeter } from '../../zookeeper/commit-log.ts';
import { listDataDir } from './list-data-files.ts';
import { readTxnLog } from './read-data-files.ts';

/** Each start begins a new log, so the newest ones are short if the server keeps crashing. */
const MAX_LOGS = 16;

/** Measures the newest transactions on a volume, as ZooKeeper would cache them. */
export function measureCommitLog(dataLogDir: string, commitLogCount: number): CommitLogMeter {
  const { path, logs } = listDataDir(dataLogDir);
  let sizes: number[] = [];
  for (const { name } of logs.slice(0, MAX_LOGS)) {
    const older: number[] = [];
    readTxnLog(join(path, name), ({ bytes }) => {
      if (older.push(bytes.length) >= 2 * commitLogCount) older.splice(0, commitLogCount);
    });
    sizes = [...older, ...sizes];
    if (sizes.length >= commitLogCount) break;
  }
  const meter = new CommitLogMeter(commitLogCount);
  for (const size of sizes) meter.add(size);
  return meter;
}
