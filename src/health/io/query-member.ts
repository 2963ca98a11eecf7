import { lookup } from 'node:dns/promises';
import { setTimeout as sleep } from 'node:timers/promises';
import { monotonicMs, withTimeout } from '../../platform/clock.ts';
import { errorCode } from '../../platform/errors.ts';
import { observeMember } from '../../quorum/io/observe-member.ts';
import type { PeerKeySettings } from '../../quorum/io/supervisor-client.ts';
import { interpretSrvrResult, isInQuorum } from '../../zookeeper/four-letter/responses.ts';
import { sendFourLetterCommand } from '../../zookeeper/io/four-letter-client.ts';
import {
  isSupervisorReportSufficient,
  type MemberResponses,
  type MemberTarget,
} from '../ensemble/member-summary.ts';
import { readReplica } from '../replicas/sample.ts';

const MAX_RESPONSE_BYTES = 262_144;

/** Waits until the supervisors' cached responses have expired (500 ms for ZooKeeper's, and 100 ms for /status). */
export function waitForFreshStatus(): Promise<void> {
  return sleep(650);
}

/** Resolves a member's host name and queries the member for display. Never rejects, and returns within the timeout. */
export async function queryMemberStatus(
  member: MemberTarget,
  peerKeySettings: PeerKeySettings,
  timeoutMs: number,
): Promise<MemberResponses> {
  const startedAtMs = monotonicMs();
  // Apply the timeout to the DNS lookup too, because the system resolver can take many seconds to fail.
  const pendingLookup = lookup(member.host).catch((error) => ({ code: errorCode(error) ?? 'ENOTFOUND' }));
  const lookupResult = await withTimeout(timeoutMs, pendingLookup, { code: 'DNS lookup timed out' });
  const tookMs = monotonicMs() - startedAtMs;
  if ('code' in lookupResult) {
    const lookupFailure = { kind: 'unreachable', code: lookupResult.code, tookMs } as const;
    return { address: undefined, srvr: lookupFailure, mntr: lookupFailure };
  }
  const { address } = lookupResult;
  const observation = await observeMember(
    { ...member, host: address },
    { kind: 'display', isSufficient: (report) => isSupervisorReportSufficient(member, { address, report }) },
    peerKeySettings,
    Math.max(1, timeoutMs - tookMs),
  );
  const srvr = observation.srvr && interpretSrvrResult(observation.srvr);
  if (!srvr?.serving || !isInQuorum(srvr.mode) || observation.report?.replica !== undefined)
    return { address, ...observation };
  const send = (command: string) =>
    sendFourLetterCommand({
      host: address,
      port: member.port,
      command,
      waitForClose: command === 'hash',
      timeoutMs: Math.max(1, startedAtMs + timeoutMs - monotonicMs()),
      maxBytes: MAX_RESPONSE_BYTES,
    });
  const reading = await readReplica(send, Promise.resolve(observation.mntr), monotonicMs);
  return { address, ...observation, reading };
}
