/** The members store the same data, so their disks normally fill up together. */
import { poll } from '../../support/poll.ts';
import type { TestCluster } from '../runner/cluster.ts';
import type { ClusterMember } from '../runner/cluster-member.ts';
import { deleteFiller, writeFiller } from '../workload/bulk.ts';
import { ENSEMBLE_FAULT_DEFAULTS, type Fault } from './fault.ts';

const FREE_BYTES = 24 * 1024 ** 2;
const STATUS_TIMEOUT_MS = 30_000;

export const fullVolumesFault: Fault = {
  ...ENSEMBLE_FAULT_DEFAULTS,
  name: 'all volumes full',
  requiredCapabilities: ['volume'],
  // The members restart on their full volumes meanwhile, and may elect several leaders.
  durationsMs: [5_000, 15_000],
  extraTimeMs: 180_000,
  async inject(cluster) {
    const members = cluster.membersWithPods;
    await changeVolumes(members, ({ volume }) => volume.shrink(FREE_BYTES));
    await cluster.waitUntilAllReady(Date.now());
    const sinceMs = Date.now();
    const logOffsets = members.map((member) => member.readLog().length);
    const hasExited = ({ name }: ClusterMember) =>
      cluster.exits.some(({ member, atMs }) => member === name && atMs > sinceMs);
    // The last member may lose its quorum before its own volume is full.
    const count = await writeFiller(
      cluster.addresses,
      () => members.filter(hasExited).length > members.length / 2,
    );
    await expectFullHeadline(cluster);
    return async () => {
      for (const { volume } of members) volume.enlarge();
      const isReady = (await cluster.waitUntilAllReady(Date.now())) !== undefined;
      // The automatic repair would hide a refusal.
      for (const [index, member] of members.entries()) {
        const lines = member.readLog().slice(logOffsets[index]).split('\n');
        const line = lines.find((text) => /ZK-VOLUME-0(04|05|07|10|51|54|72)/.test(text));
        if (line) cluster.violations.push({ guarantee: 'refused', text: `${member.name}: ${line}` });
      }
      if (isReady) await deleteFiller(cluster.addresses, count);
      await changeVolumes(members, ({ volume }) => volume.endShrink());
    };
  },
};

async function changeVolumes(members: readonly ClusterMember[], change: (member: ClusterMember) => void) {
  await Promise.all(members.map(({ pod }) => pod.delete()));
  members.forEach(change);
  for (const { pod } of members) pod.create();
}

/** A member that is between two containers cannot run the command, and one that has just started may have freed space. */
async function expectFullHeadline(cluster: TestCluster): Promise<void> {
  const headlines = new Set<string>();
  const namesFullVolumes = async () => {
    for (const member of cluster.membersWithPods) {
      const [headline = ''] = (await member.run(['status'])).stdout.split('\n');
      if (/volumes? (is|are) full/.test(headline)) return true;
      headlines.add(headline);
    }
    return false;
  };
  const otherwise = () => {
    const text = `status does not name the full volumes: ${[...headlines].join(' | ')}`;
    cluster.violations.push({ guarantee: 'wrong status', text });
  };
  await poll(namesFullVolumes, { timeoutMs: STATUS_TIMEOUT_MS * cluster.timeoutFactor, otherwise });
}
