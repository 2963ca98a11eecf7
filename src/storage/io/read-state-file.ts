import { join } from 'node:path';
import { describeErrno, errorCode, isNotFoundError } from '../../platform/errors.ts';
import { readText } from '../../platform/fs/read.ts';
import {
  parseStateFile,
  STATE_FILE_NAME,
  type StateFileData,
  type StateFileReadResult,
} from '../state-file.ts';
import { createAccessFinding } from './check-volume.ts';

/** Reads the state file, and returns both the parsed result and the raw text. */
export function readStateFile(dataDir: string): {
  readonly stateFileResult: StateFileReadResult;
  readonly text: string;
} {
  const path = join(dataDir, STATE_FILE_NAME);
  try {
    const text = readText(path);
    return { stateFileResult: parseStateFile(text), text };
  } catch (error) {
    const code = errorCode(error);
    if (isNotFoundError(error)) return { stateFileResult: { kind: 'absent' }, text: '' };
    const reason =
      code === 'EACCES'
        ? createAccessFinding(path, code)
        : { problem: `the state file ${describeErrno(error)}` };
    return { stateFileResult: { ...reason, kind: 'unreadable' }, text: '' };
  }
}

/** Returns the content of the state file in a directory, or undefined if it is absent or invalid. */
export function readStateData(directory: string): StateFileData | undefined {
  const { stateFileResult } = readStateFile(directory);
  return stateFileResult.kind === 'valid' ? stateFileResult.stateData : undefined;
}
