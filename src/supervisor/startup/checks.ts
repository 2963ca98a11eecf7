/**
 * The individual checks that run before the server starts. Each check returns the problems that it finds, and changes
 * no files.
 */

import { constants, statSync } from 'node:fs';
import {
  type CommittedConfiguration,
  includesMember,
  listConfigVoterIds,
} from '../../config/ensemble/dynamic-config.ts';
import {
  type Ensemble,
  formatQuorumAddress,
  isSameHost,
  listVotingMembers,
} from '../../config/ensemble/member.ts';
import { checkMyidFile, type MyidFileContent } from '../../config/ensemble/myid-file.ts';
import { explainLostPassword } from '../../config/lost-password.ts';
import { buildZooCfgEntries } from '../../config/render/zoo-cfg-entries.ts';
import type { ConfigResolution, ResolvedConfig } from '../../config/resolve.ts';
import { readSecuritySteps, validateSecuritySteps } from '../../config/security-rollout.ts';
import { getPlaintextAddress } from '../../config/settings/tls.ts';
import type { Consent } from '../../config/settings/types/consent-list.ts';
import { createFinding, type Finding } from '../../findings/finding.ts';
import { describeErrno, isNotFoundError } from '../../platform/errors.ts';
import { getAccessError, nearestExistingPath } from '../../platform/fs/paths.ts';
import { readText } from '../../platform/fs/read.ts';
import { isListening } from '../../platform/network/is-listening.ts';
import { isPeerServing } from '../../quorum/peer.ts';
import { createMembershipWaitFinding } from '../../quorum/reconfig/decide-start-mode.ts';
import { findPeerConflicts, findSignatureProblems } from '../../quorum/startup/peer-findings.ts';
import { validateVolumeIdentity } from '../../quorum/startup/volume-identity.ts';
import { type ConsentState, createConsentChecker, deriveConsent } from '../../storage/consent-token.ts';
import { createAccessFinding, observeVolumeLayout } from '../../storage/io/check-volume.ts';
import { findNewerMulti } from '../../storage/io/find-newer-multi.ts';
import type { ConsentChecker, OverrideResult } from '../../storage/overridable-errors.ts';
import type { VolumeContents } from '../../storage/snapshot-findings.ts';
import { type LastStart, validateVolume } from '../../storage/validate-volume.ts';
import { getLocalConnectAddress } from '../../util/loopback.ts';
import { formatPatchedVersions, hasFeature } from '../../zookeeper/features.ts';
import { formatZooKeeperVersion } from '../../zookeeper/version.ts';
import { excludeFormerMembers, getValidatedPeers, isSoleMember, type Observation } from '../observation.ts';
import { buildMemberStatus } from '../status-for-peers.ts';
import { chooseStartMode } from './gates/membership.ts';
import { checkVoterSet } from './gates/vote.ts';
import { formatMemberIds } from './initial-observation.ts';
import { checkSecretFiles } from './secret-files.ts';
import { areAllPeersStatic, findPreviousConfiguration } from './static-list.ts';

/**
 * Checks the directories, the myid file and the data files. `lastStart` describes the previous start, as saved in the
 * state file. `consents` checks whether an operator has overridden a safety check. The `render --write` command passes
 * neither argument.
 */
export function checkVolumeFiles(
  config: ResolvedConfig,
  contents: VolumeContents,
  lastStart?: LastStart,
  consents?: ConsentChecker,
  isSoleMigration = false,
): OverrideResult {
  const { plan, settings, ensemble, distribution } = config;
  const myidPath = plan.files.find((file) => file.onlyIfAbsent)?.path as string;
  const volumeDetails = observeVolumeLayout(contents, settings, lastStart?.dataLogDir);
  const { version } = distribution;
  // The extension applies such a multi itself, and a downgrade to a version before 3.6 is refused anyway.
  const mayMisreadMulti =
    hasFeature(version, 'digestsInFiles') &&
    !hasFeature(version, 'create2InMulti') &&
    config.input.extension?.jar === undefined;
  const dataCheck = validateVolume(volumeDetails, {
    version,
    newerMulti: mayMisreadMulti ? findNewerMulti(contents.listing) : undefined,
    lastStart,
    consents,
    isSoleMigration,
    hasPeers: ensemble.members.length > 1,
  });
  return {
    findings: [
      ...checkDirectories(plan.directories),
      ...checkSecretFiles(config),
      ...(contents.accessError ? [] : checkMyidFile(readMyid(myidPath), { ...ensemble, path: myidPath })),
      ...dataCheck.findings,
    ],
    usedConsents: dataCheck.usedConsents,
  };
}

