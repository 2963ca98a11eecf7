import { describe, expect, it } from 'vitest';
import { resolveConfig } from '../../../../src/config/resolve.ts';
import { createFakeMachine } from '../../../support/fake-machine.ts';

async function renderJavaArgs(variables: Record<string, string>): Promise<readonly string[]> {
  const machine = createFakeMachine({ variables, release: '3.9.6', logging: 'logback' });
  const { unvalidatedConfig } = await resolveConfig(machine, { versionAssumption: { kind: 'nothing' } });
  return unvalidatedConfig?.plan.java.args ?? [];
}

const CHUNK_SIZE_FLAG = /^-Dio\.netty\.allocator\.maxOrder=/;
const standalone = { ZK_REPLICAS: '1' };

describe('the JVM flag that sets the size of Netty’s memory chunks', () => {
  it.each([
    ['TLS for clients', { ZK_CLIENT_TLS_DIR: '/tls' }],
    [
      'Netty set in ZK_EXTRA_CONFIG',
      { ZK_EXTRA_CONFIG: 'serverCnxnFactory=org.apache.zookeeper.server.NettyServerCnxnFactory' },
    ],
  ])(
    'the flag -Dio.netty.allocator.maxOrder is added if the server uses Netty (case: %s)',
    async (_, variables) => {
      expect(
        (await renderJavaArgs({ ...standalone, ...variables })).filter((flag) => CHUNK_SIZE_FLAG.test(flag)),
      ).toHaveLength(1);
    },
  );

  it('the flag -Dio.netty.allocator.maxOrder is omitted if the server does not use Netty', async () => {
    expect((await renderJavaArgs(standalone)).some((flag) => CHUNK_SIZE_FLAG.test(flag))).toBe(false);
  });

  it('a -Dio.netty.allocator.maxOrder flag in JVMFLAGS overrides the value that zk-entrypoint sets', async () => {
    const userFlag = '-Dio.netty.allocator.maxOrder=11';
    const args = await renderJavaArgs({ ...standalone, ZK_CLIENT_TLS_DIR: '/tls', JVMFLAGS: userFlag });
    expect(args.findLast((flag) => CHUNK_SIZE_FLAG.test(flag))).toBe(userFlag);
  });
});

describe('the garbage collector', () => {
  const G1 = '-XX:+UseG1GC';

  it('the G1 collector is selected only if the heap is at least 512 MiB', async () => {
    expect(await renderJavaArgs({ ...standalone, ZK_HEAP_SIZE: '512m' })).toContain(G1);
    expect(await renderJavaArgs({ ...standalone, ZK_HEAP_SIZE: '511m' })).not.toContain(G1);
  });

  it.each([
    ['JVMFLAGS', '-XX:+UseZGC'],
    ['SERVER_JVMFLAGS', '-XX:+UseSerialGC'],
    ['JAVA_TOOL_OPTIONS', '-XX:+UseParallelGC'],
    ['JDK_JAVA_OPTIONS', '-XX:-UseG1GC'],
    ['_JAVA_OPTIONS', '-XX:+AggressiveHeap'],
  ])(
    'G1 is not selected if the user already set a garbage collector flag (variable %s, flag %s)',
    async (variable, flag) => {
      const args = await renderJavaArgs({ ...standalone, ZK_HEAP_SIZE: '1G', [variable]: flag });
      expect(args).toContain('-Xmx1G');
      expect(args).not.toContain(G1);
    },
  );

  it('the young generation is limited to a quarter of the heap', async () => {
    expect(await renderJavaArgs({ ...standalone, ZK_HEAP_SIZE: '3G' })).toContain('-XX:MaxNewSize=768m');
  });

  it.each([
    '-Xmn600m',
    '-Xmx4G',
    '-XX:NewSize=600m',
    '-XX:NewRatio=1',
    '-XX:G1NewSizePercent=40',
    '-XX:+UseZGC',
  ])('the young generation is not limited if the user set %s', async (flag) => {
    const args = await renderJavaArgs({ ...standalone, ZK_HEAP_SIZE: '1G', JVMFLAGS: flag });
    expect(args.join(' ')).not.toContain('MaxNewSize');
  });
});
