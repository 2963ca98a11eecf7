import { statSync } from 'node:fs';
import { join } from 'node:path';
import { getExtensionJar } from '../../config/extension.ts';
import { omitMainClass } from '../../config/render/java-command.ts';
import { buildZooCfgEntries } from '../../config/render/zoo-cfg-entries.ts';
import type { ConfigResolution, ResolvedConfig } from '../../config/resolve.ts';
import { getPlaintextAddress, usesNetty } from '../../config/settings/tls.ts';
import { readCommitLogCount } from '../../config/validation/extra-config.ts';
import {
  listAgentVariables,
  listJvmArguments,
  VARIABLES_READ_BY_JAVA,
} from '../../config/validation/jvm/command-line.ts';
import { findRejectedFlags } from '../../config/validation/jvm/rejected-flags.ts';
import { createFinding, type Finding, formatProblem, selectRemedy } from '../../findings/finding.ts';
import { countOomKills, readMemoryLimits } from '../../platform/cgroup.ts';
import { withTimeout } from '../../platform/clock.ts';
import { tryOrUndefined } from '../../platform/errors.ts';
import { resolveRealPath } from '../../platform/fs/paths.ts';
import { probeWriteError } from '../../platform/fs/probe-write.ts';
import { isListening } from '../../platform/network/is-listening.ts';
import { getJavaStartupError, getJavaVersionOutput } from '../../platform/process/probe-java.ts';
import { isRepairableCorruption } from '../../quorum/startup/repair.ts';
import { measureCommitLog } from '../../storage/io/commit-log-size.ts';
import { findFullDirectory } from '../../storage/io/free-space.ts';
import { listDataDir } from '../../storage/io/list-data-files.ts';
import { waitUntilVolumeResponds } from '../../storage/io/volume-queue.ts';
import { ExitCode } from '../../util/exit-codes.ts';
import { getLocalConnectAddress } from '../../util/loopback.ts';
import type { OomKillBaseline } from '../../util/resources.ts';
import { systemErrors } from '../../util/system-errors.ts';
import { formatSize } from '../../util/units.ts';
import { extractJvmError } from '../../zookeeper/jvm-errors.ts';
import type { MemberContext } from '../context.ts';
import { explainCriticalThreadFailure, explainExit } from '../diagnosis/exit-codes.ts';
import { diagnoseLoginFailure } from '../diagnosis/login-failures.ts';
import { adviseAfterOomKill, type JvmExitContext } from '../diagnosis/memory-advice.ts';
import { findLastRootCause } from '../diagnosis/zookeeper-errors.ts';
import type { ExitReason, JvmExit } from '../lifecycle/exit-reason.ts';
import { suggestRepair } from '../startup/gates/repair.ts';
import {
  createLoadFailureRecord,
  detectLostTransactions,
  diagnoseLoadFailure,
} from '../startup/load-failure.ts';
import type { FatalErrorMonitor } from '../tasks/fatal-errors.ts';

/** The JVM exits with this code for an invalid flag, for data that cannot be loaded, and for many other errors. */
const GENERIC_FAILURE_EXIT_CODE = 1;
/** The exit code of -XX:+ExitOnOutOfMemoryError. */
const OUT_OF_MEMORY_EXIT_CODE = 3;
const VOLUME_TIMEOUT_MS = 500;
/** Matches the messages with which Java rejects a command-line flag. */
const REJECTED_FLAG_PATTERN = /option|allowed range|^Invalid/i;

/** The sources from which the cause of a JVM exit is determined. */
export interface ExitEvidence {
  readonly resolution: ConfigResolution;
  readonly member: MemberContext;
  readonly fatalErrorMonitor: FatalErrorMonitor;
  /** The cgroup's OOM kill count before the JVM was started. */
  readonly oomKillsAtStart: number | undefined;
}

/** Determines why the JVM exited unexpectedly, and adds the cause and a remedy to the exit reason. */
export async function diagnoseJvmExit(
  evidence: ExitEvidence,
  reason: ExitReason,
  exit: JvmExit,
): Promise<ExitReason> {
  const explained = await findCause(evidence, reason, exit);
  // A full volume makes ZooKeeper fail in many ways, and may keep it from logging the error.
  const directory = await findFullDirectory(evidence.member.state.member.config.settings);
  if (directory === undefined) return explained;
  const [description, remedy = ''] = systemErrors['ENOSPC'] ?? [];
  return {
    ...explained,
    explanation: [`${directory} ${description}`, explained.explanation].filter(Boolean).join('; '),
    remedy: [...new Set([remedy, explained.remedy ?? remedy])].join('; '),
  };
}

