import { describe, expect, it } from 'vitest';
import { omitMainClass } from '../../../src/config/render/java-command.ts';
import type { Variables } from '../../../src/util/input.ts';
import type { MachineDescription } from '../../support/fake-machine.ts';
import { resolveWith } from './validation/resolve-config.ts';

const JAR = '/opt/zookeeper/extension/zk-entrypoint.jar';
const NETTY = { ZK_EXTRA_CONFIG: 'serverCnxnFactory=org.apache.zookeeper.server.NettyServerCnxnFactory' };

async function resolve(variables: Variables, description: MachineDescription = {}) {
  const { config, findings } = await resolveWith(variables, description, {
    findExtension: () => ({ jar: JAR }),
  });
  const args = config?.plan.java.args ?? [];
  return {
    args,
    isActive: args.includes('zkentrypoint.QuorumPeerMain'),
    note: findings.find(({ code }) => code === 'ZK-DISTRIBUTION-012')?.problem,
    zooCfg: config?.plan.files.find(({ path }) => path.endsWith('/zoo.cfg'))?.content,
  };
}

describe('the Java extension', () => {
  it.each(['3.8.0', '3.9.6', '3.9.7', '3.10.0'])(
    'runs with ZooKeeper %s, and zoo.cfg stays safe without it',
    async (release) => {
      const { args, isActive, note, zooCfg } = await resolve({}, { release });
      expect([isActive, note]).toEqual([true, undefined]);
      expect(args[args.indexOf('-cp') + 1]?.split(':').at(-1)).toBe(JAR);
      expect(args.at(-2)).toBe('org.apache.zookeeper.server.quorum.QuorumPeerMain');
      expect(omitMainClass(args).filter((arg) => arg.includes('QuorumPeerMain'))).toEqual([]);
      expect(zooCfg).toContain('snapshotSizeFactor=-1\n');
    },
  );

  it.each<[Variables, MachineDescription, string | undefined]>([
    [{ ZK_EXTENSION: 'false' }, {}, undefined],
    [{}, { release: '3.4.13' }, 'not tested with ZooKeeper 3.4.13'],
    [{}, { release: '3.11.0' }, 'not tested with ZooKeeper 3.11.0'],
    [{}, { javaRelease: 'JAVA_VERSION="11.0.25"' }, 'needs Java 17'],
    [{ JVMFLAGS: '--class-path=/opt/zookeeper/lib/*' }, {}, 'replaces the class path'],
  ])('is not used with %j on %j', async (variables, description, reason) => {
    const { args, isActive, note } = await resolve(variables, description);
    expect([args.length > 0, isActive]).toEqual([true, false]);
    expect(note).toEqual(reason && expect.stringContaining(reason));
  });

  it.each<[Variables, string[]]>([
    [{}, []],
    [NETTY, ['servesTls']],
    [{ ZK_REPLICAS: '1' }, ['standalone']],
    [{ ...NETTY, ZK_REPLICAS: '1' }, ['servesTls', 'standalone']],
    [{ ...NETTY, ZK_REPLICAS: '1', ZK_EXTENSION: 'false' }, []],
  ])('handles the client connections, also of a standalone server: %j', async (variables, expected) => {
    const { args } = await resolve(variables);
    expect(
      args.flatMap((arg) => /^-Dzkentrypoint\.(servesTls|standalone)=true/.exec(arg)?.[1] ?? []),
    ).toEqual(expected);
  });

  it.each<[Variables]>([[NETTY], [{ ...NETTY, ZK_EXTENSION: 'false' }]])(
    'sets no cap on direct memory, which would stall a burst of reads: %j',
    async (variables) => {
      const { args } = await resolve({ ...variables, ZK_HEAP_SIZE: '512m' }, { memoryMiB: 752 });
      expect(args.join(' ')).not.toMatch(/MaxDirectMemory/i);
    },
  );

  it.each<[Variables, boolean]>([
    [{}, false],
    [{ ZK_EXTRA_CONFIG: 'snapshotSizeFactor=-1' }, true],
    [{ JVMFLAGS: '-Dzookeeper.snapshotSizeFactor=0.1' }, true],
  ])('keeps a snapshotSizeFactor that the user has set: %j', async (variables, isKept) => {
    const { args } = await resolve(variables, { release: '3.9.6' });
    expect(args.includes('-Dzkentrypoint.keepSizeFactor=true')).toBe(isKept);
  });

  it.each<[Variables, string | undefined]>([
    [{}, '8090'],
    [{ ZK_HEALTH_PORT: '0' }, '0'],
    [{ ZK_DEAD_NODE_DETECTION: 'false' }, undefined],
  ])('watches for dead nodes unless that is turned off: %j', async (variables, port) => {
    const { args } = await resolve(variables, {});
    expect(/deadNodeProbePort=(\d+)/.exec(args.join(' '))?.[1]).toBe(port);
  });

  it.each([
    ['3.8.4', false],
    ['3.8.7', false],
    ['3.9.3', false],
    ['3.9.4', true],
  ])('syncs from the log with ZooKeeper %s: %s', async (release, syncsFromLog) => {
    const { args, isActive } = await resolve({}, { release });
    expect([isActive, !args.includes('-Dzkentrypoint.keepSizeFactor=true')]).toEqual([true, syncsFromLog]);
  });
});
