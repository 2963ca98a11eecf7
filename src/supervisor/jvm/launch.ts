import { isOtherImageSecret } from '../../config/compat/detect.ts';
import { hasSameServers } from '../../config/ensemble/dynamic-config.ts';
import { describeLocalServer } from '../../config/ensemble/member.ts';
import { createExtensionFinding, EXTENSION_FAILURE_PATTERN } from '../../config/extension.ts';
import { readOriginalConfig, saveOriginalConfig } from '../../config/io/original-config.ts';
import { applyPlan } from '../../config/io/write-files.ts';
import { makePlan } from '../../config/render/plan.ts';
import type { PlanInput } from '../../config/render/plan-input.ts';
import { isQuorumOfOne } from '../../config/render/zoo-cfg-entries.ts';
import type { ResolvedConfig } from '../../config/resolve.ts';
import { listSecretVariables } from '../../config/settings/table.ts';
import { getTlsStores } from '../../config/settings/tls.ts';
import { formatBytes } from '../../config/settings/types/numbers.ts';
import type { FindingStore } from '../../findings/store.ts';
import { readOomKillBaseline, wasOomKilled } from '../../platform/cgroup.ts';
import { replaceFileSync, wrapWriteErrors } from '../../platform/fs/write.ts';
import type { OutputForwarder } from '../../platform/logging/output-forwarder.ts';
import { deleteDynamicConfigFiles, pruneDynamicConfigFiles } from '../../quorum/io/dynamic-config-files.ts';
import { quarantineSnapshots } from '../../storage/io/quarantine.ts';
import { deleteHeaderlessLog } from '../../storage/io/read-data-files.ts';
import { refreshSnapshotBytes } from '../../storage/io/snapshot-sizes.ts';
import type { VolumeLock } from '../../storage/io/volume-lock.ts';
import { findTrustedLogStart } from '../../storage/trusted-log.ts';
import type { Variables } from '../../util/input.ts';
import { formatZooKeeperVersion } from '../../zookeeper/version.ts';
import { formatZxid } from '../../zookeeper/zxid.ts';
import type { MemberContext } from '../context.ts';
import type { Jvm } from '../lifecycle/lifecycle.ts';
import type { MemberState } from '../member-state.ts';
import { createOomKillFinding } from '../shutdown/explain-exit.ts';
import { predictFallback, verifyMemberSnapshots } from '../startup/snapshot-fallback.ts';
import { areAllPeersStatic } from '../startup/static-list.ts';
import type { BackgroundTasks } from '../tasks/background-tasks.ts';
import type { FatalErrorMonitor } from '../tasks/fatal-errors.ts';
import { ASK_FLAG, type QuestionHandler } from './extension-questions.ts';
import type { JsonLogConverter } from './json-log-converter.ts';
import { prepareSnapshots } from './prepare-snapshots.ts';
import { buildReadLimitFlags } from './read-limit.ts';
import { getServerSetup } from './server-setup.ts';
import { startJvm } from './spawn.ts';

/**
 * Writes all files that the server needs, including the state file. Nothing is written if the startup was canceled.
 * If a TLS certificate is unusable, the error is reported and nothing is written either.
 * @throws WriteFailure
 */
export async function writeStartupFiles(
  context: MemberContext,
  findingStore: FindingStore,
  tasks: Pick<BackgroundTasks, 'startTlsReload'>,
): Promise<void> {
  const { log, signal, state, stateFile } = context;
  const config = state.member.config;
  if (getTlsStores(config.settings).length > 0 && !signal.aborted) {
    const { TlsStoreWriter } = await import('../tasks/tls-reload.ts');
    const tlsWriter = new TlsStoreWriter(config, findingStore, log);
    if (!tlsWriter.writeInitialStores()) return;
    tasks.startTlsReload(tlsWriter);
  }
  // The volume may have changed while this member waited, so this repeats the check of the preflight.
  const snapshots = await verifyMemberSnapshots(state.observation);
  const fallbackFinding = await predictFallback(state.observation, snapshots);
  if (fallbackFinding !== undefined) return findingStore.report([fallbackFinding]);
  state.updateObservation({ expectedSnapshotZxid: snapshots.intact?.file.zxid });
  if (signal.aborted) return;
  cleanUpDataFiles(context);
  cleanUpDynamicConfig(context);
  for (const result of applyPlan(planStartupFiles(state)))
    log.write('info', `${result.file.path} ${result.written}`);
  const previousRun = state.volume.stateData?.running;
  if (previousRun !== undefined && wasOomKilled(previousRun, readOomKillBaseline()))
    findingStore.report([createOomKillFinding(config, previousRun)]);
  stateFile.recordStart();
  // A new record must begin at the newest snapshot, even if this step hides it (see `findRecordStart`).
  await prepareSnapshots(context, snapshots);
}

