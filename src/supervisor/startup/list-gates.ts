import type { Ensemble } from '../../config/ensemble/member.ts';
import type { ConfigResolution, ResolvedConfig } from '../../config/resolve.ts';
import type { Finding } from '../../findings/finding.ts';
import type { MemberContext } from '../context.ts';
import { hasNoEnsembleData, isNewToEntrypoint, type Observation } from '../observation.ts';
import { createHistoryGate } from './gates/history.ts';
import { createLostVolumesGate } from './gates/lost-volumes.ts';
import { createStartModeGate } from './gates/membership.ts';
import { createMissingSnapshotGate } from './gates/missing-snapshot.ts';
import { createHostnameGate } from './gates/own-hostname.ts';
import { createRepairGate } from './gates/repair.ts';
import {
  createRestoreGate,
  describeLocalMember,
  joinRestoredEnsemble,
  wasLeftOutOfRestore,
} from './gates/restore.ts';
import { createSecondQuorumGate } from './gates/second-quorum.ts';
import { createSlowPeersGate } from './gates/slow-peers.ts';
import { createVoteGate } from './gates/vote.ts';
import type { MemberResolver } from './initial-observation.ts';
import { reportVolumeFindings } from './preflight.ts';
import { type Gate, PASS, RECHECK } from './run-gates.ts';
import type { StartupServices } from './services.ts';
import type { StartupHost } from './startup-host.ts';

interface GateInput {
  readonly config: ResolvedConfig;
  readonly resolution: ConfigResolution;
  readonly configuredEnsemble: Ensemble;
  readonly resolveMember: MemberResolver;
  readonly repairableCorruption: readonly Finding[];
  readonly services: StartupServices;
}

/** Lists the checks that must pass in a single run before the JVM starts, in order. */
export async function listGates(
  { state, stateFile, lockedVolume }: MemberContext,
  { config, resolution, configuredEnsemble, resolveMember, repairableCorruption, services }: GateInput,
  host: StartupHost,
): Promise<Gate[]> {
  const { settings } = config;
  const gates = [
    createHostnameGate(state.member, configuredEnsemble.self.host, services),
    createSlowPeersGate(services),
    createJoinRestoreGate(config, resolution, host),
    createRestoreGate(() => stateFile.recordDivergence()),
    createSecondQuorumGate(services, (id) => stateFile.recordRival(id)),
    createHistoryGate((kind) => stateFile.recordDivergence(kind)),
  ];
  if (settings.restoreFrom !== undefined && hasNoEnsembleData(state.volume)) {
    const { createArchiveGate } = await import('./gates/restore-from-archive.ts');
    const localMember = describeLocalMember(state.observation, config, resolution);
    gates.push(
      createArchiveGate(localMember, settings.restoreFrom, services, () => host.lifecycle.stop('restore')),
    );
  }
  if (mayHaveUnmanagedPeers(state.observation)) {
    const { createUnmanagedPeersGate } = await import('./gates/unmanaged-peers.ts');
    gates.push(createUnmanagedPeersGate(state.observation, services));
  }
  if (repairableCorruption.length > 0) {
    const reportFindings = (findings: readonly Finding[]) => reportVolumeFindings(state, services, findings);
    gates.push(createRepairGate(lockedVolume, repairableCorruption, services, reportFindings));
  }
  gates.push(createMissingSnapshotGate(lockedVolume, services));
  // The chart sets this variable from the controller's record.
  const hasServed = process.env['ENSEMBLE_HAS_SERVED'] === 'true';
  return [
    ...gates,
    createStartModeGate(resolveMember, services),
    ...(hasServed ? [createLostVolumesGate(services)] : []),
    createVoteGate(services, () => stateFile.recordBootstrap()),
  ];
}

/**
 * Creates the startup check for a member that was left out when the rest of the ensemble was restored from a backup.
 * The check moves the member's obsolete data to a quarantine directory and restarts the supervisor. The member then
 * syncs from the leader.
 */
export function createJoinRestoreGate(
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
    host.lifecycle.stop('restore');
    return RECHECK;
  };
}

/**
 * Checks whether this member may have to adapt to peers that run another image. With static membership, ZooKeeper cannot
 * follow their reconfigs, so a member that has once taken over their configuration must keep looking.
 */
function mayHaveUnmanagedPeers({ member, volume, responses }: Observation): boolean {
  const mayBeOutdated =
    member.config.settings.membership === 'static' && volume.membership.kind === 'committed';
  return (isNewToEntrypoint(volume) || mayBeOutdated) && responses.some(({ status }) => status === undefined);
}
