import { existsSync } from 'node:fs';
import type { Settings } from '../../../config/settings/table.ts';
import { createFinding, type Finding, formatProblem, selectRemedy } from '../../../findings/finding.ts';
import { decideRepair, type RepairDecision } from '../../../quorum/startup/repair.ts';
import { listQuarantineTimes, quarantineData } from '../../../storage/io/quarantine.ts';
import type { LockedVolume } from '../../../storage/io/volume-lock.ts';
import { selectPlatformAdvice } from '../../../util/platform-advice.ts';
import { formatFeatureVersions, hasFeature } from '../../../zookeeper/features.ts';
import { findProvenEpoch, getValidatedPeers, type Observation, readVolumeState } from '../../observation.ts';
import { checkVolume } from '../checks.ts';
import { type Gate, PASS } from '../run-gates.ts';
import type { StartupServices } from '../services.ts';

const RETRY_DELAY_MS = 2_000;
const KEEP_VOLUMES_REMEDY = 'do not delete any volume until the other members are serving';

/**
 * Creates the startup check that repairs corrupt data with ZK_REPAIR=quorum. It waits until the other members form a
 * quorum. It then moves this member's corrupt data to a quarantine directory, and checks the volume again. The check
 * throws WriteFailure if the data cannot be moved.
 */
export function createRepairGate(
  lockedVolume: LockedVolume,
  corruptionFindings: readonly Finding[],
  { findingStore, getConsentState }: StartupServices,
  reportVolumeFindings: (findings: readonly Finding[]) => void,
): Gate {
  let isQuarantined = false;
  return (observation) => {
    if (isQuarantined) return PASS;
    const decision = evaluateRepair(observation);
    if (decision.kind === 'never')
      return {
        kind: 'refuse',
        findings: [...corruptionFindings, createImpossibleRepairFinding(decision.reason)],
      };
    if (decision.kind === 'wait') {
      const [corruption] = corruptionFindings.map((each) =>
        selectRemedy(each, observation.member.config.platform),
      );
      const errorCodes = [...new Set(corruptionFindings.map(({ code }) => code))].join(', ');
      return {
        kind: 'wait',
        wait: {
          reason: 'repair',
          kind: 'repair',
          message: `the data of this member is corrupt (${errorCodes}) and cannot be quarantined yet: ${decision.reason}`,
          remedy: `start the other members (see zk-entrypoint status), and do not delete any volume until they are serving; if they have lost data too: ${corruption?.remedy}`,
          isReady: !decision.hasQuorum,
          retryDelayMs: RETRY_DELAY_MS,
        },
      };
    }
    const quarantinePaths = quarantineData(lockedVolume, new Date());
    const findings = [createQuarantineFinding(quarantinePaths, corruptionFindings)];
    findingStore.recordCheck('quarantine', findings, () =>
      quarantinePaths.some((path) => existsSync(path)) ? findings : [],
    );
    const volume = readVolumeState(observation.member);
    const volumeCheck = checkVolume({ ...observation, volume }, getConsentState(volume));
    reportVolumeFindings(volumeCheck.findings);
    isQuarantined = true;
    return { kind: 'pass', observed: { volume, usedConsents: volumeCheck.usedConsents } };
  };
}

/**
 * Tells the `check` command what ZK_REPAIR=quorum would do if the member started now. The errors about the corrupt data
 * are included in the result, unless the repair could begin at once.
 */
export function predictRepair(observation: Observation, corruptionFindings: readonly Finding[]): Finding[] {
  const decision = evaluateRepair(observation);
  if (decision.kind === 'never')
    return [...corruptionFindings, createImpossibleRepairFinding(decision.reason)];
  if (decision.kind === 'wait') {
    const problem = `if this member started now, it would have to wait before it can repair its corrupt data: ${decision.reason}`;
    return [...corruptionFindings, createRepairFinding(problem, KEEP_VOLUMES_REMEDY)];
  }
  const problem = `if this member started now, it would move its corrupt data to a quarantine directory and sync from the leader (${summarizeFindings(corruptionFindings)})`;
  return [createRepairFinding(problem, 'check the disk for faults, then start this member')];
}

