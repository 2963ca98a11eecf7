/** Finds out from ZooKeeper's warnings why a server that is without a quorum cannot join its peers. */

import type { Member } from '../../config/ensemble/member.ts';
import { createFinding, type Finding } from '../../findings/finding.ts';
import { addSyncFailures } from './sync-failures.ts';

/** Matches a failed election connection, with the peer's id and the exception (QuorumCnxManager). */
const CONNECTION_FAILURE_PATTERN =
  /^(?:Cannot open (?:secure )?channel to|Exception while connecting, id:|Connection broken for id|Exception when using channel: for id) (\d+)\b.*\n(javax\..*)/gm;

const REJECTION_PATTERNS = {
  credentials: /SaslException: Authentication failed against server/,
  ownCertificate: /Received fatal alert: (?:\w*certificate\w*|unknown_ca)/,
  peerCertificate: /PKIX path|Failed to verify both host|No subject alternative|No name matching/,
} as const;

type RejectionKind = keyof typeof REJECTION_PATTERNS;

/** ZooKeeper tries each peer at least once a minute (FastLeaderElection), so an older rejection has ended. */
const REJECTION_TTL_MS = 150_000;
/** A sync can fail once or twice in normal operation, for example if the leader restarts. */
const MIN_SYNC_FAILURES = 3;

/** What has gone wrong since the server was last in a quorum. The times are from a monotonic clock. */
export interface JoinFailures {
  readonly rejections: ReadonlyMap<number, { readonly kind: RejectionKind; readonly atMs: number }>;
  readonly syncCount: number;
  readonly lastSyncError?: string | undefined;
}

export const NO_JOIN_FAILURES: JoinFailures = { rejections: new Map(), syncCount: 0 };

/** Adds the failures in a new part of quorum.log, and drops the rejections that have ended. */
export function addJoinFailures(previous: JoinFailures, logText: string, nowMs: number): JoinFailures {
  const rejections = new Map(
    [...previous.rejections].filter(([, { atMs }]) => nowMs - atMs < REJECTION_TTL_MS),
  );
  for (const [, id, error = ''] of logText.matchAll(CONNECTION_FAILURE_PATTERN)) {
    const kinds = Object.keys(REJECTION_PATTERNS) as RejectionKind[];
    const kind = kinds.find((candidate) => REJECTION_PATTERNS[candidate].test(error));
    if (kind !== undefined) rejections.set(Number(id), { kind, atMs: nowMs });
  }
  // Each stack trace is counted on its own, because the error may change from one attempt to the next.
  const syncErrors = logText
    .split(/^(?=\S)/m)
    .flatMap((trace) => addSyncFailures(undefined, trace, nowMs)?.lastError ?? []);
  return {
    rejections,
    syncCount: previous.syncCount + syncErrors.length,
    lastSyncError: syncErrors.at(-1) ?? previous.lastSyncError,
  };
}

export function describeJoinFailures(
  { rejections, syncCount, lastSyncError }: JoinFailures,
  peers: readonly Pick<Member, 'id' | 'host'>[],
): Finding[] {
  const describeRejection = (kind: RejectionKind, describe: (hosts: string) => Finding) => {
    const hosts = peers.filter(({ id }) => rejections.get(id)?.kind === kind).map(({ host }) => host);
    return hosts.length === 0 ? [] : [describe(hosts.join(', '))];
  };
  const certificateRemedy =
    "check that each member's certificate is valid, names its host, and comes from a CA that all members trust";
  // A negative length means a corrupt record, which ZK-PEER-022 does not cover.
  const isRecordTooLarge = /Unreasonable length = \d/.test(lastSyncError ?? '');
  const syncFinding = createFinding('ZK-PEER-017', {
    subject: 'the sync from the leader',
    problem: `it has failed ${syncCount} times, last with ${lastSyncError}`,
    remedy: isRecordTooLarge
      ? 'apply the fix for ZK-PEER-022'
      : "look for the cause in the leader's log, and raise ZK_INIT_LIMIT if the sync takes too long",
  });
  return [
    ...describeRejection('credentials', (hosts) =>
      createFinding('ZK-LOGIN-008', {
        subject: 'quorum authentication',
        problem: `this member's SASL password or Kerberos identity is rejected by ${hosts}`,
        remedy:
          'if the password was changed, put the previous one back and restart this member, and then rotate it as docs/authentication.md describes',
      }),
    ),
    ...describeRejection('ownCertificate', (hosts) =>
      createFinding('ZK-TLS-023', {
        subject: 'quorum TLS',
        problem: `this member's certificate is rejected by ${hosts}`,
        remedy: certificateRemedy,
      }),
    ),
    ...describeRejection('peerCertificate', (hosts) =>
      createFinding('ZK-TLS-023', {
        subject: 'quorum TLS',
        problem: `this member rejects the certificate of ${hosts}`,
        remedy: certificateRemedy,
      }),
    ),
    ...(syncCount >= MIN_SYNC_FAILURES ? [syncFinding] : []),
  ];
}
