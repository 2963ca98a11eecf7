import type { ListeningSocket } from '../../util/listening-socket.ts';
import { isLoopback } from '../settings/types/hosts.ts';
import { ALL_ADDRESSES, admitUnknown, type PortAccess, toBindAddress, UNKNOWN_PORT } from './port-access.ts';

/**
 * Corrects the ports that the settings predict by the sockets that the JVM really has. A predicted port stays even if
 * it is closed, because ZooKeeper opens some only after loading its data, or as the leader.
 */
export function addOpenSockets(
  predicted: readonly PortAccess[],
  sockets: readonly ListeningSocket[],
): PortAccess[] {
  const open = sockets.map(({ address, port }) => ({ address: toBindAddress(address), port }));
  const corrected = predicted.flatMap((access) => {
    if (access.port === UNKNOWN_PORT && open.length > 0) return [];
    const addresses = open.filter(({ port }) => port === access.port).map(({ address }) => address);
    if (addresses.length === 0) return access;
    // A host name says more than its address.
    const shown = addresses.map((address) =>
      getScope(address) === getScope(access.address) ? access.address : address,
    );
    return [...new Set(shown)].map((address) => ({ ...access, address }));
  });
  const others = open
    .filter(({ port }) => !predicted.some((access) => access.port === port))
    .toSorted((a, b) => a.port - b.port)
    .map(
      ({ port, address }): PortAccess => ({
        name: 'other',
        port,
        address,
        encryption: 'unknown',
        ...admitUnknown('opened by JMX, a Java agent or a reconfig'),
      }),
    );
  return [...corrected, ...others];
}

function getScope(address: string): string {
  if (address === ALL_ADDRESSES || address === 'unknown') return address;
  return isLoopback(address) ? 'loopback' : 'one address';
}
