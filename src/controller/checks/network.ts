/** Compares whom the NetworkPolicies admit to the members' ports, before and after an upgrade. */

import { findRestriction } from '../../manifest/access/load-balancers.ts';
import { matchesSelector } from '../../manifest/objects/objects.ts';
import {
  countAt,
  entriesAt,
  hasValueAt,
  listAt,
  stringAt,
  valueAt,
  type YamlValue,
} from '../../manifest/objects/yaml-value.ts';
import { findServerContainer } from '../../operations/cluster/recognize.ts';
import { getName } from '../../operations/cluster/resources.ts';
import { type ChartDeclaration, KEEP_VALUES } from './declaration.ts';
import type { Observed } from './running.ts';

const ALLOW_EXTERNAL_ANNOTATION = 'zk-entrypoint/allow-external';
/** Bitnami's chart has another name for the TLS port. */
const PORT_NAMES: Readonly<Record<string, string>> = { 'client-tls': 'tls' };

/** How many of some pods may connect. */
const Share = { none: 0, some: 1, all: 2 } as const;

interface Reach {
  readonly ownNamespace: number;
  readonly elsewhere: number;
}

interface Port {
  readonly name: string;
  readonly number: number;
}

interface PortChange {
  readonly port: Port;
  readonly before: Reach;
  readonly after: Reach;
}

const EVERYONE: Reach = { ownNamespace: Share.all, elsewhere: Share.all };

function selectsAll(selector: YamlValue): boolean {
  return entriesAt(selector, 'matchLabels').length + listAt(selector, 'matchExpressions').length === 0;
}

function readPeer(peer: YamlValue, namespace: string): Reach {
  const range = stringAt(peer, 'ipBlock', 'cidr');
  if (range !== undefined)
    return range.endsWith('/0') && !hasValueAt(peer, 'ipBlock', 'except')
      ? EVERYONE
      : { ownNamespace: Share.none, elsewhere: Share.some };
  const pods = selectsAll(valueAt(peer, 'podSelector')) ? Share.all : Share.some;
  const namespaces = valueAt(peer, 'namespaceSelector');
  const ownName = JSON.stringify({ matchLabels: { 'kubernetes.io/metadata.name': namespace } });
  if (!hasValueAt(peer, 'namespaceSelector') || JSON.stringify(namespaces) === ownName)
    return { ownNamespace: pods, elsewhere: Share.none };
  return selectsAll(namespaces)
    ? { ownNamespace: pods, elsewhere: pods }
    : { ownNamespace: Share.none, elsewhere: Share.some };
}

function includesPort(entry: YamlValue, { name, number }: Port): boolean {
  if ((stringAt(entry, 'protocol') ?? 'TCP') !== 'TCP') return false;
  const first = stringAt(entry, 'port');
  if (first === undefined || first === name) return true;
  return Number(first) <= number && number <= countAt(entry, Number(first), 'endPort');
}

/** Policies add up, and pods that none selects admit everyone. Each element of `policies` is the list of one policy's rules. */
function findReach(policies: readonly (readonly YamlValue[])[], port: Port, namespace: string): Reach {
  if (policies.length === 0) return EVERYONE;
  const admitted = policies.flat().flatMap((rule) => {
    const [ports, peers] = [listAt(rule, 'ports'), listAt(rule, 'from')];
    if (ports.length > 0 && !ports.some((entry) => includesPort(entry, port))) return [];
    return peers.length === 0 ? EVERYONE : peers.map((peer) => readPeer(peer, namespace));
  });
  return {
    ownNamespace: Math.max(Share.none, ...admitted.map(({ ownNamespace }) => ownNamespace)),
    elsewhere: Math.max(Share.none, ...admitted.map(({ elsewhere }) => elsewhere)),
  };
}

