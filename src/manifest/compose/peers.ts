import { listVotingMembers, type Member } from '../../config/ensemble/member.ts';
import { DEFAULT_HEALTH_PORT, getFallbackHealthPort, needsHealthPort } from '../../config/health-port.ts';
import { createFinding, type Finding } from '../../findings/finding.ts';
import {
  entriesAt,
  hasValueAt,
  stringAt,
  stringsAt,
  valueAt,
  type YamlValue,
} from '../objects/yaml-value.ts';
import { interpolate } from './interpolate.ts';
import { listPortMappings, usesHostNetwork } from './ports.ts';
import type { ComposeContext, ComposeService } from './service.ts';

/** Returns the other services of the file that are members of the same ensemble. */
export function findPeers(
  { pod: { ensemble } }: ComposeService,
  services: readonly ComposeService[],
): ComposeService[] {
  return services.filter(({ pod: { ensemble: otherEnsemble } }) => {
    const listedMember = ensemble?.members.find(({ id }) => id === otherEnsemble?.myid);
    return (
      listedMember !== undefined &&
      listedMember.id !== ensemble?.myid &&
      otherEnsemble?.members.length === ensemble?.members.length
    );
  });
}

/**
 * Warns about a Compose service that has a server id but no server list, while other services have different ids. The
 * user probably wanted one ensemble, but each service would run standalone.
 */
export function* checkMissingServerList(
  { title, pod }: ComposeService,
  services: readonly ComposeService[],
): Generator<Finding> {
  const getStandaloneId = ({ ensemble }: ComposeService['pod']) =>
    ensemble?.members.length === 1 ? ensemble.myid : undefined;
  const otherStandaloneServices = services.filter(
    (other) => ![undefined, getStandaloneId(pod)].includes(getStandaloneId(other.pod)),
  );
  if (getStandaloneId(pod) === undefined || otherStandaloneServices.length === 0) return;
  yield createFinding('ZK-MANIFEST-046', {
    subject: title,
    problem: `the service has the id ${getStandaloneId(pod)} but no server list, so it shares no data with ${otherStandaloneServices.map(({ name }) => name).join(' and ')}`,
    remedy:
      'to form one ensemble, give every service the same list in ZOO_SERVERS, ZOOKEEPER_SERVERS or ZK_ENSEMBLE',
  });
}

/**
 * Reports network problems that would keep a new ensemble from starting. Before the first start, each member asks the
 * others whether they have data. If those queries cannot get through, the members wait forever.
 */
export function* checkPeerConnectivity(
  service: ComposeService,
  peers: readonly ComposeService[],
  context: ComposeContext,
): Generator<Finding> {
  const { title, tree, pod } = service;
  const { ensemble, resolution } = pod;
  if (ensemble === undefined || ensemble.members.length < 2 || ensemble.self.role === 'observer') return;
  const createBootstrapFinding = (problem: string, remedy: string) =>
    createFinding('ZK-MANIFEST-045', {
      subject: title,
      problem: `${problem}, so a new ensemble would never start`,
      remedy,
    });
  const { healthPort, healthAddress, clientPort } = resolution.settings;
  const { self: localMember } = ensemble;
  // Collect the client port at which each peer in this file expects to reach this member. If all peers run on other
  // hosts, their settings are unknown, and are assumed to equal this member's.
  const expectedClientPorts = (peers.length > 0 ? peers : [service]).map(
    (peer) =>
      peer.pod.ensemble?.members.find(({ id }) => id === localMember.id)?.clientPort ??
      peer.pod.resolution.settings.clientPort,
  );
  const reportsStatusOnClientPort = !needsHealthPort(resolution.settings);

  if (usesHostNetwork(tree)) {
    const hostNetworkPeers = peers.filter((peer) => usesHostNetwork(peer.tree));
    const isReachableViaClientPort =
      reportsStatusOnClientPort &&
      expectedClientPorts.every((port) => port === clientPort) &&
      hostNetworkPeers.every((peer) => peer.pod.resolution.settings.healthPort !== healthPort);
    if (
      hostNetworkPeers.length > 0 &&
      healthPort !== DEFAULT_HEALTH_PORT &&
      healthAddress === undefined &&
      !isReachableViaClientPort
    )
      yield createBootstrapFinding(
        `the service shares the host network with ${hostNetworkPeers.map(({ name }) => name).join(' and ')}, which cannot reach it with ZK_HEALTH_PORT=${healthPort}`,
        'remove ZK_HEALTH_PORT from all members, so that each picks a free port',
      );
    return;
  }
  const containerNames = listContainerNames(context);
  const externalPeers = listVotingMembers(ensemble).filter(
    ({ id, host }) => id !== localMember.id && !matchesContainerName(host, containerNames),
  );
  const publishedPorts = listPublishedPorts(tree, context);
  if (externalPeers.length === 0 || publishedPorts === undefined) return;
  const isPortPublished = (hostPort: number, containerPort: number) =>
    publishedPorts.some(([host, target]) => host === hostPort && target === containerPort);
  // If the service publishes its election port, its peers connect through the Docker host. They then also need a
  // published port on which to query this member's status.
  if (
    publishedPorts.some(([, target]) => target === localMember.electionPort) &&
    externalPeers.some((peer) => !isUnresolvable(peer, service, context))
  ) {
    const needsFallbackHealthPort = peers.length > 0 && healthPort === DEFAULT_HEALTH_PORT;
    const isReachable =
      isPortPublished(healthPort, healthPort) ||
      (healthPort === DEFAULT_HEALTH_PORT &&
        isPortPublished(getFallbackHealthPort(localMember.id), healthPort)) ||
      (reportsStatusOnClientPort && expectedClientPorts.every((port) => isPortPublished(port, clientPort)));
    if (!isReachable)
      yield createBootstrapFinding(
        'the service publishes neither its health port nor the client port that the other members expect',
        `add "${needsFallbackHealthPort ? getFallbackHealthPort(localMember.id) : healthPort}:${healthPort}" to its ports`,
      );
  }
  const unresolvablePeers = externalPeers.filter((peer) => isUnresolvable(peer, service, context));
  if (unresolvablePeers.length > 0)
    yield createBootstrapFinding(
      `the server list includes ${unresolvablePeers.map(({ host }) => host).join(' and ')}, but this file has no such service`,
      'add the missing members, or remove them from the server list',
    );
}

