import { describeAccess, describeServerAccess } from '../config/access/describe-access.ts';
import { addOpenSockets } from '../config/access/open-sockets.ts';
import type { PortAccess } from '../config/access/port-access.ts';
import type { ServerSetup } from '../config/ensemble/restored-server.ts';
import { findJvmPid } from '../config/io/jvm-pid-file.ts';
import type { ConfigResolution } from '../config/resolve.ts';
import { createSocketLister } from '../platform/network/sockets.ts';

/** Describes the ports for `check`. `setup` is undefined unless it has checked the member on this machine. */
export function describeCheckedAccess(
  { config, validationInput }: ConfigResolution,
  setup: ServerSetup | undefined,
): PortAccess[] {
  // A server with invalid settings opens no port.
  if (config === undefined) return [];
  if (setup === undefined) return describeAccess(validationInput);
  const pid = findJvmPid(setup.settings.confDir);
  const predicted = describeServerAccess(validationInput, setup);
  return pid === undefined ? predicted : addOpenSockets(predicted, createSocketLister()(pid));
}