async function findCause(evidence: ExitEvidence, reason: ExitReason, exit: JvmExit): Promise<ExitReason> {
  const { resolution, member, fatalErrorMonitor, oomKillsAtStart } = evidence;
  const config = member.state.member.config;
  if (fatalErrorMonitor.fatalLine !== undefined)
    return { ...reason, ...explainCriticalThreadFailure(fatalErrorMonitor.fatalLine, config.platform) };
  const { settings } = config;
  const errorLog = fatalErrorMonitor.readErrorLog();
  const mayBeStartupFailure =
    exit.exitCode === GENERIC_FAILURE_EXIT_CODE || fatalErrorMonitor.loadFailure !== undefined;
  // A hanging volume may be the cause of the exit, so the volume is read only if it responds.
  const isVolumeResponsive = await withTimeout(
    VOLUME_TIMEOUT_MS,
    waitUntilVolumeResponds(settings.dataDir, settings.dataLogDir),
    false,
  );
  const dataFindings =
    mayBeStartupFailure && isVolumeResponsive ? await checkForLoadFailure(evidence, errorLog) : [];
  resolution.findingStore.report(dataFindings);
  if (dataFindings[0] !== undefined) return addFindingToExitReason(reason, dataFindings[0]);

  const volumeFailure = isVolumeResponsive ? await explainFailedVolume(config) : undefined;
  if (volumeFailure !== undefined) return { ...reason, ...volumeFailure };

  const hasResponded = reason.servingMs !== undefined;
  const loginFailure = hasResponded
    ? undefined
    : diagnoseLoginFailure(errorLog, resolution.validationInput, resolveRealPath(config.input.java));
  if (loginFailure !== undefined) return { ...reason, ...loginFailure };

  let errorMessage = findLastRootCause(errorLog);
  if (errorMessage === undefined && !hasResponded) {
    errorMessage =
      extractJvmError(fatalErrorMonitor.stderrTail) ??
      (mayBeStartupFailure ? await reproduceJvmError(config, resolution) : undefined);
    const isFlagError = mayBeStartupFailure && REJECTED_FLAG_PATTERN.test(errorMessage ?? '');
    const flagFinding = isFlagError ? await findRejectedFlag(config, resolution) : undefined;
    if (flagFinding !== undefined) return addFindingToExitReason(reason, flagFinding);
  }
  if (/Address already in use/.test(errorMessage ?? ''))
    errorMessage = [errorMessage, ...(await findPortsInUse(config))].join(', ');

  const memory = readMemoryLimits();
  const oomKillCount = countOomKills();
  const oomKilled =
    oomKillCount === undefined || oomKillsAtStart === undefined ? undefined : oomKillCount > oomKillsAtStart;
  const limitBytes = memory.memorySource === 'limit' ? memory.memoryBytes : undefined;
  const memoryDetails = collectMemoryDetails(config, limitBytes, isVolumeResponsive);
  const jvmArguments = listJvmArguments(resolution.validationInput);
  return {
    ...reason,
    ...explainExit(exit, {
      ...memoryDetails,
      jvmFlags: jvmArguments.map(({ argument }) => argument),
      agentVariables: listAgentVariables(jvmArguments, errorMessage ?? ''),
      commitLogBytes: isVolumeResponsive ? measureUnboundedCommitLog(evidence, exit) : undefined,
      oomKilled,
      reportedError: errorMessage,
      hasResponded,
    }),
  };
}

/** Names a volume that has failed. ZooKeeper's own error may not, and access(2) can still report it as writable. */
async function explainFailedVolume({ settings }: ResolvedConfig): Promise<Partial<ExitReason> | undefined> {
  for (const directory of new Set([settings.dataDir, settings.dataLogDir])) {
    const error = await withTimeout(VOLUME_TIMEOUT_MS, probeWriteError(directory), undefined);
    const [description, remedy] =
      (error === 'EROFS' || error === 'EIO' ? systemErrors[error] : undefined) ?? [];
    if (remedy !== undefined) return { explanation: `${directory} ${description}`, remedy };
  }
  return undefined;
}

/**
 * Builds the exit reason for a diagnosed startup failure of Java or ZooKeeper. The exit code and the cause are the same
 * as if the startup checks had found the error before the JVM started.
 */
function addFindingToExitReason(reason: ExitReason, cause: Finding): ExitReason {
  return {
    ...reason,
    exitCode: ExitCode.refused,
    explanation: `${cause.code} ${formatProblem(cause)}`,
    remedy: cause.remedy,
  };
}

/**
 * Returns the error that explains why ZooKeeper could not load its data, if that is what happened. If the data is
 * corrupt and ZK_REPAIR is off, a note on whether a repair would help follows the error.
 */
