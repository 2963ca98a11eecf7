import { mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import {
  canRunContainers,
  eventually,
  image,
  plainImage,
  runEngine,
  tryEngine,
  useContainerNetwork,
} from '../../support/container-engine.ts';
import { isLongTestRun } from '../../support/long.ts';

const KUBERNETES_ENV = ['-e', 'KUBERNETES_SERVICE_HOST=192.0.2.1'];
const STANDALONE_ENV = ['-e', 'ZK_REPLICAS=1'];

describe.skipIf(!canRunContainers)('a ZooKeeper container', () => {
  const network = useContainerNetwork('volumes');
  let count = 0;
  const createName = () => `${network().name}-${++count}`;
  /** Returns the flags that mount a new named volume at each path. */
  const mountNewVolumes = (...paths: string[]) => paths.flatMap((path) => ['-v', `${createName()}:${path}`]);

  async function startContainer(
    flags: readonly string[],
    command: readonly string[] = [],
    { heap = ['-e', 'ZK_HEAP_SIZE=96m'], tag = image } = {},
  ) {
    const name = createName();
    const common = ['-d', '--name', name, '--hostname', 'zk-0', '--network', 'none', ...heap];
    await runEngine('run', ...common, ...flags, tag, ...command);
    onTestFinished(async () => void (await tryEngine('rm', '-f', '-v', name)));
    const log = async () => Object.values(await tryEngine('logs', name)).join('\n');
    return {
      name,
      log,
      /** Waits until the server is serving. Fails with the log if the container exits instead. */
      async waitUntilServing() {
        const isServing = await eventually(async () => {
          if ((await runEngine('inspect', '-f', '{{.State.Running}}', name)) === 'false') return false;
          expect(await runEngine('exec', name, 'sh', '-c', 'echo srvr | nc localhost 2181')).toContain(
            'Mode:',
          );
          return true;
        });
        expect(isServing, await log()).toBe(true);
      },
      write: () => runEngine('exec', name, 'zkCli.sh', 'create', '/kept', 'acknowledged'),
      read: async () => (await tryEngine('exec', name, 'zkCli.sh', 'get', '/kept')).stdout,
      /** Removes the container with its anonymous volumes, as `docker compose down -v` and the kubelet do. */
      async remove() {
        await runEngine('stop', name);
        await runEngine('rm', '-v', name);
      },
    };
  }

  async function expectDataToSurvive(flags: readonly string[], command?: readonly string[]) {
    const first = await startContainer(flags, command);
    await first.waitUntilServing();
    await first.write();
    const log = await first.log();
    await first.remove();
    const second = await startContainer(flags, command);
    await second.waitUntilServing();
    expect(await second.read()).toContain('acknowledged');
    expect(log).not.toContain('ZK-VOLUME-018');
    return second;
  }

  const layouts: [string[], string[]][] = [
    [['/bitnami/zookeeper'], ['-e', 'ALLOW_ANONYMOUS_LOGIN=yes']],
    [['/bitnami'], [...STANDALONE_ENV, ...KUBERNETES_ENV]],
    [['/data', '/datalog'], []],
    [['/data'], ['-e', 'ZOO_MY_ID=1']],
    [['/var/lib/zookeeper/data'], STANDALONE_ENV],
    [['/zookeeper/data', '/zookeeper/txns'], []],
    [
      ['/var/lib/zookeeper/data', '/var/lib/zookeeper/log'],
      ['-e', 'ZOOKEEPER_CLIENT_PORT=2181'],
    ],
  ];
  it.each(isLongTestRun ? layouts : layouts.slice(0, 3))(
    'the data survives recreating the container if the volumes use the mount paths of other ZooKeeper images (paths: %j, flags: %j)',
    async (paths, flags) => {
      await expectDataToSurvive([...mountNewVolumes(...paths), ...flags]);
    },
  );

  it('the data survives if one volume is mounted at both /data and /datalog', async () => {
    const volume = createName();
    await expectDataToSurvive(['-v', `${volume}:/data`, '-v', `${volume}:/datalog`]);
  });

  it('the container runs a standalone server when no setting is given, as other ZooKeeper images do', async () => {
    const container = await startContainer([], [], { heap: [] });
    await container.waitUntilServing();
    expect(await container.log()).toContain('ZK-VOLUME-018');
  });

  it('a custom container command can read the ZOO_DATA_DIR and ZOO_LOG_DIR variables, as in the official ZooKeeper image', async () => {
    const script =
      'set -e; mkdir -p "$ZOO_DATA_DIR" "$ZOO_LOG_DIR"; echo 7 >"$ZOO_DATA_DIR/myid"; exec /docker-entrypoint.sh';
    const container = await startContainer(
      [...mountNewVolumes('/data'), '-e', 'ZOO_MY_ID=7'],
      ['bash', '-c', script],
    );
    await container.waitUntilServing();
    expect(await runEngine('exec', container.name, 'ls', '/data')).toContain('version-2');
  });

  it('if the data directory is owned by root, the container refuses to start unless it is run as root', async () => {
    const hostDir = join(network().directory, createName());
    mkdirSync(hostDir, { mode: 0o755 });
    const refused = await startContainer(['-v', `${hostDir}:/data`, '-e', 'ZOO_MY_ID=1']);
    expect(await runEngine('wait', refused.name)).toBe('78');
    expect(await refused.log()).toMatch(/ZK-VOLUME-003 \/data.*add user: root/);
    expect(await refused.log()).not.toMatch(/fsGroup|kubectl|StatefulSet/);
    for (const [flags, tag] of [
      [['--user', 'root'], image],
      [[], `${image}-root`],
    ] as const) {
      rmSync(hostDir, { recursive: true });
      mkdirSync(hostDir, { mode: 0o755 });
      const container = await startContainer(['-v', `${hostDir}:/data`, '-e', 'ZOO_MY_ID=1', ...flags], [], {
        tag,
      });
      await container.waitUntilServing();
      expect(await runEngine('exec', container.name, 'ps', '-o', 'uid=', '-C', 'java')).toMatch(/^ *1000$/);
      await container.remove();
    }
  });

  it('only the image whose tag ends in `-root` runs as root by default', async () => {
    const users = await runEngine(
      'image',
      'inspect',
      '-f',
      '{{.Config.User}}',
      image,
      plainImage,
      `${image}-root`,
    );
    expect(users.split('\n')).toEqual(['1000:1000', '1000:1000', '0:0']);
  });

  it('if a chosen directory inside the image is not writable, the error suggests mounting an emptyDir or setting runAsGroup', async () => {
    const pod = await startContainer([
      ...STANDALONE_ENV,
      ...KUBERNETES_ENV,
      ...mountNewVolumes('/var/lib/zookeeper'),
      '--user',
      '1010:1010',
      '-e',
      'ZK_LOG_DIR=/logs',
    ]);
    expect(await runEngine('wait', pod.name)).toBe('78');
    expect(await pod.log()).toMatch(/ZK-VOLUME-003 \/logs: [^\n]*emptyDir there, or set runAsGroup: 0/);
  });

  it('the server can write snappy-compressed snapshots and read them after a restart', async () => {
    const flags = [
      ...STANDALONE_ENV,
      ...mountNewVolumes('/var/lib/zookeeper'),
      '-e',
      'ZK_EXTRA_CONFIG=snapshot.compression.method=snappy',
    ];
    const container = await expectDataToSurvive(flags);
    const snapshots = await runEngine('exec', container.name, 'ls', '/var/lib/zookeeper/data/version-2');
    expect(snapshots).toMatch(/^(snapshot\.\w+\.snappy\n?)+$/);
    expect(await container.log()).toMatch(/Reading snapshot \S+\.snappy/);
  });

  it('the server keeps using its existing data on an anonymous volume when a new, empty volume is mounted at /data', async () => {
    const first = await startContainer(STANDALONE_ENV);
    await first.waitUntilServing();
    await first.write();
    await runEngine('stop', first.name);
    const second = await startContainer([
      ...STANDALONE_ENV,
      '--volumes-from',
      first.name,
      ...mountNewVolumes('/data'),
    ]);
    await second.waitUntilServing();
    expect(await second.read()).toContain('acknowledged');
    expect(await second.log()).toMatch(/ZK-DIALECT-002.*\/data.*ZK-VOLUME-018.*anonymous volume/s);
  });

  it('the container refuses to start in Kubernetes if the mountPath of its volume is mistyped', async () => {
    const pod = await startContainer([
      ...STANDALONE_ENV,
      ...KUBERNETES_ENV,
      ...mountNewVolumes('/var/lib/zk'),
    ]);
    await eventually(async () => expect(await pod.log()).toMatch(/ZK-VOLUME-017|\[myid:/));
    expect(await pod.log()).toContain('ZK-VOLUME-017');
    expect(await runEngine('wait', pod.name)).toBe('78');
  });

  it('the container refuses to start if its transaction logs were on an anonymous volume that has been removed', async () => {
    const logDirFlags = ['-e', 'ZK_DATA_LOG_DIR=/var/lib/zookeeper/txns'];
    const flags = [...STANDALONE_ENV, ...logDirFlags, ...mountNewVolumes('/var/lib/zookeeper/data')];
    const first = await startContainer(flags);
    await first.waitUntilServing();
    await first.write();
    expect(await first.log()).toContain('ZK-VOLUME-018');
    await first.remove();
    const second = await startContainer(flags);
    await expect(second.waitUntilServing()).rejects.toThrow('ZK-VOLUME-054');
  });

  it.each([
    ['/etc/zk', ['zkServer.sh', 'start-foreground', '/etc/zk/zoo.cfg']],
    [
      '/opt/zookeeper/conf',
      ['/opt/zookeeper/bin/zkServer.sh', '--config', '/opt/zookeeper/conf', 'start-foreground'],
    ],
    [
      '/etc/zk',
      [
        'sh',
        '-c',
        'zkServer.sh start /etc/zk/zoo.cfg && trap "zkServer.sh stop; exit" TERM && { sleep 1d & wait; }',
      ],
    ],
  ])(
    'running zkServer.sh with a mounted zoo.cfg starts ZooKeeper under zk-entrypoint, which locks the data directory (config directory: %s, command: %j)',
    async (directory, command) => {
      const hostDir = join(network().directory, createName());
      mkdirSync(hostDir);
      writeFileSync(join(hostDir, 'zoo.cfg'), 'dataDir=/data/custom\nclientPort=2181\n');
      const flags = [...mountNewVolumes('/data'), '-v', `${hostDir}:${directory}:ro`];
      const container = await expectDataToSurvive(flags, command);
      const lockAttempt = await tryEngine(
        'exec',
        container.name,
        'flock',
        '-n',
        '/data/custom/zk-entrypoint.lock',
        'true',
      );
      expect(lockAttempt.exitCode).toBe(1);
      expect(await tryEngine('exec', container.name, 'zk-entrypoint', 'status')).toMatchObject({
        exitCode: 0,
      });
    },
  );
});
