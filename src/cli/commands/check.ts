import { constants, statSync } from 'node:fs';
import { totalmem } from 'node:os';
import { formatAccessTable } from '../../config/access/port-access.ts';
import { describeLocalServer } from '../../config/ensemble/member.ts';
import type { ServerSetup } from '../../config/ensemble/restored-server.ts';
import { explainLostPassword } from '../../config/lost-password.ts';
import { buildZooCfgEntries } from '../../config/render/zoo-cfg-entries.ts';
import type { ConfigResolution, ResolvedConfig } from '../../config/resolve.ts';
import { readSecuritySteps, validateSecuritySteps } from '../../config/security-rollout.ts';
import { findMissingLoginFiles } from '../../config/validation/auth/login-files.ts';
import { findMissingFlagFiles } from '../../config/validation/jvm/flag-files.ts';
import { findRejectedFlags } from '../../config/validation/jvm/rejected-flags.ts';
import { findTrialRunFailure } from '../../config/validation/jvm/trial-run.ts';
import { nameChartValues } from '../../controller/hooks/chart-values.ts';
import { explainCode, listAllCodes, toJsonFinding } from '../../findings/explain.ts';
import {
  createFinding,
  type Finding,
  formatFindingLine,
  resolveFindingCode,
} from '../../findings/finding.ts';
import { sortBySeverity } from '../../findings/sort-by-severity.ts';
import { parseMemoryQuantity } from '../../manifest/objects/yaml-value.ts';
import { randomHexDigits } from '../../platform/crypto.ts';
import { getAccessError, resolveRealPath } from '../../platform/fs/paths.ts';
import { isRoot } from '../../platform/process/accounts.ts';
import { getJavaStartupError, getJavaVersionOutput } from '../../platform/process/probe-java.ts';
import { queryPeers } from '../../quorum/io/query-peers.ts';
import { describeMissingStatus, type Peer } from '../../quorum/peer.ts';
import { checkPeerNames } from '../../quorum/startup/headless-service.ts';
import { getServerSetup } from '../../supervisor/jvm/server-setup.ts';
import { checkJavaExecutable } from '../../supervisor/jvm/spawn.ts';
import { type ExitReason, formatExitReason } from '../../supervisor/lifecycle/exit-reason.ts';
import { MemberState } from '../../supervisor/member-state.ts';
import { checkVolumeFiles, checkVulnerabilities } from '../../supervisor/startup/checks.ts';
import { DROP_PRIVILEGES, SHARED_ENTRIES } from '../../supervisor/startup/drop-privileges.ts';
import { checkHistory } from '../../supervisor/startup/gates/history.ts';
import { predictMissingSnapshot } from '../../supervisor/startup/gates/missing-snapshot.ts';
import { predictRepair } from '../../supervisor/startup/gates/repair.ts';
import { checkSecondQuorum } from '../../supervisor/startup/gates/second-quorum.ts';
import { readInitialObservation } from '../../supervisor/startup/initial-observation.ts';
import { queryPeersWithRetry } from '../../supervisor/startup/observe-peers.ts';
import { runPreflight } from '../../supervisor/startup/preflight.ts';
import { collectConsentState } from '../../supervisor/startup/services.ts';
import { CliError, ExitCode, invalidFlagError } from '../../util/exit-codes.ts';
import type { MemoryLimits } from '../../util/resources.ts';
import { pluralize } from '../../util/units.ts';
import { describeCheckedAccess } from '../checked-access.ts';
import type { FlagsOf } from '../definitions.ts';
import { buildResolveOptions, loadLocalConfig } from '../load-config.ts';
import { print, printJson, printWrappedLines } from '../output.ts';
import { checkPendingCertificates } from '../pending-certificates.ts';

/** The findings because of which a member waits before it starts its server. */
const WAIT_REASONS: Partial<Record<Finding['code'], string>> = {
  'ZK-PEER-016': 'its data belongs to another history',
  'ZK-VOLUME-081': 'its transaction logs may be incomplete',
};

/** The findings that say what the check could not find out. */
const CAVEATS: Partial<Record<Finding['code'], string>> = {
  'ZK-PEER-020': 'not all members could be asked',
  'ZK-JVM-016': 'not all JVM flags could be tested',
};

