/** The DNS record that Kubernetes publishes for a pod of a StatefulSet. */
export interface PodDnsRecord {
  /** The fully qualified name, for example `zk-0.zk-headless.default.svc.cluster.local`. */
  readonly name: string;
  /** A dual-stack pod has two addresses. DNS has only those of the IP families of the Service. */
  readonly addresses: readonly string[];
}

/**
 * The first line of a hosts file that the kubelet wrote (managedHostsHeader in pkg/kubelet/kubelet_pods.go).
 */
const KUBELET_HOSTS_FILE_HEADER = '# Kubernetes-managed hosts file.';

/**
 * Finds this pod's own DNS name and addresses in its /etc/hosts file, provided that `host` refers to this pod.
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
  return records[0] && { name: records[0].name, addresses: records.map(({ address }) => address) };
}
