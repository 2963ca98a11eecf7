import { isLoopback } from '../../config/settings/types/hosts.ts';
import { getName, type Pod } from '../../operations/cluster/resources.ts';
import { awaitAll, type Session } from '../../operations/session.ts';
import { escapeControlChars } from '../../util/escape.ts';
import { measure, PodNames } from '../commands/top.ts';

/** Lists the connected clients that use TLS without a certificate from `issuer`, and the members that cannot tell. */
export async function describeOldClients(
  session: Session,
  pods: readonly Pod[],
  issuer: string,
): Promise<string[]> {
  const members = await awaitAll(
    pods.map(async (pod) => {
      const result = await measure(session, pod, 1);
      const { problem, sessions = [] } =
        typeof result === 'string' ? { problem: result } : (result.members[0] ?? {});
      const isUnknown = sessions.some(
        ({ certificate, address }) => certificate === undefined && !isLoopback(address),
      );
      return {
        name: getName(pod),
        sessions,
        problem: problem ?? (isUnknown ? 'its image is too old' : undefined),
      };
    }),
  );
  const old = members
    .flatMap(({ sessions }) => sessions)
    .filter(({ certificate }) => certificate && certificate.issuer !== issuer)
    .filter(({ certificate, address }) => certificate?.issuer !== '' || !isLoopback(address));
  const names = await new PodNames(session).find(old.map(({ address }) => address));
  const lines = [
    ...old.map(
      ({ address, certificate }) =>
        `${certificate?.subject || 'a TLS client without a certificate'} at ${names.get(address) ?? address}`,
    ),
    ...members.flatMap(({ name, problem }) =>
      problem ? `any client of ${name}, which cannot tell: ${problem}` : [],
    ),
  ];
  return [...new Set(lines)].map((line) => escapeControlChars(line));
}
