import { isIPv4 } from 'node:net';

/** The DNS record that Kubernetes publishes for a pod of a StatefulSet. */
export interface PodDnsRecord {
  /** The fully qualified name, for example `zk-0.zk-headless.default.svc.cluster.local`. */
  readonly name: string;
  readonly address: string;
}

/**
 * The first line of a hosts file that the kubelet wrote (managedHostsHeader in pkg/kubelet/kubelet_pods.go).
 */
const KUBELET_HOSTS_FILE_HEADER = '# Kubernetes-managed hosts file.';

/**
 * Finds this pod's own DNS name and address in its /etc/hosts file, provided that `host` refers to this pod.
 * `host` may be a short name, such as `zk-0.zk-headless`. Returns undefined outside Kubernetes, and for any
 * other name, such as that of a Service.
 */
export function findPodRecord(hostsFile: string, host: string): PodDnsRecord | undefined {
  if (!hostsFile.startsWith(KUBELET_HOSTS_FILE_HEADER)) return undefined;
  // The kubelet writes the pod's own entries first. Entries from `hostAliases` follow after an empty line.
  const [podEntriesText = ''] = hostsFile.split('\n\n');
  const namePrefix = `${host.toLowerCase().replace(/\.$/, '')}.`;
  const records = podEntriesText
    .split('\n')
    .map((line) => line.split('\t'))
    .map(([address = '', name = '']) => ({ name, address }))
    .filter(({ name }) => name.includes('.svc.') && `${name}.`.startsWith(namePrefix));
  // A dual-stack pod has an IPv4 and an IPv6 entry. Prefer the IPv4 entry, as Java does.
  return records.find(({ address }) => isIPv4(address)) ?? records[0];
}