/** The `summary` object of `check --output json`. */
interface CheckSummary {
  readonly errors: number;
  readonly warnings: number;
  readonly notes: number;
  /** The number of problems that are not shown because ZK_IGNORE_FINDINGS lists their codes. */
  readonly silenced: number;
  readonly wouldStart: boolean;
  /**
   * Why the server would exit at startup even though the check found no error, for example because Java is
   * missing.
   */
  readonly wouldEnd: string | undefined;
  /** Why the startup would wait until an operator acts. */
  readonly wouldWait: string | undefined;
  /**
   * The pid of the running supervisor whose environment variables were checked. Undefined if the `check`
   * command checked its own environment variables.
   */
  readonly startedAs: number | undefined;
}

/** Runs `zk-entrypoint check`, which reports all problems at once. Returns exit code 0 if the server would start, and 78 if not. */
export async function check(flags: FlagsOf<'check'>): Promise<number> {
  if (flags.explain !== undefined) {
    print(explainFinding(flags.explain));
    return 0;
  }
  if (flags.manifest !== undefined) {
    // This module is imported on demand, because its YAML library would slow down the other commands.
    const { checkManifest } = await import('./check-manifest.ts');
    const { versionAssumption } = await buildResolveOptions(flags);
    const { output, image: images = [], failUnchecked = false } = flags;
    return checkManifest(flags.manifest, { output, versionAssumption, images, failUnchecked });
  }
  if (flags.image !== undefined || flags.failUnchecked)
    throw new CliError(ExitCode.wrongFlags, '--image and --fail-unchecked need --manifest');

  // With --hostname, the command checks the settings of another pod. The users, the Java installation and the volume of
  // this machine are then irrelevant.
  const checksThisMachine = flags.hostname === undefined;
  const wasRoot = isRoot();
  const { resolution, startedAs: supervisorPid } = await loadLocalConfig(
    { ...flags, memory: parseMemoryLimit(flags) },
    checksThisMachine ? DROP_PRIVILEGES : {},
  );
  const findingStore = resolution.findingStore;
  findingStore.report(checkVulnerabilities(resolution.validationInput));
  const processState = {
    isSupervisorRunning: supervisorPid !== undefined,
    hasDroppedRoot: wasRoot && !isRoot(),
    isStandIn: flags.beforeRollout === true,
  };
  const { javaFailure, setup } = checksThisMachine ? await checkLocalMachine(resolution, processState) : {};

  const { findings } = findingStore;
  const countWithSeverity = (severity: Finding['severity']) =>
    findings.filter((finding) => finding.severity === severity).length;
  const waitReason = findings.map(({ code }) => WAIT_REASONS[code]).find((reason) => reason !== undefined);
  const summary: CheckSummary = {
    errors: countWithSeverity('error'),
    warnings: countWithSeverity('warning'),
    notes: countWithSeverity('note'),
    silenced: findingStore.ignoredCount,
    wouldStart: !findingStore.refusesStartup && javaFailure === undefined && waitReason === undefined,
    wouldWait: waitReason,
    wouldEnd: javaFailure && formatExitReason(javaFailure),
    startedAs: supervisorPid,
  };
  const access = describeCheckedAccess(resolution, setup);
  if (flags.output === 'json') printJson({ findings: findings.map(toJsonFinding), access, summary });
  else
    printWrappedLines([
      ...sortBySeverity(findings).map(formatFindingLine),
      ...(flags.beforeRollout ? nameChartValues(findings) : formatAccessTable(access)),
      formatSummary(summary, resolution.unvalidatedConfig, findings),
    ]);
  return summary.wouldStart ? 0 : ExitCode.refused;
}

function parseMemoryLimit({ memoryLimit, beforeRollout }: FlagsOf<'check'>): MemoryLimits | undefined {
  if (memoryLimit === undefined) return undefined;
  if (!beforeRollout) throw new CliError(ExitCode.wrongFlags, '--memory-limit needs --before-rollout');
  const memoryBytes = parseMemoryQuantity(memoryLimit);
  if (memoryBytes === undefined)
    throw invalidFlagError('--memory-limit', memoryLimit, {
      problem: 'is not a Kubernetes quantity',
      remedy: 'use a value such as 4Gi',
    });
  return memoryBytes === 0
    ? { memoryBytes: totalmem(), memorySource: 'machine' }
    : { memoryBytes, memorySource: 'limit' };
}

