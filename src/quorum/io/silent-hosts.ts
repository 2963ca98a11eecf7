/** Tells a host that is gone from one whose processes hang. A kernel answers TCP packets even while every process is paused. */
import { readFile } from 'node:fs/promises';
import { connect, type Socket } from 'node:net';
import { errorCode } from '../../platform/errors.ts';
import { decodeAddress } from '../../platform/network/sockets.ts';
import { sleepUnlessAborted } from '../../platform/poll.ts';
import type { ConnectedHosts } from '../dead-pods.ts';

/** Time is counted in steps, so that a pause of this process cannot shorten a wait. */
const STEP_MS = 250;
/** Any other error, such as a refusal or a lack of file descriptors, is no evidence against the host. */
const UNREACHABLE_CODES = ['EHOSTUNREACH', 'ENETUNREACH', 'ETIMEDOUT'];
const ESTABLISHED = '01';

export async function readConnectedHosts(localPort: number): Promise<ConnectedHosts> {
  const tables = await Promise.all([
    readFile('/proc/net/tcp', 'latin1'),
    // A kernel without IPv6 lacks this file.
    readFile('/proc/net/tcp6', 'latin1').catch((error) =>
      errorCode(error) === 'ENOENT' ? '' : Promise.reject(error),
    ),
  ]);
  return parseConnectedHosts(tables.join('\n'), localPort);
}

/** Parses the kernel's table of TCP sockets (Documentation/networking/proc_net_tcp.rst). */
export function parseConnectedHosts(table: string, localPort: number): ConnectedHosts {
  const portSuffix = `:${localPort.toString(16).toUpperCase().padStart(4, '0')}`;
  const hosts = new Map<string, 'acknowledging' | 'overdue'>();
  for (const line of table.split('\n')) {
    if (!line.includes(portSuffix)) continue;
    const [, local = '', remote = '', state, , , retransmits = '', , windowProbes] = line.trim().split(/ +/);
    if (!local.endsWith(portSuffix) || state !== ESTABLISHED) continue;
    const address = decodeAddress(remote.slice(0, remote.indexOf(':')));
    if (Number.parseInt(retransmits, 16) === 0 && windowProbes === '0') hosts.set(address, 'acknowledging');
    else if (!hosts.has(address)) hosts.set(address, 'overdue');
  }
  return hosts;
}

interface ProbeOptions {
  readonly ports: readonly number[];
  readonly localPort: number;
  readonly durationMs: number;
}

/**
 * Checks whether a host neither accepts nor refuses a connection to any of `ports`, and acknowledges nothing on its
 * connections to `localPort`. The ports are tried in turn, and the first sign of life ends the check.
 */
export async function isHostSilent(
  address: string,
  { ports, localPort, durationMs }: ProbeOptions,
  signal: AbortSignal,
): Promise<boolean> {
  const probes: Socket[] = [];
  let hasAnswered = false;
  try {
    for (let step = 0; step * STEP_MS < durationMs; step += 1) {
      const probe = connect({ host: address, port: ports[step % ports.length] as number });
      probe.on('connect', () => {
        hasAnswered = true;
      });
      probe.on('error', (error) => {
        hasAnswered ||= !UNREACHABLE_CODES.includes(errorCode(error) ?? '');
      });
      probes.push(probe);
      await sleepUnlessAborted(STEP_MS, signal);
      const hosts = await readConnectedHosts(localPort);
      if (hasAnswered || hosts.get(address) === 'acknowledging' || signal.aborted) return false;
    }
    return true;
  } finally {
    for (const probe of probes) probe.destroy();
  }
}
