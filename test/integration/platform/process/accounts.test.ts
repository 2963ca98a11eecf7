import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { systemUser } from '../../../../src/config/settings/types/credentials.ts';
import { findAccount } from '../../../../src/platform/process/accounts.ts';
import { createTempDirectory } from '../../../support/run-program.ts';

function writeTemporaryFile(text: string): string {
  const path = join(createTempDirectory(), 'file');
  writeFileSync(path, text);
  return path;
}

const PASSWD = [
  'root:x:0:0::/:/bin/sh',
  '+::::::',
  'zookeeper:x:1000:1001::/:/bin/sh',
  'broken:x:10a:5::/:/bin/sh',
  'far:x:4294967295:5::/:/bin/sh',
  '',
].join('\n');

describe('the user account that ZK_USER specifies', () => {
  it.each<[string, { uid: number; gid: number } | undefined]>([
    ['zookeeper', { uid: 1_000, gid: 1_001 }],
    ['1000', { uid: 1_000, gid: 1_001 }],
    ['1000:7', { uid: 1_000, gid: 7 }],
    ['5', { uid: 5, gid: 0 }],
    ['root', { uid: 0, gid: 0 }],
    ['broken', undefined],
    ['far', undefined],
    ['+', undefined],
    ['nobody', undefined],
  ])(
    'ZK_USER is resolved to a uid and gid only if it is numeric or names a valid entry in /etc/passwd (ZK_USER=%s)',
    (user, account) => {
      expect(findAccount(user, writeTemporaryFile(PASSWD))).toMatchObject(account ?? {});
      expect(findAccount(user, writeTemporaryFile(PASSWD)) === undefined).toBe(account === undefined);
    },
  );

  it('without a passwd file, a numeric uid is resolved but a user name is not', () => {
    const missing = join(writeTemporaryFile(''), '../missing');
    expect(findAccount('1000', missing)).toEqual({ uid: 1_000, gid: 0 });
    expect(findAccount('zookeeper', missing)).toBeUndefined();
  });

  it.each(['zookeeper', '0', '4294967294:4294967294'])(
    'ZK_USER accepts a user name, a uid or uid:gid (value: %s)',
    (text) => {
      expect(systemUser.parse(text).ok).toBe(true);
    },
  );

  it.each([
    '4294967295',
    '1000:4294967295',
    '99999999999999999999',
    '-1',
    '1000:',
    ':1000',
    '1000:staff',
    '1e3',
  ])('ZK_USER rejects a malformed or out-of-range id (value: %s)', (text) => {
    expect(systemUser.parse(text).ok).toBe(false);
  });
});
