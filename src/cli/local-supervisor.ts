import { readLocalHealthPort } from '../config/io/health-port-file.ts';
import type { Settings } from '../config/settings/table.ts';
import { fetchVerboseStatus } from '../quorum/io/supervisor-client.ts';
import { getLocalConnectAddress } from '../util/loopback.ts';

const QUERY_TIMEOUT_MS = 3_000;

/** Fetches /status from the supervisor in this container. Returns undefined if it is unreachable or its health port is disabled. */
export async function queryLocalSupervisor(settings: Settings) {
  const host = getLocalConnectAddress(settings.healthAddress);
  const port = readLocalHealthPort(settings);
  return port === 0 ? undefined : fetchVerboseStatus({ host, port, timeoutMs: QUERY_TIMEOUT_MS });
}
