/** Defines the tests that apply the same network fault to zk-entrypoint and to zkServer.sh. */
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { launchPlainServer } from '../benchmark/plain-server.ts';
import type { Anomaly } from '../torture/clients/check-clients.ts';
import {
  hasDeadNodeWatch,
  lacksPacketFilter,
  PATIENT_SETTINGS,
  startNetworkedMembers,
} from './dead-nodes.ts';
import type { Launcher } from './local-ensemble/launch.ts';
import type { NetworkedEnsemble } from './local-ensemble/networked.ts';
import { type Outcome, runScenario, type Scenario } from './network-scenario.ts';
import { createEntrypointLaunch, getTestJavaHome, getTestZooKeeperHome } from './real-members.ts';

const TICK_MS = 2_000;
/** Enough for the large writes on slow links. */
const HEAP_MIB = 512;
const DEFAULT_SETTINGS = { ZK_TICK_TIME: String(TICK_MS), ZK_HEAP_SIZE: `${HEAP_MIB}m` };
/** Twice the default syncLimit, from which locks are also safe without the extension. */
const SAFE_SESSION_TIMEOUT_MS = 20_000;

const LAUNCHERS = {
  'with the default timeouts': (): Launcher => createEntrypointLaunch(DEFAULT_SETTINGS),
  'of which every second runs without the extension': (): Launcher => (spec) =>
    createEntrypointLaunch({ ...DEFAULT_SETTINGS, ZK_EXTENSION: String(spec.id % 2 === 1) })(spec),
  "with the tutorial's syncLimit": (): Launcher => createEntrypointLaunch(PATIENT_SETTINGS),
};

interface Table {
  readonly voters: number;
  readonly observers: number;
  readonly variant: keyof typeof LAUNCHERS;
  readonly scenarios: readonly Scenario[];
}

/**
 * With the tutorial's syncLimit, plain ZooKeeper would not react to a split for an hour. The reference is then a server that
 * tells nothing untrue and always fails over. Only the clients of a learner that is cut off from a working leader lose their sessions.
 */
const IDEAL: Outcome = {
  keepsServing: true,
  hadElection: false,
  disconnectedClients: [],
  expiredSessions: [],
  anomalies: [],
};

/** ZooKeeper rounds its timeouts to ticks, so the same window differs by up to one tick between two runs. */
function isWorseThanPlain({ guarantee, fromMs, toMs }: Anomaly, plain: Outcome): boolean {
  const plainWindows = plain.anomalies
    .filter((it) => it.guarantee === guarantee)
    .map((it) => it.toMs - it.fromMs);
  return toMs - fromMs > Math.max(0, ...plainWindows) + TICK_MS;
}

/** Checks an anomaly against the wording of docs/clients.md, whatever plain ZooKeeper does. */
function breaksGuarantee({ guarantee, client }: Anomaly, variant: Table['variant']): boolean {
  if (variant !== 'of which every second runs without the extension') return true;
  if (guarantee === 'stale read') return false;
  return guarantee !== 'two lock holders' || client.sessionTimeoutMs >= SAFE_SESSION_TIMEOUT_MS;
}

export function describeNetworkTable({ voters, observers, variant, scenarios }: Table): void {
  const members = observers ? `${voters} voters and an observer` : `${voters} voters`;
  describe.skipIf(!hasDeadNodeWatch || lacksPacketFilter)(
    `${members} ${variant} are no worse than plain ZooKeeper`,
    () => {
      let ourEnsemble: NetworkedEnsemble;
      let plainEnsemble: NetworkedEnsemble | undefined;
      beforeAll(async () => {
        ourEnsemble = await startNetworkedMembers(voters + observers, LAUNCHERS[variant](), observers);
        if (variant === "with the tutorial's syncLimit") return;
        const installation = { zkHome: getTestZooKeeperHome(), javaHome: getTestJavaHome() };
        const launch = launchPlainServer(installation, HEAP_MIB, {
          JVMFLAGS: '-XX:+UseSerialGC -XX:TieredStopAtLevel=1',
        });
        plainEnsemble = await startNetworkedMembers(voters + observers, launch, observers);
      });
      afterAll(() => Promise.all([ourEnsemble?.close(), plainEnsemble?.close()]));

      it.each(scenarios.map((scenario) => [scenario.title, scenario] as const))(
        'after %s',
        async (_, scenario) => {
          const [ours, plain] = await Promise.all([
            runScenario(ourEnsemble, scenario),
            plainEnsemble ? runScenario(plainEnsemble, scenario) : IDEAL,
          ]);
          const violations = ours.anomalies.filter(
            (anomaly) => breaksGuarantee(anomaly, variant) || isWorseThanPlain(anomaly, plain),
          );
          expect(violations.map(({ text }) => text)).toEqual([]);
          expect(ours.keepsServing || !plain.keepsServing, 'keeps serving').toBe(true);
          const expectNoMore = (key: 'expiredSessions' | 'disconnectedClients') =>
            expect(ours[key].length, `${key}: ${ours[key].join('; ')}`).toBeLessThanOrEqual(
              plain[key].length,
            );
          if (plainEnsemble || scenario.isLeaderCutOff) expectNoMore('expiredSessions');
          if (scenario.isLeaderCutOff || plain.hadElection) return;
          expect(ours.hadElection, 'holds an extra election').toBe(false);
          if (plainEnsemble) expectNoMore('disconnectedClients');
        },
      );
    },
  );
}
