import { expect, it } from 'vitest';
import { suggestWriteRemedy } from '../../../src/storage/write-errors.ts';

it.each([
  ['EACCES', 1_000, 'writable for uid 1000'],
  ['EPERM', 0, 'run as the ZooKeeper user'],
  // The remaining errors are not about permissions, so the suggested fix is the same for every user.
  ['ENAMETOOLONG', 0, 'choose another path'],
  [undefined, 1_000, 'choose another path'],
])(
  'the fix that is suggested for a failed write depends on the error code and the user (error: %s; uid: %i; expected: "%s")',
  (errorCode, uid, remedy) => {
    expect(suggestWriteRemedy({ errorCode, uid, gid: uid }, 'kubernetes')).toContain(remedy);
  },
);

it.each([
  ['kubernetes', { owner: 0 }, /fsGroup: 1010/],
  ['kubernetes', { owner: 1_000, isInImage: true }, /^mount an emptyDir there, or set runAsGroup: 0/],
  ['container', { owner: 0 }, /^add user: root/],
  ['container', { owner: 1_001 }, /^add user: "1001"/],
  ['container', { owner: 1_000, isInImage: true }, /user: "1010:0"/],
  ['machine', { owner: 0 }, /^make it writable for uid 1010, gid 1010, or choose another path$/],
] as const)(
  'the fix that is suggested for a permission error depends on the platform and on who owns the path (platform: %s; path: %j)',
  (platform, path, remedy) => {
    expect(suggestWriteRemedy({ errorCode: 'EACCES', uid: 1_010, gid: 1_010, ...path }, platform)).toMatch(
      remedy,
    );
  },
);
