import { setImmediate as handlePendingSignals } from 'node:timers/promises';
import type { ConfigResolution } from '../../config/resolve.ts';
import { checkHeapFitsMemory } from '../../config/validation/jvm/heap.ts';
import { hasErrors } from '../../findings/finding.ts';
import { readMemoryLimits } from '../../platform/cgroup.ts';
import { randomHexDigits } from '../../platform/crypto.ts';
import { findFullDirectories, reclaimDiskSpace } from '../../storage/io/free-space.ts';
import type { LockedVolume } from '../../storage/io/volume-lock.ts';
import type { MemberContext } from '../context.ts';
import { writeStartupFiles } from '../jvm/launch.ts';
import { getServerSetup } from '../jvm/server-setup.ts';
import { MemberState } from '../member-state.ts';
import { MembershipTracker } from '../membership-tracker.ts';
import type { Observation } from '../observation.ts';
import { StateFileWriter } from '../state-file-writer.ts';
import { acquireVolume } from './acquire-volume.ts';
import { checkClientPort, checkVulnerabilities, withdrawVoterCountFinding } from './checks.ts';
import { ConsentRequests } from './consent-requests.ts';
import { getLastQuarantineTime } from './gates/repair.ts';
import { readInitialObservation } from './initial-observation.ts';
import { createJoinRestoreGate, listGates } from './list-gates.ts';
import { refreshObservation } from './observe-peers.ts';
import { PodDns } from './pod-dns.ts';
import { runPreflight } from './preflight.ts';
import { runGates } from './run-gates.ts';
import { createStartupServices } from './services.ts';
import type { StartupHost } from './startup-host.ts';
import { createSuperUser } from './super-user.ts';
import type { WaitReporter } from './waiting.ts';

/**
 * Runs everything between resolving the configuration and starting the JVM. Returns undefined if the startup is
 * canceled, or is refused because of an error.
 */
export async function runStartup(
  resolution: ConfigResolution,
  host: StartupHost,
): Promise<MemberContext | undefined> {
  const { log, signal, waiting, requests, endpoint, tasks } = host;
  const { findingStore, unvalidatedConfig, config } = resolution;
  if (unvalidatedConfig === undefined) return undefined;
  const { settings } = unvalidatedConfig;
  const openEndpoint = () => endpoint.open();
  findingStore.report(checkVulnerabilities(resolution.validationInput));
  registerMemoryRecheck(resolution);

  // 1. Lock the volume. With invalid settings it is only read, so that the user sees all problems at once.
  if (!(await acquireVolume(resolution, host))) return undefined;
  const lockedVolume = host.lock.volume;

  // 2. Read the volume, and wait until DNS has this pod's address.
  const superUser = settings.membership === 'dynamic' ? createSuperUser(settings.extraConfig) : undefined;
  const initialState = readInitialObservation(unvalidatedConfig, randomHexDigits(16), superUser?.digest);
  const { resolveMember, configuredEnsemble } = initialState;
  const state = new MemberState(initialState.observation);
  const podDns = new PodDns(state.member.self.host);
  if (config !== undefined && state.member.peers.length > 0)
    await podDns.waitUntilCurrent(settings, waiting, openEndpoint);
  if (config !== undefined && signal.aborted) return undefined;

  // 3. Check the volume, the peers and the ports, as the `check` command does.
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
  // Corruption does not matter if the others were restored without this member, so this gate runs despite errors.
  const restoreResult = await createJoinRestoreGate(config, resolution, host)(state.observation, 0);
  // A canceled startup must not write any more files, because the volume lock may already be released.
  if (restoreResult.kind !== 'pass' || findingStore.refusesStartup || signal.aborted) return undefined;

  // 4. Show this member to its peers.
  const member: MemberContext = {
    log,
    signal,
    lockedVolume,
    requests,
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
  endpoint.publishMember(member);
  // The health port is opened only now, because a peer that can connect to it expects a complete /status response.
  findingStore.recordCheck('ports', await openEndpoint(), openEndpoint);
  if (findingStore.refusesStartup) return undefined;

  // 5. Wait until it is safe to start.
  let isStarting = true;
  tasks.startFindingRechecks(waiting, () => isStarting);
  const gateInput = { config, resolution, configuredEnsemble, resolveMember, repairableCorruption, services };
  const gates = await listGates(member, gateInput, host);
  const refresh = (requestsReconfig?: boolean) => refreshObservation(state, services, requestsReconfig);
  const readConsentState = () => waiting.current && services.getConsentState(services.readVolume());
  requests.handle('consent', consents.createHandler(readConsentState));
  const mayStart = await runGates(gates, state, services, refresh);
  consents.close(mayStart ? undefined : 'the startup has ended; see the log of this member');
  if (!mayStart) return undefined;
  // A signal that has arrived in the meantime must be handled before anything is written or started.
  await handlePendingSignals();
  isStarting = false;
  if (needsResync(state)) state.beginResync();

  // 6. Free the client port for the JVM, and write the configuration files and the state file.
  await endpoint.releaseClientPort();
  endpoint.publishAccess(getServerSetup(state.observation));
  await writeStartupFiles(member, findingStore, tasks);
  return findingStore.refusesStartup ? undefined : member;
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
 * Checks whether the server must fetch all data from the leader, because a repair or a restore has moved its data to a
 * quarantine directory.
 */
function needsResync({ member, volume, decision }: MemberState): boolean {
  if (decision.isBootstrapping || volume.data !== 'empty') return false;
  return (
    volume.stateData?.restored !== undefined || getLastQuarantineTime(member.config.settings) !== undefined
  );
}
