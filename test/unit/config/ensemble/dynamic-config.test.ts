import { expect, it } from 'vitest';
import {
  type CommittedConfiguration,
  formatServerLines,
  isSameConfiguration,
  listConfigVoterIds,
  parseDynamicConfig,
} from '../../../../src/config/ensemble/dynamic-config.ts';

const TEXT = [
  'server.2=zk-1.zk:2888:3888:participant;0.0.0.0:2181',
  'server.1=[fd00::1]:2888:3888:observer;2181',
  'version=10000000a',
].join('\n');

function parse(text: string): CommittedConfiguration {
  const result = parseDynamicConfig(text);
  if (result.kind !== 'read') throw new Error(result.line);
  return result.configuration;
}

it('parsing and formatting a dynamic configuration keeps its version, sorts the servers by id and drops their client ports', () => {
  const configuration = parse(TEXT);
  expect(configuration).toMatchObject({ version: 0x10000000an, hasClientPorts: true });
  expect(listConfigVoterIds(configuration)).toEqual([2]);
  expect(formatServerLines(configuration)).toEqual([
    'server.1=[fd00::1]:2888:3888:observer',
    'server.2=zk-1.zk:2888:3888:participant',
  ]);
});

it.each([
  ['a group', `${TEXT}\ngroup.1=1:2`],
  ['a weight', `${TEXT}\nweight.1=2`],
  ['several addresses', 'server.1=a:1:2|b:1:2:participant;3\nversion=1'],
  ['a duplicate server id', `${TEXT}\nserver.1=x:1:2:participant;3`],
  ['a non-numeric version', 'server.1=a:1:2\nversion=zz'],
  ['no content', ''],
  ['no version', 'server.1=a:1:2'],
  ['a truncated server line', 'server.1=a:1\nversion=1'],
])('a malformed or unsupported dynamic configuration is rejected (case: %s)', (_, text) => {
  expect(parseDynamicConfig(text).kind).toBe('invalid');
});

it('two dynamic configurations are equal only if their versions and server lines match', () => {
  const others = [TEXT, TEXT.replace('zk-1', 'zk-9'), TEXT.replace('10000000a', '10000000b')];
  expect(others.map((other) => isSameConfiguration(parse(TEXT), parse(other)))).toEqual([true, false, false]);
});