function formatSummary(
  summary: CheckSummary,
  config: ResolvedConfig | undefined,
  findings: readonly Finding[],
): string {
  const serverPrefix = config === undefined ? '' : `${describeLocalServer(config.ensemble)}: `;
  const counts = [pluralize(summary.errors, 'error'), pluralize(summary.warnings, 'warning')];
  if (summary.silenced > 0) counts.push(`${summary.silenced} silenced by ZK_IGNORE_FINDINGS`);
  const settingsSourceNote =
    summary.startedAs === undefined
      ? ''
      : `; checked with the settings of the running supervisor, pid ${summary.startedAs}`;
  const caveats = new Set(findings.flatMap(({ code }) => (summary.wouldStart && CAVEATS[code]) || []));
  const caveat = caveats.size > 0 ? `, but ${[...caveats].join(', and ')}` : '';
  return `${serverPrefix}${formatVerdict(summary)}${caveat} (${counts.join(', ')})${settingsSourceNote}`;
}

function formatVerdict({ errors, wouldEnd, wouldWait }: CheckSummary): string {
  if (errors > 0) return 'would be refused';
  if (wouldWait !== undefined) return `would wait: ${wouldWait}`;
  return wouldEnd === undefined ? 'would start' : `would exit: ${wouldEnd}`;
}

interface ProcessState {
  readonly isSupervisorRunning: boolean;
  readonly hasDroppedRoot: boolean;
  /** True if this pod has the settings of a member, but not its volume (`--before-rollout`). */
  readonly isStandIn: boolean;
}

/**
 * Checks the JVM flags, and runs the same startup checks as the `start` command. If Java cannot be executed,
 * `javaFailure` is the reason with which `start` would exit.
 */
async function checkLocalMachine(
  resolution: ConfigResolution,
  { isSupervisorRunning, hasDroppedRoot, isStandIn }: ProcessState,
): Promise<{ javaFailure?: ExitReason | undefined; setup?: ServerSetup | undefined }> {
  const config = resolution.unvalidatedConfig;
  if (config === undefined) return {};
  // Java is not tested if a supervisor is running, because its JVM has already started with these flags.
  const shouldCheckJava = !isSupervisorRunning && !config.distribution.assumed;
  if (shouldCheckJava) await checkJvmFlags(config, resolution);
  const appliesToStart = (finding: Finding) => !(hasDroppedRoot && isFixedByChown(finding, config.settings));
  if (isStandIn) await checkPendingCertificates(config, resolution.findingStore);
  if (isStandIn) resolution.findingStore.report((await checkStandIn(config)).filter(appliesToStart));
  const setup = isStandIn ? undefined : await checkVolumeAndPeers(config, resolution, appliesToStart);
  return { javaFailure: shouldCheckJava ? await checkJavaExecutable(config.input.java) : undefined, setup };
}

async function checkVolumeAndPeers(
  config: ResolvedConfig,
  resolution: ConfigResolution,
  appliesToStart: (finding: Finding) => boolean,
): Promise<ServerSetup> {
  const initialState = readInitialObservation(config, randomHexDigits(16));
  const state = new MemberState(initialState.observation);
  const repairableCorruption = await runPreflight(state, resolution, {
    configuredEnsemble: initialState.configuredEnsemble,
    queryPeers: (peers, timeoutMs) => queryPeers(peers, config.settings, timeoutMs),
    getConsentState: (volume) => collectConsentState(initialState.observation.member, volume),
    reportsLoadFailure: true,
    appliesToStart,
  });
  const namesFinding = checkPeerNames(state.observation.responses);
  if (namesFinding !== undefined) resolution.findingStore.report([namesFinding]);
  const historyConflict = checkHistory(state.observation) ?? checkSecondQuorum(state.observation);
  if (historyConflict !== undefined) resolution.findingStore.report([historyConflict]);
  if (repairableCorruption.length > 0 && !resolution.findingStore.refusesStartup)
    resolution.findingStore.report(predictRepair(state.observation, repairableCorruption));
  else if (!resolution.findingStore.refusesStartup)
    resolution.findingStore.report(predictMissingSnapshot(state.observation));
  return getServerSetup(state.observation);
}

/**
 * Runs the startup checks that do not depend on the member's data: its directories must be writable, and it must not
 * skip a TLS or SASL step. Members that do not answer cause only a warning, because the new settings may be the fix.
 */
