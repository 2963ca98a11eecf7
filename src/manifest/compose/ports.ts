import { UNKNOWN_PORT } from '../../config/access/port-access.ts';
import { isLoopback } from '../../config/settings/types/hosts.ts';
import type { ReachablePort } from '../access/pod-access.ts';
import { listAt, stringAt, type YamlValue } from '../objects/yaml-value.ts';
import { interpolate } from './interpolate.ts';
import type { ComposeContext, ComposeService } from './service.ts';

/** An entry of a service's `ports`. A port is a number, a range, or a variable that is not set. */
interface PortMapping {
  readonly address: string;
  /** Empty if Docker chooses the port. */
  readonly published: string;
  readonly target: string;
}

export function usesHostNetwork(service: YamlValue): boolean {
  return stringAt(service, 'network_mode') === 'host';
}

/** Lists the TCP ports that a service publishes, as `[[address:]published:]target[/protocol]` or as a mapping. */
export function listPortMappings(service: YamlValue, { dotenv }: ComposeContext): PortMapping[] {
  return listAt(service, 'ports').flatMap((entry) => {
    const longForm = ['host_ip', 'published', 'target'].map((key) => stringAt(entry, key) ?? '').join(':');
    const text = interpolate(stringAt(entry) ?? longForm, dotenv).value;
    const [mapping = '', protocol = stringAt(entry, 'protocol') ?? 'tcp'] = text.split('/');
    const [target = '', published = '', ...address] = mapping.split(':').toReversed();
    return /^tcp$/i.test(protocol) ? { address: address.toReversed().join(':'), published, target } : [];
  });
}

/** Adds to each port of a service where it is published. */
export function describeComposeReach(
  { tree, pod }: ComposeService,
  context: ComposeContext,
): ReachablePort[] {
  const mappings = listPortMappings(tree, context);
  const networkMode = stringAt(tree, 'network_mode') ?? '';
  const listWays = (port: number, isLocal: boolean) => {
    if (usesHostNetwork(tree))
      return [`${isLocal ? 'only the host' : "the host's networks"} (network_mode: host)`];
    if (networkMode.includes(':')) return [`unknown (the network of ${networkMode})`];
    if (isLocal || networkMode === 'none') return ['only this container'];
    if (port === UNKNOWN_PORT) return ['unknown sources'];
    return ["the service's networks", ...mappings.flatMap((mapping) => describeMapping(mapping, port))];
  };
  return pod.access.map((access) => ({
    ...access,
    reachedFrom: listWays(access.port, isLoopback(access.address)),
  }));
}

function describeMapping({ address, published, target }: PortMapping, port: number): string[] {
  const [first = Number.NaN, last = first] = target.split('-').map(Number);
  if (Number.isNaN(first)) return [`possibly a published port (${target} is unknown)`];
  if (port < first || port > last) return [];
  const hostPort =
    first < last && /^\d+-/.test(published) ? Number.parseInt(published, 10) + port - first : published;
  const hostAddress = /^(0\.0\.0\.0|\[?::\]?|)$/.test(address) ? 'all addresses' : address;
  return [`${hostPort ? `port ${hostPort}` : 'a random port'} on ${hostAddress} of the host`];
}
