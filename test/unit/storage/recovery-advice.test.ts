import { expect, it } from 'vitest';
import { storageCodes } from '../../../src/findings/codes/storage.ts';
import { adviseResyncOrRestore, diagnoseLoadError } from '../../../src/storage/load-errors.ts';

it.each(Object.entries(adviseResyncOrRestore()))(
  'the advice for corrupt data names a sync, a recovery and a backup, in that order (%s)',
  (_platform, advice) => {
    expect(advice.match(/empty volume|recover --dry-run|backup/g)).toEqual([
      'empty volume',
      'recover --dry-run',
      'backup',
    ]);
  },
);

it('so does the advice for an outdated epoch file', () => {
  const context = { data: '/data', log: '/log', hasIntactRecord: () => false, maxRecordBytes: 1 };
  const error = 'exiting abnormally\nThe current epoch, 1, is older than the last zxid, 8589934593';
  expect(diagnoseLoadError(error, context)?.remedy).toMatch(/empty volume.*recover --dry-run.*backup/);
});

it('only the error of a single server advises a backup without naming a recovery first', () => {
  const codes = Object.entries(storageCodes).flatMap(([code, { fix }]) =>
    /restore (a|it from a) backup/i.test(fix.split('recover --dry-run')[0] ?? '') ? code : [],
  );
  expect(codes).toEqual(['ZK-VOLUME-027']);
});
