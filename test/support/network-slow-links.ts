/** The part of the table of network faults in which every link works, but is too slow for the writes in flight. */
import { setTimeout as sleep } from 'node:timers/promises';
import type { LocalMember } from './local-ensemble/member.ts';
import { stop, wipeMemberVolume, write } from './local-ensemble/member-actions.ts';
import type { NetworkedEnsemble } from './local-ensemble/networked.ts';
import type { Scenario } from './network-scenario.ts';
import { connectRawClient, request } from './raw-client.ts';
import { waitForServingMembers } from './real-members.ts';

interface Load {
  readonly mbitPerSecond: number;
  readonly writeKb: number;
  /** The number of writes in flight. */
  readonly count: number;
  /** How long a packet can wait in the link's own queue. */
  readonly queueMs?: number;
}

const LOADS: readonly Load[] = [
  { mbitPerSecond: 100, writeKb: 100, count: 300 },
  { mbitPerSecond: 50, writeKb: 900, count: 20 },
  { mbitPerSecond: 20, writeKb: 10, count: 400 },
  { mbitPerSecond: 40, writeKb: 100, count: 100, queueMs: 1_000 },
];
const LOAD_MS = 20_000;
const SNAPSHOT_ZNODES = 15;

/** Limits what each member sends, and keeps writes in flight through `entries` while `action` runs. */
async function saturateLinks(
  ensemble: NetworkedEnsemble,
  entries: readonly LocalMember[],
  { mbitPerSecond, writeKb, count, queueMs = 50 }: Load,
  action: () => Promise<unknown>,
): Promise<void> {
  const clients = await Promise.all(entries.map((member) => connectRawClient(member)));
  await clients[0]?.send(request.create('/load'));
  for (const member of ensemble.members)
    ensemble.configure(
      member,
      `tc qdisc add dev eth0 root tbf rate ${mbitPerSecond}mbit burst 128kb latency ${queueMs}ms`,
    );
  const update = request.setData('/load', 'x'.repeat(writeKb * 1_000));
  let isDone = false;
  const writers = clients.flatMap((client) =>
    Array.from({ length: count / clients.length }, async () => {
      while (!isDone)
        if ((await client.send(update)) === undefined) throw new Error('a write of the load has failed');
    }),
  );
  await Promise.all([action().finally(() => (isDone = true)), ...writers]);
}

const describeLoad = ({ mbitPerSecond, writeKb, count }: Load) =>
  `links of ${mbitPerSecond} Mbit/s, with ${(writeKb * count) / 1_000} MB of writes of ${writeKb} kB in flight`;

const SCENARIOS: Pick<Scenario, 'title' | 'inject'>[] = LOADS.flatMap((load) =>
  (['the followers', 'the leader'] as const).map((entry) => ({
    title: `${describeLoad(load)} through ${entry}`,
    inject: (ensemble, { leader, followers }) =>
      saturateLinks(ensemble, entry === 'the leader' ? [leader] : followers, load, () => sleep(LOAD_MS)),
  })),
);

for (const role of ['followers', 'observers'] as const) {
  const load = { mbitPerSecond: 100, writeKb: 100, count: 100 };
  SCENARIOS.push({
    title: `${describeLoad(load)}, while one of the ${role} receives a snapshot`,
    async inject(ensemble, roles) {
      const learner = roles[role].at(-1) as LocalMember;
      for (let index = 0; index < SNAPSHOT_ZNODES; index += 1)
        await write(roles.leader, `/${role}-${index}`, 'x'.repeat(500_000));
      await stop(learner);
      wipeMemberVolume(learner);
      await saturateLinks(ensemble, roles.followers.slice(0, 1), load, () => {
        learner.start();
        // The learner may never catch up under this load, and plain ZooKeeper's leader then runs out of heap.
        return sleep(LOAD_MS);
      });
      await waitForServingMembers(learner);
    },
  });
}

export const SLOW_LINK_SCENARIOS: readonly Scenario[] = SCENARIOS.map((scenario) => ({
  ...scenario,
  isLeaderCutOff: false,
  isSlow: true,
}));
