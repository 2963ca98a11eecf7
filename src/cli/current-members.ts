import type { ResolvedConfig } from '../config/resolve.ts';
import { type MemberTarget, reportsConflict } from '../health/ensemble/member-summary.ts';
import {
  findNewestConfiguration,
  findUnlistedMembers,
  listConfiguredMembers,
  listDiscoveredConfigurations,
  listMemberTargets,
} from '../health/ensemble/members.ts';
import { findStartingPods, type PodStates } from '../health/ensemble/pod-states.ts';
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
export async function listCurrentMembers(
  config: ResolvedConfig,
  timeoutMs: number,
  pods: PodStates = new Map(),
) {
  const membership = await listMembers(config, timeoutMs);
  const [members, newPods] = await Promise.all([
    discoverMemberPorts(membership.members, config, timeoutMs),
    membership.committed === undefined ? [] : identifyNewPods(config, membership.members, pods, timeoutMs),
  ]);
  return { ...membership, members: [...members, ...newPods] };
}

/**
 * Asks the unready pods that are in no server list for their ids. One that is on hold reports no server list either, so
 * only the plugin's list of pods shows that it belongs to this ensemble.
 */
async function identifyNewPods(
  { settings, ensemble }: ResolvedConfig,
  known: readonly MemberTarget[],
  pods: PodStates,
  timeoutMs: number,
): Promise<MemberTarget[]> {
  const { healthPort: port } = settings;
  const identify = async (pod: string) => {
    const host = ensemble.self.host.replace(/^[^.]*/, pod);
    const id = (await fetchVerboseStatus({ host, port, timeoutMs }, settings))?.entrypoint.myid;
    if (id === undefined || known.some((member) => member.id === id)) return [];
    return [{ name: host, id, host, port: settings.clientPort, votes: false, healthPort: port }];
  };
  return port === 0 ? [] : (await Promise.all(findStartingPods(known, pods).map(identify))).flat();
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
  // The configuration on a leftover volume says nothing about the ensemble that serves.
  const isServing = reports.some((report) => report?.zookeeper?.mode !== undefined);
  const currentReports = reports.filter((report) => !isServing || !reportsConflict(report));
  const membership = listMemberTargets(
    config,
    findNewestConfiguration([
      ...currentReports.flatMap((report) => report?.member?.committed ?? []),
      ...listDiscoveredConfigurations(config, discoveredPeers),
    ]),
  );
  return {
    ...membership,
    members: [...membership.members, ...findUnlistedMembers(config, discoveredPeers, membership.members)],
  };
}
