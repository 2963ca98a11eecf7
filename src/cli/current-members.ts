import type { ResolvedConfig } from '../config/resolve.ts';
import {
  findNewestConfiguration,
  findUnlistedMembers,
  listConfiguredMembers,
  listMemberTargets,
} from '../health/ensemble/members.ts';
import { discoverMemberPorts } from '../health/io/locate-members.ts';
import { discoverPeersByDns } from '../quorum/io/query-peers.ts';
import { fetchVerboseStatus } from '../quorum/io/supervisor-client.ts';

/**
 * Returns the members of the ensemble with their client addresses. With dynamic membership, the result
 * combines three sources:
 * - the newest committed configuration that any member reports
 * - the members in the settings
 * - running pods that are in neither list, because they are joining or have been removed
 */
export async function listCurrentMembers(config: ResolvedConfig, timeoutMs: number) {
  const membership = await listMembers(config, timeoutMs);
  return { ...membership, members: await discoverMemberPorts(membership.members, config, timeoutMs) };
}

async function listMembers(config: ResolvedConfig, timeoutMs: number) {
  const { settings, ensemble } = config;
  if (settings.membership === 'static') return listMemberTargets(config, undefined);
  const [discoveredPeers, ...reports] = await Promise.all([
    discoverPeersByDns(ensemble.self, settings, timeoutMs),
    ...listConfiguredMembers(config).map(({ host, healthHost = host, healthPort: port }) =>
      port === 0 ? undefined : fetchVerboseStatus({ host: healthHost, port, timeoutMs }, settings),
    ),
  ]);
  const membership = listMemberTargets(
    config,
    findNewestConfiguration(reports.flatMap((report) => report?.member?.committed ?? [])),
  );
  return {
    ...membership,
    members: [...membership.members, ...findUnlistedMembers(config, discoveredPeers, membership.members)],
  };
}
