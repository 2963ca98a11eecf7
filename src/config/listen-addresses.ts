import { splitHostName } from './ensemble/member.ts';
import type { Machine } from './machine.ts';
import { isIPv6, isLoopback } from './settings/types/hosts.ts';

/** The first line of the hosts file of a pod with hostNetwork, which is a copy of the node's (kubelet_pods.go). */
const HOST_NETWORK_HEADER = '# Kubernetes-managed hosts file (host network).';

/**
 * Checks whether peers may know this container by several addresses, as with a dual-stack pod or a container on two
 * networks. The container runtime then lists each of them in /etc/hosts. ZooKeeper binds its quorum and election ports
 * only to the first (QuorumCnxManager.Listener), but DNS may give the peers another. `host` is this member's name in
 * the server list.
 */
export function hasSeveralOwnAddresses({ platform, hostName, readText }: Machine, host: string): boolean {
  const isAddress = isIPv6(host) || /^[\d.]+$/.test(host);
  if (platform === undefined || platform === 'machine' || isAddress) return false;
  const file = readText('/etc/hosts');
  if (!file.ok || file.text.startsWith(HOST_NETWORK_HEADER)) return false;
  const entries = file.text
    .split('\n')
    .map((line) => line.replace(/#.*/, '').trim().toLowerCase().split(/\s+/));
  const listAddresses = (name: string) =>
    entries.flatMap(([address = '', ...names]) => (names.includes(name.toLowerCase()) ? address : []));
  // A Compose service name or a partly qualified pod name is not in the file, but refers to the same addresses.
  const addresses = [host, hostName, splitHostName(hostName).name]
    .map(listAddresses)
    .find(({ length }) => length > 0);
  return new Set(addresses?.filter((address) => !isLoopback(address))).size > 1;
}
