/** Faults that put back older copies of volumes, as an operator does with VolumeSnapshots. */
import { cpSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import type { Status } from '../../../src/quorum/status-schema.ts';
import { getLastCommitted } from '../../../src/storage/timeline.ts';
import { runSystemCommand } from '../machine/command.ts';
import type { TestCluster } from '../runner/cluster.ts';
import type { ClusterMember } from '../runner/cluster-member.ts';
import { ENSEMBLE_FAULT_DEFAULTS, type Fault, nothingToUndo } from './fault.ts';
import { loseOtherVolumes, waitForStatus } from './survivor.ts';

export const olderCopyFaults: readonly Fault[] = [
  {
    ...ENSEMBLE_FAULT_DEFAULTS,
    name: 'one volume rolled back',
    scope: 'one',
    inject: async (cluster, [target]) => {
      if (target === undefined) return nothingToUndo;
      await copyVolume(cluster, target);
      await target.pod.delete();
      putCopyBack(target);
      return nothingToUndo;
    },
  },
  {
    ...ENSEMBLE_FAULT_DEFAULTS,
    name: 'majority rolled back',
    extraTimeMs: 120_000,
    inject: async (cluster) => {
      // The survivor must be the leader, which has logged every acknowledged write.
      const copied = new Set<ClusterMember>();
      for (;;) {
        const leader = await cluster.leader();
        const next = cluster.members.find((member) => member !== leader && !copied.has(member));
        if (next === undefined) {
          await loseOtherVolumes(cluster, leader, (others) => others.forEach(putCopyBack));
          return nothingToUndo;
        }
        await copyVolume(cluster, next);
        copied.add(next);
      }
    },
  },
];

const getCopyPath = ({ directory }: ClusterMember): string => join(directory, 'volume-copy');
const getZxid = ({ zookeeper }: Status): bigint => BigInt(zookeeper?.zxid ?? 0);
/** Without the extension, a server that loses its quorum cannot tell its supervisor what it has committed last. */
const getKnownZxid = (status: Status): bigint =>
  status.member?.extension ? getZxid(status) : getLastCommitted(status.member?.timeline);

/** Copies the volume while its pod is stopped, and waits until all members have committed later writes. */
async function copyVolume(cluster: TestCluster, member: ClusterMember): Promise<void> {
  await member.pod.delete();
  rmSync(getCopyPath(member), { recursive: true, force: true });
  cpSync(member.volume.path, getCopyPath(member), { recursive: true, preserveTimestamps: true });
  member.pod.create();
  const joinedAt = getZxid(await waitForStatus(member, ({ zookeeper }) => zookeeper?.mode !== undefined));
  for (const peer of cluster.members) await waitForStatus(peer, (status) => getKnownZxid(status) > joinedAt);
}

function putCopyBack(member: ClusterMember): void {
  member.volume.wipe();
  cpSync(getCopyPath(member), member.volume.path, { recursive: true, preserveTimestamps: true });
  runSystemCommand('sync', '-f', member.volume.path);
  rmSync(getCopyPath(member), { recursive: true });
  member.pod.create();
}
