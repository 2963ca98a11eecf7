import {
  type EnsembleName,
  formatEnsembleName,
  isOtherEnsemble,
} from '../../config/ensemble/ensemble-name.ts';
import { createFinding, type Finding, type ProblemAndRemedy } from '../../findings/finding.ts';
import {
  applyConsents,
  type ConsentChecker,
  type OverridableError,
  type OverrideResult,
} from '../../storage/overridable-errors.ts';
import {
  findLastServedVoters,
  type StateFileReadResult,
  type VolumeHistory,
} from '../../storage/state-file.ts';
import { classifyVoterChange, formatVoterIds } from '../voter-sets.ts';

/** The advice in error messages for users who do intend to use the data of another ensemble. */
const COPY_ENSEMBLE_REMEDY =
  'copy the data to empty volumes, as "Move to another namespace" in docs/recovery.md describes';

/** The input for checking that a volume belongs to the member that is about to start on it. */
export interface VolumeIdentityInput extends VolumeHistory {
  readonly path: string;
  readonly stateFileResult: StateFileReadResult;
  readonly id: number;
  readonly ensemble: EnsembleName;
  readonly voters: readonly number[];
  /**
   * True if the voters come from a committed dynamic configuration, which takes precedence over the
   * configured server list.
   */
  readonly isCommitted?: boolean;
  /**
   * This member's host name in the committed configuration on the volume, if it differs from the configured
   * host name.
   */
  readonly formerHost?: string | undefined;
  /** True for a member of an ensemble, and false for a standalone server. */
  readonly hasPeers: boolean;
  /** Checks the one-time tokens in ZK_CONSENT, with which an operator overrides an error. */
  readonly consents: ConsentChecker;
}

/**
 * Validates that the volume belongs to this member and this ensemble, and that the configured voters still
 * have all acknowledged writes. This prevents three mistakes:
 * - starting on the wrong PVC
 * - a scale-down that loses acknowledged writes
 * - a standalone server that silently starts empty after it has lost its data
 *
 * The operator can override some of these errors with a one-time token in ZK_CONSENT.
 */
export function validateVolumeIdentity(input: VolumeIdentityInput): OverrideResult {
  const { path: subject, stateFileResult, voters, ensemble, consents } = input;
  const fatalError = findFatalError(input);
  if (fatalError !== undefined)
    return { findings: [createFinding(fatalError.code, { subject, ...fatalError })], usedConsents: [] };
  const stateData = stateFileResult.kind === 'valid' ? stateFileResult.stateData : undefined;
  const lastServedVoters = findLastServedVoters(stateData, input, voters);
  const voterChangeSafety =
    input.isCommitted === true ? 'safe' : classifyVoterChange(voters, new Set(lastServedVoters));
  const voterChangeText = `this volume last served with the voters ${formatVoterIds(lastServedVoters)}, but the configured voters are ${formatVoterIds(voters)}`;
  const overridableErrors: OverridableError[] = [];
  const belongsToOtherEnsemble = stateData !== undefined && isOtherEnsemble(stateData.ensemble, ensemble);
  // The operator cannot override this error with ZK_CONSENT, because the members would still connect to the
  // old host names in the committed configuration on the volume.
  if (belongsToOtherEnsemble && input.formerHost !== undefined) {
    const problem = `the volume belongs to the ensemble ${formatEnsembleName(stateData.ensemble)}, whose configuration lists this member as ${input.formerHost}, but this server belongs to ${formatEnsembleName(ensemble)}`;
    return {
      findings: [
        createFinding('ZK-VOLUME-021', {
          subject,
          problem,
          remedy: `attach the right volume, or ${COPY_ENSEMBLE_REMEDY}`,
        }),
      ],
      usedConsents: [],
    };
  }
  if (belongsToOtherEnsemble)
    overridableErrors.push({
      kind: 'other-ensemble',
      code: 'ZK-VOLUME-021',
      subject,
      problem: `the volume belongs to the ensemble ${formatEnsembleName(stateData.ensemble)}, but this server belongs to ${formatEnsembleName(ensemble)}`,
      remedy: `attach the right volume, or set ZK_CLUSTER_NAME to the name in the state file, or ${COPY_ENSEMBLE_REMEDY}`,
    });
  // Refuse a change that removes too many voters at once. For example, changing ZK_REPLICAS from 3 to 1 by
  // mistake would start a standalone server that may lack the latest writes.
  if (voterChangeSafety === 'unsafe')
    overridableErrors.push({
      kind: 'shrink',
      code: 'ZK-VOLUME-025',
      subject,
      problem: `${voterChangeText}, which may lack acknowledged writes`,
      remedy:
        'correct ZK_REPLICAS or ZK_ENSEMBLE, or change the server list in steps that each keep more than half of the voters',
    });
  // Lost data is an error only for a standalone server, which has no peer to sync from. A member of an
  // ensemble waits for a quorum instead.
  if (!input.hasPeers && input.data === 'empty' && stateData !== undefined && stateData.members.length > 0)
    overridableErrors.push({
      kind: 'empty-volume',
      code: 'ZK-VOLUME-027',
      subject,
      problem: `the state file shows that this volume has been in use since ${stateData.firstStart}, but the volume has no data`,
      remedy: 'check ZK_DATA_DIR, ZK_DATA_LOG_DIR and the volume mounts, or restore the data from a backup',
    });
  const { findings, usedConsents } = applyConsents(overridableErrors, consents);
  // Warn if a standalone server has data that was written in quorum mode, which an epoch above 0 shows. This
  // is not an error, because some ZooKeeper images run a single server in quorum mode.
  if (stateData === undefined && input.epoch > 0 && !input.hasPeers && input.isCommitted !== true) {
    const standaloneWarning = createFinding('ZK-VOLUME-026', {
      subject,
      problem: `the state file does not exist yet and the data was written by a member of an ensemble (epoch ${input.epoch}), but this server is standalone, so it may lack acknowledged writes`,
      remedy:
        'set ZK_REPLICAS or ZK_ENSEMBLE to the members of that ensemble, or ignore this warning if the server has always run standalone',
    });
    return { findings: [...findings, { ...standaloneWarning, exemptFromStrict: true }], usedConsents };
  }
  if (voterChangeSafety !== 'after-serving') return { findings, usedConsents };
  const scaleDownWarning = createFinding('ZK-VOLUME-026', {
    subject,
    problem: `${voterChangeText}, and a quorum of the configured voters may lack the latest writes`,
    remedy: `run the members ${formatVoterIds(voters)} together with the old server list before you change it, as happens when a StatefulSet is scaled down`,
  });
  return { findings: [...findings, scaleDownWarning], usedConsents };
}

/**
 * Returns the errors that the operator cannot override with ZK_CONSENT: an unreadable state file, or the
 * state file of another member.
 */
function findFatalError({
  stateFileResult,
  id,
}: VolumeIdentityInput): (ProblemAndRemedy & Pick<Finding, 'code'>) | undefined {
  if (stateFileResult.kind === 'unreadable')
    return {
      code: 'ZK-VOLUME-023',
      problem: stateFileResult.problem,
      remedy:
        stateFileResult.remedy ??
        'inspect the volume, and if the data belongs to this member, delete the state file so that the next startup recreates it',
    };
  if (stateFileResult.kind === 'absent' || stateFileResult.stateData.id === id) return undefined;
  return {
    code: 'ZK-VOLUME-001',
    problem: `the volume belongs to member ${stateFileResult.stateData.id}, but this server is member ${id}`,
    remedy: `attach the volume that belongs to member ${id}`,
  };
}
