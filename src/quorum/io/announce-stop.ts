/** The side of announced-stops.ts that runs in the commands. */
import { setTimeout as sleep } from 'node:timers/promises';
import { randomHexDigits } from '../../platform/crypto.ts';
import { askSupervisor } from '../../platform/process/control-socket.ts';
import type { Stop } from '../announced-stops.ts';
import type { Peer } from '../peer.ts';
import { markApprovedStops } from '../safe-stop.ts';

const TIMEOUT_MS = 3_000;
/** Longer than a supervisor caches its /status response. */
const PUBLICATION_DELAY_MS = 200;
const MAX_BACKOFF_MS = 1_000;

/** Identifies this command's announcement. */
const command = randomHexDigits(16);

/** Announces a stop, or renews it, and waits until the peers can see it. Returns the result of `askSupervisor`. */
export async function announceStop(confDir: string, stop: Stop): Promise<boolean | undefined> {
  const isAnnounced = await askSupervisor(confDir, { announceStop: { command, stop } }, TIMEOUT_MS);
  if (isAnnounced) await sleep(PUBLICATION_DELAY_MS);
  return isAnnounced;
}

export async function withdrawStop(confDir: string): Promise<void> {
  await askSupervisor(confDir, { announceStop: { command } }, TIMEOUT_MS);
}

/**
 * Approves the deletion of a pod that `peers` allow to be deleted. It announces the stop, queries the members again, and
 * asks `isStillSafe`. Returns a reason to wait if another command has got in the way.
 */
export async function approveStop(
  confDir: string,
  pod: string,
  peers: readonly Peer[],
  queryPeers: () => Promise<readonly Peer[]>,
  isStillSafe: (peers: readonly Peer[]) => boolean,
): Promise<string | undefined> {
  const status = peers.find(({ member }) => member.host === pod)?.status;
  // No command counts on a member that runs no server.
  if (status === undefined || status.waiting) return undefined;
  if ((await announceStop(confDir, { id: status.id, instance: status.instance })) === undefined) {
    await withdrawStop(confDir);
    return `${pod} cannot stop yet, because the member that must announce it is not responding`;
  }
  if (isStillSafe(markApprovedStops(await queryPeers(), status.id))) return undefined;
  await withdrawStop(confDir);
  // Two commands that have both given way must not retry in step.
  await sleep(Math.random() * MAX_BACKOFF_MS);
  return `${pod} cannot stop yet, because another member is about to stop`;
}
