/**
 * A new member that waits to join asks the others to switch from their static server list to dynamic configuration.
 * Anyone can send such a request to the health port, so it only makes a member look at the sender's own /status.
 */
import { parseQueryString } from '../../util/query-string.ts';
import type { MemberStatus } from '../member-status.ts';

export interface ReconfigRequester {
  readonly id: number;
  readonly host: string;
}

const LOOPBACK_PATTERN = /^(127(\.\d{1,3}){3}|::1|localhost)$/;

/**
 * Returns the member that a request claims to come from. Its address is that of the connection, so that a request cannot
 * direct a query at a third host. Members on loopback addresses all connect from the same one, so they name their own.
 */
export function findReconfigRequester(url: string, remoteAddress = ''): ReconfigRequester | undefined {
  const [, id, claimedHost = ''] = /^(\d{1,3})@(.+)$/.exec(parseQueryString(url).get('from') ?? '') ?? [];
  const address = remoteAddress.replace(/^::ffff:/, '');
  if (id === undefined || address === '') return undefined;
  const isOnLoopback = LOOPBACK_PATTERN.test(address) && LOOPBACK_PATTERN.test(claimedHost);
  return { id: Number(id), host: isOnLoopback ? claimedHost : address };
}

/** Checks whether a status is that of a new member with dynamic membership, which the static server list keeps from starting. */
export function isWaitingToJoin(status: MemberStatus | undefined, memberIds: readonly number[]): boolean {
  const isDynamic = status?.changes !== undefined && status.changes !== 'never';
  return isDynamic && status.waiting && !memberIds.includes(status.id);
}
