import { describe, expect, it } from 'vitest';
import type { Variables } from '../../../../src/util/input.ts';
import { listFindings, resolveWith } from './resolve-config.ts';

describe('validating the settings', () => {
  it.each<[Variables, string]>([
    [{ ZK_SYNC_LIMIT: '2000' }, 'warning ZK-TIMING-001 ZK_SYNC_LIMIT'],
    [{ ZK_TICK_TIME: '100' }, 'warning ZK-TIMING-003 ZK_TICK_TIME'],
    [{ ZK_MIN_SESSION_TIMEOUT: '999' }, 'warning ZK-TIMING-007 ZK_MIN_SESSION_TIMEOUT'],
    [{ ZK_REPLICAS: '2' }, 'warning ZK-ENSEMBLE-001 ZK_REPLICAS'],
    [{ ZK_REPLICAS: '9' }, 'warning ZK-ENSEMBLE-001 ZK_REPLICAS'],
    [{ ZK_PURGE_INTERVAL: '0' }, 'warning ZK-PURGE-001 ZK_PURGE_INTERVAL'],
    [{ ZK_MAX_CLIENT_CNXNS: '2' }, 'warning ZK-CLIENT-002 ZK_MAX_CLIENT_CNXNS'],
    [{ ZK_CLIENT_PORT: '2888' }, 'error ZK-SETTING-012 ZK_SERVER_PORT'],
    [{ ZK_HEALTH_PORT: '2181' }, 'error ZK-SETTING-012 ZK_HEALTH_PORT'],
    [{ ZK_MAX_SESSION_TIMEOUT: '9999' }, 'warning ZK-TIMING-007 ZK_MAX_SESSION_TIMEOUT'],
    [{ ZK_MAX_SESSION_TIMEOUT: '600001' }, 'warning ZK-TIMING-007 ZK_MAX_SESSION_TIMEOUT'],
    [{ ZK_MIN_SESSION_TIMEOUT: '30001' }, 'warning ZK-TIMING-007 ZK_MIN_SESSION_TIMEOUT'],
    [{ ZK_MAX_CLIENT_CNXNS: '0' }, 'warning ZK-CLIENT-002 ZK_MAX_CLIENT_CNXNS'],
    [{ ZK_4LW_WHITELIST: 'envi,*' }, 'warning ZK-CLIENT-003 ZK_4LW_WHITELIST'],
    [
      { ZK_REPLICAS: '', ZK_ENSEMBLE: 'zk-0;zk-1;127.0.0.1', ZK_MYID: '1' },
      'error ZK-ENSEMBLE-004 ZK_ENSEMBLE',
    ],
    [{ ZK_HEAP_SIZE: '1700m' }, 'error ZK-MEMORY-001 ZK_HEAP_SIZE'],
    [{ JVMFLAGS: '-Xmx4g' }, 'error ZK-MEMORY-001 JVMFLAGS'],
    [{ SERVER_JVMFLAGS: '-XX:MaxHeapSize=4G' }, 'error ZK-MEMORY-001 SERVER_JVMFLAGS'],
    [{ JVMFLAGS: '-Dzookeeper.forceSync=no' }, 'warning ZK-CONFIG-003 JVMFLAGS'],
    [{ ZK_SECURE_CLIENT_PORT: '2281' }, 'error ZK-SETTING-006 ZK_SECURE_CLIENT_PORT'],
    [{ ZK_TLS_KEY_PASSWORD: 'hunter2' }, 'error ZK-SETTING-006 ZK_TLS_KEY_PASSWORD'],
    [{ SERVER_JVMFLAGS: '-Dcom.sun.management.jmxremote.port=2181' }, 'error ZK-SETTING-012 JMXPORT'],
    // An invalid ZK_ENSEMBLE must cause only one error, without a second error that the server list is missing.
    [{ ZK_REPLICAS: '', ZK_ENSEMBLE: 'a..b;c' }, 'error ZK-SETTING-001 ZK_ENSEMBLE'],
  ])(
    'a risky setting causes a warning, and an invalid setting causes an error (variables %j, expected %s)',
    async (variables, expected) => {
      expect(await listFindings(variables)).toEqual([expected]);
    },
  );

  it.each<Variables>([
    { ZK_TICK_TIME: '5000000', ZK_INIT_LIMIT: '500' },
    { ZK_TICK_TIME: '2148', ZK_INIT_LIMIT: '1000000' },
    { ZK_TICK_TIME: '2148', ZK_SYNC_LIMIT: '1000000' },
    { ZK_TICK_TIME: '107374183' },
  ])('a timeout that would overflow a Java int is rejected (variables: %j)', async (variables) => {
    const errors = (await listFindings(variables)).filter((line) => line.startsWith('error'));
    expect(errors).toEqual([`error ZK-SETTING-001 ${Object.keys(variables).at(-1)}`]);
  });

  it.each<Variables>([
    {},
    { ZK_DATA_DIR: '/dät' },
    { ZK_DATA_DIR: '/da ta=:#\\x' },
    { ZK_REPLICAS: '', ZK_ENSEMBLE: '127.0.0.1:1:2;127.0.0.1:3:4;localhost:5:6', ZK_MYID: '1' },
    { ZK_REPLICAS: '', ZK_ENSEMBLE: '0.0.0.0;zk-1;zk-2', ZK_MYID: '1' },
    { ZK_MAX_SESSION_TIMEOUT: '600000', ZK_MIN_SESSION_TIMEOUT: '30000' },
    { ZK_HEAP_SIZE: '1600m' },
    { ZK_SECURE_CLIENT_PORT: '2281', ZK_CLIENT_TLS: 'plain' },
    { JVMFLAGS: '-Xms512m -Xmx512m' },
    { ZK_EXTRA_CONFIG: 'forceSync=yes', JVMFLAGS: '-Dzookeeper.forceSync=yes' },
  ])('valid settings cause no error or warning (variables: %j)', async (variables) => {
    expect(await listFindings(variables)).toEqual([]);
  });

  it('a purge interval of less than an hour is not mistaken for no purging', async () => {
    expect(await listFindings({ ZK_STRICT: 'true', ZK_PURGE_INTERVAL: '30m' })).toEqual([]);
  });

  it('ZK_STRICT=true turns warnings about the settings into errors', async () => {
    expect(await listFindings({ ZK_STRICT: 'true', ZK_PURGE_INTERVAL: '0', ZK_TYPO: '1' })).toEqual([
      'error ZK-SETTING-004 ZK_TYPO',
      'error ZK-PURGE-001 ZK_PURGE_INTERVAL',
    ]);
  });
});

