/** In Kubernetes, the names of the members come from a headless Service. Without it, none of them resolves. */

import { createFinding, type Finding } from '../../findings/finding.ts';
import { NAME_DOES_NOT_RESOLVE, type Peer } from '../peer.ts';

/** Returns the advice for pod names that do not resolve, or undefined unless they all belong to one Service. */
export function suggestServiceCheck(hosts: readonly string[]): string | undefined {
  const services = new Set(hosts.map((host) => /^[^.]+-\d+\.([^.]+)\.[^.]+\.svc(\.|$)/.exec(host)?.[1]));
  const [service] = services;
  return services.size === 1 && service !== undefined
    ? `check that the headless Service ${service} exists and selects the pods (kubectl get endpointslices -l kubernetes.io/service-name=${service}), and that the other pods are running`
    : undefined;
}

/** Reports that the name of no peer resolves. */
export function checkPeerNames(peers: readonly Peer[]): Finding | undefined {
  if (peers.some(({ noStatusReason }) => noStatusReason !== NAME_DOES_NOT_RESOLVE)) return undefined;
  const hosts = peers.map(({ member }) => member.host);
  const remedy = suggestServiceCheck(hosts);
  if (remedy === undefined) return undefined;
  const problem = 'no name of another member resolves';
  return createFinding('ZK-PEER-019', { subject: hosts.join(', '), problem, remedy });
}

/** If the name of no peer resolves, that must be fixed before the remedy is tried. */
export function addServiceAdvice(remedy: string, peers: readonly Peer[]): string {
  const finding = checkPeerNames(peers);
  return finding === undefined ? remedy : `${finding.remedy}; ${remedy}`;
}
