import { expect, it } from 'vitest';
import { formatStartMessage } from '../../../../../src/supervisor/jvm/launch.ts';
import type { Variables } from '../../../../../src/util/input.ts';
import { listFindings, resolveWith } from '../resolve-config.ts';

it.each<[Variables, heap: string, expected?: string]>([
  // Without ZK_HEAP_SIZE, a heap flag in any of the JVM option variables sets the heap size. The last -Xmx wins.
  // -XX:MaxRAMPercentage applies only if there is no -Xmx.
  [{ _JAVA_OPTIONS: '-XX:MaxHeapSize=512M' }, '512m'],
  [{ JAVA_TOOL_OPTIONS: '-Xmx512m' }, '512m'],
  [{ JDK_JAVA_OPTIONS: '-Xmx512m' }, '512m'],
  [{ SERVER_JVMFLAGS: '-Xmx512m' }, '512m'],
  [{ JVMFLAGS: '-Xmx512m' }, '512m'],
  [{ JVMFLAGS: '-Xmx512m -Xms512m' }, '512m'],
  [{ JVMFLAGS: '-mx512m' }, '512m'],
  [{ JVMFLAGS: '@/args' }, '384m'],
  [{ JVMFLAGS: '-XX:VMOptionsFile=/args' }, '384m'],
  [{ _JAVA_OPTIONS: '-XX:VMOptionsFile=/args' }, '384m'],
  [{ JVMFLAGS: '-Xmx512m', SERVER_JVMFLAGS: '-Xmx256m', JDK_JAVA_OPTIONS: '-XX:MaxRAMPercentage=5' }, '512m'],
  [{ JVMFLAGS: '-XX:MaxRAMPercentage=25.0' }, '512m'],
  [{ JAVA_TOOL_OPTIONS: '-XX:MaxRAMFraction=4' }, '512m'],
  [{ ZK_SERVER_HEAP: '700' }, '700m'],
  [{ ZK_SERVER_HEAP: '700', JVMFLAGS: '-Xmx512m' }, '512m'],
  [{ ZK_SERVER_HEAP: '700', JAVA_TOOL_OPTIONS: '-Xmx512m' }, '700m'],
  // ZK_HEAP_SIZE becomes an -Xmx flag. The user's own -Xmx overrides that flag only if Java reads it later, which
  // is true for JVMFLAGS and _JAVA_OPTIONS but not for JAVA_TOOL_OPTIONS.
  [{ ZK_HEAP_SIZE: '256m', ZK_SERVER_HEAP: '700' }, '256m'],
  [{ ZK_HEAP_SIZE: '256m', JVMFLAGS: '-Xmx256m' }, '256m'],
  [{ ZK_HEAP_SIZE: '256m', JVMFLAGS: '-XX:MaxRAMPercentage=70' }, '256m'],
  [{ ZK_HEAP_SIZE: '128m', _JAVA_OPTIONS: '-Xmx1g' }, '1G', 'warning ZK-JVM-004 _JAVA_OPTIONS'],
  [{ ZK_HEAP_SIZE: '256m', JVMFLAGS: '-Xmx512m' }, '512m', 'warning ZK-JVM-004 JVMFLAGS'],
  [{ ZK_HEAP_SIZE: '256m', JVMFLAGS: '@/args' }, '384m', 'warning ZK-JVM-004 JVMFLAGS'],
  [{ ZK_HEAP_SIZE: '256m', JAVA_TOOL_OPTIONS: '-Xmx1g' }, '256m', 'warning ZK-JVM-004 JAVA_TOOL_OPTIONS'],
])(
  'the heap size is taken from ZK_HEAP_SIZE or from a JVM flag, following Java’s order of precedence (variables %j, expected heap %s)',
  async (variables, heap, expected) => {
    const files = { '/args': '-Xmx384m -Xms384m' };
    expect(await listFindings(variables, { files })).toEqual(expected === undefined ? [] : [expected]);
    const { unvalidatedConfig } = await resolveWith(variables, { files });
    expect(unvalidatedConfig && formatStartMessage(unvalidatedConfig.input)).toContain(`heap ${heap},`);
    // The generated -Xms must equal the effective maximum heap size. The JVM would exit if -Xms were larger.
    expect(unvalidatedConfig?.plan.java.args).toContain(`-Xms${heap}`);
  },
);

const NETTY = 'serverCnxnFactory=org.apache.zookeeper.server.NettyServerCnxnFactory';

it.each<[string, Variables, 'limit' | 'machine', memoryMiB: number, heap: string]>([
  ['half of the limit, regardless of the request', { ZK_MEMORY_REQUEST: '4Gi' }, 'limit', 512, '256m'],
  ['half of the request if there is no limit', { ZK_MEMORY_REQUEST: '805306368' }, 'machine', 64_000, '384m'],
  ['at most 2 GiB without a limit or request', {}, 'machine', 64_000, '2G'],
  [
    'half of the machine memory if the downward API reports a request of 0',
    { ZK_MEMORY_REQUEST: '0' },
    'machine',
    2_000,
    '1000m',
  ],
  [
    'half of a small limit without Netty',
    { JVMFLAGS: `-Dzookeeper.${NETTY.replace('Netty', 'NIO')}` },
    'limit',
    384,
    '192m',
  ],
  ['less than half of a small limit with Netty', { ZK_EXTRA_CONFIG: NETTY }, 'limit', 384, '161m'],
  [
    'less than half of a small limit if a flag enables Netty',
    { JVMFLAGS: `-Dzookeeper.${NETTY}` },
    'limit',
    384,
    '161m',
  ],
])(
  'without ZK_HEAP_SIZE, the heap size is derived from the available memory (case: %s)',
  async (_, variables, memorySource, memoryMiB, heap) => {
    const memory = { memoryBytes: memoryMiB * 2 ** 20, memorySource };
    const { unvalidatedConfig } = await resolveWith(variables, {}, { memory });
    expect(unvalidatedConfig?.plan.java.args).toContain(`-Xmx${heap}`);
  },
);

it.each<[Variables, remedy?: string]>([
  [{ JVMFLAGS: '-Xms1500m' }, 'ZK_HEAP_SIZE=1500m'],
  [{ SERVER_JVMFLAGS: '-XX:InitialHeapSize=1500m' }, 'ZK_HEAP_SIZE=1500m'],
  [{ _JAVA_OPTIONS: '-Xms512m', ZK_HEAP_SIZE: '256m' }, 'ZK_HEAP_SIZE=512m'],
  [{ JVMFLAGS: '-Xms512m -Xmx256m' }, '-Xmx512m'],
  [{ JVMFLAGS: '-Xms1g' }],
  [{ JVMFLAGS: '-Xms1500m -Xms64m' }],
  [{ JVMFLAGS: '-Xms1200m -Xmx1200m' }],
  [{ JAVA_TOOL_OPTIONS: '-Xms3g' }],
])(
  'an initial heap size (-Xms) is rejected only if it exceeds the maximum heap size (variables: %j)',
  async (variables, remedy) => {
    const { findings } = await resolveWith(variables);
    const error = expect.objectContaining({
      code: 'ZK-MEMORY-003',
      remedy: expect.stringContaining(remedy ?? ''),
    });
    expect(findings).toEqual(remedy === undefined ? [] : [error]);
  },
);
