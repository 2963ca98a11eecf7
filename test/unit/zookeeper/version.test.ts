import { expect, it } from 'vitest';
import {
  canReadDataOf,
  parseZooKeeperVersion,
  type ZooKeeperVersion,
} from '../../../src/zookeeper/version.ts';

const parse = (text: string) => parseZooKeeperVersion(text) as ZooKeeperVersion;

it.each([
  ['3.10.0', '3.4.13', true],
  ['3.9.3', '3.9.7', true],
  ['3.9.7', '3.10.0', true],
  ['3.8.6', '3.9.7', false],
  ['3.8.6', '3.10.0', false],
  ['3.10.0', '3.11.0', false],
])('ZooKeeper %s is known to read the data of %s: %s', (reader, writer, expected) => {
  expect(canReadDataOf(parse(reader), parse(writer))).toBe(expected);
});
