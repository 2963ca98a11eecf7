import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { createLocalEnsemble } from '../../support/local-ensemble/ensemble.ts';
import type { Launcher, MemberSpec } from '../../support/local-ensemble/launch.ts';
import { createEntrypointLaunch, waitForServingMembers } from '../../support/real-members.ts';

const DOMAIN = 'zk-headless.default.svc.cluster.local';
/** The pods of two StatefulSets behind one headless Service: voters with ordinals 5 to 7, and two observers. */
const PODS = ['zk-5', 'zk-6', 'zk-7', 'zko-0', 'zko-1'];
const podName = ({ id }: { readonly id: number }) => PODS[id - 1] as string;

/** Launches a member as a pod, with the cluster's DNS names in a private /etc/hosts. Mounting that file requires root. */
const launchAsPod: Launcher = (spec: MemberSpec) => {
  const name = podName(spec);
  const ownPorts = spec.memberAddresses.find(({ id }) => id === spec.id);
  const { file, args, env } = createEntrypointLaunch({
    POD_NAME: name,
    POD_UID: name,
    ZK_ENSEMBLE: '',
    ZK_MYID: '',
    ZK_DOMAIN: DOMAIN,
    ZK_REPLICAS: '3',
    ZK_ORDINALS_START: '5',
    ZK_OBSERVER_OF: name.startsWith('zko') ? 'zk' : '',
    ZK_MEMBERSHIP: 'dynamic',
    ZK_CLIENT_ADDRESS: `${name}.${DOMAIN}`,
    ZK_SERVER_PORT: String(ownPorts?.serverPort),
    ZK_ELECTION_PORT: String(ownPorts?.electionPort),
  })(spec);
  const names = spec.memberAddresses.flatMap((member) => [
    `${member.host} ${podName(member)}.${DOMAIN}`,
    `${member.host} ${DOMAIN}`,
  ]);
  const hosts = join(spec.directory, 'hosts');
  writeFileSync(hosts, ['127.0.0.1 localhost', ...names, ''].join('\n'));
  const script = `mount --bind '${hosts}' /etc/hosts && exec "$0" "$@"`;
  return { file: 'unshare', args: ['--mount', 'bash', '--norc', '-c', script, file, ...args], env };
};

it.runIf(process.getuid?.() === 0)(
  'two StatefulSets, one of voters (ordinals from 5) and one of observers, form a single ensemble and can be scaled down separately',
  async () => {
    const ensemble = await createLocalEnsemble({ size: 5, launch: launchAsPod });
    try {
      const [first, second, , , observer] = ensemble.members;
      const membership = async () =>
        JSON.parse((await first.run(['status', '--output', 'json'])).stdout || '{}').membership;
      for (const member of ensemble.members) member.start();
      await waitForServingMembers(...ensemble.members);
      await expect.poll(membership).toMatchObject({ voters: [6, 7, 8], observers: [101, 102] });
      expect(await observer.run(['scale', '1'])).toMatchObject({ exitCode: 0 });
      const removedHosts = [`zko-1.${DOMAIN}`];
      const afterScaleDown = { voters: [6, 7, 8], observers: [101], removed: removedHosts };
      await expect.poll(membership).toMatchObject(afterScaleDown);
      expect(await second.run(['scale', '2'])).toMatchObject({ exitCode: 0 });
      await expect.poll(membership).toMatchObject({ voters: [6, 7], observers: [101] });
    } finally {
      await ensemble.close();
    }
  },
);
