/** The part of the table of network faults in which the members are split, while the clients still reach all of them. */
import { setTimeout as sleep } from 'node:timers/promises';
import { pause } from './dead-nodes.ts';
import type { LocalMember } from './local-ensemble/member.ts';
import type { NetworkedEnsemble } from './local-ensemble/networked.ts';
import type { Roles, Scenario } from './network-scenario.ts';

/** The learners that can be on the leader's side without giving it a quorum. */
const listCompanions = ({ followers, observers }: Roles): LocalMember[] => [
  ...followers.slice(0, followers.length / 2 - 1),
  ...observers,
];

/** Every way to split the voters and one observer in two, by role. */
function listSplits(voterCount: number): Scenario[] {
  return Array.from({ length: voterCount }, (_, followerCount) => followerCount).flatMap((followerCount) =>
    (followerCount === voterCount - 1 ? [0] : [0, 1]).map(
      (observerCount): Scenario => ({
        title: `a split that leaves the leader with ${followerCount} of the followers and ${observerCount ? 'the' : 'no'} observer`,
        isLeaderCutOff: 2 * (followerCount + 1) < voterCount,
        inject: async (ensemble, { leader, followers, observers }) =>
          ensemble.isolate(
            leader,
            ...followers.slice(0, followerCount),
            ...observers.slice(0, observerCount),
          ),
      }),
    ),
  );
}

/** Cuts every link, and after 3 s lets one member per second return. Stops when only `remainingCount` are left out. */
async function healInSteps(ensemble: NetworkedEnsemble, order: readonly LocalMember[], remainingCount = 0) {
  for (const [index, member] of order.entries()) ensemble.cut([member], order.slice(0, index));
  await sleep(2_000);
  for (const [index, member] of order.slice(0, order.length - remainingCount).entries()) {
    ensemble.join([member], order.slice(0, index));
    await sleep(1_000);
  }
}

const SPLITS_IN_STEPS: Record<string, Scenario['inject']> = {
  "a split after which the leader's side falls apart": async (ensemble, roles) => {
    ensemble.isolate(roles.leader, ...listCompanions(roles));
    await sleep(3_000);
    ensemble.isolate(roles.leader);
  },
  'a split that reaches the leader last': async (ensemble, roles) => {
    ensemble.isolate(...listCompanions(roles));
    await sleep(1_000);
    ensemble.isolate(roles.leader);
  },
  'a split in which the leader loses one follower after another': async (ensemble, { leader, followers }) => {
    // The quorum is gone after 1.5 s. If it lasted 3 s, chance would decide whether the leader expires a session of 4 s.
    const intervalMs = 1_500 / (followers.length / 2);
    for (const follower of followers) {
      ensemble.cut([leader], [follower]);
      await sleep(intervalMs);
    }
  },
  "a split that begins with the leader's outbound packets": async (ensemble, { leader, followers }) => {
    for (const follower of followers) ensemble.filter(follower, `-s ${leader.host} -j DROP`);
    await sleep(1_200);
    ensemble.cut([leader], followers);
  },
  'a split during a pause of the leader': (ensemble, roles) =>
    pause([roles.leader], 'JVM', async () => {
      await sleep(1_000);
      ensemble.isolate(roles.leader, ...listCompanions(roles));
      await sleep(4_000);
    }),
  "a split in which the leader's side finds together again": async (ensemble, roles) => {
    const companions = listCompanions(roles);
    ensemble.isolate(roles.leader, ...companions);
    ensemble.cut([roles.leader], companions);
    await sleep(2_500);
    ensemble.join([roles.leader], companions);
  },
  'an outage that heals in steps, except for the leader': (ensemble, { leader, followers, observers }) =>
    healInSteps(ensemble, [...observers, ...followers, leader], 1),
  'an outage that heals in steps, and for the leader last': (ensemble, { leader, followers, observers }) =>
    healInSteps(ensemble, [...followers, ...observers, leader]),
};

/** A split lasts `durationMs`, which must be long enough for a successor to expire sessions. */
export function listSplitScenarios(voterCount: number, durationMs = 20_000): Scenario[] {
  const inSteps = Object.entries(SPLITS_IN_STEPS).map(([title, inject]) => ({
    title,
    inject,
    isLeaderCutOff: true,
  }));
  return [...listSplits(voterCount), ...inSteps].map((scenario) => ({
    ...scenario,
    inject: (ensemble, roles) => scenario.inject(ensemble, roles).then(() => sleep(durationMs)),
  }));
}
