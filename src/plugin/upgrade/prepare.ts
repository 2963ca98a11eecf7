/** The Job that runs before a managed upgrade changes the StatefulSets. */
import { CliError, ExitCode } from '../../util/exit-codes.ts';
import { assertQuorumRemains, isStaticMembership, removeMembers } from '../commands/scale.ts';
import { queryMembership } from '../membership.ts';
import { getName, listPodNames, type StatefulSet } from '../resources.ts';
import type { Session } from '../session.ts';
import { loadRelease, QUERY_TIMEOUT_MS } from './release.ts';

/** Removes the members whose pods the upgrade will delete. If that is not possible, the upgrade must not begin. */
export async function prepareUpgrade(
  session: Session,
  name: string,
  wanted: { readonly voters: number; readonly observers: number },
): Promise<void> {
  const release = await loadRelease(session, name);
  const changes = (release?.sets ?? [])
    .map((set) => ({
      set,
      group: getName(set),
      from: set.spec.replicas,
      to: set === release?.voters ? wanted.voters : wanted.observers,
    }))
    .filter(({ from, to }) => from !== to && from > 0);
  if (release === undefined || changes.length === 0) return session.print('no member has to leave');

  const { ensemble } = release;
  const membership = await queryMembership(session, ensemble, QUERY_TIMEOUT_MS);
  const isStatic =
    membership === undefined
      ? hasStaticTemplate(release.voters)
      : await isStaticMembership(session, membership);
  if (isStatic) {
    const voters = changes.find(({ group }) => group === name);
    if (voters === undefined) return;
    const { from, to } = voters;
    // After an unfinished upgrade, the members have another list than the StatefulSet.
    const listed =
      membership?.members.filter(({ set, role }) => set === name && role === 'voter').length || from;
    const tooFar = [from, listed].find(
      (count) => count !== to && (Math.abs(count - to) > 1 || Math.min(count, to) === 1),
    );
    if (tooFar !== undefined)
      throw new CliError(
        ExitCode.refused,
        `a static server list cannot change from ${tooFar} to ${to} voters in a rolling restart, so nothing was changed. Set membership=dynamic in an upgrade of its own, and then scale.`,
      );
    if (to > from) return;
    if (membership === undefined) throw createNoQuorumError(name, from);
    // The pod goes at once, and the old list still counts it.
    const down = membership.members.find(
      ({ role, serves, pod }) => role === 'voter' && !serves && pod !== `${name}-${to}`,
    );
    if (down === undefined) return;
    throw new CliError(
      ExitCode.noAnswer,
      `${down.pod} is not serving, so no other voter may go, and nothing was changed. Bring it back (kubectl zk status), and run the upgrade again.`,
    );
  }

  for (const { set, group, from, to } of changes.filter(({ from, to }) => to < from)) {
    if (!membership?.hasQuorum) throw createNoQuorumError(group, from);
    const staying = listPodNames(set, to);
    const leaving = membership.members.filter(
      (member) => member.set === group && !staying.includes(member.pod),
    );
    assertQuorumRemains(
      membership,
      leaving.map(({ pod }) => pod),
    );
    await removeMembers(
      session,
      ensemble,
      group,
      to,
      { wait: true },
      `${group} was not scaled, but members may have left. Run the upgrade again, or one with ${from} replicas to bring them back.`,
    );
  }
}

function hasStaticTemplate({ spec }: StatefulSet): boolean {
  return spec.template.spec.containers.some(({ env }) =>
    env.some((variable) => variable.name === 'ZK_MEMBERSHIP' && variable['value'] === 'static'),
  );
}

function createNoQuorumError(group: string, replicas: number): CliError {
  return new CliError(
    ExitCode.noAnswer,
    `members can leave only while the ensemble has a quorum, so nothing was changed. Keep ${replicas} replicas of ${group} until kubectl zk status reports a quorum, and then scale down.`,
  );
}
