import { type KubernetesObject, type Labels, labelsAt, matchesSelector } from '../objects/objects.ts';
import {
  countAt,
  hasValueAt,
  listAt,
  stringAt,
  stringsAt,
  valueAt,
  type YamlValue,
} from '../objects/yaml-value.ts';
import type { ResolvedWorkload } from '../pods/pods.ts';
import { coversEveryAddress } from './load-balancers.ts';
import { isTcp, listNeighbors, listPodLabels, resolvePort } from './routes.ts';

export interface IngressRule {
  /** The policy that has the rule, such as `NetworkPolicy/zk`. */
  readonly title: string;
  readonly sources: readonly string[];
  readonly admitsEveryone: boolean;
  /** False for a rule that applies to all ports, such as the one for the members. */
  readonly namesPort: boolean;
}

/** Returns the rules that allow connections to a port, or undefined if no policy isolates one of the pods. */
export function listIngressRules(workload: ResolvedWorkload, port: number): IngressRule[] | undefined {
  const podLabels = listPodLabels(workload);
  const isolates = ({ tree }: KubernetesObject, labels: Labels) => {
    const types = stringsAt(tree, 'spec', 'policyTypes');
    const selector = valueAt(tree, 'spec', 'podSelector') ?? {};
    return (types.length === 0 || types.includes('Ingress')) && matchesSelector(selector, labels);
  };
  const policies = listNeighbors(workload, 'NetworkPolicy')
    // Calico and Antrea have kinds of the same name, with other fields.
    .filter(({ tree }) => stringAt(tree, 'apiVersion') === 'networking.k8s.io/v1')
    .filter((policy) => podLabels.some((labels) => isolates(policy, labels)));
  if (!podLabels.every((labels) => policies.some((policy) => isolates(policy, labels)))) return undefined;
  const includesPort = (entry: YamlValue) => {
    const first = resolvePort(workload, stringAt(entry, 'port'));
    return !hasValueAt(entry, 'port') || (first <= port && port <= countAt(entry, first, 'endPort'));
  };
  return policies.flatMap(({ name, tree }) =>
    listAt(tree, 'spec', 'ingress').flatMap((rule) => {
      const [ports, peers] = [listAt(rule, 'ports'), listAt(rule, 'from')];
      if (ports.length > 0 && !ports.filter(isTcp).some(includesPort)) return [];
      return {
        title: `NetworkPolicy/${name}`,
        sources: peers.map(describePeer),
        admitsEveryone:
          peers.length === 0 ||
          coversEveryAddress(peers.flatMap((peer) => stringAt(peer, 'ipBlock', 'cidr') ?? [])),
        namesPort: ports.length > 0,
      };
    }),
  );
}

function describePeer(peer: YamlValue): string {
  const range = stringAt(peer, 'ipBlock', 'cidr');
  if (range !== undefined) return [range, ...stringsAt(peer, 'ipBlock', 'except')].join(' except ');
  const pods = describeSelector('pods', valueAt(peer, 'podSelector'));
  if (hasValueAt(peer, 'namespaceSelector'))
    return `${pods} in ${describeSelector('namespaces', valueAt(peer, 'namespaceSelector'))}`;
  return pods === 'all pods' ? 'all pods in this namespace' : pods;
}

function describeSelector(noun: string, selector: YamlValue): string {
  const terms = [
    ...[...labelsAt(selector, 'matchLabels')].map((label) => label.join('=')),
    ...listAt(selector, 'matchExpressions').map((term) =>
      [stringAt(term, 'key'), stringAt(term, 'operator'), ...stringsAt(term, 'values')].join(' '),
    ),
  ];
  return terms.length === 0 ? `all ${noun}` : `${noun} with ${terms.join(',')}`;
}