/** Lists every name and static IP address at which a container in the file can be reached. */
function listContainerNames({ document, dotenv }: ComposeContext): string[] {
  return entriesAt(document, 'services')
    .flatMap(([name, service]) => [
      name,
      ...['hostname', 'container_name'].flatMap((key) => stringAt(service, key) ?? []),
      ...stringsAt(service, 'links').map((link) => link.replace(/.*:/, '')),
      ...entriesAt(service, 'networks').flatMap(([, network]) => [
        ...stringsAt(network, 'aliases'),
        ...['ipv4_address', 'ipv6_address'].flatMap((key) => stringAt(network, key) ?? []),
      ]),
    ])
    .map((name) => interpolate(name, dotenv).value.toLowerCase());
}

function matchesContainerName(host: string, names: readonly string[]): boolean {
  return names.some((name) => `${host.toLowerCase()}.`.startsWith(`${name}.`));
}

/**
 * Checks whether a peer's host name certainly does not resolve. That is assumed only if all of these hold:
 * - The name has no domain.
 * - The service uses only the networks that this Compose file defines.
 * - This file defines at least one other member. A file with a single member usually describes one of several machines,
 *   and that machine's DNS may resolve the names of the others.
 */
function isUnresolvable({ host }: Member, { tree, pod }: ComposeService, context: ComposeContext): boolean {
  const { document } = context;
  const containerNames = listContainerNames(context);
  const usesOnlyLocalNames =
    !['extra_hosts', 'external_links', 'dns_search', 'network_mode', 'extends'].some((key) =>
      hasValueAt(tree, key),
    ) &&
    !hasValueAt(document, 'include') &&
    !containerNames.some((name) => name.includes('$')) &&
    !entriesAt(document, 'networks').some(
      ([, network]) => valueAt(network, 'external') || hasValueAt(network, 'name'),
    );
  const hasPeerInFile = pod.ensemble?.members.some(
    ({ id, host: memberHost }) =>
      id !== pod.ensemble?.myid && matchesContainerName(memberHost, containerNames),
  );
  // Compose also resolves the generated name of a container, such as project-zk-1.
  const isGeneratedContainerName = containerNames.some((name) =>
    host.replaceAll('_', '-').includes(`-${name.replaceAll('_', '-')}-`),
  );
  return usesOnlyLocalNames && hasPeerInFile === true && !isGeneratedContainerName && !/[.:]/.test(host);
}

/**
 * Returns the published ports as pairs of host port and container port. Returns undefined if an entry contains a port
 * range or an unresolved variable, because the list would be incomplete.
 */
function listPublishedPorts(
  service: YamlValue,
  context: ComposeContext,
): (readonly [host: number, target: number])[] | undefined {
  const pairs = listPortMappings(service, context).map(
    ({ published, target }) => [Number(published), Number(target)] as const,
  );
  return pairs.flat().some(Number.isNaN) ? undefined : pairs;
}