/** Checks that each directory is writable, or that it can be created. */
function checkDirectories(directories: readonly string[]): Finding[] {
  return directories.flatMap((directory) => {
    const path = nearestExistingPath(directory);
    const isDirectory = statSync(path).isDirectory();
    const errorCode = isDirectory ? getAccessError(path, constants.W_OK | constants.X_OK) : 'ENOTDIR';
    return errorCode === undefined ? [] : [createAccessFinding(path, errorCode)];
  });
}

function readMyid(path: string): MyidFileContent {
  try {
    return { kind: 'text', text: readText(path, 'latin1') };
  } catch (error) {
    return isNotFoundError(error)
      ? { kind: 'absent' }
      : { kind: 'unreadable', problem: describeErrno(error) };
  }
}

/**
 * Checks the files on the volume, and that the volume belongs to this member. An operator can override some errors with
 * a token in ZK_CONSENT; `usedConsents` lists the tokens that did so.
 */
export function checkVolume(
  observation: Observation,
  consentState: ConsentState,
): { readonly findings: readonly Finding[]; readonly usedConsents: readonly Consent[] } {
  const { member, volume } = observation;
  const config = member.config;
  const consents = createConsentChecker(consentState, config.settings.consents);
  const isSoleMigration =
    volume.stateFileResult.kind === 'absent' &&
    isSoleMember(member, volume.stateFileResult, volume.membership);
  const fileCheck = checkVolumeFiles(config, volume.contents, volume.stateData, consents, isSoleMigration);
  if (volume.contents.accessError !== undefined) return { findings: fileCheck.findings, usedConsents: [] };
  const identityCheck = validateVolumeIdentity({
    ...volume,
    path: member.stateFilePath,
    id: config.ensemble.myid,
    ensemble: member.ensembleName,
    voters: member.voters,
    isCommitted: member.committed !== undefined || volume.membership.kind === 'committed',
    formerHost: findFormerHost(observation),
    hasPeers: member.peers.length > 0,
    consents,
  });
  const usedConsentKinds = new Set([...fileCheck.usedConsents, ...identityCheck.usedConsents]);
  return {
    findings: [...fileCheck.findings, ...identityCheck.findings],
    usedConsents: [...usedConsentKinds].map((kind) => deriveConsent(kind, consentState)),
  };
}

/**
 * Returns this member's host name from the committed dynamic configuration, if it differs from the host name in the
 * settings. Otherwise it returns undefined.
 */
function findFormerHost({ member, volume, desiredEnsemble }: Observation): string | undefined {
  const { myid, self } = desiredEnsemble ?? member.config.ensemble;
  const committedMembers = volume.membership.configuration?.members ?? [];
  const formerHost =
    committedMembers.length > 1 ? committedMembers.find(({ id }) => id === myid)?.host : undefined;
  return formerHost === undefined || isSameHost(formerHost, self.host) ? undefined : formerHost;
}

/** Checks that the configuration of this member is compatible with the configurations that its peers report. */
export function* checkPeers(observation: Observation, configuredEnsemble: Ensemble): Generator<Finding> {
  const { member, volume } = observation;
  if (volume.contents.accessError !== undefined) return;
  const { settings, input } = member.config;
  const responses = excludeFormerMembers(member, observation.responses);
  yield* findSignatureProblems(responses, settings.peerAuth);
  const lastServedState = volume.stateData?.members.length ? volume.stateData : undefined;
  const peerStatuses = responses.flatMap((peer) => peer.status ?? []);
  // A peer that has not started ZooKeeper yet may be about to skip the same step.
  const runningPeers = getValidatedPeers(observation).filter(
    (peer) => member.voters.includes(peer.member.id) && (isPeerServing(peer) || peer.isElecting),
  );
  const runningVoters = runningPeers.flatMap(({ status }) => status ?? []);
  const steps = readSecuritySteps(buildZooCfgEntries(input));
  // A reinstallation of the chart gives old volumes a password. That locks out nobody, because all members start with it.
  const allRequireLogin =
    member.config.platform === 'kubernetes' &&
    [steps, ...runningPeers.map(({ status }) => status)].every((each) => each?.quorumLogin === 'require');
  const ownVoteCount = member.voters.includes(member.self.id) ? 1 : 0;
  const skippedSteps = validateSecuritySteps(
    steps,
    allRequireLogin ? { quorumTls: lastServedState?.quorumTls } : lastServedState,
    peerStatuses,
    member.voters.length,
    { steps: runningVoters, isQuorum: 2 * (runningVoters.length + ownVoteCount) > member.voters.length },
  );
  yield* explainLostPassword(skippedSteps, steps, responses, process.env['QUORUM_LOGIN_SOURCE']);
  yield* checkMembership(observation, configuredEnsemble);
  yield* findPeerConflicts(responses, buildMemberStatus(observation), member.self.wildcard !== undefined);
  // The set of voters is checked here only with static membership. With dynamic membership, the voters in the settings
  // apply only if the ensemble has no committed configuration. Whether it has one is not known until later in the
  // startup.
  if (settings.membership !== 'static') return;
  const voterCheck = checkVoterSet(observation);
  if (voterCheck.kind !== 'start') yield voterCheck.finding;
}