async function checkForLoadFailure(
  { member, fatalErrorMonitor }: ExitEvidence,
  errorLog: string,
): Promise<Finding[]> {
  const { state, stateFile } = member;
  const { observation } = state;
  const finding =
    fatalErrorMonitor.loadFailure ??
    (await detectLostTransactions(observation, errorLog)) ??
    (await diagnoseLoadFailure(observation, errorLog));
  if (finding === undefined) return [];
  const config = observation.member.config;
  const failure = selectRemedy(finding, config.platform);
  stateFile.setLoadFailure(createLoadFailureRecord(failure, config));
  if (config.settings.repair === 'quorum' || !isRepairableCorruption(failure, observation.volume.stateData))
    return [failure];
  return [failure, ...suggestRepair(observation)];
}

/**
 * Runs Java to find out which JVM flags it rejects. Returns the error for the first rejected flag, and logs the errors
 * for any others.
 */
async function findRejectedFlag(
  config: ResolvedConfig,
  resolution: ConfigResolution,
): Promise<Finding | undefined> {
  const runJava = (args: readonly string[]) => getJavaVersionOutput(config.input.java, args);
  const [firstFinding, ...otherFindings] = await findRejectedFlags(resolution.validationInput, runJava);
  resolution.findingStore.report(otherFindings);
  return firstFinding;
}

/**
 * Runs Java again with the same flags but without ZooKeeper, and returns the error that Java prints. This is needed
 * because Java prints some startup errors to stdout, which the supervisor did not capture in the real run.
 * Variables such as JAVA_TOOL_OPTIONS are added only in a second attempt, so that an agent's output cannot hide the error.
 */
async function reproduceJvmError(
  { input, plan }: ResolvedConfig,
  { validationInput }: ConfigResolution,
): Promise<string | undefined> {
  const { file, args } = plan.java;
  if (file !== input.java) return undefined;
  const run = async (env = {}) =>
    extractJvmError((await getJavaStartupError(file, omitMainClass(args), env)) ?? '');
  const variables = Object.entries({ ...validationInput.jvm.variables, ...plan.java.variables }).filter(
    ([name]) => VARIABLES_READ_BY_JAVA.includes(name),
  );
  return (await run()) ?? (variables.length > 0 ? run(Object.fromEntries(variables)) : undefined);
}

/** Lists the ports from zoo.cfg on which another process is listening, now that the server has exited. */
async function findPortsInUse({ input, settings }: ResolvedConfig): Promise<string[]> {
  const host = getLocalConnectAddress(getPlaintextAddress(settings));
  const portEntries = buildZooCfgEntries(input).filter(
    ({ key, value }) => /port$/i.test(key) && Number(value) > 0,
  );
  const inUseByEntry = await Promise.all(portEntries.map(({ value }) => isListening(host, Number(value))));
  return portEntries
    .filter((_, index) => inUseByEntry[index])
    .map((entry) => `${entry.variable} ${entry.value}`);
}

/**
 * Creates the report that the previous container was probably OOM-killed. That container could not report the kill
 * itself, because all its processes died.
 */
export function createOomKillFinding(config: ResolvedConfig, { limitBytes = 0 }: OomKillBaseline): Finding {
  return createFinding('ZK-MEMORY-008', {
    subject: 'memory limit',
    problem: `the previous container most likely exceeded its limit of ${formatSize(limitBytes)}: it exited without recording a reason, and the node has had an OOM kill since it started`,
    remedy: adviseAfterOomKill(collectMemoryDetails(config, limitBytes, true)),
  });
}

/** Reads the newest logs only if the heap was exhausted, and the extension did not limit the cache. */
function measureUnboundedCommitLog({ member, resolution }: ExitEvidence, exit: JvmExit): number | undefined {
  const { input, settings } = member.state.member.config;
  const isBounded = getExtensionJar(input) !== undefined && !member.state.observation.hasExtensionFailed;
  if (isBounded || exit.exitCode !== OUT_OF_MEMORY_EXIT_CODE) return undefined;
  return measureCommitLog(settings.dataLogDir, readCommitLogCount(resolution.validationInput)).projectedBytes;
}

function collectMemoryDetails(
  { settings, heapBytes, platform }: ResolvedConfig,
  memoryLimitBytes: number | undefined,
  isVolumeResponsive: boolean,
): JvmExitContext {
  const snapshotBytes = isVolumeResponsive ? readNewestSnapshotSize(settings.dataDir) : 0;
  return { platform, memoryLimitBytes, heapBytes, usesNetty: usesNetty(settings), snapshotBytes };
}

function readNewestSnapshotSize(dataDir: string): number {
  const { path, snapshots } = listDataDir(dataDir);
  const [newestSnapshot] = snapshots;
  if (newestSnapshot === undefined) return 0;
  return tryOrUndefined(() => statSync(join(path, newestSnapshot.name)).size) ?? 0;
}