/** Returns a note that tells the user whether enabling ZK_REPAIR would resolve the corruption. */
export function suggestRepair(observation: Observation): Finding[] {
  const { member } = observation;
  if (member.peers.length === 0) return [];
  const decision = evaluateRepair(observation);
  if (decision.kind !== 'repair') {
    const problem = `automatic repair of corrupt data is disabled, and enabling it would not help at the moment: ${decision.reason}`;
    return [createRepairFinding(problem, KEEP_VOLUMES_REMEDY)];
  }
  const podName = member.config.ensemble.name;
  const manualSteps = selectPlatformAdvice(member.config.platform, {
    kubernetes: `run kubectl zk replace-volume ${podName}`,
    docker: 'remove this container and its volumes, and create it again',
    machine: 'move the contents of its data directories elsewhere, and start it again',
  });
  return [
    createRepairFinding(
      'automatic repair of corrupt data is disabled, but it would work, because the other members form a quorum that has all the data',
      `set ZK_REPAIR=quorum to quarantine the data and sync from the leader, or ${manualSteps}`,
    ),
  ];
}

/**
 * Returns when a repair last moved corrupt data to a quarantine directory, in milliseconds since the Unix epoch. Both
 * the data directory and the transaction log directory are searched. They may be on separate volumes, and one of those
 * volumes may have been lost.
 */
export function getLastQuarantineTime(
  settings: Pick<Settings, 'dataDir' | 'dataLogDir'>,
): number | undefined {
  const quarantineTimesMs = [settings.dataDir, settings.dataLogDir].flatMap((directory) =>
    listQuarantineTimes(directory),
  );
  return quarantineTimesMs.length === 0 ? undefined : Math.max(...quarantineTimesMs);
}

function evaluateRepair(observation: Observation): RepairDecision {
  const { member, volume } = observation;
  const { settings, distribution, ensemble } = member.config;
  if (!hasFeature(distribution.version, 'autocreate'))
    return {
      kind: 'never',
      reason: `a repair needs ZooKeeper ${formatFeatureVersions('autocreate')} or newer, because older versions let a member without data vote`,
    };
  const { contents, stateData } = volume;
  const lastQuarantineMs = getLastQuarantineTime(settings);
  return decideRepair({
    self: { id: ensemble.myid, voters: member.voters },
    epoch: findProvenEpoch(contents, stateData),
    isOwnVolume: stateData?.id === ensemble.myid,
    peers: getValidatedPeers(observation),
    msSinceLastRepair:
      lastQuarantineMs === undefined ? undefined : Math.max(0, Date.now() - lastQuarantineMs),
  });
}

function createRepairFinding(problem: string, remedy: string): Finding {
  return createFinding('ZK-VOLUME-053', { subject: 'ZK_REPAIR', problem, remedy });
}

function createImpossibleRepairFinding(reason: string): Finding {
  return createRepairFinding(
    `automatic repair is not possible: ${reason}`,
    'repair the data manually, as described in the error that reports the corruption',
  );
}

function createQuarantineFinding(
  quarantinePaths: readonly string[],
  corruptionFindings: readonly Finding[],
): Finding {
  return createFinding('ZK-VOLUME-052', {
    subject: quarantinePaths.join(', '),
    problem: `the corrupt data of this member was moved to this quarantine directory, and the member syncs from the leader (${summarizeFindings(corruptionFindings)})`,
    remedy:
      'check the disk for faults; delete the quarantine directory once this member is serving and you no longer need the old data',
  });
}

function summarizeFindings(findings: readonly Finding[]): string {
  return findings.map((cause) => `${cause.code} ${formatProblem(cause)}`).join(', and ');
}
