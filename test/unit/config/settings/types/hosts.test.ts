import { describe, expect, it } from 'vitest';
import type { ValueType } from '../../../../../src/config/settings/setting.ts';
import { bindAddress, dnsName } from '../../../../../src/config/settings/types/hosts.ts';
import { ensembleList } from '../../../../../src/config/settings/types/server-list.ts';

const TOO_LONG_LABEL = 'a'.repeat(64);
const TOO_LONG_NAME = `${`${'a'.repeat(49)}.`.repeat(5)}${'a'.repeat(4)}`;
const INVALID_HOSTS = [
  '2181',
  '0',
  '0x7f',
  '1.2.3',
  '0x7f.1',
  '256.1.1.1',
  '010.0.0.1',
  '1.2.3.4.5',
  'zk-0..zk',
  '.zk',
  '-zk',
  'zk-',
  'zk\u00e4',
  '*.zk',
  'zk/0',
  TOO_LONG_LABEL,
  `zk.${TOO_LONG_LABEL}.svc`,
  TOO_LONG_NAME,
];

interface Cases {
  readonly name: string;
  readonly type: ValueType<unknown>;
  readonly invalid: readonly string[];
  readonly valid: readonly string[];
  /** Maps valid inputs that the parser normalizes to their expected normalized form. */
  readonly normalized: Readonly<Record<string, string>>;
}

describe.each<Cases>([
  {
    name: 'DNS name',
    type: dnsName,
    invalid: ['10.0.0.1', '::1', '[::1]', 'http://zk', 'zk:2181', 'zk,svc'],
    valid: ['zk.default.svc.cluster.local', 'under_score', 'xn--zk-wla', '0.pool'],
    normalized: { 'cluster.local.': 'cluster.local' },
  },
  {
    name: 'bind address',
    type: bindAddress,
    invalid: ['0.0.0.0:2181', '[::1]:2181', 'zk-0:2181', '[zk-0]', '[]', '::g', '*', ':2181', '127.0.0.1/8'],
    valid: ['127.0.0.1', '0.0.0.0', '::', 'fe80::1%eth0', 'localhost'],
    normalized: { '[::1]': '::1', 'zk-0.zk.svc.': 'zk-0.zk.svc' },
  },
  {
    name: 'server list',
    type: ensembleList,
    invalid: [
      'zk-1:2888:3888;2181',
      'server.x=zk-1:2888:3888',
      'zk-1:2888',
      'zk-1:0:3888',
      'zk-1:2888:65536',
      'zk-1:+2888:3888',
      'zk-1:2888:3888:leader',
      'fd00::1',
      '[10.0.0.1]:2888:3888',
      '[fd00::1',
      'zk-1:2888:3888|zk-1b:2888:3888',
    ],
    valid: ['zk-0;zk-1', '10.0.0.1:2888:3888:observer', '[fe80::1%eth0]:2888:3888'],
    normalized: { 'zk_0.zk.:2888:3888': 'zk_0.zk:2888:3888' },
  },
])('the $name parser', ({ type, invalid, valid, normalized }) => {
  /** Parses the text and formats the result as text again. Returns undefined if the parser rejects the text. */
  function roundTrip(text: string): string | undefined {
    const result = type.parse(text);
    return result.ok ? (type.format ?? String)(result.value) : undefined;
  }

  it('the parser rejects invalid host names and malformed values', () => {
    for (const text of [...INVALID_HOSTS, ...invalid])
      expect([text, roundTrip(text)]).toEqual([text, undefined]);
  });

  it('the parser accepts valid values and normalizes them, for example by removing a trailing dot', () => {
    for (const text of valid) expect(roundTrip(text)).toBe(text);
    for (const [text, expected] of Object.entries(normalized)) expect(roundTrip(text)).toBe(expected);
  });
});
