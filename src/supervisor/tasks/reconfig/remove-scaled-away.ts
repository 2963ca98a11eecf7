import type { Member } from '../../../config/ensemble/member.ts';
import { probeName } from '../../../platform/network/cluster-dns.ts';
import { readStatefulSetSize } from '../../../platform/network/kubernetes-api.ts';
import { queryLocalSrvr } from '../../../quorum/io/local-server.ts';
import { PEER_TIMEOUT_MS, queryPeers } from '../../../quorum/io/query-peers.ts';
import type { Peer } from '../../../quorum/peer.ts';
import { getStatefulSetName, isLocal, isScaledAway } from '../../../quorum/reconfig/scaling.ts';
import type { MemberContext } from '../../context.ts';
import { isRemovedMember } from '../../status-for-peers.ts';
import { removeMembers } from './commit-change.ts';

const API_TIMEOUT_MS = 3_000;
/** Short, because the StatefulSet may be scaled up again in the meantime. */
const REMOVAL_TIMEOUT_MS = 5_000;

/**
 * On the leader, removes the members that a scale-down has deleted. A pod normally leaves when it stops, but it cannot
 * if it was crashing, Pending or on a failed node. Nothing happens without permission to read the StatefulSets.
 */
export async function removeScaledAwayMembers(context: MemberContext): Promise<void> {
  const { log, state } = context;
  const { self, peers, config } = state.member;
  const srvr = await queryLocalSrvr(config.settings);
  if (!srvr.serving || srvr.mode !== 'leader') return;
  const localPeers = peers.filter((peer) => isLocal(peer, self));
  const gone = await listScaledAwayIds(self, await queryPeers(localPeers, config.settings, PEER_TIMEOUT_MS));
  if (gone.length === 0) return;
  await removeMembers(context, {
    createKeepFilter: () => (id) => !gone.includes(id),
    signal: AbortSignal.any([context.signal, AbortSignal.timeout(REMOVAL_TIMEOUT_MS)]),
    reportProgress: (message) => log.write('info', `after a scale-down, ${message}`),
  });
}

/** Returns the ids of the peers that do not respond because a scale-down has deleted their pods. */
export async function listScaledAwayIds(self: Member, responses: readonly Peer[]): Promise<number[]> {
  const ids: number[] = [];
  for (const { member, status, mode } of responses) {
    const name = getStatefulSetName(member);
    if (name === undefined || !isLocal(member, self) || status !== undefined || mode !== undefined) continue;
    const size = await readStatefulSetSize(name, process.env, API_TIMEOUT_MS);
    if (await isPodGone(member, size)) ids.push(member.id);
  }
  return ids;
}

/**
 * Checks whether a member's StatefulSet has given up its pod. The pods outlive a StatefulSet that was deleted with
 * `--cascade=orphan`, so a deleted one counts only once the pod has lost its DNS name.
 */
export async function isPodGone(
  member: Member,
  size: Awaited<ReturnType<typeof readStatefulSetSize>>,
  probe = probeName,
): Promise<boolean> {
  if (size === undefined || 'problem' in size || !isScaledAway(member, size)) return false;
  return size.isDeleted !== true || (await probe(member.host)) === 'missing';
}

/** Checks whether this member was removed although its StatefulSet keeps its pod, as after an interrupted scale-down. */
export async function isRemovedPodKept({ state, membership }: MemberContext): Promise<boolean> {
  const { self } = state.member;
  const name = getStatefulSetName(self);
  if (name === undefined || !isRemovedMember(state.observation, membership.wasMember)) return false;
  const size = await readStatefulSetSize(name, process.env, API_TIMEOUT_MS);
  if (size === undefined || 'problem' in size) return membership.isPodKept;
  return size.replicas > 0 && !isScaledAway(self, size);
}
