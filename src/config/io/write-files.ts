import { makeDirectory, wrapWriteErrors, writeRenderedFile } from '../../platform/fs/write.ts';
import type { Plan } from '../render/plan.ts';

/**
 * Creates the directories and writes the generated configuration files, such as zoo.cfg and myid.
 *
 * @throws WriteFailure with the path that could not be written
 */
export function applyPlan({ directories, files }: Pick<Plan, 'directories' | 'files'>) {
  for (const directory of directories) wrapWriteErrors(directory, () => makeDirectory(directory));
  return files.map((file) => ({ file, written: wrapWriteErrors(file.path, () => writeRenderedFile(file)) }));
}