/** Lists the ports that the members have now and afterwards. It lists none if a value turns the policy off. */
function listChanges({ network }: ChartDeclaration, { running, networkpolicies }: Observed): PortChange[] {
  const [template] = running?.templates ?? [];
  const { ingress } = network;
  if (running === undefined || template === undefined || ingress === null) return [];
  const labels = new Map(Object.entries(template.metadata.labels));
  const policies = networkpolicies.filter(
    ({ spec }) => spec.policyTypes.includes('Ingress') && matchesSelector(spec.podSelector, labels),
  );
  const readRules = (selected: typeof policies) => selected.map(({ spec }) => spec.ingress);
  const others = policies.filter((policy) => getName(policy) !== running.name);
  const namespace = (running.voters ?? running.pods[0])?.metadata.namespace ?? '';
  return (findServerContainer(template)?.ports ?? []).flatMap(({ name, containerPort }) => {
    const wantedName = PORT_NAMES[name] ?? name;
    const number = network.ports[wantedName];
    if (number === undefined) return [];
    const port = { name: wantedName, number };
    return {
      port,
      before: findReach(readRules(policies), { name, number: containerPort }, namespace),
      after: findReach([...readRules(others), ingress], port, namespace),
    };
  });
}

function opens({ before, after }: PortChange): boolean {
  return after.ownNamespace > before.ownNamespace || after.elsewhere > before.elsewhere;
}

export type NetworkLimit = 'clientSources' | 'healthSources' | 'loadBalancerSources';

/** Lists the limits on who may connect that an upgrade drops, although no value asks for that. */
export function listDroppedLimits(wanted: ChartDeclaration, observed: Observed): NetworkLimit[] {
  const { allowExternal, loadBalancers } = wanted.network;
  const opened = listChanges(wanted, observed).filter(opens);
  const policy = observed.networkpolicies.find((each) => getName(each) === observed.running?.name);
  // With `auto`, a port opens when it begins to require credentials, or gets a load balancer. That drops nothing.
  const isLimited = ({ before }: PortChange) =>
    before.ownNamespace !== Share.all ||
    policy?.metadata.annotations[ALLOW_EXTERNAL_ANNOTATION] === 'namespace';
  // Reopening a hidden plaintext port drops another protection, which names the right value.
  const isListed = ({ port }: PortChange) => port.name !== 'client' || !hidesPlaintextPort(observed);
  const limits: Record<NetworkLimit, boolean> = {
    clientSources:
      allowExternal === 'auto' &&
      opened.some((change) => change.port.name !== 'health' && isListed(change) && isLimited(change)),
    healthSources: opened.some(({ port, after }) => port.name === 'health' && after.elsewhere === Share.all),
    loadBalancerSources: observed.services.some((service) => {
      const next = loadBalancers.find((each) => stringAt(each, 'metadata', 'name') === getName(service));
      const wasRestricted = service.spec.type === 'LoadBalancer' && findRestriction(service) !== undefined;
      return wasRestricted && next !== undefined && findRestriction(next) === undefined;
    }),
  };
  return (Object.keys(limits) as NetworkLimit[]).filter((key) => limits[key]);
}

/** Checks whether the client Service leaves out the plaintext port. */
export function hidesPlaintextPort({ running, services }: Observed): boolean {
  const ports = services.find((service) => getName(service) === running?.name)?.spec.ports;
  return ports !== undefined && !ports.some(({ targetPort }) => targetPort === 'client');
}

/** Refuses to cut off clients in other namespaces, unless a value asks for that. */
export function checkClosedPorts(wanted: ChartDeclaration, observed: Observed): string[] {
  if (wanted.network.allowExternal !== 'auto') return [];
  const closed = listChanges(wanted, observed).filter(
    ({ port, before, after }) => port.name !== 'health' && after.elsewhere < before.elsewhere,
  );
  if (closed.length === 0) return [];
  const value = `${wanted.valuePrefix}networkPolicy.allowExternal`;
  return [
    `clients in other namespaces can reach port ${closed.map(({ port }) => port.number).join(' and ')} today, and this upgrade would cut them off.
  To admit all namespaces, set ${value}=true.
  To admit only this one, set ${value}=namespace.
  If your values already say who may connect, ${KEEP_VALUES}.`,
  ];
}
