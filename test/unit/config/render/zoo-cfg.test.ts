import { parse } from 'dot-properties';
import { describe, expect, it } from 'vitest';
import { resolveConfig } from '../../../../src/config/resolve.ts';
import { describeSettingUsage } from '../../../../src/config/settings/setting.ts';
import {
  findVariableForZooCfgKey,
  settingDefinitions,
  settingEntries,
} from '../../../../src/config/settings/table.ts';
import { getKeyFirstVersions } from '../../../../src/zookeeper/config-keys.ts';
import { createFakeMachine } from '../../../support/fake-machine.ts';

const generatedKeys = settingEntries.flatMap(([name, { zooCfg = {} }]) =>
  Object.keys(zooCfg).map((key) => ({ name, key, owner: settingDefinitions[name].variable })),
);

async function renderZooCfg(variables: Record<string, string>): Promise<Readonly<Record<string, string>>> {
  const machine = createFakeMachine({
    variables: { ZK_REPLICAS: '3', ...variables },
    release: '3.9.6',
    logging: 'logback',
    memoryMiB: 8_192,
    files: { '/flags': '-Dzookeeper.leaderConnectDelayDuringRetryMs=700' },
  });
  const { config } = await resolveConfig(machine, { versionAssumption: { kind: 'nothing' } });
  const file = config?.plan.files.find(({ path }) => path.endsWith('/zoo.cfg'));
  return parse(file?.content ?? '') as Readonly<Record<string, string>>;
}

describe('mapping ZK_* variables to zoo.cfg keys', () => {
  it.each(generatedKeys)('the variable $owner sets the zoo.cfg key $key', async ({ key, owner }) => {
    expect(getKeyFirstVersions(key)).toBeDefined();
    expect(findVariableForZooCfgKey(key)).toBe(owner);
    const entries = await renderZooCfg({
      ZK_CLIENT_ADDRESS: '0.0.0.0',
      ZK_QUORUM_LISTEN_ON_ALL_IPS: 'true',
      ZK_ADMIN_PORT: '8080',
      ZK_ENSEMBLE: 'zk-0.d,zk-1.d,zk-2.d:2888:3888:observer',
      ZK_REPLICAS: '',
      POD_NAME: 'zk-2',
      ZK_DOMAIN: 'd',
    });
    expect(Object.keys(entries)).toContain(key);
  });

  it('optional keys such as peerType and admin.serverPort are left out of zoo.cfg with the default settings', async () => {
    const entries = await renderZooCfg({});
    expect(entries).toMatchObject({ clientPort: '2181', 'admin.enableServer': 'false' });
    for (const key of ['clientPortAddress', 'quorumListenOnAllIPs', 'peerType', 'admin.serverPort'])
      expect(entries).not.toHaveProperty([key]);
  });

  it.each([
    [settingDefinitions.dataDir, 'zoo.cfg dataDir, myid'],
    [settingDefinitions.adminPort, 'zoo.cfg admin.enableServer, admin.serverPort'],
    [settingDefinitions.heap, '-Xmx and -Xms, java.env JVMFLAGS'],
  ])(
    'the documentation of a setting lists the zoo.cfg keys, files and JVM flags that the setting controls (case %#)',
    (row, expected) => {
      expect(describeSettingUsage(row as never)).toBe(expected);
    },
  );
});

describe('the delay between attempts to connect to the leader (leaderConnectDelayDuringRetryMs)', () => {
  const KEY = 'leaderConnectDelayDuringRetryMs';
  // If the user sets the delay with a JVM flag, zoo.cfg must omit the key. Otherwise, the default in zoo.cfg
  // would override the flag.
  async function expectRenderedValue(variables: Record<string, string>, value: string | undefined) {
    expect((await renderZooCfg(variables))[KEY]).toBe(value);
  }

  it('zoo.cfg sets the delay to 250 ms by default for a member of an ensemble', () =>
    expectRenderedValue({}, '250'));

  it('zoo.cfg sets the delay to 250 ms for a one-member ensemble with dynamic membership', () =>
    expectRenderedValue({ ZK_REPLICAS: '1', ZK_MEMBERSHIP: 'dynamic' }, '250'));

  it('zoo.cfg does not set the delay for a standalone server', () =>
    expectRenderedValue({ ZK_REPLICAS: '1' }, undefined));

  it('a delay in ZK_EXTRA_CONFIG replaces the default in zoo.cfg', () =>
    expectRenderedValue({ ZK_EXTRA_CONFIG: `${KEY}=700` }, '700'));

  it('zoo.cfg does not set the delay if JVMFLAGS already sets it', () =>
    expectRenderedValue({ JVMFLAGS: `-Dzookeeper.${KEY}=700` }, undefined));

  it('zoo.cfg does not set the delay if JAVA_TOOL_OPTIONS already sets it', () =>
    expectRenderedValue({ JAVA_TOOL_OPTIONS: `-Dzookeeper.${KEY}=700` }, undefined));

  it('zoo.cfg does not set the delay if a JVM argument file already sets it', () =>
    expectRenderedValue({ JVMFLAGS: '@/flags' }, undefined));

  it('zoo.cfg does not set the delay if SERVER_JVMFLAGS already sets it', () =>
    expectRenderedValue({ SERVER_JVMFLAGS: `-Xss1m -Dzookeeper.${KEY}=700` }, undefined));
});

describe('commitLogCount', () => {
  // commitLogCount limits the number of cached transactions, not their size. Raising it could therefore exhaust
  // a heap that is large enough for ZooKeeper's default.
  it.each(['512m', '1g', '16g'])(
    'commitLogCount stays at ZooKeeper’s default regardless of the heap size (heap: %s)',
    async (heap) => {
      expect(await renderZooCfg({ ZK_HEAP_SIZE: heap })).not.toHaveProperty('commitLogCount');
    },
  );
});
