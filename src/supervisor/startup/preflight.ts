import type { Ensemble } from '../../config/ensemble/member.ts';
import { checkStoresWithJava } from '../../config/io/java-store-check.ts';
import type { ConfigResolution } from '../../config/resolve.ts';
import { listConfiguredStores } from '../../config/validation/tls/stores.ts';
import type { Finding } from '../../findings/finding.ts';
import { isRepairableCorruption } from '../../quorum/startup/repair.ts';
import type { MemberState } from '../member-state.ts';
import { type Observation, readVolumeState } from '../observation.ts';
import { checkPeers, checkVolume } from './checks.ts';
import { suggestRepair } from './gates/repair.ts';
import { formatMemberIds } from './initial-observation.ts';
import { getRecordedLoadFailure } from './load-failure.ts';
import { queryPeersWithRetry, selectPeersToQuery } from './observe-peers.ts';
import type { StartupServices } from './services.ts';
import { predictFallback, predictLoad } from './snapshot-fallback.ts';
import { adoptCommittedConfiguration } from './static-list.ts';

/**
 * The dependencies of the first startup checks (the preflight). The optional fields cover the differences between the
 * `start` and `check` commands.
 */
export interface PreflightOptions extends Pick<StartupServices, 'queryPeers' | 'getConsentState'> {
  readonly configuredEnsemble: Ensemble;
  /**
   * True to report an error if ZooKeeper failed to load the same data at its previous start, or has no intact snapshot.
   * The `start` command leaves this unset and lets ZooKeeper try, because the failure may be transient, such as a disk I/O error.
   */
  readonly reportsLoadFailure?: boolean;
  /**
   * Frees disk space after the first volume check, and returns true if it has changed the volume. Only the `start`
   * command provides this function.
   */
  freeDiskSpace?(volumeFindings: readonly Finding[]): Promise<boolean>;
  /**
   * Checks that the client port is free. Only the `start` command provides this function, because the `check` command
   * may run while ZooKeeper is using the port.
   */
  checkClientPort?(): Promise<readonly Finding[]>;
  /**
   * Returns false for a volume problem that the `start` command would not encounter. The `check` command uses this
   * filter to leave such problems out.
   */
  appliesToStart?(finding: Finding): boolean;
  logInfo?(message: string): void;
}

/**
 * Checks the volume and the peers, and reports the problems found. The `start` and `check` commands share this
 * function, so that `check` predicts what `start` will do. The function itself writes no files.
 *
 * Returns the errors about corrupt data that ZK_REPAIR=quorum may repair. These errors are not reported yet, because
 * they prevent the start only if the repair proves impossible.
 */
export async function runPreflight(
  state: MemberState,
  resolution: ConfigResolution,
  options: PreflightOptions,
): Promise<readonly Finding[]> {
  const { settings } = resolution;
  const findingStore = resolution.findingStore;
  const { configuredEnsemble, queryPeers, getConsentState } = options;
  const { desiredEnsemble } = state.observation;

  const volumeFindings = await collectVolumeFindings(state, options);
  const corruptionFindings = volumeFindings.filter((finding) =>
    isRepairableCorruption(finding, state.volume.stateData),
  );
  const mayRepair =
    settings.repair === 'quorum' && resolution.config !== undefined && corruptionFindings.length > 0;
  const reportedFindings = mayRepair
    ? volumeFindings.filter((finding) => !corruptionFindings.includes(finding))
    : volumeFindings;
  reportVolumeFindings(state, { findingStore, getConsentState }, reportedFindings);

  const { validationInput } = resolution;
  const stores = listConfiguredStores(validationInput).filter(
    ({ key }) => validationInput.podFiles?.stores.get(key)?.problem === undefined,
  );
  const [portFindings, storeFindings, responses] = await Promise.all([
    options.checkClientPort?.() ?? [],
    checkStoresWithJava(validationInput, stores),
    queryPeersWithRetry(selectPeersToQuery(state.observation), queryPeers),
  ]);
  state.updateObservation({ responses });
  state.updateObservation({ member: adoptCommittedConfiguration(state.observation) });
  const configuredIds = formatMemberIds(configuredEnsemble.members);
  const effectiveIds = formatMemberIds(state.member.config.ensemble.members);
  if (settings.membership === 'static' && configuredIds !== effectiveIds)
    options.logInfo?.(
      `the settings list the members ${configuredIds}, but this member uses the committed members ${effectiveIds}, because other members still use that list`,
    );
  findingStore.report([...portFindings, ...storeFindings]);
  findingStore.recordCheck('peers', [...checkPeers(state.observation, configuredEnsemble)], async () => {
    const peers = selectPeersToQuery({ ...state.observation, desiredEnsemble });
    const latestResponses = await queryPeersWithRetry(peers, queryPeers);
    return [...checkPeers({ ...state.observation, responses: latestResponses }, configuredEnsemble)];
  });

  if (corruptionFindings.length > 0 && !mayRepair) findingStore.report(suggestRepair(state.observation));
  // If an unrelated error prevents the start, the repair will not run. The errors about the corrupt data are then
  // reported too.
  if (mayRepair && findingStore.refusesStartup) findingStore.report(corruptionFindings);
  return mayRepair ? corruptionFindings : [];
}

async function collectVolumeFindings(
  state: MemberState,
  options: PreflightOptions,
): Promise<readonly Finding[]> {
  const runVolumeCheck = () => {
    const { findings, usedConsents } = checkVolume(state.observation, options.getConsentState(state.volume));
    state.updateObservation({ usedConsents });
    return findings.filter((finding) => options.appliesToStart?.(finding) ?? true);
  };
  let findings = runVolumeCheck();
  if (await options.freeDiskSpace?.(findings)) {
    state.updateObservation({ volume: readVolumeState(state.member) });
    findings = runVolumeCheck();
  }
  return [...findings, ...(await selectLoadFailure(state.observation, options))];
}

async function selectLoadFailure(
  observation: Observation,
  { reportsLoadFailure }: PreflightOptions,
): Promise<Finding[]> {
  const { member, volume } = observation;
  const mayRepair = member.config.settings.repair === 'quorum';
  const failures = getRecordedLoadFailure(member.config, volume.stateData).filter(
    (finding) => reportsLoadFailure || (mayRepair && isRepairableCorruption(finding, volume.stateData)),
  );
  if (failures.length > 0) return failures;
  const finding = await (reportsLoadFailure ? predictLoad : predictFallback)(observation);
  return finding === undefined ? [] : [finding];
}

/**
 * Reports the current problems of the volume, in place of those reported earlier. The volume is checked again later,
 * and each problem is withdrawn once its cause is gone.
 */
export function reportVolumeFindings(
  state: MemberState,
  { findingStore, getConsentState }: Pick<StartupServices, 'findingStore' | 'getConsentState'>,
  findings: readonly Finding[],
): void {
  findingStore.recordCheck('volume', findings, () => {
    const volume = readVolumeState(state.member);
    return checkVolume({ ...state.observation, volume }, getConsentState(volume)).findings;
  });
}
