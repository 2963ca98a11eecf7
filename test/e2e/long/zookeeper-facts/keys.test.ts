import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import {
  extractClassStrings,
  extractConfigKeys,
  readRecordedKeys,
} from '../../../../scripts/zookeeper-keys.ts';
import { ZOOKEEPER_EXIT_CODE_NAMES } from '../../../../src/zookeeper/exit-codes.ts';
import { MNTR_METRIC_NAMES } from '../../../../src/zookeeper/four-letter/mntr-names.ts';
import { FOUR_LETTER_WORDS } from '../../../../src/zookeeper/four-letter/query-result.ts';
import { formatZooKeeperVersion, NEWEST_TESTED_VERSION } from '../../../../src/zookeeper/version.ts';
import { getTestZooKeeperHome } from '../../../support/real-members.ts';

const home = getTestZooKeeperHome();
const version = readdirSync(join(home, 'lib')).flatMap(
  (name) => /^zookeeper-(\d+\.\d+\.\d+)/.exec(name)?.[1] ?? [],
)[0] as string;

// The repository has a recorded list of the zoo.cfg keys in each ZooKeeper version. Unit tests rely on that list, so
// this test checks it against the real jar.
it('the zoo.cfg keys in the ZooKeeper jar match the list that this repository has recorded for that version', () => {
  const recorded = [...readRecordedKeys()].filter(([, releases]) => releases.includes(version));
  expect(extractConfigKeys(home)).toEqual(recorded.map(([name]) => name));
});

it('zk-entrypoint uses the same names for exit codes as the ExitCode enum in the ZooKeeper jar', () => {
  const names = extractClassStrings(home, /^org\/apache\/zookeeper\/server\/ExitCode$/);
  // ZooKeeper 3.4 has no ExitCode enum, so no names are expected there.
  expect(names).toEqual(version.startsWith('3.4.') ? [] : Object.values(ZOOKEEPER_EXIT_CODE_NAMES));
});

it('the list of four-letter commands in zk-entrypoint matches the commands in the ZooKeeper jar', () => {
  const strings = extractClassStrings(
    home,
    /^org\/apache\/zookeeper\/server\/(ServerCnxn|command\/FourLetterCommands)$/,
  );
  const words = strings.filter((text) => /^[a-z]{4}$/.test(text) && text !== 'true');
  expect(words).not.toEqual([]);
  expect(FOUR_LETTER_WORDS).toEqual(expect.arrayContaining(words));
  // ZooKeeper has never removed a four-letter command, so the newest version must support every command that
  // zk-entrypoint lists.
  if (version === formatZooKeeperVersion(NEWEST_TESTED_VERSION))
    expect(words).toEqual(expect.arrayContaining([...FOUR_LETTER_WORDS]));
});

/** The keys in the output of the `mntr` command that only ZooKeeper 3.4 reports. */
const KEYS_ONLY_IN_3_4 = ['followers', 'fsync_threshold_exceed_count'];

it('every `mntr` metric name that zk-entrypoint uses exists in the newest ZooKeeper jar, except for names that are specific to ZooKeeper 3.4', () => {
  const strings = new Set(extractClassStrings(home, /^org\/apache\/zookeeper\/server\//));
  // ZooKeeper builds the per-namespace keys at runtime, and the extension adds its own, so they are not in the jar.
  const literalKeys = [...MNTR_METRIC_NAMES.keys()].filter(
    (key) =>
      !key.endsWith('_per_namespace') &&
      ![
        'clients_slowed_ms',
        'lease_lapse_ms',
        'slow_clients_disconnected',
        'tls_handshake_rejected',
      ].includes(key),
  );
  const missing = literalKeys.filter((key) => !strings.has(key) && !strings.has(`zk_${key}`));
  if (version === formatZooKeeperVersion(NEWEST_TESTED_VERSION))
    expect(missing.toSorted()).toEqual(KEYS_ONLY_IN_3_4);
  if (version.startsWith('3.4.')) for (const key of KEYS_ONLY_IN_3_4) expect(missing).not.toContain(key);
});
