import type { NetworkFault } from '../machine/network.ts';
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

/** Faults that partition a member from everything except its kubelet, or overload its health port. */
export const networkFaults: readonly Fault[] = [
  createNetworkFault('network cut', 'both'),
  createNetworkFault('network cut inwards', 'in'),
  createNetworkFault('network cut outwards', 'out'),
  createNetworkFault('network slow', 'slow'),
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
