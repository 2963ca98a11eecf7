import { describe, expect, it } from 'vitest';
import { buildZooCfgEntries } from '../../../../src/config/render/zoo-cfg-entries.ts';
import { readSettings } from '../../../../src/config/settings/read.ts';
import type { Variables } from '../../../../src/util/input.ts';
import { parseZooKeeperVersion, type ZooKeeperVersion } from '../../../../src/zookeeper/version.ts';

const GIB = 1_024 ** 3;

/** Returns the zoo.cfg entries that the variables produce. Omits basic entries such as clientPort and dataDir. */
function renderEntries(variables: Variables, { release = '3.9.6', logVolumeBytes = 0 } = {}) {
  const { settings } = readSettings({ variables, files: new Map() });
  const distribution = {
    version: parseZooKeeperVersion(release) as ZooKeeperVersion,
    home: '',
    jars: [],
    assumed: false,
  };
  const lines = buildZooCfgEntries({
    settings,
    distribution: { ...distribution, logging: 'logback' },
    logVolumeBytes,
    flags: settings.jvmFlags,
  });
  const commonVariables = [
    'ZK_CLIENT_PORT',
    'ZK_MAX_CLIENT_CNXNS',
    'ZK_4LW_WHITELIST',
    'ZK_ADMIN_PORT',
    'ZK_DATA_DIR',
  ];
  return Object.fromEntries(
    lines
      .filter(
        ({ key, variable }) =>
          !commonVariables.includes(variable) && !/Limit$|Time|^autopurge|^dataLogDir/.test(key),
      )
      .map(({ key, value }) => [key, value]),
  );
}

it.each([
  ['24', '24', '24'],
  ['0', '0', '0'],
  ['2D', '48', '48'],
  ['30m', '1', '30m'],
  ['3601s', '2', '3601s'],
  ['720', '720', '596'],
])('the purge interval %s is %s for ZooKeeper 3.9, and %s for 3.10', (text, ...expected) => {
  const { settings } = readSettings({ variables: { ZK_PURGE_INTERVAL: text }, files: new Map() });
  const render = (release: string) => {
    const version = parseZooKeeperVersion(release) as ZooKeeperVersion;
    const distribution = { version, home: '', jars: [], assumed: false, logging: 'logback' } as const;
    return buildZooCfgEntries({ settings, distribution }).find(({ key }) => key === 'autopurge.purgeInterval')
      ?.value;
  };
  expect(['3.9.7', '3.10.0'].map(render)).toEqual(expected);
});

describe('the TLS entries of zoo.cfg', () => {
  it('zoo.cfg has no TLS entries if no certificate directory is set, or if clients and members both use plaintext', () => {
    expect(renderEntries({})).toEqual({});
    expect(renderEntries({ ZK_TLS_DIR: '/tls', ZK_CLIENT_TLS: 'plain', ZK_QUORUM_TLS: 'plain' })).toEqual({});
  });

  it.each([
    ['accept', { portUnification: 'true' }],
    ['both', { sslQuorum: 'true', portUnification: 'true' }],
    ['tls', { sslQuorum: 'true' }],
  ])(
    'ZK_QUORUM_TLS determines the sslQuorum and portUnification entries (ZK_QUORUM_TLS=%s)',
    (step, expected) => {
      const lines = renderEntries({ ZK_QUORUM_TLS_DIR: '/tls', ZK_QUORUM_TLS: step });
      const stepEntries = Object.entries(lines).filter(([key]) =>
        ['sslQuorum', 'portUnification'].includes(key),
      );
      expect(Object.fromEntries(stepEntries)).toEqual(expected);
    },
  );

  it.each([
    [{ ZK_QUORUM_TLS_DIR: '/tls' }, 'true', 'true'],
    [{ ZK_EXTRA_CONFIG: 'sslQuorum=TRUE' }, 'true', 'true'],
    [{ ZK_EXTRA_CONFIG: 'portUnification=true' }, 'true', 'true'],
    [{ ZK_EXTRA_CONFIG: 'sslQuorum=true\nleader.closeSocketAsync=false' }, 'false', 'true'],
    [
      { ZK_QUORUM_TLS_DIR: '/tls', JVMFLAGS: '-Dzookeeper.learner.closeSocketAsync=false' },
      'true',
      undefined,
    ],
    [{ ZK_EXTRA_CONFIG: 'sslQuorum=false' }, undefined, undefined],
    [{ ZK_TLS_DIR: '/tls', ZK_QUORUM_TLS: 'plain' }, undefined, undefined],
  ])('quorum sockets that use TLS are closed asynchronously (variables: %j)', (variables, ...expected) => {
    const entries = renderEntries(variables);
    expect([entries['leader.closeSocketAsync'], entries['learner.closeSocketAsync']]).toEqual(expected);
  });

  it.each([
    ['3.8.0', undefined, undefined],
    ['3.8.6', undefined, undefined],
    ['3.9.3', undefined, undefined],
    ['3.9.4', 'false', undefined],
    ['3.9.6', 'false', 'false'],
  ])(
    'quorum hostname verification is configured so that certificates need only DNS names, not IP addresses (ZooKeeper %s)',
    (release, verification, reverseLookup) => {
      const entries = renderEntries({ ZK_TLS_DIR: '/tls' }, { release });
      expect(entries['ssl.quorum.clientHostnameVerification']).toBe(verification);
      // Older ZooKeeper versions always verify the host name of a connecting peer. They need the reverse DNS lookup
      // to match its IP address to the certificate, so the lookup must stay enabled there.
      expect(entries['ssl.quorum.allowReverseDnsLookup']).toBe(reverseLookup);
    },
  );

  it.each([
    [{}, { clientPortAddress: '127.0.0.1' }],
    [
      { ZK_CLIENT_ADDRESS: '10.0.0.7' },
      { clientPortAddress: '127.0.0.1', secureClientPortAddress: '10.0.0.7' },
    ],
    [{ ZK_CLIENT_TLS: 'both' }, {}],
  ])(
    'the plaintext client port is bound to loopback only when clients are required to use TLS (variables: %j)',
    (variables, expected) => {
      const lines = renderEntries({ ZK_TLS_DIR: '/tls', ...variables });
      const addresses = Object.entries(lines).filter(([key]) => /PortAddress$/.test(key));
      expect(Object.fromEntries(addresses)).toEqual(expected);
    },
  );
});

