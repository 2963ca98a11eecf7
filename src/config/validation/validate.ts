import type { Finding } from '../../findings/finding.ts';
import { settingDefinitions } from '../settings/table.ts';
import { checkAccess } from './auth/access.ts';
import { checkCredentials } from './auth/credentials.ts';
import { checkDigestAlgorithm, checkJaasFile } from './auth/sasl.ts';
import { checkDependentSettings } from './dependent-settings.ts';
import { checkDistribution } from './distribution.ts';
import { checkCommitLogCount, checkDependentKeys, checkExtraConfig } from './extra-config.ts';
import type { ValidationInput } from './input.ts';
import {
  checkDebugger,
  checkIgnoredConfigFiles,
  checkJuteMaxBuffer,
  checkLauncherArguments,
  checkSecurityManager,
  checkZooKeeperProperties,
} from './jvm/flags.ts';
import { checkHeapFitsMemory, checkInitialHeap } from './jvm/heap.ts';
import { checkUnreadProperties } from './jvm/unread-properties.ts';
import { checkUntestedFlags } from './jvm/untested-flags.ts';
import {
  checkDynamicMembership,
  checkMemberAddresses,
  checkQuorumGroups,
  checkVoterCount,
} from './membership.ts';
import { checkHealthAddress, checkIpv4Stack, checkLoopbackTlsPort, checkPortConflicts } from './network.ts';
import { checkSessionTimeouts, checkTimeoutOverflow, checkUnsafeKeys } from './server.ts';
import { checkTlsConfig } from './tls/tls.ts';
import { checkIgnoredCodes, checkRiskyValues } from './values.ts';

type Check = (input: ValidationInput) => Iterable<Finding>;

const CHECKS: readonly Check[] = [
  checkPortConflicts,
  checkTimeoutOverflow,
  checkSessionTimeouts,
  checkRiskyValues,
  checkIgnoredCodes,
  checkDependentSettings,
  checkMemberAddresses,
  checkVoterCount,
  checkDynamicMembership,
  checkAccess,
  checkLoopbackTlsPort,
  checkHealthAddress,
  checkIpv4Stack,
  checkHeapFitsMemory,
  checkInitialHeap,
  checkExtraConfig,
  checkDependentKeys,
  checkCommitLogCount,
  checkQuorumGroups,
  checkUnsafeKeys,
  checkCredentials,
  checkJaasFile,
  checkDigestAlgorithm,
  checkTlsConfig,
  checkDistribution,
  checkLauncherArguments,
  checkSecurityManager,
  checkUntestedFlags,
  checkDebugger,
  checkZooKeeperProperties,
  checkUnreadProperties,
  checkJuteMaxBuffer,
  checkIgnoredConfigFiles,
];

/**
 * Runs all configuration checks and returns their errors, warnings and notes.
 *
 * Results about a variable whose value is unknown (invalid, or not shown in a manifest) are dropped here. A check that
 * reports on one variable but also reads others must skip unknown values itself.
 */
export function validateSettings(input: ValidationInput): Finding[] {
  const unknownVariables = new Set([...input.unknown].map((key) => settingDefinitions[key].variable));
  return CHECKS.flatMap((check) => [...check(input)]).filter(({ subject }) => !unknownVariables.has(subject));
}
