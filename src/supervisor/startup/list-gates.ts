import type { Ensemble } from '../../config/ensemble/member.ts';
import type { ConfigResolution, ResolvedConfig } from '../../config/resolve.ts';
import type { Finding } from '../../findings/finding.ts';
import type { MemberContext } from '../context.ts';
import { hasNoEnsembleData, type Observation } from '../observation.ts';
import { createHistoryGate } from './gates/history.ts';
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
  if (isMigratingExistingData(state.observation)) {
    const { createUnmanagedPeersGate } = await import('./gates/unmanaged-peers.ts');
    gates.push(createUnmanagedPeersGate(state.observation, services));
  }
  if (repairableCorruption.length > 0) {
    const reportFindings = (findings: readonly Finding[]) => reportVolumeFindings(state, services, findings);
    gates.push(createRepairGate(lockedVolume, repairableCorruption, services, reportFindings));
  }
  gates.push(createMissingSnapshotGate(lockedVolume, services));
  return [...gates, createStartModeGate(resolveMember, services), createVoteGate(services)];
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
 * Checks whether this member is starting under zk-entrypoint for the first time on existing ZooKeeper data: the volume
 * has data but no state file. Only voters in an ensemble with static membership count.
 */
function isMigratingExistingData({ member, volume }: Observation): boolean {
  const isStaticVoter = member.config.settings.membership === 'static' && member.self.role === 'participant';
  return (
    isStaticVoter && member.peers.length > 0 && volume.stateData === undefined && volume.data === 'served'
  );
}
