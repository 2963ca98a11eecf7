import { readdirSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import type { Fault } from './fault.ts';

/** Faults caused by configuration mistakes and rolling updates. */
export const rolloutFaults: readonly Fault[] = [
  {
    name: 'conf emptied',
    requiredCapabilities: [],
    mayExit: true,
    scope: 'one',
    canOverlap: true,
    durationsMs: [200],
    inject: (_, [target]) => {
      const confDir = join(target?.directory ?? '', 'conf');
      for (const entry of readdirSync(confDir)) rmSync(join(confDir, entry), { recursive: true });
      return () => target?.pod.restart();
    },
  },
  {
    name: 'bad setting',
    requiredCapabilities: [],
    mayExit: true,
    scope: 'one',
    canOverlap: true,
    durationsMs: [1_000],
    inject: async (cluster, [target]) => {
      if (target === undefined) return () => {};
      target.extraEnv = { ...cluster.extraEnv, ZK_TICK_TIME: 'fast' };
      await target.pod.restart();
      await cluster.expectRefusal(target, 'ZK_TICK_TIME=fast');
      return () => {
        target.extraEnv = cluster.extraEnv;
      };
    },
  },
  {
    name: 'list rolled out halfway',
    requiredCapabilities: [],
    mayExit: true,
    scope: 'one',
    // Do not inject another fault at the same time. The member can detect that its server list is wrong only
    // while the other members have quorum with the old list.
    canOverlap: false,
    durationsMs: [1_000],
    inject: async (cluster, [target]) => {
      if (target === undefined) return () => {};
      target.extraEnv = {
        ...cluster.extraEnv,
        ZK_ENSEMBLE: target.formatServerList(cluster.members.length + 2),
      };
      await target.pod.restart();
      await cluster.expectRefusal(target, 'a server list with two additional voters');
      return () => {
        target.extraEnv = cluster.extraEnv;
      };
    },
  },
  {
    name: 'other release',
    mayDamageVolume: true,
    requiredCapabilities: ['other release'],
    mayExit: true,
    scope: 'all',
    canOverlap: false,
    durationsMs: [1_000],
    // Switch all members to a second ZooKeeper version, and roll back afterwards. The second version may lose
    // writes under later faults (ZOOKEEPER-4712).
    inject: async (cluster) => {
      const { zkHome, otherZkHome = zkHome } = cluster.environment;
      await cluster.rollOutVersion(otherZkHome);
      return () => cluster.rollOutVersion(zkHome);
    },
  },
  {
    name: 'update halfway',
    requiredCapabilities: ['earlier build'],
    mayExit: true,
    scope: 'one',
    // Other faults may be injected at the same time. They then test an ensemble in which one member runs the
    // previous zk-entrypoint version.
    canOverlap: true,
    durationsMs: [5_000, 15_000],
    inject: async ({ environment: { program, previousProgram = program }, extraEnv }, [target]) => {
      if (target === undefined) return () => {};
      target.program = previousProgram;
      target.hasRunEarlierBuild = true;
      await target.pod.restart();
      return async () => {
        target.program = program;
        // The upgrade also switches the member to dynamic membership.
        target.extraEnv = { ...extraEnv, ZK_MEMBERSHIP: 'dynamic' };
        await target.pod.restart();
      };
    },
  },
];
