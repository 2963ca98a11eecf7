import { type PortAccess, UNKNOWN_PORT } from '../../config/access/port-access.ts';
import { isLoopback } from '../../config/settings/types/hosts.ts';
import { createFinding, type Finding } from '../../findings/finding.ts';
import { valueAt } from '../objects/yaml-value.ts';
import type { ResolvedWorkload } from '../pods/pods.ts';
import { type IngressRule, listIngressRules } from './network-policies.ts';
import type { ReachablePort } from './pod-access.ts';
import { BALANCER_NODE_PORT, listRoutes, type Route } from './routes.ts';

const usesHostNetwork = ({ pod }: ResolvedWorkload) => valueAt(pod, 'hostNetwork') === true;
const joinUnique = (texts: readonly string[], separator = ', ') => [...new Set(texts)].join(separator);
const joinTitles = (items: readonly { readonly title: string }[]) =>
  joinUnique(items.map(({ title }) => title));

/** Adds to each port of a workload the NetworkPolicies that guard it, and the Services that lead to it. */
export function describeKubernetesReach(workload: ResolvedWorkload): ReachablePort[] {
  return (workload.pods[0]?.access ?? []).map((access) => {
    if (isLoopback(access.address))
      return { ...access, reachedFrom: [`only this ${usesHostNetwork(workload) ? 'node' : 'pod'}`] };
    if (access.port === UNKNOWN_PORT) return { ...access, reachedFrom: ['unknown sources'] };
    const routesByKind = Map.groupBy(listRoutes(workload, access.port), ({ type, restriction }) =>
      type === 'LoadBalancer' ? `${type}, ${restriction?.description ?? 'no restriction found'}` : type,
    );
    const reachedFrom = [
      usesHostNetwork(workload) ? 'any source' : describeRules(listIngressRules(workload, access.port)),
      ...[...routesByKind].map(([kind, routes]) => `${joinTitles(routes)} (${kind})`),
    ];
    return { ...access, reachedFrom };
  });
}

function describeRules(rules: readonly IngressRule[] | undefined): string {
  if (rules === undefined) return 'any source (no NetworkPolicy in the input)';
  if (rules.length === 0) return "only the pod's node (no NetworkPolicy allows the port)";
  const openRules = rules.filter(({ admitsEveryone }) => admitsEveryone);
  if (openRules.length > 0) return `any source (${joinTitles(openRules)})`;
  const sources = rules.flatMap((rule) => rule.sources);
  return `only ${joinUnique(sources, ' or ')} (${joinTitles(rules)})`;
}

/** Reports open load balancers, and network restrictions that do not hold. */
export function checkKubernetesReach(workload: ResolvedWorkload): Finding[] {
  const ports = (workload.pods[0]?.access ?? []).filter(
    ({ address, port }) => !isLoopback(address) && port !== UNKNOWN_PORT,
  );
  const findings = ports.flatMap((access) => {
    const rules = listIngressRules(workload, access.port);
    const isFiltered = rules !== undefined && !rules.some(({ admitsEveryone }) => admitsEveryone);
    return [
      ...checkRoutes(access, listRoutes(workload, access.port), isFiltered && !usesHostNetwork(workload)),
      ...checkRules(access.port, rules ?? []),
      ...(isFiltered && usesHostNetwork(workload) ? [reportHostNetwork(workload)] : []),
    ];
  });
  return [...new Map(findings.map((finding) => [JSON.stringify(finding), finding])).values()];
}

