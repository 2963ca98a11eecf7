import type { Namespace } from '../cluster-ensemble/namespace.ts';

const PORTS = [2181, 2888, 3888, 8090];

/** True on kind, and after `scripts/cluster up --network-policies`. */
export const enforcesPolicies = Boolean(process.env['ZK_ENTRYPOINT_CLUSTER_NETWORK_POLICIES']);

/** Returns the ports of a member to which the pod `writer` can connect. Only the leader listens on 2888. */
export async function listOpenPorts(namespace: Namespace, address: string): Promise<number[]> {
  const script = 'for port; do if timeout 5 bash -c "</dev/tcp/$0/$port"; then echo "$port"; fi; done';
  const output = await namespace.exec('writer', 'bash', '-c', script, address, ...PORTS.map(String));
  return output.split('\n').filter(Boolean).map(Number);
}
