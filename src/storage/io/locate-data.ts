/** Finds the directories that a member has used. Its container's command may have set them, so the variables can be wrong. */
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { tryOrUndefined } from '../../platform/errors.ts';
import { listDirectory } from '../../platform/fs/read.ts';
import { STATE_FILE_NAME } from '../state-file.ts';
import { listDataDir } from './list-data-files.ts';
import { readStateData } from './read-state-file.ts';

interface Directories {
  readonly dataDir: string;
  readonly dataLogDir: string;
}

const MAX_SEARCH_DEPTH = 3;

/**
 * The supervisor keeps its state file in the data directory, and records the log directory there. `volumes` are the
 * member's own mount points. Without them, the data may be a copy, so the record counts only if the settings lead to no log.
 */
export function locateData(configured: Directories, volumes: readonly string[] = []): Directories {
  const found = hasStateFile(configured.dataDir) ? [] : volumes.flatMap((volume) => search(volume, 0));
  const dataDir = (new Set(found).size === 1 && found[0]) || configured.dataDir;
  const recorded = readStateData(dataDir)?.dataLogDir ?? configured.dataLogDir;
  const candidates =
    volumes.length > 0 ? [recorded, configured.dataLogDir] : [configured.dataLogDir, recorded];
  const dataLogDir = candidates.find((directory) => listDataDir(directory).logs.length > 0);
  return { dataDir, dataLogDir: dataLogDir ?? configured.dataLogDir };
}

const hasStateFile = (directory: string) => existsSync(join(directory, STATE_FILE_NAME));

/** It does not look inside a data directory, because each quarantine has a state file too. */
function search(directory: string, depth: number): string[] {
  if (hasStateFile(directory)) return [directory];
  const entries = depth < MAX_SEARCH_DEPTH ? tryOrUndefined(() => listDirectory(directory)) : [];
  return (entries ?? []).flatMap((entry) =>
    entry.isDirectory() ? search(join(directory, entry.name), depth + 1) : [],
  );
}
