import { describe, expect, it } from 'vitest';
import { connectStringType, znodePathType } from '../../../../src/config/ensemble/connect-string.ts';
import { listParentPaths } from '../../../../src/health/sanity-check.ts';

it.each([
  ['zk-0:2181', ['zk-0:2181']],
  ['zk-0', ['zk-0:2181']],
  ['127.0.0.1:65535', ['127.0.0.1:65535']],
  ['[fe80::1%eth0]', ['[fe80::1%eth0]:2181']],
  [' a.b:1 , c:2', ['a.b:1', 'c:2']],
])('a valid connect string is parsed into host:port addresses (%j gives %j)', (text, names) => {
  const parsed = connectStringType.parse(text);
  expect(parsed.ok && parsed.value.map(({ name }) => name)).toEqual(names);
  expect(connectStringType.parse('[::1]:7')).toEqual({
    ok: true,
    value: [{ name: '[::1]:7', host: '::1', port: 7 }],
  });
});

it.each([
  '',
  'a:1,,b:2',
  'a:0',
  'a:65536',
  'a:port',
  ':2181',
  '::1:2181',
  '[::1',
  'a b:1',
  'a:1/app',
  'a:1,a:1',
])('an invalid connect string is rejected (case: %j)', (text) =>
  expect(connectStringType.parse(text).ok).toBe(false),
);

describe('znode path validation', () => {
  it.each(['/', '/hello', '/a/b/c', '/zookeeper-test', '/größe', '/a b', '/...'])(
    'a valid znode path is accepted (case: %s)',
    (path) => {
      expect(znodePathType.parse(path)).toEqual({ ok: true, value: path });
    },
  );

  it.each([
    ...['', 'hello', '/hello/', '/a//b', '/a/../b', '/.', '/a\u0000', '/a\nb', '/\ue000'],
    '/zookeeper/quota',
  ])('a malformed or reserved znode path is rejected (case: %j)', (path) =>
    expect(znodePathType.parse(path).ok).toBe(false),
  );
});

it.each([
  ['/', []],
  ['/a', []],
  ['/a/b/c', ['/a', '/a/b']],
])(
  'listParentPaths returns every ancestor of a znode except the root (path %s, ancestors %j)',
  (path, expected) => {
    expect(listParentPaths(path)).toEqual(expected);
  },
);
