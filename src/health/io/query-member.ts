import { lookup } from 'node:dns/promises';
import { monotonicMs, withTimeout } from '../../platform/clock.ts';
import { errorCode } from '../../platform/errors.ts';
import {
  fetchSignedStatus,
  type PeerKeySettings,
  type StatusRequestOptions,
} from '../../quorum/io/supervisor-client.ts';
import { fetchMntr, sendFourLetterCommand } from '../../zookeeper/io/four-letter-client.ts';
import { parseMemberDetails } from '../ensemble/details.ts';
import {
  isSupervisorReportSufficient,
  type MemberResponses,
  type MemberTarget,
} from '../ensemble/member-state.ts';

const MAX_RESPONSE_BYTES = 262_144;

/**
 * The fraction of the timeout to wait for a member's supervisor before ZooKeeper is queried directly. The supervisor
 * may never respond, for example if a firewall drops packets to its port or the member runs another image.
 */
const SUPERVISOR_TIMEOUT_FRACTION = 1 / 3;

/**
 * Queries the status of one member. Never rejects, and returns within the timeout.
 *
 * The supervisor is queried first. It can report on ZooKeeper regardless of client ports and TLS, and even before
 * ZooKeeper starts. If its report does not give the state of the server, ZooKeeper is queried with the `srvr` and
 * `mntr` commands.
 */
export async function queryMemberStatus(
  member: MemberTarget,
  peerKeySettings: PeerKeySettings,
  timeoutMs: number,
): Promise<MemberResponses> {
  const { host, port, healthPort, healthHost } = member;
  const startedAtMs = monotonicMs();
  const getRemainingMs = () => Math.max(1, startedAtMs + timeoutMs - monotonicMs());
  // Apply the timeout to the DNS lookup too, because the system resolver can take many seconds to fail.
  const pendingLookup = lookup(host).catch((error) => ({ code: errorCode(error) ?? 'ENOTFOUND' }));
  const lookupResult = await withTimeout(timeoutMs, pendingLookup, { code: 'DNS lookup timed out' });
  if ('code' in lookupResult) {
    const lookupFailure = {
      kind: 'unreachable',
      code: lookupResult.code,
      tookMs: monotonicMs() - startedAtMs,
    } as const;
    return { address: undefined, srvr: lookupFailure, mntr: lookupFailure };
  }
  const { address } = lookupResult;
  const pendingReport =
    healthPort === 0
      ? Promise.resolve(undefined)
      : fetchVerboseStatus(
          { host: healthHost ?? address, port: healthPort, timeoutMs: getRemainingMs() },
          peerKeySettings,
        );
  const reportBeforeFallback = await withTimeout(
    getRemainingMs() * SUPERVISOR_TIMEOUT_FRACTION,
    pendingReport,
    undefined,
  );
  if (
    reportBeforeFallback !== undefined &&
    isSupervisorReportSufficient(member, { address, ...reportBeforeFallback })
  )
    return { address, ...reportBeforeFallback };
  const target = { host: address, port, timeoutMs: getRemainingMs(), maxBytes: MAX_RESPONSE_BYTES };
  const [srvr, mntr, reportAfterFallback] = await Promise.all([
    sendFourLetterCommand({ ...target, command: 'srvr' }),
    fetchMntr(target),
    pendingReport,
  ]);
  return { address, srvr, mntr, ...reportAfterFallback };
}

/**
 * Fetches and parses the supervisor's verbose status. Returns undefined if the supervisor does not respond, or if its
 * response is invalid or fails the signature check.
 */
async function fetchVerboseStatus(target: StatusRequestOptions, peerKeySettings: PeerKeySettings) {
  const { answer, report } = await fetchSignedStatus({ ...target, verbose: true }, peerKeySettings);
  return report && answer.kind === 'answer'
    ? { report, details: parseMemberDetails(answer.body) }
    : undefined;
}
