import type { Member } from '../../config/ensemble/member.ts';
import { getFallbackHealthPort } from '../../config/health-port.ts';
import { readLocalHealthPort } from '../../config/io/health-port-file.ts';
import { isLocalClientPort, mayUseFallbackHealthPort } from '../../config/io/shared-host.ts';
import { findSupervisor, isResponseFrom } from '../../quorum/io/find-supervisor.ts';
import type { MemberTarget } from '../ensemble/member-summary.ts';
import type { LocalEnsembleConfig } from '../ensemble/members.ts';

const MAX_PORT_LOOKUP_TIMEOUT_MS = 1_000;

/**
 * Finds the health and client ports of each member, which may differ from those of the local member. Most server
 * lists omit client ports, so each member's supervisor is asked for its client port. If several members share a host,
 * each member's server id is appended to its name, to tell the members apart. In Kubernetes all pods use the same
 * ports, so no query is sent.
 */
export function discoverMemberPorts(
  members: readonly MemberTarget[],
  config: LocalEnsembleConfig,
  timeoutMs: number,
): Promise<readonly MemberTarget[]> {
  const { settings, ensemble } = config;
  const resolveMemberPorts = async (member: MemberTarget): Promise<MemberTarget> => {
    const serverListEntry = ensemble.members.find(({ id }) => id === member.id);
    if (serverListEntry === undefined || !mayUseFallbackHealthPort(settings.healthPort)) return member;
    const isHostShared = ensemble.members.filter(({ host }) => host === serverListEntry.host).length > 1;
    const name = isHostShared ? `${member.name} (${serverListEntry.id})` : member.name;
    if (serverListEntry.id === ensemble.myid)
      return { ...member, name, healthPort: readLocalHealthPort(settings) };
    return {
      ...member,
      name,
      ...(await findPorts(serverListEntry, config, Math.min(timeoutMs, MAX_PORT_LOOKUP_TIMEOUT_MS))),
    };
  };
  return Promise.all(members.map(resolveMemberPorts));
}

async function findPorts(member: Member, { settings }: LocalEnsembleConfig, timeoutMs: number) {
  const supervisor = await findSupervisor(member, { port: settings.healthPort, timeoutMs }, settings);
  const port = member.clientPort ?? settings.clientPort;
  if (isResponseFrom(member, supervisor))
    return {
      healthPort: supervisor.port,
      port: member.clientPort ?? supervisor.report?.survey?.clientPort ?? port,
    };
  // The peer's supervisor did not respond, so the peer's client port is only a guess. If the local server listens on
  // that port, a query would reach the local server and make the stopped peer look healthy. In that case use port 0,
  // which refuses every connection.
  const isLocalServerPort = await isLocalClientPort({ host: member.host, port }, settings);
  return isLocalServerPort ? { healthPort: getFallbackHealthPort(member.id), port: 0 } : { port };
}