describe('the transaction log size limit', () => {
  it('snapSizeLimitInKb is set to a tenth of the transaction log volume if that is less than ZooKeeper’s default', () => {
    expect(renderEntries({}, { logVolumeBytes: 10 * GIB })).toEqual({
      snapSizeLimitInKb: String(1_024 ** 2),
    });
  });

  function expectEntriesOnSmallVolume(variables: Variables, expected: Record<string, string>) {
    expect(renderEntries(variables, { logVolumeBytes: GIB / 2 })).toEqual(expected);
  }

  it('on a small transaction log volume, both snapSizeLimitInKb and preAllocSize are set below ZooKeeper’s defaults', () =>
    expectEntriesOnSmallVolume({}, { snapSizeLimitInKb: '52428', preAllocSize: '17476' }));

  it('if ZK_EXTRA_CONFIG sets preAllocSize, the generated snapSizeLimitInKb is larger than that value, even on a small volume', () =>
    expectEntriesOnSmallVolume(
      { ZK_EXTRA_CONFIG: 'preAllocSize=65536' },
      { snapSizeLimitInKb: '196608', preAllocSize: '65536' },
    ));

  it('if a JVM flag sets preAllocSize, the generated snapSizeLimitInKb is larger than that value, even on a small volume', () =>
    expectEntriesOnSmallVolume(
      { JVMFLAGS: '-Dzookeeper.preAllocSize=131072' },
      { snapSizeLimitInKb: '393216' },
    ));

  it('if a JVM flag sets preAllocSize to an unparsable value, snapSizeLimitInKb is computed from ZooKeeper’s default preAllocSize', () =>
    expectEntriesOnSmallVolume({ JVMFLAGS: '-Dzookeeper.preAllocSize=1m' }, { snapSizeLimitInKb: '196608' }));

  it('a very large preAllocSize does not raise snapSizeLimitInKb above ZooKeeper’s default', () =>
    expectEntriesOnSmallVolume({ JVMFLAGS: '-Dzookeeper.preAllocSize=2000000' }, {}));

  it('snapSizeLimitInKb is not set automatically for a large volume, an unknown volume size, ZooKeeper 3.5 or a user-defined snapshot threshold', () => {
    expect(renderEntries({}, { logVolumeBytes: 100 * GIB })).toEqual({});
    expect(renderEntries({})).toEqual({});
    expect(renderEntries({}, { logVolumeBytes: GIB, release: '3.5.9' })).toEqual({});
    for (const [key, value] of [
      ['snapSizeLimitInKb', '7'],
      ['snapCount', '5000'],
    ])
      expect(renderEntries({ ZK_EXTRA_CONFIG: `${key}=${value}` }, { logVolumeBytes: 10 * GIB })).toEqual({
        [key as string]: value,
      });
  });
});

it.each([
  ['', true],
  ['admin.snapshot.enabled=false', true],
  ['admin.snapshot.enabled=true', false],
  ['admin.restore.enabled=true', false],
])('whether snapshots without digests omit the last zxid with %j', (extra, expected) => {
  const variables = { ZK_EXTRA_CONFIG: `digest.enabled=false\n${extra}` };
  const { settings } = readSettings({ variables, files: new Map() });
  const keys = buildZooCfgEntries({ settings }).map(({ key }) => key);
  expect(keys.includes('serializeLastProcessedZxid.enabled')).toBe(expected);
});
