import {
  type CommittedConfiguration,
  formatServerLines,
  includesMember,
} from '../config/ensemble/dynamic-config.ts';
import { formatQuorumAddress, type Member } from '../config/ensemble/member.ts';
import { buildZooCfgEntries } from '../config/render/zoo-cfg-entries.ts';
import { readSecuritySteps } from '../config/security-rollout.ts';
import { monotonicMs } from '../platform/clock.ts';
import { type HistoryRecord, isProposal } from '../quorum/history.ts';
import { MAX_LIST_LENGTH, type MemberStatus } from '../quorum/member-status.ts';
import type { ReconfigReadiness } from '../quorum/reconfig/leave-static-list.ts';
import { readTimeline } from '../storage/reach.ts';
import { getOwnRestoreEpoch, getRestoreRecord } from '../storage/restore-record.ts';
import type { MembershipStatus, ScaleOperation } from './membership-tracker.ts';
import { getLastServedVoters, hasNoEnsembleData, type Observation } from './observation.ts';

/**
 * Builds the `member` object of /status, from which the peers decide how they can start. The object is built from state
 * that is already in memory, so a request for /status never reads the volume.
 */
export function buildMemberStatus(
  observation: Observation,
  { wasMember, reconfigAvailability, lastScale }: Partial<MembershipStatus> = {},
  isWaiting = false,
): MemberStatus {
  const { member, volume } = observation;
  const { ensembleName, voters, instance } = member;
  const { ensemble, input } = member.config;
  const restoreEpoch = getOwnRestoreEpoch(volume.stateData, volume.epoch);
  const isRemoved = isRemovedMember(observation, wasMember);
  const rivalId = volume.stateData?.begun?.rivalId;
  return {
    id: ensemble.myid,
    instance,
    ensemble: ensembleName.name,
    domain: ensembleName.domain,
    servers: ensemble.members.map(formatServer),
    voters,
    volume: hasNoEnsembleData(volume) ? 'empty' : 'data',
    ...(observation.dataMounts && { dataMounts: observation.dataMounts }),
    ...describeHistory(observation),
    ...(!hasNoEnsembleData(volume) && { timeline: readTimeline(volume.stateData) }),
    known: getLastServedVoters(observation),
    ...(volume.standaloneId !== undefined && { hasStandaloneData: true }),
    ...describeLogsOnly(observation),
    waiting: isWaiting,
    hasServed: observation.hasServed === true,
    ...(rivalId !== undefined && { rivalId }),
    ...(observation.emptyVote && hasNoEnsembleData(volume) && { emptyVote: observation.emptyVote }),
    ...describeMembership(observation, reconfigAvailability),
    ...readSecuritySteps(buildZooCfgEntries(input)),
    ...(input.extension && {
      extension: input.extension.jar !== undefined && !observation.hasExtensionFailed,
    }),
    ...(isRemoved ? { isRemoved } : {}),
    ...(ensemble.targetRole && !voters.includes(ensemble.myid) && { joinsAs: ensemble.targetRole }),
    ...(restoreEpoch === undefined ? {} : { restored: restoreEpoch }),
    ...describeRestore(observation),
    ...describeScale(lastScale),
  };
}

export function isRemovedMember({ member, volume }: Observation, wasMember = false): boolean {
  const { configuration } = volume.membership;
  return (
    wasMember && configuration !== undefined && !includesMember(configuration, member.config.ensemble.myid)
  );
}

function describeHistory({ volume }: Observation): HistoryRecord {
  const { history, isHistoryConfirmed = false } = volume.stateData ?? {};
  const record = { history, isHistoryConfirmed };
  // If the data files were lost, the state file describes data that this member no longer has.
  return hasNoEnsembleData(volume) && !isProposal(record) ? { isHistoryConfirmed: false } : record;
}

/** What a member has logged is still true after it has replaced its data, until it acknowledges new writes. */
function describeLogsOnly(observation: Observation): Pick<MemberStatus, 'loggedEpochEnds'> {
  const ends = observation.loggedEpochEnds ?? observation.volume.contents.logsOnly?.epochEnds;
  if (ends === undefined || ends.length > MAX_LIST_LENGTH || observation.hasServed) return {};
  return { loggedEpochEnds: ends.map((zxid) => zxid.toString(16)) };
}

function formatServer(server: Member): string {
  return `${server.id}=${formatQuorumAddress(server)}${server.role === 'observer' ? ':observer' : ''}`;
}

function describeScale(scale: ScaleOperation | undefined): Pick<MemberStatus, 'scale'> {
  if (scale === undefined) return {};
  const { completedAtMs, ...target } = scale;
  const endedMsAgo = completedAtMs === undefined ? null : Math.round(monotonicMs() - completedAtMs);
  return { scale: { ...target, endedMsAgo } };
}

function describeRestore(observation: Observation): Pick<MemberStatus, 'restoreId' | 'isRestorePending'> {
  const { stateData, epoch } = observation.volume;
  if (stateData?.restoreId === undefined) return {};
  const isRestorePending =
    getRestoreRecord(stateData, epoch)?.hasServed === false &&
    getLastServedVoters(observation).every((id) => id === stateData.id);
  return { restoreId: stateData.restoreId, ...(isRestorePending && { isRestorePending }) };
}

function describeMembership(
  { member, volume }: Observation,
  reconfigAvailability: ReconfigReadiness | undefined,
): Pick<MemberStatus, 'committed' | 'changes'> {
  const { settings, ensemble, input } = member.config;
  const startMode = input.membership?.startMode;
  if (startMode?.kind === 'static-list') {
    const committed = serializeConfiguration({ version: 0n, members: ensemble.members });
    return { committed, changes: reconfigAvailability ?? 'later' };
  }
  if (settings.membership === 'static')
    return startMode?.kind === 'resume'
      ? { committed: serializeConfiguration(startMode.configuration), changes: 'never' }
      : { committed: null };
  const { configuration } = volume.membership;
  return configuration === undefined
    ? { committed: null, changes: reconfigAvailability ?? 'later' }
    : { committed: serializeConfiguration(configuration), changes: reconfigAvailability ?? 'now' };
}

function serializeConfiguration({ version, members }: CommittedConfiguration) {
  return { version: version.toString(16), servers: formatServerLines({ members }) };
}
