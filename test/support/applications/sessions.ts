/** Observes an application's sessions with four-letter commands, which need no credentials. */
import { sendFourLetterCommand } from '../../../src/zookeeper/io/four-letter-client.ts';
import type { LocalMember } from '../local-ensemble/member.ts';
import { poll } from '../poll.ts';
import { SERVING_TIMEOUT_MS } from './site.ts';

/** The members must allow these commands. */
export const SESSION_COMMANDS = 'dump,wchc';

/** Returns the ids of the sessions that own an ephemeral znode, as each server of Kafka or Solr does. */
export async function listSessions(member: LocalMember): Promise<string[]> {
  return findAll(await query(member, 'dump'), /^(0x[0-9a-f]+):$/gm).toSorted();
}

/**
 * Returns the ids of the sessions that have a watch on the member, as each server of Kafka or Solr does while it is
 * connected. `cons` would omit the connections to the TLS port.
 */
export async function listConnectedSessions(member: LocalMember): Promise<string[]> {
  return findAll(await query(member, 'wchc'), /^(0x[0-9a-f]+)$/gm);
}

/** Waits until each of the sessions is connected to one of the members or has expired, and returns the expired ones. */
export function findExpiredSessions(
  sessions: readonly string[],
  members: readonly [LocalMember, ...LocalMember[]],
): Promise<string[]> {
  const attempt = async () => {
    const connected = (await Promise.all(members.map(listConnectedSessions))).flat();
    const existing = await listSessions(members[0]);
    const expired = sessions.filter((id) => !existing.includes(id));
    return sessions.every((id) => connected.includes(id) || expired.includes(id)) && expired;
  };
  return poll(attempt, {
    timeoutMs: SERVING_TIMEOUT_MS,
    intervalMs: 250,
    retriesErrors: true,
    describe: () => `the sessions ${sessions.join(', ')} to reconnect or expire`,
  });
}

async function query({ name, host, port }: LocalMember, command: string): Promise<string> {
  const limits = { timeoutMs: 30_000, maxBytes: 1_048_576 };
  const response = await sendFourLetterCommand({ host, port, command, waitForClose: true, ...limits });
  if (response.kind !== 'answer' || /not currently serving|not in the whitelist/.test(response.text))
    throw new Error(`${name} did not answer ${command}: ${JSON.stringify(response)}`);
  return response.text;
}

function findAll(text: string, pattern: RegExp): string[] {
  return [...text.matchAll(pattern)].map(([, id = '']) => id);
}