function* checkRoutes(
  { port, admits }: PortAccess,
  routes: readonly Route[],
  isFiltered: boolean,
): Generator<Finding> {
  const external = routes.filter(({ type }) => type !== 'ClusterIP' && type !== BALANCER_NODE_PORT);
  const restricted = external.filter(
    ({ type, restriction }) => type === 'LoadBalancer' && restriction?.isCertain,
  );
  const open = external.filter(
    (route) => !restricted.includes(route) && !(isFiltered && route.keepsClientAddress),
  );
  const exposed = open.filter(({ type }) => type === 'LoadBalancer' && admits === 'anyone');
  const doubts = exposed.flatMap(({ restriction }) => restriction?.description ?? []);
  if (exposed.length > 0)
    yield createFinding('ZK-MANIFEST-056', {
      subject: joinTitles(exposed),
      problem: `port ${port} admits anyone, and is behind a load balancer that ${doubts.length > 0 ? `may be public: it is ${joinUnique(doubts, ', and ')}` : 'has no source ranges and is not marked as internal'}`,
      remedy: isFiltered
        ? 'set loadBalancerSourceRanges, or externalTrafficPolicy: Local so that the NetworkPolicy sees the addresses of the clients'
        : 'require authentication, set loadBalancerSourceRanges, or remove the port from the Service',
    });
  for (const { title, type, restriction } of external)
    if (type === 'NodePort' && restriction?.isCertain)
      yield createFinding('ZK-MANIFEST-057', {
        subject: title,
        problem: `the restriction (${restriction.description}) has no effect on a NodePort, so every host that reaches a node can connect`,
        remedy:
          'use the type LoadBalancer with allocateLoadBalancerNodePorts: false, or restrict the node port with a firewall',
      });
  // Many load balancers need their node port, so it is only listed if clients must authenticate.
  const nodePorts = routes.filter(
    ({ type, title, keepsClientAddress }) =>
      type === BALANCER_NODE_PORT &&
      restricted.some((route) => route.title === title) &&
      !(isFiltered && keepsClientAddress),
  );
  if (nodePorts.length > 0 && (admits === 'anyone' || admits === 'unknown'))
    yield createFinding('ZK-MANIFEST-057', {
      subject: joinTitles(nodePorts),
      problem: `the load balancer also opens a node port, on which every host that reaches a node can connect to port ${port} without the restriction`,
      remedy:
        'require authentication, restrict the node ports with a firewall, or set allocateLoadBalancerNodePorts: false and remove nodePort if your load balancer sends traffic directly to pods',
    });
  const bypasses = open.filter((route) => !exposed.includes(route));
  if (restricted.length > 0 && bypasses.length > 0)
    yield createFinding('ZK-MANIFEST-057', {
      subject: joinTitles(bypasses),
      problem: `port ${port} can be reached through ${joinUnique(bypasses.map(({ type }) => type))} without the restriction of ${joinTitles(restricted)}`,
      remedy: 'give every route from outside the cluster the same restriction, or remove this one',
    });
  else if (isFiltered && bypasses.length > 0 && admits === 'anyone')
    yield createFinding('ZK-MANIFEST-057', {
      subject: joinTitles(bypasses),
      problem: `outside clients reach port ${port} with the address of a node, and a NetworkPolicy always admits the pod's own node`,
      remedy: 'set externalTrafficPolicy: Local, or require authentication',
    });
}

function* checkRules(port: number, rules: readonly IngressRule[]): Generator<Finding> {
  const openRules = rules.filter(({ admitsEveryone }) => admitsEveryone);
  const narrowRules = rules.filter(({ admitsEveryone, namesPort }) => namesPort && !admitsEveryone);
  if (openRules.length > 0 && narrowRules.length > 0)
    yield createFinding('ZK-MANIFEST-057', {
      subject: joinTitles(narrowRules),
      problem: `a rule lists the sources for port ${port}, but rules add up, and one in ${joinTitles(openRules)} admits every source`,
      remedy: 'restrict that rule too (in the chart, networkPolicy.allowExternal=false does so for clients)',
    });
}

function reportHostNetwork({ title }: ResolvedWorkload): Finding {
  return createFinding('ZK-MANIFEST-057', {
    subject: `${title} hostNetwork`,
    problem:
      'a NetworkPolicy selects the pods, but most network plugins do not apply it to the network of the node',
    remedy: 'remove hostNetwork, or restrict the ports with a firewall on the nodes',
  });
}