/**
 * Repairs the leftovers of a crash that would keep ZooKeeper from loading its data: unusable snapshots, an outdated
 * currentEpoch file, and a transaction log without a header.
 */
function cleanUpDataFiles({ log, lockedVolume, state }: MemberContext): void {
  const { contents } = state.volume;
  const directories = contents.listing;
  for (const path of quarantineSnapshots(lockedVolume, contents.unusableSnapshots))
    log.write('info', `renamed an unusable snapshot to ${path}`);
  const loggedEpoch = contents.unrecordedEpoch;
  if (loggedEpoch !== undefined) {
    replaceFileSync(`${directories.data.path}/currentEpoch`, loggedEpoch, 0o644);
    log.write(
      'info',
      `the previous server exited during a sync, so its epoch was not saved; the file currentEpoch is now set to ${loggedEpoch}, to match the transaction log`,
    );
  }
  const deletedLogPath = wrapWriteErrors(directories.log.path, () =>
    deleteHeaderlessLog(lockedVolume, directories.log),
  );
  if (deletedLogPath !== undefined)
    log.write('info', `deleted ${deletedLogPath}, which contained no transactions`);
}

function cleanUpDynamicConfig({ log, lockedVolume, state }: MemberContext): void {
  const { member, volume, responses } = state.observation;
  const { settings, ensemble } = member.config;
  const { configuration } = volume.membership;
  if (settings.membership === 'dynamic') {
    const copyPath = saveOriginalConfig(lockedVolume);
    if (copyPath !== undefined) log.write('info', `saved the zoo.cfg of the previous image as ${copyPath}`);
    pruneDynamicConfigFiles(settings, member.committed);
  } else if (areAllPeersStatic(responses) && configuration !== undefined) {
    // The previous image needs its dynamic configuration after a rollback.
    if (readOriginalConfig(settings) !== undefined && hasSameServers(configuration, ensemble)) return;
    // All members now use static membership, so the server list in the settings may change at any time. Delete the old
    // dynamic configuration, which would contradict a changed list.
    deleteDynamicConfigFiles(lockedVolume);
  }
}

/** Renders the files again, with what only a start knows, such as the current snapshot size or a restore. */
function planStartupFiles({ observation, isResyncing }: MemberState): ResolvedConfig['plan'] {
  return makePlan({
    ...refreshSnapshotBytes(observation.member.config.input),
    ...getServerSetup(observation),
    isSupervised: true,
    isResyncing,
    trustEmptySnapshots: observation.usedConsents.some(({ kind }) => kind === 'trust-empty-snapshots'),
  });
}

interface LaunchOptions {
  /**
   * The environment variables for the JVM, including those from --env-file. The JVM flags were validated with these
   * same variables.
   */
  readonly variables: Variables;
  readonly lock: VolumeLock;
  readonly outputForwarder: OutputForwarder;
  /** Converts the JVM's output to JSON. It is defined only with ZK_LOG_FORMAT=json. */
  readonly jsonConverter: JsonLogConverter | undefined;
  readonly fatalErrorMonitor: FatalErrorMonitor;
  readonly findingStore: FindingStore;
  readonly questionHandler: QuestionHandler;
}

