import * as fc from 'fast-check';
import { quorumSize } from '../../../src/config/ensemble/member.ts';
import type { Finding } from '../../../src/findings/finding.ts';
import { applyFindingPolicy } from '../../../src/findings/store.ts';
import type { MemberStatus } from '../../../src/quorum/member-status.ts';
import { verifyPeerIdentity } from '../../../src/quorum/peer.ts';
import { type BootstrapDecision, decideBootstrap } from '../../../src/quorum/startup/bootstrap.ts';
import { findPeerConflicts } from '../../../src/quorum/startup/peer-findings.ts';
import { HOSTILE_STRINGS } from '../../support/hostile-strings.ts';
import { createPeer } from './peer.ts';

const idsUpTo = (size: number) => Array.from({ length: size }, (_, index) => index + 1);
const serverLines = (size: number) => idsUpTo(size).map((id) => `${id}=zk-${id - 1}:2888:3888`);

/**
 * What a peer returns when it is queried: its member status, and the mode of its ZooKeeper server (such as
 * `leader`).
 */
export interface PeerResponse extends MemberStatus {
  readonly mode: string | undefined;
}

/**
 * Creates the response that member `id` gives when it tells the truth. The ensemble has `size` members. By
 * default, the member has an empty volume.
 */
export function truthfulResponse(
  id: number,
  size: number,
  overrides: Partial<PeerResponse> = {},
): PeerResponse {
  return {
    id,
    instance: `instance of ${id}`,
    ensemble: 'orders',
    domain: null,
    servers: serverLines(size),
    voters: idsUpTo(size),
    volume: 'empty',
    known: [],
    waiting: true,
    mode: undefined,
    ...overrides,
  };
}

/** The responses of the peers, keyed by server id. A peer without an entry is unreachable. */
export type Responses = ReadonlyMap<number, PeerResponse>;

export interface Outcome {
  readonly decision: BootstrapDecision;
  /** The problems that the startup checks found. Each has the severity that it gets when ZK_STRICT is set. */
  readonly findings: readonly Finding[];
}

/**
 * Simulates the startup of a member (by default member 1) that receives these responses from its peers.
 * Returns whether it would create an ensemble, join or wait, and which problems it would report.
 */
export function evaluateResponses(
  responses: Responses,
  size: number,
  overrides: Partial<MemberStatus> = {},
): Outcome {
  const self = truthfulResponse(overrides.id ?? 1, size, overrides);
  const ensembleName = { name: self.ensemble, domain: self.domain };
  const peerResponses = idsUpTo(size)
    .filter((id) => id !== self.id)
    .map((id) => createPeer(id, responses.get(id), { mode: responses.get(id)?.mode }));
  const peers = peerResponses.map((answer) => verifyPeerIdentity(answer, { ...self, ensembleName }));
  const decision = decideBootstrap({
    myid: self.id,
    voters: self.voters,
    lastServedVoters: self.known,
    peers,
  });
  const policy = { strict: true, ignoredFindings: [] };
  return { decision, findings: applyFindingPolicy([...findPeerConflicts(peerResponses, self)], policy) };
}

const ids = fc.array(fc.integer({ min: 0, max: 9 }), { maxLength: 9 });
const texts = fc.constantFrom('orders', 'payments', ...HOSTILE_STRINGS.map(([, text]) => text));

/** Generates the responses of a lying peer, with a random value in every field. */
const falseResponses: fc.Arbitrary<PeerResponse> = fc.record({
  id: fc.integer({ min: 0, max: 9 }),
  instance: fc.constantFrom('instance of 1', 'another'),
  ensemble: fc.option(texts),
  domain: fc.option(texts),
  servers: fc.oneof(fc.constant(serverLines(3)), fc.array(texts, { maxLength: 3 })),
  voters: fc.oneof(fc.integer({ min: 1, max: 7 }).map(idsUpTo), ids),
  volume: fc.constantFrom('empty', 'data'),
  known: fc.oneof(fc.constant([]), ids),
  waiting: fc.boolean(),
  mode: fc.constantFrom(undefined, 'leader', 'follower', 'observer', 'standalone', 'read-only'),
});

export interface Scenario {
  readonly size: number;
  readonly responses: Responses;
  /** True if the ensemble has ever acknowledged a write. */
  readonly hasServed: boolean;
  /** True if a quorum is really serving, regardless of what the peers report. */
  readonly hasQuorum: boolean;
  readonly liars: number;
  readonly lost: number;
}

/**
 * Generates random situations for member 1 when it starts with an empty volume. The ensemble is either new or
 * has served clients before. Each peer tells the truth, is unreachable, has lost its volume, or lies. The
 * `isAllowed` filter limits how many peers may lie and how many volumes may be lost.
 */
export function scenarios(
  isAllowed: (scenario: Pick<Scenario, 'size' | 'liars' | 'lost'>) => boolean,
): fc.Arbitrary<Scenario> {
  const roles = fc.constantFrom('truthful', 'truthful', 'unreachable', 'lost', 'liar');
  return fc
    .record({
      size: fc.integer({ min: 2, max: 7 }),
      peerSpecs: fc.array(fc.tuple(roles, fc.boolean(), falseResponses), { minLength: 6, maxLength: 6 }),
      hasServed: fc.boolean(),
      isOwnVolumeLost: fc.boolean(),
    })
    .map(buildScenario)
    .filter(isAllowed);
}

function buildScenario({
  size,
  peerSpecs,
  hasServed,
  isOwnVolumeLost,
}: {
  size: number;
  peerSpecs: (readonly [role: string, first: boolean, lie: PeerResponse])[];
  hasServed: boolean;
  isOwnVolumeLost: boolean;
}): Scenario {
  const all = idsUpTo(size);
  const roles = new Map(all.slice(1).map((id) => [id, peerSpecs[id - 2] as (typeof peerSpecs)[number]]));
  // Choose the members that formed the most recent quorum. Member 1 is among them if its volume is empty
  // because it was lost, or if a quorum needs every member.
  const includesSelf = isOwnVolumeLost || quorumSize(size) > size - 1;
  const otherQuorumMembers = quorumSize(size) - (includesSelf ? 1 : 0);
  const quorumMembers = all
    .slice(1)
    .toSorted((a, b) => Number(roles.get(b)?.[1]) - Number(roles.get(a)?.[1]))
    .slice(0, otherQuorumMembers);
  const hadData = (id: number) => hasServed && quorumMembers.includes(id);
  const truthfulMembers = quorumMembers.filter((id) => roles.get(id)?.[0] === 'truthful');
  const hasQuorum = hasServed && truthfulMembers.length >= quorumSize(size);
  const responses = new Map<number, PeerResponse>();
  for (const [id, [role, , lie]] of roles) {
    if (role === 'unreachable') continue;
    const hasData = hadData(id) && role !== 'lost';
    const truth = hasData
      ? { volume: 'data' as const, known: all, mode: hasQuorum ? 'follower' : undefined }
      : {};
    responses.set(id, role === 'liar' ? lie : truthfulResponse(id, size, truth));
  }
  const count = (role: string, memberIds: number[]) =>
    memberIds.filter((id) => roles.get(id)?.[0] === role).length;
  const lost = count('lost', quorumMembers) + (includesSelf ? 1 : 0);
  return { size, responses, hasServed, hasQuorum, liars: count('liar', all.slice(1)), lost };
}
