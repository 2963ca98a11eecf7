import { beforeAll, describe, expect, it } from 'vitest';
import { canRunContainers, eventually, useContainerNetwork } from '../../../support/container-engine.ts';
import { type Pod, startPod, waitForServingPod } from '../pod.ts';

// In a container, a command takes its settings from the supervisor, which could hide what its caller has set.
describe.skipIf(!canRunContainers)(
  'the variables that the plugin and the backup job pass through exec',
  () => {
    const network = useContainerNetwork('exec');
    let pod: Pod;
    beforeAll(async () => {
      const command = ['env', 'ZK_BACKUP_SCHEDULED=true', 'zk-entrypoint', 'start'];
      pod = await startPod(network(), { ordinal: 0, command });
      await waitForServingPod(pod);
    });

    it('ZK_BACKUP_SCHEDULED=false keeps a backup from counting as a scheduled one', async () => {
      const backUp = (...variables: string[]) =>
        pod.exec(
          'env',
          ...variables,
          'sh',
          '-c',
          'zk-entrypoint backup --to - | zk-entrypoint backup --verify -',
        );
      expect(await backUp('ZK_BACKUP_SCHEDULED=false')).toMatchObject({ exitCode: 0 });
      expect((await pod.exec('ls', '/var/lib/zookeeper/data')).stdout).not.toContain('zk-entrypoint.backup');

      expect(await backUp()).toMatchObject({ exitCode: 0 });
      expect((await pod.exec('ls', '/var/lib/zookeeper/data')).stdout).toContain('zk-entrypoint.backup');
      await eventually(async () =>
        expect((await pod.exec('zk-entrypoint', 'status')).stdout).toMatch(/Last scheduled backup: .* ago/),
      );
    });

    it.each<[string[], string, RegExp | string]>([
      [['ZK_HEALTH_PORT=0', 'ZK_READINESS=serving'], 'zk-entrypoint ready', 'serves as standalone'],
      [['KUBECTL_ZK_CONTEXT={"wantsParts":true}'], 'zk-entrypoint status', /^\{/],
      [['FORCE_COLOR=1'], 'zk-entrypoint status', '\u001b['],
      [['COLUMNS=40'], 'zk-entrypoint status', /^.{1,40}\n/],
      [['KUBECTL_ZK_COLUMNS=60'], 'zk-entrypoint check', /^(.{0,60}(\n|$))+$/],
      [
        ['ZK_CLIENT_HEAP=64'],
        'CLIENT_JVMFLAGS=-XX:+PrintCommandLineFlags zkCli.sh ls /',
        'MaxHeapSize=67108864',
      ],
    ])('%j takes effect in %s', async (variables, command, effect) => {
      expect((await pod.exec('sh', '-c', command)).stdout).not.toMatch(effect);
      expect((await pod.exec('env', ...variables, 'sh', '-c', command)).stdout).toMatch(effect);
    });

    it('KUBECTL_ZK_PODS lets status suggest a command for a pod', async () => {
      expect(await pod.exec('zk-entrypoint', 'hold', '--without-quorum')).toMatchObject({ exitCode: 0 });
      const readStatus = async (pods: string) =>
        (await pod.exec('env', 'KUBECTL_ZK_CONTEXT={}', `KUBECTL_ZK_PODS=${pods}`, 'zk-entrypoint', 'status'))
          .stdout;
      const advice = /Next.*kubectl zk release zk-0/s;
      await eventually(async () => expect(await readStatus('zk-0=unready')).toMatch(advice));
      expect(await readStatus('')).not.toMatch(advice);
    });
  },
);
