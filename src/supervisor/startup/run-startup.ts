import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { setImmediate as handlePendingSignals } from 'node:timers/promises';
import type { ConfigResolution, ResolvedConfig } from '../../config/resolve.ts';
import { checkHeapFitsMemory } from '../../config/validation/jvm/heap.ts';
import { type Finding, hasErrors } from '../../findings/finding.ts';
import { readMemoryLimits } from '../../platform/cgroup.ts';
import { randomHexDigits } from '../../platform/crypto.ts';
import type { Log } from '../../platform/logging/logger.ts';
import { findFullDirectories, reclaimDiskSpace } from '../../storage/io/free-space.ts';
import { RESTORE_COMMIT_FILE, RESTORE_STAGING_DIR, readHoldFile } from '../../storage/io/marker-files.ts';
import {
  type LockedVolume,
  ONE_SERVER_PER_VOLUME_REMEDY,
  type VolumeLock,
} from '../../storage/io/volume-lock.ts';
import type { MemberContext } from '../context.ts';
import type { ControlRequests } from '../control-requests.ts';
import { MemberState } from '../member-state.ts';
import { MembershipTracker } from '../membership-tracker.ts';
import { logQuarantinedPaths } from '../restore-requests.ts';
import type { SupervisorScope } from '../scope.ts';
import { StateFileWriter } from '../state-file-writer.ts';
import { checkClientPort, checkVulnerabilities, withdrawVoterCountFinding } from './checks.ts';
import { ConsentRequests } from './consent-requests.ts';
import { historyGate } from './gates/history.ts';
import { checkHold } from './gates/hold.ts';
import { createStartModeGate } from './gates/membership.ts';
import { createHostnameGate } from './gates/own-hostname.ts';
import { createRepairGate, getLastQuarantineTime } from './gates/repair.ts';
import {
  createRestoreGate,
  describeLocalMember,
  joinRestoredEnsemble,
  wasLeftOutOfRestore,
} from './gates/restore.ts';
import { createSlowPeersGate } from './gates/slow-peers.ts';
import { createVoteGate } from './gates/vote.ts';
import { hasNoEnsembleData, type Observation } from './observation.ts';
import { refreshObservation } from './observe-peers.ts';
import { PodDns } from './pod-dns.ts';
import { reportVolumeFindings, runPreflight } from './preflight.ts';
import { type Gate, PASS, RECHECK, repeatUntilPassed, runGates } from './run-gates.ts';
import { createStartupServices } from './services.ts';
import { readInitialObservation } from './start-mode.ts';
import { createSuperUser } from './super-user.ts';
import type { WaitReporter } from './waiting.ts';

/**
 * The extra time to wait for the previous server to release the volume lock, in addition to its configured shutdown
 * time.
 */
const LOCK_GRACE_MS = 5_000;

/** The parts of the supervisor that the startup uses. */
export interface StartupHost extends SupervisorScope {
  readonly waiting: WaitReporter;
  /** The startup acquires this lock, and the supervisor releases it when it exits. */
  readonly lock: VolumeLock;
  /**
   * Opens the health and metrics ports that are not open yet. Returns a finding (a problem report) for each port that
   * cannot be opened.
   */
  openHealthEndpoint(): Promise<readonly Finding[]>;
  /** Makes the member visible to its peers in /status. */
  publishMember(member: MemberContext): void;
  startFindingRechecks(isStarting: () => boolean): void;
  readonly requests: ControlRequests;
  /** Opens the control socket. It is called once this member has locked its volume. */
  acceptRequests(volume: LockedVolume): void;
  /** Makes a later `hold` command stop this member. It is called before the volume is read, and after any earlier hold has ended. */
  watchForHold(): void;
  restartForRestore(): void;
}

/**
 * Decides whether the server may start. It locks the volume, checks the volume and the peers, and waits until every
 * condition for a safe start is met. The caller writes the configuration files afterwards. Returns undefined if the
 * startup is canceled, or is refused because of an error.
 */