/**
 * Checks that the client port is free. If another server were listening there, it would answer the health checks in
 * place of this member's JVM, and this member would wrongly appear to be serving.
 */
export async function checkClientPort(settings: ResolvedConfig['settings']): Promise<Finding[]> {
  const { clientPort } = settings;
  if (!(await isListening(getLocalConnectAddress(getPlaintextAddress(settings)), clientPort))) return [];
  return [
    createFinding('ZK-NETWORK-001', {
      subject: 'ZK_CLIENT_PORT',
      problem: `port ${clientPort} is in use by another process`,
      remedy: 'stop that process, or set another port',
    }),
  ];
}

/** Reports a ZooKeeper version with published vulnerabilities, whether or not they are exploitable in this deployment. */
export function checkVulnerabilities({ distribution }: ConfigResolution['validationInput']): Finding[] {
  if (distribution === undefined) return [];
  const patchedVersions = formatPatchedVersions(distribution.version);
  if (patchedVersions === undefined) return [];
  return [
    createFinding('ZK-DISTRIBUTION-010', {
      subject: `ZooKeeper ${formatZooKeeperVersion(distribution.version)}`,
      problem: 'this version has published vulnerabilities that newer versions fix',
      remedy: `upgrade to ${patchedVersions}, and until then allow only trusted clients to reach the client port`,
    }),
  ];
}

/**
 * Removes the warning about the number of voters in the settings (ZK-ENSEMBLE-001) once the running ensemble has a
 * different number of voters. With dynamic membership, ZK_REPLICAS and ZK_ENSEMBLE describe only the initial members,
 * so the warning no longer applies.
 */
export function withdrawVoterCountFinding(
  resolution: ConfigResolution,
  committed: CommittedConfiguration,
): void {
  const config = resolution.config;
  if (
    config === undefined ||
    listConfigVoterIds(committed).length === listVotingMembers(config.ensemble).length
  )
    return;
  const outdatedFindings = resolution.findingStore.findings.filter(({ code }) => code === 'ZK-ENSEMBLE-001');
  resolution.findingStore.replace(outdatedFindings, []);
}

/** Checks the dynamic configuration on the volume, and whether the settings conflict with the committed configuration. */
export function* checkMembership(observation: Observation, configuredEnsemble: Ensemble): Generator<Finding> {
  const { membership } = observation.volume;
  if (membership.kind === 'invalid') {
    yield createFinding('ZK-MEMBERSHIP-006', {
      subject: membership.path,
      problem: membership.problem,
      remedy: membership.remedy ?? 'copy the file from a member that is serving',
    });
    return;
  }
  if (observation.member.config.settings.membership === 'static') {
    yield* checkStaticMemberIsCommitted(observation, configuredEnsemble);
    return;
  }
  const startMode = chooseStartMode(observation, configuredEnsemble);
  if (startMode.kind === 'wait')
    yield createMembershipWaitFinding(startMode.reason, getValidatedPeers(observation));
  if (startMode.kind !== 'resume') return;
  const { myid, self } = configuredEnsemble;
  const committedServerEntry = startMode.configuration.members.find(({ id }) => id === myid);
  if (
    committedServerEntry !== undefined &&
    formatQuorumAddress(committedServerEntry) !== formatQuorumAddress(self)
  )
    yield createFinding('ZK-MEMBERSHIP-005', {
      subject: `server.${myid}`,
      problem: `the address is ${formatQuorumAddress(committedServerEntry)} in the committed configuration, but ${formatQuorumAddress(self)} in the settings`,
      remedy: 'change the settings back to the address and ports in the committed configuration',
    });
}

/**
 * Returns a finding if this member has ZK_MEMBERSHIP=static and is missing from the dynamic configuration that the
 * ensemble has committed. The check is skipped once all peers use static membership, because none of them uses that
 * configuration any more.
 */
function* checkStaticMemberIsCommitted(observation: Observation, ensemble: Ensemble): Generator<Finding> {
  const committed = areAllPeersStatic(observation.responses)
    ? undefined
    : findPreviousConfiguration(observation);
  if (committed === undefined || includesMember(committed, ensemble.myid)) return;
  yield createFinding('ZK-MEMBERSHIP-004', {
    subject: 'ZK_MEMBERSHIP',
    problem: `the static server list has the members ${formatMemberIds(ensemble.members)}, but the ensemble has committed the members ${formatMemberIds(committed.members)}`,
    remedy: 'set ZK_MEMBERSHIP=dynamic, so that this member joins the ensemble',
  });
}
