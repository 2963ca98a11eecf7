import { lookUpLocalName } from '../../platform/network/hostname.ts';
import { DEFAULT_HEALTH_PORT } from '../health-port.ts';
import type { Settings } from '../settings/table.ts';

const LOOKUP_TIMEOUT_MS = 1_000;

/**
 * Checks whether this member may switch to another health port if the default port is in use. That is not allowed in
 * Kubernetes, because the kubelet probes a fixed port. It is also not allowed if the user has chosen the port.
 */
export function mayUseFallbackHealthPort(healthPort: number): boolean {
  return healthPort === DEFAULT_HEALTH_PORT && !process.env['KUBERNETES_SERVICE_HOST'];
}

export async function resolvesToThisHost(host: string): Promise<boolean> {
  return (await lookUpLocalName(host, LOOKUP_TIMEOUT_MS)).kind === 'local';
}

/**
 * Checks whether a peer's assumed client address is in fact this member's own client port. That happens if several
 * members share a host and the peer's real client port is not known. A query to that address would then be answered by
 * this member instead of the peer.
 */
export async function isLocalClientPort(
  { host, port }: { readonly host: string; readonly port: number },
  settings: Pick<Settings, 'clientPort' | 'healthPort'> & Partial<Pick<Settings, 'clientAddress'>>,
): Promise<boolean> {
  const listensOnAllAddresses = ['0.0.0.0', '::'].includes(settings.clientAddress ?? '::');
  return (
    mayUseFallbackHealthPort(settings.healthPort) &&
    listensOnAllAddresses &&
    port === settings.clientPort &&
    resolvesToThisHost(host)
  );
}
