/** Notices an ensemble that keeps electing leaders. Between the elections, every member looks healthy. */

import { createFinding, type Finding } from '../../findings/finding.ts';
import { MIB } from '../../util/units.ts';

/** How long an election, or a rejected record, counts as recent. */
const WINDOW_MS = 600_000;
/** Matches a record from the leader that this server cannot read (BinaryInputArchive.checkLength). */
const OVERSIZED_RECORD_PATTERN =
  /^java\.io\.IOException: Unreasonable length = (\d+).*\n(?:\t.*\n)*?\t.*\.(?:followLeader|observeLeader)\(/gm;

/** Remembers the elections that the running server has seen. The times are from a monotonic clock. */
export class RecentElections {
  #epoch: number | undefined;
  #electionTimesMs: readonly number[] = [];
  #oversizedRecord: { readonly bytes: number; readonly atMs: number } | undefined;

  /** Notes the epoch in which the server is serving. The election in which it first joins does not count. */
  noteEpoch(epoch: number, nowMs: number): void {
    if (this.#epoch !== undefined && epoch !== this.#epoch)
      this.#electionTimesMs = [...this.#electionTimesMs, nowMs];
    this.#epoch = epoch;
  }

  /** Looks for a cause of elections in a new part of quorum.log. The cause stays recent until the server has joined again. */
  noteLog(logText: string, hasJoined: boolean, nowMs: number): void {
    if (!hasJoined && this.#oversizedRecord)
      this.#oversizedRecord = { ...this.#oversizedRecord, atMs: nowMs };
    for (const [, bytes] of logText.matchAll(OVERSIZED_RECORD_PATTERN))
      this.#oversizedRecord = { bytes: Number(bytes), atMs: nowMs };
  }

  describe(voterCount: number, nowMs: number): Finding[] {
    const isRecent = (atMs: number) => nowMs - atMs < WINDOW_MS;
    this.#electionTimesMs = this.#electionTimesMs.filter(isRecent);
    // A rolling restart causes at most one election for each other voter. One failover is tolerated on top of that.
    const toleratedCount = Math.max(3, voterCount);
    if (this.#oversizedRecord && !isRecent(this.#oversizedRecord.atMs)) this.#oversizedRecord = undefined;
    return [
      ...(this.#oversizedRecord ? [createOversizedRecordFinding(this.#oversizedRecord.bytes)] : []),
      ...(this.#electionTimesMs.length > toleratedCount ? [createElectionsFinding(toleratedCount)] : []),
    ];
  }
}

function createElectionsFinding(toleratedCount: number): Finding {
  return createFinding('ZK-PEER-021', {
    subject: 'leader elections',
    problem: `there were more than ${toleratedCount} in the last ${WINDOW_MS / 60_000} minutes, and each one disconnects all clients`,
    remedy: 'see "Repeated elections" in docs/troubleshooting.md',
  });
}

function createOversizedRecordFinding(bytes: number): Finding {
  // Leave room for a session that is still growing.
  const extraBytes = 2 ** Math.ceil(Math.log2(Math.max(2 * bytes, MIB)));
  return createFinding('ZK-PEER-022', {
    subject: 'a record from the leader',
    problem: `it is too large to read ("Unreasonable length = ${bytes}"), usually because a session with very many ephemeral znodes is ending, which causes an election at every attempt`,
    remedy: `add jute.maxbuffer.extrasize=${extraBytes} to ZK_EXTRA_CONFIG on all members and restart them; see "Repeated elections" in docs/troubleshooting.md`,
  });
}
