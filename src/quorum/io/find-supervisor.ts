import { isSameHost, type Member } from '../../config/ensemble/member.ts';
import { getFallbackHealthPort } from '../../config/health-port.ts';
import { mayUseFallbackHealthPort, resolvesToThisHost } from '../../config/io/shared-host.ts';
import { getReportedHost } from '../peer.ts';
import { getReportedId } from '../status-schema.ts';
import {
  fetchSignedStatus,
  type PeerKeySettings,
  type StatusRequestOptions,
  type StatusResult,
} from './supervisor-client.ts';

type MemberAddress = Pick<Member, 'id' | 'host' | 'electionPort'>;

/**
 * Queries the supervisor of a member, and returns the response together with the port that it came from.
 * Never rejects.
 *
 * If the default health port is closed or belongs to another program, the fallback port is tried too. The
 * fallback port is derived from the member's server id.
 */
export async function findSupervisor(
  member: MemberAddress,
  request: StatusRequestOptions,
  keySettings: PeerKeySettings,
): Promise<StatusResult & { readonly port: number }> {
  const queryPort = async (port: number) => ({
    port,
    ...(await fetchSignedStatus({ host: member.host, ...request, port }, keySettings)),
  });
  const defaultPortResult = await queryPort(request.port);
  if (
    member.id < 0 ||
    !mayUseFallbackHealthPort(request.port) ||
    defaultPortResult.answer.kind === 'unreachable'
  )
    return defaultPortResult;
  const isOtherLocalServer = await isFromOtherLocalServer(member, defaultPortResult);
  if (
    !isOtherLocalServer &&
    (defaultPortResult.answer.kind === 'timeout' || isResponseFrom(member, defaultPortResult))
  )
    return defaultPortResult;
  const fallbackPortResult = await queryPort(getFallbackHealthPort(member.id));
  if (
    isResponseFrom(member, fallbackPortResult) &&
    !(await isFromOtherLocalServer(member, fallbackPortResult))
  )
    return fallbackPortResult;
  return isOtherLocalServer
    ? {
        port: fallbackPortResult.port,
        answer: { kind: 'refused', tookMs: 0 },
        report: undefined,
        signature: undefined,
      }
    : defaultPortResult;
}

/** Checks whether a response reports the server id of the given member. */
export function isResponseFrom({ id }: Pick<Member, 'id'>, { report }: StatusResult): boolean {
  return getReportedId(report) === id;
}

/**
 * Checks whether a response comes from a server on this host other than the expected member. The election
 * ports are compared, because a server of another ensemble can have the same id but not the same port. A
 * standalone server does not listen on its election port, so its host must match too.
 */
async function isFromOtherLocalServer(
  { host, electionPort }: MemberAddress,
  { report }: StatusResult,
): Promise<boolean> {
  if (report?.member === undefined) return false;
  const { id, servers } = report.member;
  const responderServerEntry = servers.find((line) => line.startsWith(`${id}=`)) ?? '';
  const hasSameElectionPort = responderServerEntry.replace(/:observer$/, '').endsWith(`:${electionPort}`);
  const isExpectedMember =
    hasSameElectionPort && (servers.length > 1 || isSameHost(getReportedHost(report.member) ?? '', host));
  return !isExpectedMember && resolvesToThisHost(host);
}