describe('checking the heap size against the available memory', () => {
  it.each<[memoryMiB: number, ZK_HEAP_SIZE: string | undefined, expected: string[]]>([
    [512, undefined, []],
    [256, undefined, []],
    [214, undefined, []],
    [190, undefined, ['warning ZK-MEMORY-002 ZK_HEAP_SIZE']],
    [512, '384m', ['warning ZK-MEMORY-002 ZK_HEAP_SIZE']],
    [512, '362m', []],
    [512, '410m', ['error ZK-MEMORY-001 ZK_HEAP_SIZE']],
  ])(
    'the heap size causes a warning or error only if it leaves too little non-heap memory (limit %i MiB, ZK_HEAP_SIZE=%s, expected %j)',
    async (memoryMiB, ZK_HEAP_SIZE, expected) => {
      expect(await listFindings({ ZK_HEAP_SIZE }, { memoryMiB })).toEqual(expected);
    },
  );

  it.each([
    [512, 'lower the heap to 363m', '561Mi'],
    [1, '', '561Mi'],
  ])(
    'if the heap does not fit in the memory limit, the message suggests a higher limit in Kubernetes units (limit: %i MiB)',
    async (memoryMiB, heap, limit) => {
      const { findings } = await resolveWith({ ZK_HEAP_SIZE: '410m' }, { memoryMiB });
      for (const expectedText of [heap, limit]) expect(findings[0]?.remedy).toContain(expectedText);
    },
  );

  const MIB = 2 ** 20;

  it.each<[highMiB: number, heap: string, expected: string[]]>([
    [486, '256m', []],
    // The JVM needs 399 MiB here: 256 MiB of heap plus 143 MiB of non-heap memory.
    [399, '256m', []],
    [398, '256m', ['warning ZK-MEMORY-007 memory.high']],
    // If the heap does not fit in the hard memory limit either, the error about that limit replaces the warning.
    [300, '410m', ['error ZK-MEMORY-001 ZK_HEAP_SIZE']],
  ])(
    'a JVM that fits in the memory limit but exceeds the cgroup’s memory.high threshold causes a warning (memory.high %i MiB, heap %s, expected %j)',
    async (highMiB, ZK_HEAP_SIZE, expected) => {
      const memory = { memoryBytes: 512 * MIB, memorySource: 'limit', highBytes: highMiB * MIB } as const;
      expect(await listFindings({ ZK_HEAP_SIZE }, {}, { memory })).toEqual(expected);
    },
  );

  it.each<[heap: string, expected: string[]]>([
    ['2G', []],
    // An 8 GiB heap exceeds the 4 GiB of memory that the fake machine has.
    ['8G', ['error ZK-MEMORY-001 ZK_HEAP_SIZE']],
  ])(
    'without a memory limit, the heap is checked against the total memory of the machine (heap %s, expected %j)',
    async (ZK_HEAP_SIZE, expected) => {
      const memory = { memoryBytes: 4_096 * MIB, memorySource: 'machine' } as const;
      expect(await listFindings({ ZK_HEAP_SIZE }, {}, { memory })).toEqual(expected);
    },
  );
});

