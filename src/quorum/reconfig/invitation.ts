/**
 * Decides when a voter invites a joining member, by adding it to the configuration as an observer.
 *
 * The server with the higher id opens an election connection, and logs in only to a server that is in its configuration
 * (QuorumCnxManager.startConnection). A joining member that requires a login therefore hears no voter with a higher id,
 * and may never find the leader. Without a leader it cannot add itself.
 */
import {
  type CommittedConfiguration,
  includesMember,
  listConfigVoterIds,
} from '../../config/ensemble/dynamic-config.ts';
import { type Member, parsePodOrdinal } from '../../config/ensemble/member.ts';
import type { Peer } from '../peer.ts';
import { getStatefulSetName } from './scaling.ts';

interface CandidateInput {
  readonly self: Member;
  /** The server list in this member's settings. */
  readonly configured: readonly Member[];
  readonly ordinalsStart: number;
  readonly committed: CommittedConfiguration;
}

/**
 * Lists the missing members that a voter with a higher id has overtaken. The addresses come from this member's own
 * settings and name, so that no stranger can get into the configuration.
 */
export function listOvertakenMembers({
  self,
  configured,
  ordinalsStart,
  committed,
}: CandidateInput): Member[] {
  const voters = listConfigVoterIds(committed);
  if (!voters.includes(self.id)) return [];
  const known = new Map(
    [...listEarlierPods(self, ordinalsStart), ...configured].map((each) => [each.id, each]),
  );
  return [...known.values()].filter(({ id }) => id < Math.max(...voters) && !includesMember(committed, id));
}

/** After `kubectl scale`, the settings do not list the pods between the initial ones and this one. */
function listEarlierPods(self: Member, ordinalsStart: number): Member[] {
  const name = getStatefulSetName(self);
  const [label = '', ...domain] = self.host.split('.');
  const ordinal = parsePodOrdinal(label)?.ordinal;
  if (name === undefined || ordinal === undefined) return [];
  return Array.from({ length: Math.min(ordinal - ordinalsStart, self.id) }, (_, index) => ({
    ...self,
    id: self.id - index - 1,
    host: [`${name}-${ordinal - index - 1}`, ...domain].join('.'),
  }));
}

/** Checks whether an overtaken member has passed its startup checks, wants to join, and finds no leader. */
export function needsInvitation({ status, isElecting, isStopping }: Peer): boolean {
  if (status === undefined || status.isRemoved || isStopping) return false;
  return status.quorumLogin === 'require' && status.joinsAs !== undefined && isElecting === true;
}
