import type { Settings } from './settings/table.ts';
import { getPlaintextAddress } from './settings/tls.ts';
import { isLoopback } from './settings/types/hosts.ts';

export const DEFAULT_HEALTH_PORT = 8090;

/**
 * Returns the health port that a member uses if the default port is taken, for example because several members share a
 * host network. The port is the default plus the server id. Server id 0 adds 256, so that it gets a different port too.
 */
export function getFallbackHealthPort(serverId: number): number {
  return DEFAULT_HEALTH_PORT + (serverId || 256);
}

/** /status is not served on the client port if the health endpoint is disabled, or restricted to one address. */
export function servesStatusOnClientPort({ healthPort, healthAddress }: Settings): boolean {
  return healthPort > 0 && healthAddress === undefined;
}

/** Checks whether members on other hosts can query this member only on its health port, even at its first start. */
export function needsHealthPort(settings: Settings): boolean {
  const isLocalOnly = isLoopback(getPlaintextAddress(settings) ?? '');
  return !servesStatusOnClientPort(settings) || settings.peerKey !== undefined || isLocalOnly;
}
