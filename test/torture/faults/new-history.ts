import type { Status } from '../../../src/quorum/status-schema.ts';
import type { ClusterMember } from '../runner/cluster-member.ts';
import { ENSEMBLE_FAULT_DEFAULTS, type Fault, nothingToUndo } from './fault.ts';
import { loseOtherVolumes, waitForStatus } from './survivor.ts';

/** Empties the volumes of all followers, and gives them consent to form a quorum. */
export const newHistoryFault: Fault = {
  ...ENSEMBLE_FAULT_DEFAULTS,
  name: 'majority emptied with consent',
  extraTimeMs: 120_000,
  inject: async (cluster) => {
    // The leader has logged every acknowledged write.
    await loseOtherVolumes(cluster, await cluster.leader(), startEmpty);
    return nothingToUndo;
  },
};

async function startEmpty(members: readonly ClusterMember[]): Promise<void> {
  for (const member of members) {
    member.volume.wipe();
    // With dynamic membership, an empty member offers no token while the survivor is down.
    member.extraEnv = { ...member.extraEnv, ZK_MEMBERSHIP: 'static' };
    member.pod.create();
  }
  for (const member of members) {
    const status = await waitForStatus(
      member,
      (it) => it.member?.waiting === false || findToken(it) !== undefined,
    );
    const token = findToken(status);
    // The command fails if the member has meanwhile found a quorum to join.
    if (token !== undefined) await member.run(['consent', token, '--allow-empty-majority']);
  }
}

function findToken({ entrypoint: { waiting } }: Status): string | undefined {
  return /zk-entrypoint consent (\w+)/.exec(waiting?.remedy ?? '')?.[1];
}
