import * as v from 'valibot';
import { createFinding, type Finding } from '../findings/finding.ts';
import type { ZooCfgEntry } from './render/entry.ts';
import type { QuorumAuthMode } from './settings/sasl.ts';
import type { QuorumTlsMode } from './settings/tls.ts';

/**
 * The step that a member has reached in enabling TLS and SASL authentication between members. The field names must not
 * change, because they are stored in the state file and reported in /status.
 */
export interface SecuritySteps {
  readonly quorumTls?: QuorumTlsMode | undefined;
  readonly quorumLogin?: QuorumAuthMode | undefined;
}

export type ConfiguredSteps = { readonly [Key in keyof SecuritySteps]-?: NonNullable<SecuritySteps[Key]> };

export const TLS_STEPS_PAGE = 'docs/security.md#from-plain-text-to-tls';
const TLS_STEPS = ['plain', 'accept', 'both', 'tls'] as const;
const SASL_STEPS = ['off', 'accept', 'both', 'require'] as const;

/**
 * The steps for enabling quorum TLS (UnifiedServerSocket) and quorum SASL authentication
 * (SaslQuorumAuthServer) without downtime. Each step is one rolling restart. Two members can connect only if
 * they are at the same step or at adjacent steps.
 */
export const SECURITY_ROLLOUTS = {
  quorumTls: {
    steps: TLS_STEPS as readonly string[],
    variable: 'ZK_QUORUM_TLS',
    code: 'ZK-TLS-017',
    page: TLS_STEPS_PAGE,
  },
  quorumLogin: {
    steps: SASL_STEPS as readonly string[],
    variable: 'ZK_QUORUM_LOGIN',
    code: 'ZK-LOGIN-003',
    page: 'docs/authentication.md#enable-sasl-on-a-running-ensemble',
  },
} as const;
/** The security feature that is being rolled out: quorum TLS or quorum SASL authentication. */
type Rollout = keyof typeof SECURITY_ROLLOUTS;

/** Derives this member's quorum TLS step and quorum SASL step from its zoo.cfg entries. */
export function readSecuritySteps(entries: readonly Pick<ZooCfgEntry, 'key' | 'value'>[]): ConfiguredSteps {
  const isEnabled = (key: string) =>
    entries.some((entry) => entry.key === key && entry.value.toLowerCase() === 'true');
  return { quorumTls: readTlsStep(isEnabled), quorumLogin: readSaslStep(isEnabled) };
}

function readTlsStep(isEnabled: (key: string) => boolean): QuorumTlsMode {
  const acceptsTlsAndPlaintext = isEnabled('portUnification');
  if (isEnabled('sslQuorum')) return acceptsTlsAndPlaintext ? 'both' : 'tls';
  return acceptsTlsAndPlaintext ? 'accept' : 'plain';
}

function readSaslStep(isEnabled: (key: string) => boolean): QuorumAuthMode {
  if (!isEnabled('quorum.auth.enableSasl')) return 'off';
  if (isEnabled('quorum.auth.serverRequireSasl')) return 'require';
  return isEnabled('quorum.auth.learnerRequireSasl') ? 'both' : 'accept';
}

/** Checks whether members at these two steps of a rollout can connect to each other. */
export function areStepsCompatible(rollout: Rollout, firstStep: string, secondStep: string): boolean {
  const { steps } = SECURITY_ROLLOUTS[rollout];
  return Math.abs(steps.indexOf(firstStep) - steps.indexOf(secondStep)) < 2;
}

/** The other voters whose ZooKeeper server is running. */
interface RunningVoters {
  readonly steps: readonly SecuritySteps[];
  /** True if they are a majority of the voters, counting this member if it is a voter. */
  readonly isQuorum: boolean;
}

/**
 * Reports an error if this member's new ZK_QUORUM_TLS or ZK_QUORUM_LOGIN value would keep it from connecting to the
 * other members. That happens in two cases:
 * - This member skips a step of the rollout.
 * - This member takes a step before most other members have taken the preceding step.
 *
 * `previousSteps` comes from the state file. It is undefined if no server has served clients from this volume yet. The
 * volume may have missed whole rollouts, so it does not count if the running voters agree with the new value.
 */
export function* validateSecuritySteps(
  configuredSteps: ConfiguredSteps,
  previousSteps: SecuritySteps | undefined,
  peerSteps: readonly SecuritySteps[],
  voterCount: number,
  runningVoters: RunningVoters = { steps: [], isQuorum: false },
): Generator<Finding> {
  if (voterCount < 2) return;
  for (const rollout of ['quorumTls', 'quorumLogin'] as const) {
    const { code, variable: subject, steps, page } = SECURITY_ROLLOUTS[rollout];
    const step = configuredSteps[rollout];
    const previousStep = previousSteps?.[rollout];
    const getNextStepFrom = (fromStep: string) =>
      steps[steps.indexOf(fromStep) + Math.sign(steps.indexOf(step) - steps.indexOf(fromStep))];
    const incompatiblePeerSteps = peerSteps
      .flatMap((peer) => peer[rollout] ?? [])
      .filter((candidate) => !areStepsCompatible(rollout, step, candidate));
    const [peerStep] = incompatiblePeerSteps;
    const agreesWithRunningVoters =
      runningVoters.isQuorum &&
      runningVoters.steps.every((peer) => peer[rollout] && areStepsCompatible(rollout, step, peer[rollout]));
    if (
      previousStep !== undefined &&
      !areStepsCompatible(rollout, step, previousStep) &&
      !agreesWithRunningVoters
    )
      yield createFinding(code, {
        subject,
        problem: `the change from ${previousStep} to ${step} skips a step, so this member could not connect to members that have not restarted yet`,
        remedy: `roll out ${getNextStepFrom(previousStep)} to all members first (the steps are ${steps.join(', ')}), or set ${previousStep} again if the change was not intended`,
      });
    else if (peerStep !== undefined && 2 * incompatiblePeerSteps.length >= voterCount)
      yield createFinding(code, {
        subject,
        problem: `the value is ${step}, but ${incompatiblePeerSteps.length} of the ${voterCount - 1} other voters are still at ${peerStep}, so this member could not connect to them`,
        remedy: `roll out ${getNextStepFrom(peerStep)} to all members first (${page})`,
      });
  }
}

/** The schema fields with which the state file and /status record the step of each rollout. */
export const SECURITY_STEP_FIELDS = {
  /** The value of ZK_QUORUM_TLS. Quorum TLS is enabled in steps, with one rolling restart per value. */
  quorumTls: v.optional(v.picklist(TLS_STEPS)),
  /** The value of ZK_QUORUM_LOGIN, which enables SASL between members in the same way. */
  quorumLogin: v.optional(v.picklist(SASL_STEPS)),
};
