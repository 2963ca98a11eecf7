import { runSystemCommand } from '../machine/command.ts';
import type { NetworkFault } from '../machine/network.ts';
import { shuffle } from '../plan/random.ts';
import type { Fault } from './fault.ts';
import { startFloodingClients, startPipeliningClients } from './flood.ts';

/**
 * A leader drops an unresponsive follower after a timeout. The partitions test both cases: some are shorter
 * than that timeout, and some are longer.
 */
const PARTITION_DURATIONS_MS = [1_000, 3_500, 6_000];

/** A network fault must not make a container exit. The member has to wait for its peers. */
const NETWORK_FAULT_DEFAULTS = { mayExit: false, scope: 'one', canOverlap: true } as const;

function createNetworkFault(name: string, effect: NetworkFault): Fault {
  return {
    ...NETWORK_FAULT_DEFAULTS,
    name,
    requiredCapabilities: [effect === 'slow' ? 'slow network' : 'network'],
    durationsMs: PARTITION_DURATIONS_MS,
    inject: ({ environment: { network } }, [target]) => {
      if (target !== undefined) network.disrupt(target.id, effect);
      return () => {
        if (target !== undefined) network.heal(target.id);
      };
    },
  };
}

/** The clients still reach every member. With five members, a follower is on the leader's side, as in a zone failure. */
const leaderPartitionFault: Fault = {
  name: 'leader cut off from its peers',
  mayExit: false,
  scope: 'all',
  canOverlap: false,
  requiredCapabilities: ['network'],
  durationsMs: [...PARTITION_DURATIONS_MS, 10_000],
  async chooseTargets(cluster) {
    const leader = await cluster.leader();
    const followers = cluster.membersWithPods.filter((member) => member !== leader);
    return [leader, ...shuffle(cluster.random, followers).slice(0, followers.length / 2 - 1)];
  },
  inject({ environment: { network }, members }, minority) {
    const majorityHosts = members.filter((member) => !minority.includes(member)).map(({ host }) => host);
    for (const { id } of minority)
      for (const rule of ['INPUT -s', 'OUTPUT -d']) {
        const [file = '', ...args] = network.wrapCommand(
          id,
          `iptables -w -A ${rule} ${majorityHosts} -j DROP`.split(' '),
        );
        runSystemCommand(file, ...args);
      }
    return () => {
      for (const { id } of minority) network.heal(id);
    };
  },
};

/** Faults that partition the members, but not from their kubelets, or overload a health port. */
export const networkFaults: readonly Fault[] = [
  createNetworkFault('network cut', 'both'),
  createNetworkFault('network cut inwards', 'in'),
  createNetworkFault('network cut outwards', 'out'),
  createNetworkFault('network slow', 'slow'),
  leaderPartitionFault,
  {
    ...NETWORK_FAULT_DEFAULTS,
    name: 'health port flooded',
    requiredCapabilities: [],
    durationsMs: [2_000, 4_000],
    inject: (_, [target]) => startFloodingClients(target?.host ?? ''),
  },
  {
    ...NETWORK_FAULT_DEFAULTS,
    name: 'health port pipelined',
    requiredCapabilities: [],
    durationsMs: [2_000, 4_000],
    inject: (_, [target]) => startPipeliningClients(target?.host ?? ''),
  },
];
