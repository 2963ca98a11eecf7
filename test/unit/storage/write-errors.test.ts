import { expect, it, onTestFinished } from 'vitest';
import { suggestWriteRemedy } from '../../../src/storage/write-errors.ts';
import { setUsesDockerAdvice } from '../../../src/util/platform-advice.ts';

it.each([
  ['EACCES', 1_000, 'writable for uid 1000'],
  ['EPERM', 0, 'run as the ZooKeeper user'],
  // The remaining errors are not about permissions, so the suggested fix is the same for every user.
  ['ENAMETOOLONG', 0, 'choose another path'],
  [undefined, 1_000, 'choose another path'],
])(
  'the fix that is suggested for a failed write depends on the error code and the user (error: %s; uid: %i; expected: "%s")',
  (errorCode, uid, remedy) => {
    expect(suggestWriteRemedy({ errorCode, uid, gid: uid })).toContain(remedy);
  },
);

it.each([
  [false, { owner: 0 }, /fsGroup: 1010/],
  [false, { owner: 1_000, isInImage: true }, /^mount an emptyDir there, or set runAsGroup: 0/],
  [true, { owner: 0 }, /^add user: root/],
  [true, { owner: 1_001 }, /^add user: "1001"/],
  [true, { owner: 1_000, isInImage: true }, /user: "1010:0"/],
])(
  'the fix that is suggested for a permission error depends on the platform and on who owns the path (Docker: %s; path: %j)',
  (isDocker, path, remedy) => {
    setUsesDockerAdvice(isDocker);
    onTestFinished(() => setUsesDockerAdvice(false));
    expect(suggestWriteRemedy({ errorCode: 'EACCES', uid: 1_010, gid: 1_010, ...path })).toMatch(remedy);
  },
);
