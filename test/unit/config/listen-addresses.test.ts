import { expect, it } from 'vitest';
import { resolveConfig } from '../../../src/config/resolve.ts';
import type { Platform } from '../../../src/util/mounts.ts';
import { createFakeMachine } from '../../support/fake-machine.ts';
import { parseRenderedZooCfg } from './compat/zoo-cfg.ts';

const POD = 'zk-0.zk-headless.default.svc.cluster.local\tzk-0';
const DUAL_STACK = `# Kubernetes-managed hosts file.\n10.0.0.9\t${POD}\nfd00::9\t${POD}\n`;
const TWO_NETWORKS = '127.0.0.1 localhost\n10.89.0.2\tzk-0 app-a-1\n10.89.1.2\tzk-0 app-a-1\n';
const REPLICAS = { ZK_REPLICAS: '3' };
const SERVICES = { ZK_MYID: '1', ZK_ENSEMBLE: 'server.1=a;server.2=b;server.3=c' };

it.each<[string, Platform, string, Record<string, string>, string | undefined]>([
  ['a dual-stack pod', 'kubernetes', DUAL_STACK, REPLICAS, 'true'],
  ['a container on two networks', 'container', TWO_NETWORKS, SERVICES, 'true'],
  ['a pod with one address', 'kubernetes', `10.0.0.9\t${POD}\n127.0.1.1 zk-0\n`, REPLICAS, undefined],
  [
    'the user has turned it off',
    'kubernetes',
    DUAL_STACK,
    { ...REPLICAS, ZK_QUORUM_LISTEN_ON_ALL_IPS: 'false' },
    undefined,
  ],
  [
    'a pod on the host network',
    'kubernetes',
    DUAL_STACK.replace('file.', 'file (host network).'),
    REPLICAS,
    undefined,
  ],
  ['a name with one address', 'container', `${TWO_NETWORKS}10.89.0.2 a\n`, SERVICES, undefined],
  [
    'an IP address',
    'container',
    TWO_NETWORKS,
    { ZK_MYID: '1', ZK_ENSEMBLE: '10.89.0.2;10.89.0.3;10.89.0.4' },
    undefined,
  ],
  ['no container', 'machine', TWO_NETWORKS, SERVICES, undefined],
])(
  'the quorum ports are bound to all addresses only if peers may know the container by several (case: %s)',
  async (_case, platform, hosts, variables, expected) => {
    const machine = createFakeMachine({ variables, files: { '/etc/hosts': hosts }, release: '3.9.6' });
    const resolution = await resolveConfig(
      { ...machine, platform },
      { versionAssumption: { kind: 'nothing' } },
    );
    expect(resolution.config).toBeDefined();
    expect(parseRenderedZooCfg(resolution).get('quorumListenOnAllIPs')).toBe(expected);
  },
);
