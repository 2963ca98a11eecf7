/** Applies the same network fault to zk-entrypoint and to zkServer.sh, both with their default timeouts. */
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { launchPlainServer } from '../../../scripts/benchmark/plain-server.ts';
import type { NetworkedEnsemble } from '../../../scripts/lib/local-ensemble/networked.ts';
import { hasDeadNodeWatch, lacksPacketFilter, startNetworkedMembers } from '../../support/dead-nodes.ts';
import { isLongTestRun } from '../../support/long.ts';
import { isLeaderCutOff, runScenario, SCENARIOS } from '../../support/network-faults.ts';
import { createEntrypointLaunch, getTestJavaHome, getTestZooKeeperHome } from '../../support/real-members.ts';

const SAMPLE = [
  'a blip of 3 s on all members',
  'a cut of the inbound packets on the leader',
  'dropped connects on all members, and a pause of the leader',
  'dropped connects on all members, and a pause of the followers',
  'dropped connects on the leader, and a pause of the leader',
];
const scenarios = SCENARIOS.filter(({ title }) => isLongTestRun || SAMPLE.includes(title));

it('samples scenarios that exist', () => {
  expect(SCENARIOS.map(({ title }) => title)).toEqual(expect.arrayContaining(SAMPLE));
});

describe.skipIf(!hasDeadNodeWatch || lacksPacketFilter).each(isLongTestRun ? [3, 5] : [3])(
  '%i members are no worse than plain ZooKeeper',
  (size) => {
    let ourEnsemble: NetworkedEnsemble;
    let plainEnsemble: NetworkedEnsemble;
    beforeAll(async () => {
      const installation = { zkHome: getTestZooKeeperHome(), javaHome: getTestJavaHome() };
      const JVMFLAGS = '-XX:+UseSerialGC -XX:TieredStopAtLevel=1';
      ourEnsemble = await startNetworkedMembers(size, createEntrypointLaunch({ ZK_TICK_TIME: '2000' }));
      plainEnsemble = await startNetworkedMembers(size, launchPlainServer(installation, 128, { JVMFLAGS }));
    });
    afterAll(() => Promise.all([ourEnsemble?.close(), plainEnsemble?.close()]));

    it.each(scenarios.map((scenario) => [scenario.title, scenario] as const))(
      'after %s',
      async (_, scenario) => {
        const [ours, plain] = await Promise.all([
          runScenario(ourEnsemble, scenario),
          runScenario(plainEnsemble, scenario),
        ]);
        expect(ours.keepsServing || !plain.keepsServing, 'keeps serving').toBe(true);
        if (isLeaderCutOff(scenario) || plain.hadElection) return;
        expect(ours.hadElection, 'holds an extra election').toBe(false);
        expect(ours.disconnects, 'disconnected clients').toBeLessThanOrEqual(plain.disconnects);
      },
    );
  },
);
