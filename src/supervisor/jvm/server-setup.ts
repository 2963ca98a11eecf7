import { type ServerSetup, toQuorumOfOne } from '../../config/ensemble/restored-server.ts';
import type { Observation } from '../observation.ts';

/** Returns the settings and the server list with which the server runs on its volume. */
export function getServerSetup({ member, volume }: Observation): ServerSetup {
  const { settings, ensemble } = member.config;
  if (volume.stateData?.restored === undefined || member.peers.length > 0) return { settings, ensemble };
  return toQuorumOfOne(member.config);
}