export async function runStartup(
  resolution: ConfigResolution,
  host: StartupHost,
): Promise<MemberContext | undefined> {
  const { log, signal, waiting } = host;
  const findingStore = resolution.findingStore;
  const unvalidatedConfig = resolution.unvalidatedConfig;
  const config = resolution.config;
  if (unvalidatedConfig === undefined) return undefined;
  const { settings } = unvalidatedConfig;
  findingStore.report(checkVulnerabilities(resolution.validationInput));
  registerMemoryRecheck(resolution);
  if (!(await acquireVolume(resolution, host))) return undefined;

  // If the settings are invalid, the volume is not locked. It is still checked without being written to, so that the
  // user sees all problems at once.
  const lockedVolume = host.lock.volume;
  if (lockedVolume !== undefined) {
    host.watchForHold();
    // Delete the files that an interrupted restore has unpacked.
    if (existsSync(join(settings.dataDir, RESTORE_STAGING_DIR))) await recoverRestore(lockedVolume, log);
  }

  const superUser = settings.membership === 'dynamic' ? createSuperUser(settings.extraConfig) : undefined;
  const initialState = readInitialObservation(unvalidatedConfig, randomHexDigits(16), superUser?.digest);
  const { resolveMember, configuredEnsemble } = initialState;
  const state = new MemberState(initialState.observation);
  const podDns = new PodDns(state.member.self.host);
  if (config !== undefined && state.member.peers.length > 0)
    await podDns.waitUntilCurrent(settings, waiting, host.openHealthEndpoint);
  if (config !== undefined && signal.aborted) return undefined;

  const consents = new ConsentRequests();
  const services = createStartupServices(state.member, waiting, findingStore, podDns, consents);
  const repairableCorruption = await runPreflight(state, resolution, {
    configuredEnsemble,
    queryPeers: services.queryPeers,
    getConsentState: services.getConsentState,
    freeDiskSpace: async (findings) =>
      lockedVolume !== undefined &&
      !hasErrors(findings) &&
      purgeIfVolumeFull(state.observation, lockedVolume, waiting),
    checkClientPort: () => checkClientPort(settings),
    logInfo: (message) => waiting.info(message),
  });
  if (config === undefined || lockedVolume === undefined) return undefined;

  const joinRestoreGate = createJoinRestoreGate(config, resolution, host);
  // Check whether the other members were restored from a backup without this member. This check runs even if errors
  // were found above, because corruption in this member's data does not matter once a restore has made that data
  // obsolete.
  if ((await joinRestoreGate(state.observation, 0)).kind !== 'pass') return undefined;
  // A canceled startup must not write any more files, because the volume lock may already be released.
  if (findingStore.refusesStartup || signal.aborted) return undefined;

  const member: MemberContext = {
    log,
    signal,
    lockedVolume,
    requests: host.requests,
    superPassword: superUser?.password ?? '',
    state,
    stateFile: new StateFileWriter(state, lockedVolume, { log, signal }),
    membership: new MembershipTracker(state, {
      log,
      resolveMember: settings.membership === 'dynamic' ? resolveMember : undefined,
      onCommitted: (configuration) => withdrawVoterCountFinding(resolution, configuration),
    }),
  };
  member.stateFile.recordAnnouncedVoters();
  host.publishMember(member);
  // The health port is opened only now, because a peer that can connect to it expects a complete /status response.
  findingStore.recordCheck('ports', await host.openHealthEndpoint(), host.openHealthEndpoint);
  if (findingStore.refusesStartup) return undefined;
  let isStarting = true;
  host.startFindingRechecks(() => isStarting);

  const gates = [
    createHostnameGate(state.member, configuredEnsemble.self.host, services),
    createSlowPeersGate(services),
    joinRestoreGate,
    createRestoreGate(() => member.stateFile.recordDivergence()),
    historyGate,
  ];
  if (settings.restoreFrom !== undefined && hasNoEnsembleData(state.volume)) {
    const { createArchiveGate } = await import('./gates/restore-from-archive.ts');
    const localMember = describeLocalMember(state.observation, config, resolution);
    gates.push(createArchiveGate(localMember, settings.restoreFrom, services, host.restartForRestore));
  }
  if (isMigratingExistingData(state.observation)) {
    const { createUnmanagedPeersGate } = await import('./gates/unmanaged-peers.ts');
    gates.push(createUnmanagedPeersGate(state.observation, services));
  }
  if (repairableCorruption.length > 0) {
    const reportFindings = (findings: readonly Finding[]) => reportVolumeFindings(state, services, findings);
    gates.push(createRepairGate(lockedVolume, repairableCorruption, services, reportFindings));
  }
  gates.push(createStartModeGate(resolveMember, services), createVoteGate(services));
  const refresh = (requestsReconfig?: boolean) => refreshObservation(state, services, requestsReconfig);
  const readConsentState = () => waiting.current && services.getConsentState(services.readVolume());
  host.requests.handle('consent', consents.createHandler(readConsentState));
  const mayStart = await runGates(gates, state, services, refresh);
  consents.close(mayStart ? undefined : 'the startup has ended; see the log of this member');
  if (!mayStart) return undefined;

  // A signal that has arrived in the meantime must be handled before anything is written or started.
  await handlePendingSignals();
  isStarting = false;
  if (needsResync(state)) state.beginResync();
  return member;
}

/**
 * Arranges for the memory warnings to be checked again later, because the memory limit of the container can be resized
 * while it runs.
 */
function registerMemoryRecheck(resolution: ConfigResolution): void {
  const findingStore = resolution.findingStore;
  const findings = findingStore.findings.filter(({ code }) => code.startsWith('ZK-MEMORY-'));
  findingStore.recordCheck('memory', findings, () => [
    ...checkHeapFitsMemory({ ...resolution.validationInput, memory: readMemoryLimits() }),
  ]);
}

