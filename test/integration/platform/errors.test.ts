import { expect, it } from 'vitest';
import { describeErrno, errorCode } from '../../../src/platform/errors.ts';

const systemError = (code: string) => Object.assign(new Error(code), { code });

it.each([
  ['ENOSPC', 'ENOSPC', 'is on a full file system'],
  // For an errno that libuv does not know, Node sets the error code to "Unknown system error" and the number.
  ['Unknown system error -122', 'EDQUOT', 'is on a file system with an exhausted quota'],
  ['Unknown system error -116', 'ESTALE', 'was removed on the file server (stale file handle)'],
  ['Unknown system error -117', 'EUCLEAN', 'is on a corrupt file system'],
  ['Unknown system error -9999', 'Unknown system error -9999', 'failed with Unknown system error -9999'],
])(
  'a known system error is translated into its errno name and a readable description (Node error code: %s, name: %s, description: %s)',
  (code, name, description) => {
    expect([errorCode(systemError(code)), describeErrno(systemError(code))]).toEqual([name, description]);
  },
);
