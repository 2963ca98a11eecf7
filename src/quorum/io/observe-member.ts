/** The one way to ask another member about its state. The safety checks and the `status` command both use it. */

import { monotonicMs, withTimeout } from '../../platform/clock.ts';
import type { RequestResult } from '../../util/request-result.ts';
import { fetchMntr, sendFourLetterCommand } from '../../zookeeper/io/four-letter-client.ts';
import type { Status } from '../status-schema.ts';
import { findSupervisor, isResponseFrom } from './find-supervisor.ts';
import { fetchSignedStatus, type PeerKeySettings, type StatusResult } from './supervisor-client.ts';

const MAX_RESPONSE_BYTES = 262_144;

/**
 * The fraction of the timeout to wait for a supervisor before ZooKeeper is queried instead. The supervisor may never
 * respond, for example if a firewall drops packets to its port or the member runs another image.
 */
const SUPERVISOR_TIMEOUT_FRACTION = 1 / 3;

export interface MemberAddresses {
  /** The server id, if it is known. */
  readonly id: number | undefined;
  readonly host: string;
  /** The client port. */
  readonly port: number;
  /** The health port, or 0 if the supervisor cannot be queried. */
  readonly healthPort: number;
  /** The address of the supervisor, if it differs from `host`. */
  readonly healthHost?: string | undefined;
  /** If this is set, the fallback health port is tried too. It identifies the member among those on the same host. */
  readonly electionPort?: number;
}

/**
 * What the responses are used for, which determines how far ZooKeeper's own, unsigned responses are trusted.
 * - `decide`: `srvr` is sent at once, because /status is cached and the member may run without zk-entrypoint. It is not
 *   sent if responses must be signed (ZK_PEER_KEY).
 * - `display`: the verbose status is requested. `srvr` and `mntr` are sent only if it is not sufficient, because the
 *   client port may be unreachable or may require TLS.
 */
export type QueryPurpose =
  | { readonly kind: 'decide'; readonly requestsReconfig: boolean }
  | { readonly kind: 'display'; isSufficient(report: Status): boolean };

/** The results of querying one member. */
export interface MemberObservation {
  /** The parsed /status response, if there is one that can be trusted. */
  readonly report?: Status | undefined;
  /** How the supervisor responded, and on which port. Undefined if it was not queried. */
  readonly supervisor?: (StatusResult & { readonly port: number }) | undefined;
  /** Undefined if ZooKeeper was not queried. */
  readonly srvr?: RequestResult | undefined;
  readonly mntr?: RequestResult | undefined;
}

/** Queries a member's supervisor and its ZooKeeper server. Never rejects. */
export async function observeMember(
  member: MemberAddresses,
  purpose: QueryPurpose,
  settings: PeerKeySettings,
  timeoutMs: number,
): Promise<MemberObservation> {
  const { id, host, port, healthPort, healthHost = host, electionPort } = member;
  const deadlineMs = monotonicMs() + timeoutMs;
  const request = {
    timeoutMs,
    ...(purpose.kind === 'display' ? { verbose: true } : { requestsReconfig: purpose.requestsReconfig }),
  };
  const queryHealthPort = async (): Promise<MemberObservation['supervisor']> => {
    if (healthPort === 0) return undefined;
    const healthRequest = { ...request, host: healthHost, port: healthPort };
    return id === undefined || electionPort === undefined
      ? { port: healthPort, ...(await fetchSignedStatus(healthRequest, settings)) }
      : findSupervisor({ id, host, electionPort }, healthRequest, settings);
  };
  const pendingSupervisor = queryHealthPort();

  if (purpose.kind === 'display') {
    const early = await withTimeout(timeoutMs * SUPERVISOR_TIMEOUT_FRACTION, pendingSupervisor, undefined);
    if (early?.report !== undefined && purpose.isSufficient(early.report))
      return { report: early.report, supervisor: early };
  }
  const getRemainingMs = () =>
    purpose.kind === 'display' ? Math.max(1, deadlineMs - monotonicMs()) : timeoutMs;
  const target = { host, port, timeoutMs: getRemainingMs(), maxBytes: MAX_RESPONSE_BYTES };
  const isServerTrusted = purpose.kind === 'display' || !requiresSignature(settings);
  const [supervisor, srvr, mntr] = await Promise.all([
    pendingSupervisor,
    isServerTrusted ? sendFourLetterCommand({ ...target, command: 'srvr' }) : undefined,
    purpose.kind === 'display' ? fetchMntr(target) : undefined,
  ]);
  const observation = { report: supervisor?.report, supervisor, srvr, mntr };
  // Some hosts publish only ZooKeeper's own ports. A supervisor serves /status on the client port until it starts
  // ZooKeeper.
  if (id === undefined || srvr?.isStandIn !== true || (supervisor && isResponseFrom({ id }, supervisor)))
    return observation;
  const standIn = await fetchSignedStatus({ ...request, host, port, timeoutMs: getRemainingMs() }, settings);
  return isResponseFrom({ id }, standIn)
    ? { ...observation, report: standIn.report, supervisor: { ...standIn, port } }
    : observation;
}

export function requiresSignature({ peerKey, peerAuth }: PeerKeySettings): boolean {
  return peerKey !== undefined && peerAuth !== 'want';
}
