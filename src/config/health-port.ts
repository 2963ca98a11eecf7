export const DEFAULT_HEALTH_PORT = 8090;

/**
 * Returns the health port that a member uses if the default port is taken, for example because several members share a
 * host network. The port is the default plus the server id. Server id 0 adds 256, so that it gets a different port too.
 */
export function getFallbackHealthPort(serverId: number): number {
  return DEFAULT_HEALTH_PORT + (serverId || 256);
}
