import { expect, it } from 'vitest';
import { useNamespace, useWriter } from '../../../support/cluster/fixtures.ts';
import { MANAGED_FLAGS } from '../../../support/cluster/managed-release.ts';
import { eventually } from '../../../support/cluster-ensemble/cluster.ts';
import { Ensemble } from '../../../support/cluster-ensemble/ensemble.ts';
import type { Namespace } from '../../../support/cluster-ensemble/namespace.ts';

/** Runs plain ZooKeeper without credentials in the pod `writer`, and returns whether it gets the data as an observer. */
async function admitsStranger(namespace: Namespace): Promise<boolean> {
  const servers = [0, 1, 2].map((ordinal) => `server.${ordinal + 1}=zk-${ordinal}.zk-headless:2888:3888`);
  const settings = [
    'tickTime=2000',
    'initLimit=10',
    'syncLimit=5',
    'clientPort=2181',
    'admin.enableServer=false',
  ];
  const config = [...settings, ...servers, 'server.9=localhost:2888:3888:observer', 'peerType=observer'].join(
    '\n',
  );
  const script = `cd "$(mktemp -d)"; echo 9 >myid; printf '%s\\n' "$0" "dataDir=$PWD" >zoo.cfg
    java -Xmx64m -XX:TieredStopAtLevel=1 -cp '/opt/zookeeper/lib/*' org.apache.zookeeper.server.quorum.QuorumPeerMain zoo.cfg >log 2>&1 &
    echo $! $PWD`;
  const [pid = '', directory] = (await namespace.exec('writer', 'sh', '-c', script, config)).split(' ');
  const isAdmitted = await eventually(async () => {
    const log = await namespace.exec('writer', 'cat', `${directory}/log`);
    if (/Peer state changed: observing - broadcast/.test(log)) return true;
    expect(await namespace.kubectl('logs', 'zk-0')).toContain('Failed to authenticate using SASL');
    return false;
  });
  await namespace.exec('writer', 'sh', '-c', `kill ${pid}`);
  return isAdmitted;
}

it('without a NetworkPolicy, a stranger can join only a release without the password, which a reinstallation adds', async () => {
  const namespace = await useNamespace('quorum-password');
  const ensemble = new Ensemble(namespace, { service: 'zk' });
  const install = async (...flags: readonly string[]) => {
    const values = '--set=managedUpgrades.enabled=false,networkPolicy.enabled=false,membership=static';
    await namespace.helm('install', 'zk', 'chart', ...MANAGED_FLAGS, values, ...flags);
    await ensemble.waitUntilHealthy();
  };
  await install('--set=auth.quorum.generatePassword=false');
  const writer = await useWriter(ensemble);
  expect(await admitsStranger(namespace)).toBe(true);

  await namespace.helm('uninstall', 'zk', '--cascade=foreground');
  await eventually(async () =>
    expect(await namespace.kubectl('get', 'statefulsets,services', '--output=name')).toBe(''),
  );
  await install();
  expect(await admitsStranger(namespace)).toBe(false);

  const useSecret = (name: string) =>
    namespace.helm(
      'upgrade',
      'zk',
      'chart',
      '--reuse-values',
      `--set=auth.quorum.enabled=true,auth.quorum.user=zk,auth.quorum.existingSecret=${name}`,
    );
  await expect(useSecret('other')).rejects.toThrow('could not rejoin');
  await useSecret('zk-quorum-password');
  await ensemble.waitUntilHealthy();
  await writer.verifyNoWriteLost();
});
