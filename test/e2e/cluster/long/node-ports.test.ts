import { expect, it } from 'vitest';
import { useNamespace } from '../../../support/cluster/fixtures.ts';
import { HELM_VERSIONS, useHelm } from '../../../support/cluster/managed-release.ts';
import { UNMANAGED_FLAGS } from '../../../support/cluster-ensemble/ensemble.ts';

it.each(HELM_VERSIONS)(
  'Helm %i closes the node ports that the load balancers already have',
  async (version) => {
    const namespace = await useNamespace('node-ports');
    useHelm(namespace, version);
    const countNodePorts = async (...flags: string[]) => {
      await namespace.helm('upgrade', '--install', 'zk', 'chart', '--reuse-values', ...flags);
      const ports = await namespace.kubectl('get', 'services', '--output=jsonpath={..nodePort}');
      return ports.split(' ').filter(Boolean).length;
    };
    const balancers = '--set=replicaCount=1,service.type=LoadBalancer,service.perMember.enabled=true';
    expect(await countNodePorts(...UNMANAGED_FLAGS, balancers)).toBe(2);
    expect(await countNodePorts('--set=service.allocateLoadBalancerNodePorts=false')).toBe(0);
    expect(await countNodePorts()).toBe(0);
    expect(await countNodePorts('--set=service.allocateLoadBalancerNodePorts=true')).toBe(2);
  },
);