describe('the AdminServer', () => {
  const jars = ['jetty9-server-9.4.57.jar', 'servlet-api-4.0.1.jar'];
  const loopback = 'admin.serverAddress=127.0.0.1';

  it.each<[Variables, readonly string[], string[]]>([
    [{}, jars, ['warning ZK-CLIENT-004 ZK_ADMIN_PORT']],
    [{ ZK_EXTRA_CONFIG: loopback }, jars, []],
    [{ JVMFLAGS: `-Dzookeeper.${loopback}` }, jars, []],
  ])(
    'an enabled AdminServer causes a warning unless it listens only on loopback (variables: %j)',
    async (variables, installed, expected) => {
      expect(await listFindings({ ZK_ADMIN_PORT: '8080', ...variables }, { jars: installed })).toEqual(
        expected,
      );
    },
  );
});

describe('the warning about ZooKeeper versions that lose writes', () => {
  const isReported = async (release: string, variables: Variables = {}) =>
    (await resolveWith(variables, { release })).findings.some(({ code }) => code === 'ZK-DISTRIBUTION-007');

  it.each(['3.5.10', '3.7.2', '3.8.3', '3.8.6', '3.9.1', '3.9.3'])(
    'an ensemble gets a warning if its ZooKeeper version has a known bug that loses writes (version: %s)',
    async (release) => {
      expect(await isReported(release)).toBe(true);
    },
  );

  it.each(['3.4.13', '3.5.9', '3.6.2', '3.9.4', '3.9.6', '3.10.0'])(
    'an ensemble gets no warning about lost writes if its ZooKeeper version is not affected (version: %s)',
    async (release) => {
      expect(await isReported(release)).toBe(false);
    },
  );

  it('a standalone server gets no warning about lost writes, even on an affected version', async () => {
    expect(await isReported('3.9.3', { ZK_REPLICAS: '1' })).toBe(false);
  });
});
