import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { type ConfigResolution, resolveConfig } from '../../../../src/config/resolve.ts';
import { findVariableForZooCfgKey, settingEntries } from '../../../../src/config/settings/table.ts';
import type { Finding } from '../../../../src/findings/finding.ts';
import { createFakeMachine } from '../../../support/fake-machine.ts';
import { arbitraryEnvironment } from './environments.ts';
import { bitnamiRules, confluentRules, dockerLibraryRules } from './image-models.ts';
import { parseRenderedZooCfg } from './zoo-cfg.ts';

const images = [
  { image: 'bitnami', rules: bitnamiRules, data: ['/bitnami/zookeeper/data'] },
  { image: 'docker-library', rules: dockerLibraryRules, data: ['/data', '/datalog'] },
  { image: 'confluent', rules: confluentRules, data: [] },
] as const;

/** ZooKeeper's own defaults. Writing one of these values is equivalent to omitting the key. */
const ZOOKEEPER_DEFAULTS: Readonly<Record<string, string>> = {
  preAllocSize: '65536',
  snapCount: '100000',
  maxCnxns: '0',
  reconfigEnabled: 'false',
  quorumListenOnAllIPs: 'false',
  standaloneEnabled: 'true',
};

/** Defaults of the other images that are deliberately not reproduced: zk-entrypoint's own defaults apply instead. */
const IMAGE_DEFAULTS: Readonly<Record<string, string>> = {
  'admin.enableServer': 'true',
  'autopurge.purgeInterval': '0',
  initLimit: '5',
  syncLimit: '2',
  maxSessionTimeout: '40000',
};

function resolveFor(variables: Readonly<Record<string, string>>, data: readonly string[]) {
  const machine = createFakeMachine({ variables, hostName: 'zk-0', release: '3.9.6', memoryMiB: 4_096 });
  const findData = (directory: string) => (data.includes(directory) ? 'data' : 'absent');
  return resolveConfig(
    { ...machine, otherImageDirectoryInspector: { findData } },
    { versionAssumption: { kind: 'nothing' } },
  );
}

const isServerKey = (key: string) => key.startsWith('server.');

/**
 * Compares the zoo.cfg of zk-entrypoint with the zoo.cfg that a third-party image would generate (`expected`).
 * Returns the differences that no message tells the user about.
 */
function findUnreportedDifferences(
  expected: ReadonlyMap<string, string>,
  prepared: ConfigResolution,
): string[] {
  const actual = parseRenderedZooCfg(prepared);
  // `expected` has no clientPort if the third-party image leaves the plaintext port closed. If zk-entrypoint opens
  // that port, count it as a difference too.
  const closed =
    actual.has('clientPort') && !expected.has('clientPort') ? [['clientPort', 'closed'] as const] : [];
  // With fewer than two `server.N` lines, ZooKeeper runs standalone, so differences in those lines do not matter.
  const areBothStandalone = [expected, actual].every(
    (keys) => [...keys.keys()].filter(isServerKey).length < 2,
  );
  return [...expected, ...closed]
    .filter(([key]) => !(areBothStandalone && isServerKey(key)))
    .filter(([key, value]) => !isEquivalent(key, value, actual))
    .filter(([key, value]) => IMAGE_DEFAULTS[key] !== value || !isOurDefault(key, prepared))
    .filter(([key]) => !prepared.findings.some((finding) => mentionsKey(finding, key)))
    .map(([key, value]) => `${key}: expected ${value}, rendered ${actual.get(key)}`);
}

function isOurDefault(key: string, { origins }: ConfigResolution): boolean {
  const [setting] =
    settingEntries.find(([, { variable }]) => variable === findVariableForZooCfgKey(key)) ?? [];
  return setting !== undefined && origins.get(setting)?.kind === 'default';
}

function isEquivalent(key: string, expected: string, all: ReadonlyMap<string, string>): boolean {
  // zoo.cfg may omit the metricsProvider keys, because zk-entrypoint itself serves the metrics on the configured port.
  if (key.startsWith('metricsProvider.')) return true;
  const actual = all.get(key) ?? ZOOKEEPER_DEFAULTS[key];
  if (key === '4lw.commands.whitelist') {
    const split = (text = '') => text.split(/[\s,]+/);
    return actual === '*' || split(expected).every((command) => split(actual).includes(command));
  }
  // The address and port of the AdminServer do not matter while it is disabled.
  if (key.startsWith('admin.server') && all.get('admin.enableServer') === 'false') return true;
  return actual === expected;
}

function mentionsKey({ subject, problem }: Finding, key: string): boolean {
  const names = [key, findVariableForZooCfgKey(key) ?? key, key.startsWith('admin.') ? 'ZK_ADMIN_PORT' : key];
  return names.some((name) => `${subject} ${problem}`.includes(name));
}

describe.each(images)('compatibility with the $image ZooKeeper image', ({ image, rules, data }) => {
  it('given the same random variables, zk-entrypoint generates the same zoo.cfg as that image, or reports each difference', async () => {
    await fc.assert(
      fc.property(arbitraryEnvironment(image), async (environment) => {
        const prepared = await resolveFor(environment, data);
        expect(prepared.unvalidatedConfig).toBeDefined();
        expect(findUnreportedDifferences(rules(environment), prepared)).toEqual([]);
      }),
      { numRuns: 500 },
    );
  });
});

it('negative control: the helper that compares two zoo.cfg files detects a missing key and a changed value', async () => {
  const prepared = await resolveFor({ ZOO_MY_ID: '1', ZOO_TICK_TIME: '2500' }, ['/data']);
  const expected = new Map([
    ['clientPort', '2181'],
    ['snapSizeLimitInKb', '7'],
    ['tickTime', '2600'],
  ]);
  expect(findUnreportedDifferences(expected, prepared)).toHaveLength(2);
});