async function checkStandIn(config: ResolvedConfig): Promise<Finding[]> {
  const { member, volume } = readInitialObservation(config, randomHexDigits(16)).observation;
  const voters = member.peers.filter(({ id }) => member.voters.includes(id));
  const responses = await queryPeersWithRetry(voters, (peers, timeoutMs) =>
    queryPeers(peers, config.settings, timeoutMs),
  );
  const steps = readSecuritySteps(buildZooCfgEntries(config.input));
  const peerSteps = responses.flatMap(({ status }) => status ?? []);
  const skippedSteps = validateSecuritySteps(steps, undefined, peerSteps, member.voters.length);
  return [
    ...checkVolumeFiles(config, volume.contents).findings.filter(({ code }) => code === 'ZK-VOLUME-003'),
    ...explainLostPassword(skippedSteps, steps, responses, process.env['QUORUM_LOGIN_SOURCE']),
    ...reportSilentMembers(responses),
  ];
}

function reportSilentMembers(responses: readonly Peer[]): Finding[] {
  const silentPeers = responses.filter(({ status }) => status === undefined);
  if (silentPeers.length === 0) return [];
  return [
    createFinding('ZK-PEER-020', {
      subject: '--before-rollout',
      problem: `the new TLS and SASL settings could not be compared with those of ${pluralize(silentPeers.length, 'member')}: ${silentPeers.map(describeMissingStatus).join(', ')}`,
      remedy: "if those members are running, allow this pod to reach DNS and the members' health port",
    }),
  ];
}

/**
 * Checks whether a reported permission error would not occur during a real startup. When run as root, the
 * `start` command chowns the data directories first, but the `check` command does not.
 */
function isFixedByChown(
  { code, subject }: Finding,
  { dataDir, dataLogDir }: ResolvedConfig['settings'],
): boolean {
  if (code !== 'ZK-VOLUME-003' || getAccessError(subject, constants.W_OK) !== 'EACCES') return false;
  const directories = [dataDir, dataLogDir].filter((directory) => `${subject}/`.startsWith(`${directory}/`));
  const isOwnedByAnotherUser = (path: string) =>
    statSync(path, { throwIfNoEntry: false })?.uid !== process.geteuid?.();
  const isRechecked = (directory: string) =>
    SHARED_ENTRIES.some((name) => `${subject}/`.startsWith(`${directory}/${name}/`));
  return (
    directories.every(isOwnedByAnotherUser) ||
    (directories.some(isRechecked) && isOwnedByAnotherUser(subject))
  );
}

/** Reports JVM flags that would prevent the JVM on this machine from starting. */
async function checkJvmFlags({ input, plan }: ResolvedConfig, resolution: ConfigResolution): Promise<void> {
  const findingStore = resolution.findingStore;
  const plannedPaths = [...plan.directories, ...plan.files.map(({ path }) => path)];
  const isAvailable = (path: string) =>
    plannedPaths.some((plannedPath) => `${plannedPath}/`.startsWith(`${path}/`)) ||
    getAccessError(path, constants.R_OK) === undefined;
  findingStore.report([
    ...findMissingFlagFiles(resolution.validationInput, { java: resolveRealPath(input.java), isAvailable }),
    ...findMissingLoginFiles(resolution.validationInput, resolveRealPath(input.java)),
  ]);
  findingStore.report(
    await findRejectedFlags(resolution.validationInput, (args) => getJavaVersionOutput(input.java, args)),
  );
  const hasJvmError = findingStore.findings.some(
    ({ code, severity }) => severity === 'error' && /^ZK-(JVM|MEMORY)-/.test(code),
  );
  // Start Java once with all flags to see whether it accepts them. Skip this trial run if a JVM or memory
  // error has already been found, because the trial run would report that error again.
  if (!hasJvmError)
    findingStore.report(
      await findTrialRunFailure(resolution.validationInput, (args) => getJavaStartupError(input.java, args)),
    );
}

/** Returns the output of `check --explain`: the explanation of one code, or a list of all codes. Throws for an unknown code. */
function explainFinding(argument: string | true): string {
  if (argument === true || argument.toLowerCase() === 'list') return listAllCodes();
  const code = resolveFindingCode(argument);
  if (code !== undefined) return explainCode(code);
  const remedy = '--explain without a code lists them all';
  throw invalidFlagError('--explain', argument, { problem: 'is not a known finding code', remedy });
}
