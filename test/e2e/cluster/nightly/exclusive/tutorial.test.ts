/** Runs alone, because the probes of the tutorial time out after 5 s, and would restart pods on an overloaded machine. */
import { expect, it } from 'vitest';
import { useNamespace, useWriter } from '../../../../support/cluster/fixtures.ts';
import { eventually } from '../../../../support/cluster-ensemble/cluster.ts';
import { Ensemble } from '../../../../support/cluster-ensemble/ensemble.ts';
import type { Namespace } from '../../../../support/cluster-ensemble/namespace.ts';
import { isLongTestRun } from '../../../../support/long.ts';

/**
 * The manifest of the Kubernetes tutorial "Running ZooKeeper, A Distributed System Coordinator", whose steps this file
 * follows.
 */
const MANIFEST = 'image/kubernetes/tutorial.yaml';

async function checkInspectionCommands(namespace: Namespace): Promise<void> {
  const domain = `zk-headless.${namespace.name}.svc.cluster.local`;
  const expectedOutput = {
    'hostname -f': `zk-1.${domain}`,
    'cat /var/lib/zookeeper/data/myid': /^2$/,
    'cat /opt/zookeeper/conf/zoo.cfg': `server.3=zk-2.${domain}:2888:3888`,
    'ps -elf': /^\S+\s+\S+\s+(1000|zookeep\S*)\s.*QuorumPeerMain/m,
    'ls -ld /var/lib/zookeeper/data': 'zookeep',
    'cat /usr/etc/zookeeper/log4j.properties': /^log4j\.rootLogger=\$\{zookeeper\.root\.logger\}$/m,
    'cat /usr/etc/zookeeper/logback.xml': '<root level="INFO">',
    env: /^ZK_DATA_LOG_DIR=\/var\/lib\/zookeeper\/log$/m,
  };
  for (const [command, expected] of Object.entries(expectedOutput))
    expect(await namespace.exec('zk-1', ...command.split(' ')), command).toMatch(expected);

  const log = await namespace.kubectl('logs', 'zk-1');
  expect(log).toContain('[myid:2]');
  expect(log.match(/\bwarning ZK-TIMING-001\b/g)).toHaveLength(1);
}

async function createHello(namespace: Namespace): Promise<void> {
  // Set JVM flags that are meant for the server, to check that zkCli.sh does not pass them to the client JVM.
  const serverFlags = 'JVMFLAGS=-Dcom.sun.management.jmxremote.port=9999 -Xmx9g';
  const command = ['env', serverFlags, 'zkCli.sh', 'create', '/hello', 'world'];
  const { stdout, stderr } = await namespace.tryRun('kubectl', 'exec', 'zk-0', '--', ...command);
  expect(`${stdout}\n${stderr}`.split('\n').filter(Boolean)).toEqual([
    'Connecting to 127.0.0.1:2181',
    'WATCHER::',
    expect.stringMatching(/^WatchedEvent state:SyncConnected type:None path:null/),
    'Created /hello',
  ]);
}

/**
 * Waits until the container of a pod has restarted once and is ready. This uses the restart count instead of
 * `lastState`, which the garbage collection of the kubelet sometimes removes.
 */
async function waitForRestart(ensemble: Ensemble, pod: string): Promise<void> {
  await eventually(async () => {
    const restarted = (await ensemble.pods()).find(({ name }) => name === pod);
    expect(restarted).toMatchObject({ restarts: 1, isReady: true });
  });
  await ensemble.waitUntilHealthy();
}

it('the steps of the ZooKeeper tutorial in the Kubernetes documentation work with this image and the original manifest', async () => {
  // Use the `baseline` Pod Security level. The tutorial's pods set no seccomp profile and drop no capabilities, so the
  // `restricted` level would reject them.
  const namespace = await useNamespace('tutorial', { podSecurity: 'baseline' });
  await namespace.kubectl('apply', '-f', MANIFEST);
  const ensemble = new Ensemble(namespace, { service: 'zk-headless' });
  await ensemble.waitUntilHealthy();
  const writer = await useWriter(ensemble);
  await checkInspectionCommands(namespace);
  await createHello(namespace);

  await namespace.exec('zk-1', 'pkill', 'java');
  await waitForRestart(ensemble, 'zk-1');

  // Delete the script that the liveness probe runs, so that the probe fails and the kubelet restarts the container.
  await namespace.exec('zk-2', 'rm', '/opt/zookeeper/bin/zkOk.sh');
  await waitForRestart(ensemble, 'zk-2');

  if (isLongTestRun) {
    await namespace.kubectl('delete', 'statefulset', 'zk', '--cascade=foreground');
    await namespace.kubectl('apply', '-f', MANIFEST);
    await ensemble.waitUntilHealthy();
  }
  expect(await namespace.exec('zk-1', 'zkCli.sh', 'get', '/hello')).toMatch(/^world$/m);
  await writer.verifyNoWriteLost();
});