/** Starts the JVM, and begins to watch it for fatal errors. */
export function launchJvm(context: MemberContext, options: LaunchOptions): Jvm {
  const { variables, lock, outputForwarder, jsonConverter, fatalErrorMonitor } = options;
  const { config } = context.state.member;
  const { input, plan } = config;
  context.log.write('info', formatStartMessage(input));
  fatalErrorMonitor.watchErrorLog();
  const lockDescriptors = lock.descriptors;
  const hasExtension = input.extension?.jar !== undefined;
  const extensionFlags = hasExtension ? [ASK_FLAG, ...buildTrustedLogFlags(context.state)] : [];
  const jvm = startJvm({
    questionHandlers: hasExtension
      ? { quorum: options.questionHandler, storage: fatalErrorMonitor }
      : undefined,
    command: { ...plan.java, args: [...extensionFlags, ...buildReadLimitFlags(config), ...plan.java.args] },
    env: buildJvmEnvironment({ ...variables, ...plan.java.variables }),
    inheritedDescriptors: lockDescriptors,
    outputForwarder,
    jsonConverter,
    onStderr(text) {
      fatalErrorMonitor.handleStderr(text);
      reportExtensionFailure(fatalErrorMonitor.stderrTail, context, options.findingStore);
    },
  });
  context.state.jvm = jvm;
  return jvm;
}

/** Tells the Java extension which part of the existing transaction logs is known to have no gap. */
function buildTrustedLogFlags({ volume }: MemberState): string[] {
  const zxid = findTrustedLogStart(volume.contents, volume.stateData);
  return zxid === undefined ? [] : [`-Dzkentrypoint.logTrustedFrom=${formatZxid(zxid)}`];
}

function reportExtensionFailure(
  stderr: string,
  { signal, state, stateFile }: MemberContext,
  findingStore: FindingStore,
): void {
  const [, error] = EXTENSION_FAILURE_PATTERN.exec(stderr) ?? [];
  if (error === undefined || state.observation.hasExtensionFailed) return;
  state.updateObservation({ hasExtensionFailed: true });
  // Without the extension, a sync can begin without notice. An exiting supervisor may have released the volume lock.
  if (!signal.aborted)
    void stateFile.update(({ begun }) => (begun ? { begun: { ...begun, syncedAfter: '0' } } : {}));
  findingStore.report([createExtensionFinding(`Java could not load it (${error})`)]);
}

/** Formats the log line that announces the start of the server. */
export function formatStartMessage({ ensemble, distribution, settings, heapBytes, java }: PlanInput): string {
  const singleMemberMode = isQuorumOfOne({ settings, ensemble, distribution })
    ? 'a quorum of one'
    : 'standalone';
  const mode = ensemble.members.length === 1 ? singleMemberMode : ensemble.self.role;
  const portAndDirectories = `client port ${settings.clientPort}, data ${settings.dataDir}, log ${settings.dataLogDir}`;
  const hours = settings.purgeIntervalHours;
  const purge = hours === 0 ? 'no scheduled purge' : `purge by zk-entrypoint every ${hours} h`;
  return `starting ZooKeeper ${formatZooKeeperVersion(distribution.version)} as ${describeLocalServer(ensemble)}, ${mode}: ${portAndDirectories}, ${purge}, heap ${formatBytes(heapBytes)}, ${java}`;
}

/**
 * Returns the environment of the JVM. Variables that may contain secrets are removed, because /proc/<pid>/environ would expose them.
 *
 * The locale is set to C.UTF-8 for two reasons. Without a UTF-8 locale, Java replaces each non-ASCII character of a path with "?"
 * (sun.jnu.encoding) and would write outside the volume. The locale also keeps system error messages in English, which the detection
 * of fatal errors and the exit diagnosis rely on.
 */
export function buildJvmEnvironment(variables: Variables): Record<string, string | undefined> {
  const secretNames = new Set(listSecretVariables());
  const nonSecretEntries = Object.entries(variables).filter(
    ([name]) => !secretNames.has(name) && !isOtherImageSecret(name),
  );
  return { ...Object.fromEntries(nonSecretEntries), LC_ALL: 'C.UTF-8' };
}
