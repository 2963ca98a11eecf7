/** Handles a member that starts with ZK_MEMBERSHIP=static in an ensemble that used dynamic membership before. */

import {
  type CommittedConfiguration,
  hasExactMembers,
  pickNewerConfig,
} from '../../config/ensemble/dynamic-config.ts';
import type { StartMode } from '../../config/ensemble/start-mode.ts';
import type { Peer } from '../../quorum/peer.ts';
import { findServingConfig } from '../../quorum/reconfig/decide-start-mode.ts';
import { describeMemberInMode, type MemberDescription, type Observation } from '../observation.ts';
import { getCompatiblePeers } from './gates/history.ts';

/**
 * Lets a member with ZK_MEMBERSHIP=static work in an ensemble that has committed a dynamic configuration earlier.
 *
 * The member takes over the version number of that configuration, so that it can lead or follow members that are still
 * dynamic (LearnerHandler, FastLeaderElection). As long as any peer may still use the committed server list, the member
 * uses that list too. Two different lists could elect two leaders.
 */
export function adoptCommittedConfiguration(observation: Observation): MemberDescription {
  const { member, responses } = observation;
  const config = member.config;
  const committed = findPreviousConfiguration(observation);
  if (committed === undefined) return member;
  const { members } = areAllPeersStatic(responses) ? config.ensemble : committed;
  const startMode: StartMode = { kind: 'resume', configuration: { version: committed.version, members } };
  return describeMemberInMode(config, member.instance, startMode, config.ensemble);
}

/**
 * Returns the newest dynamic configuration that was committed before this member switched to static membership. It
 * looks at the local volume, at a serving quorum, and at peers whose configuration has exactly the members in the
 * settings.
 */
export function findPreviousConfiguration(observation: Observation): CommittedConfiguration | undefined {
  const { settings, ensemble } = observation.member.config;
  if (settings.membership === 'dynamic') return undefined;
  const peers = getCompatiblePeers(observation);
  const configuredIds = ensemble.members.map(({ id }) => id);
  const configsWithSameMembers = peers
    .flatMap(({ committed }) => committed ?? [])
    .filter((configuration) => hasExactMembers(configuration, configuredIds));
  return [findServingConfig(peers), ...configsWithSameMembers].reduce(
    pickNewerConfig,
    observation.volume.membership.configuration,
  );
}

/** Checks whether every peer has responded and uses static membership. Only then may the server list of the settings take effect. */
export function areAllPeersStatic(responses: readonly Peer[]): boolean {
  return responses.every(({ status }) => status && (!status.committed || status.changes === 'never'));
}