/**
 * Locks the volume. If the `hold` command has stopped this member, it then waits for the `release` command. Returns
 * false if the startup cannot continue.
 */
async function acquireVolume(resolution: ConfigResolution, host: StartupHost): Promise<boolean> {
  const { signal, waiting, lock } = host;
  const { settings } = resolution;
  const findingStore = resolution.findingStore;
  const isOnHold = readHoldFile(settings.dataDir) !== undefined;
  const acquireLock = () =>
    lock.acquire(settings, {
      signal,
      timeoutMs: settings.stopWaitMs + settings.stopDelayMs + settings.stopTimeoutMs + LOCK_GRACE_MS,
      onBusy(message) {
        waiting.report({
          reason: 'volume',
          kind: 'lock',
          message,
          remedy: ONE_SERVER_PER_VOLUME_REMEDY,
          isReady: false,
        });
        // The result is not reported if the health port is in use, because the server that has the volume lock may also
        // have that port.
        return host.openHealthEndpoint();
      },
    });
  // A member that the `hold` command has stopped locks its volume even if its settings are invalid, so that no other
  // server can use the volume.
  const needsLock = (resolution.config !== undefined || isOnHold) && !signal.aborted;
  const lockFindings = needsLock ? await acquireLock() : [];
  findingStore.report(lockFindings);
  // If another server has locked the volume, give up without reading or checking the volume.
  if (hasErrors(lockFindings) || signal.aborted) return false;
  waiting.clear();

  const lockedVolume = lock.volume;
  if (lockedVolume === undefined) return true;
  if (existsSync(join(settings.dataDir, RESTORE_COMMIT_FILE))) await recoverRestore(lockedVolume, host.log);
  if (signal.aborted) return false;
  host.acceptRequests(lockedVolume);
  if (!isOnHold) return true;
  await host.openHealthEndpoint();
  const isReleased = await repeatUntilPassed(
    [() => checkHold(settings.dataDir)],
    { findingStore, waiting },
    () => waiting.waitForVolumes([settings.dataDir]),
  );
  if (isReleased) waiting.info('this member is released from its maintenance hold, so the startup continues');
  return isReleased;
}

/** Purges old snapshots and transaction logs if a volume that belongs to this member is full. Returns true if it was full. */
async function purgeIfVolumeFull(
  { member, volume }: Observation,
  lockedVolume: LockedVolume,
  waiting: WaitReporter,
): Promise<boolean> {
  const { settings, ensemble, distribution } = member.config;
  const isOwnVolume = volume.stateData?.id === ensemble.myid;
  if (!isOwnVolume || findFullDirectories(settings).length === 0) return false;
  for (const message of await reclaimDiskSpace(lockedVolume, settings.snapRetainCount, distribution.version))
    waiting.warn(message);
  return true;
}

/**
 * Creates the startup check for a member that was left out when the rest of the ensemble was restored from a backup.
 * The check moves the member's obsolete data to a quarantine directory and restarts the supervisor. The member then
 * syncs from the leader.
 */
function createJoinRestoreGate(
  config: ResolvedConfig,
  resolution: ConfigResolution,
  host: StartupHost,
): Gate {
  return async (observation) => {
    if (host.signal.aborted || !wasLeftOutOfRestore(observation)) return PASS;
    host.waiting.info(
      'the other members were restored from a backup, so this member moves its own data to a quarantine directory and syncs from the leader',
    );
    await joinRestoredEnsemble(describeLocalMember(observation, config, resolution));
    host.restartForRestore();
    return RECHECK;
  };
}

/** Completes a committed restore, and deletes the staging directories. */
async function recoverRestore(lockedVolume: LockedVolume, log: Log): Promise<void> {
  const { recoverReplacement } = await import('../../backup/io/replace-data.ts');
  logQuarantinedPaths(recoverReplacement(lockedVolume), log);
}

/**
 * Checks whether the server must fetch all data from the leader, because a repair or a restore has moved its data to a
 * quarantine directory.
 */
function needsResync({ member, volume, decision }: MemberState): boolean {
  if (decision.isBootstrapping || volume.data !== 'empty') return false;
  return (
    volume.stateData?.restored !== undefined || getLastQuarantineTime(member.config.settings) !== undefined
  );
}

/**
 * Checks whether this member is starting under zk-entrypoint for the first time on existing ZooKeeper data: the volume
 * has data but no state file. Only voters in an ensemble with static membership count.
 */
function isMigratingExistingData({ member, volume }: Observation): boolean {
  const isStaticVoter = member.config.settings.membership === 'static' && member.self.role === 'participant';
  return (
    isStaticVoter && member.peers.length > 0 && volume.stateData === undefined && volume.data === 'served'
  );
}
