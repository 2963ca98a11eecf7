/** Lets a volume start that has only transaction logs, as ZooKeeper 3.4 leaves it (quorum/startup/missing-snapshot.ts). */

import { createFinding, type Finding } from '../../../findings/finding.ts';
import {
  decideMissingSnapshot,
  type MissingSnapshotDecision,
} from '../../../quorum/startup/missing-snapshot.ts';
import { quarantineData } from '../../../storage/io/quarantine.ts';
import type { LockedVolume } from '../../../storage/io/volume-lock.ts';
import { writeEmptySnapshot } from '../../../storage/io/write-empty-snapshot.ts';
import { hasFeature } from '../../../zookeeper/features.ts';
import { getValidatedPeers, type Observation } from '../../observation.ts';
import { type Gate, PASS } from '../run-gates.ts';
import type { StartupServices } from '../services.ts';
import { findGivenConsent, formatConsentAdvice, recordConsent } from './consent.ts';

const CONSENT_KIND = 'trust-empty-snapshots';

const DESCRIPTIONS: Readonly<Record<MissingSnapshotDecision['kind'], { effect: string; remedy: string }>> = {
  replay: { effect: 'ZooKeeper replays them from an empty snapshot', remedy: 'no action is needed' },
  sync: {
    effect:
      'they may be incomplete, so they are moved to zk-entrypoint.set-aside, and this member syncs from the leader',
    remedy: 'you can delete zk-entrypoint.set-aside once this member is serving',
  },
  wait: {
    effect:
      'they may be incomplete, so this member waits until a quorum serves, or until other voters confirm them',
    remedy: 'start the other members, and keep all volumes',
  },
};

/** @throws WriteFailure if the volume cannot be changed */
export function createMissingSnapshotGate(lockedVolume: LockedVolume, services: StartupServices): Gate {
  return async (observation) => {
    const decision = decide(observation);
    if (decision === undefined) return PASS;
    const finding = describeDecision(observation, decision);
    const { logsOnly } = observation.volume.contents;
    let decided = observation;
    if (decision.kind !== 'wait') {
      services.findingStore.recordCheck('snapshot', [finding], () => []);
    } else if (findGivenConsent([CONSENT_KIND], observation, services) !== undefined) {
      decided = recordConsent(CONSENT_KIND, 'this member trusts its transaction logs', observation, services);
    } else {
      const remedy = `${finding.remedy}; only if this volume never had a snapshot: ${formatConsentAdvice(CONSENT_KIND, observation, services)}`;
      services.consents.answer(remedy);
      // A rolling update must go on, because the next member may be the one that confirms the logs.
      const wait = { reason: 'snapshot', message: finding.problem, remedy, isReady: true, isRoutine: true };
      return { kind: 'wait', wait };
    }
    if (decision.kind === 'sync') quarantineData(lockedVolume, new Date(), { hasSnapshots: false });
    else await writeEmptySnapshot(lockedVolume);
    return {
      kind: 'pass',
      observed: { ...decided, volume: services.readVolume(), loggedEpochEnds: logsOnly?.epochEnds },
    };
  };
}

/** Tells the `check` command what would happen to a volume without a snapshot if the member started now. */
export function predictMissingSnapshot(observation: Observation): Finding[] {
  const decision = decide(observation);
  return decision === undefined ? [] : [describeDecision(observation, decision)];
}

function decide(observation: Observation): MissingSnapshotDecision | undefined {
  const { member, volume, usedConsents } = observation;
  const { logsOnly } = volume.contents;
  if (logsOnly === undefined || usedConsents.some(({ kind }) => kind === CONSENT_KIND)) return undefined;
  return decideMissingSnapshot({
    myid: member.self.id,
    voters: member.voters,
    peers: getValidatedPeers(observation),
    logs: logsOnly,
    epoch: volume.epoch,
    maySync: hasFeature(member.config.distribution.version, 'autocreate'),
  });
}

function describeDecision({ volume }: Observation, { kind, reason }: MissingSnapshotDecision): Finding {
  const { effect, remedy } = DESCRIPTIONS[kind];
  return createFinding(kind === 'wait' ? 'ZK-VOLUME-081' : 'ZK-VOLUME-080', {
    subject: volume.contents.listing.data.path,
    problem: `the volume has only transaction logs, as is usual with ZooKeeper 3.4: ${effect} (${reason})`,
    remedy,
  });
}
