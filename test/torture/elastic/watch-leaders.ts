import { setTimeout as sleep } from 'node:timers/promises';
import type { Violation } from '../checker/violation.ts';
import type { TestCluster } from '../runner/cluster.ts';

const POLL_INTERVAL_MS = 100;

/**
 * Watches for split brain until `signal` is aborted: two leaders whose zxids both advance between two polls.
 * The role alone proves nothing, because a partitioned leader still reports itself as leader for a while.
 */
export async function watchLeaders(cluster: TestCluster, signal: AbortSignal): Promise<Violation[]> {
  const violations: Violation[] = [];
  let previousLeaderZxids = new Map<string, bigint>();
  while (!signal.aborted) {
    const leaderZxids = new Map<string, bigint>();
    await Promise.all(
      cluster.membersWithPods.map(async (member) => {
        const srvrResponse = await member.querySrvr();
        if (srvrResponse.serving && srvrResponse.mode === 'leader')
          leaderZxids.set(member.name, BigInt(srvrResponse.zxid ?? '0x0'));
      }),
    );
    const committingLeaders = [...leaderZxids].filter(
      ([name, zxid]) => zxid > (previousLeaderZxids.get(name) ?? zxid),
    );
    const leadersText = committingLeaders
      .map(([name, zxid]) => `${name} at 0x${zxid.toString(16)}`)
      .join(' and ');
    if (committingLeaders.length > 1)
      violations.push({
        guarantee: 'two leaders',
        text: `two leaders committed transactions at the same time: ${leadersText}`,
      });
    previousLeaderZxids = leaderZxids;
    await sleep(POLL_INTERVAL_MS, undefined, { signal }).catch(() => undefined);
  }
  return violations;
}
