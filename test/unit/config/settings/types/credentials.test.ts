import { describe, expect, it } from 'vitest';
import { buildSettingsReference } from '../../../../../src/config/settings/reference.ts';
import {
  findPasswordProblem,
  kerberosPrincipalType,
  peerKeysType,
  superDigestType,
  userListType,
} from '../../../../../src/config/settings/types/credentials.ts';

it.each([
  [
    'rejected',
    ['', 'short', 'aaaaaaaabbbb', ' leading-blank', 'two\nlines-of-it', 'password123', '--ChangeMe!!'],
  ],
  // The first password is rejected because Java would expand ${home} in a JAAS file. The last one is rejected
  // because it consists mostly of the user name, alice.
  ['rejected', ['has${home}inside', 'zookeeper-2181', 'alice-1234']],
  ['accepted', ['qwertz1234$%', 'my password is long', 'x"y\\z {};=#1', '✓ äöü ß 12']],
])(
  'a password is accepted only if it is strong and can be written safely to a JAAS file (expected: %s, passwords: %j)',
  (verdict, passwords) => {
    for (const password of passwords) {
      const problem = findPasswordProblem(password, 'alice');
      expect([password, problem === undefined ? 'accepted' : 'rejected']).toEqual([password, verdict]);
    }
  },
);

describe('parsing a list of user:password lines', () => {
  it('a user list has one user per line, and everything after the first colon is the password', () => {
    const value = [{ name: 'alice', password: 'pass:with:colons1' }];
    expect(userListType.parse('# who\nalice:pass:with:colons1\r\n')).toEqual({ ok: true, value });
  });

  it.each([
    ['', 'no user'],
    ['# nobody', 'no user'],
    ['alice:s3cr3t-enough-1\n\nbob: s3cr3t-blank-1', 'line 3'],
    ['no-colon-s3cr3t', 'line 1'],
    ['al"ice:s3cr3t-enough-1', 'line 1'],
    ['alice:s3cr3t-enough-1\nalice:s3cr3t-enough-2', 'alice'],
    ['alice:s3cr3t', 'line 1'],
  ])(
    'an invalid user list is rejected, and the error does not reveal a password (case: %j)',
    (text, expectedText) => {
      const result = userListType.parse(text);
      expect(result).toMatchObject({ ok: false, problem: expect.stringContaining(expectedText) });
      expect(result.ok || `${result.problem}${result.remedy}`).not.toContain('s3cr3t');
    },
  );
});

describe('the key that members use to authenticate each other (ZK_PEER_KEY)', () => {
  const KEY = '0123456789abcdef0123456789abcdef';
  const OTHER = 'fedcba9876543210fedcba9876543210';

  it('ZK_PEER_KEY may contain one key, or two keys during a rotation', () => {
    expect(peerKeysType.parse(`${KEY}\n`)).toEqual({ ok: true, value: [KEY] });
    expect(peerKeysType.parse(`${KEY}\r\n\n ${OTHER} \n`)).toEqual({ ok: true, value: [KEY, OTHER] });
  });

  it.each([
    ['too short', KEY.slice(1)],
    ['followed by a short second key', `${KEY}\n0123`],
    ['easy to guess', '0'.repeat(64)],
    ['split by a space', `${KEY} ${KEY}`],
    ['not ASCII', `${KEY}é`],
    ['one of three keys', `${KEY}\n${OTHER}\n${KEY}x`],
    ['listed twice', `${KEY}\n${KEY}`],
  ])('an invalid peer key is rejected, and the error does not reveal it (case: the key is %s)', (_, text) => {
    const result = peerKeysType.parse(text);
    expect(result.ok).toBe(false);
    expect(JSON.stringify(result)).not.toContain('0123');
  });
});

it.each([
  [
    'super digest',
    superDigestType,
    ['super:UdxDQl4f9v5oITwcAsO9bmWgHSI='],
    ['super:', 'super:abc', 'password'],
  ],
  [
    'principal',
    kerberosPrincipalType,
    ['zookeeper/_HOST', 'zk/zk-0.zk@E'],
    ['zookeeper', 'zookeeper/', 'a/b/c', 'zk/"x"@E', 'zk/h@'],
  ],
])(
  'the parser for an authentication setting accepts valid values and rejects invalid ones (setting type: %s)',
  (_, type, valid, invalid) => {
    for (const text of valid) expect(type.parse(text).ok).toBe(true);
    for (const text of invalid) expect(type.parse(text).ok).toBe(false);
  },
);

it.each(['ZK_CLIENT_USERS', 'ZK_QUORUM_USERS', 'ZK_QUORUM_PASSWORD'])(
  'the documentation of %s says that a password needs 8 characters, not counting the user name',
  (name) => {
    const reference = buildSettingsReference().find(({ variable }) => variable === name);
    expect(reference?.meaning).toContain('at least 8 characters, not counting the user name');
  },
);

it('the password kafka-secret is too short for the user kafka, and the error explains that the user name does not count', () => {
  const problem = expect.stringContaining('fewer than 8 characters, not counting the user name');
  expect(userListType.parse('kafka:kafka-secret')).toMatchObject({ ok: false, problem });
});
