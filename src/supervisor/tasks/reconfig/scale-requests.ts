import * as v from 'valibot';
import { getFirstOrdinal, type Member } from '../../../config/ensemble/member.ts';
import type { ControlResponseLine } from '../../../platform/process/control-socket.ts';
import {
  createRemainingMemberFilter,
  formatScaleCommand,
  getScaledStatefulSet,
  listScaledMembers,
  type ScaleTarget,
} from '../../../quorum/reconfig/scaling.ts';
import { ExitCode } from '../../../util/exit-codes.ts';
import { CountSchema } from '../../../util/schema.ts';
import type { MemberContext } from '../../context.ts';
import type { MemberDescription } from '../../observation.ts';
import { queryMembersAndService, removeMembers } from './commit-change.ts';

/** The request that `zk-entrypoint scale` sends over the control socket. */
const ScaleRequestSchema = v.object({
  /** The desired number of replicas. */
  scale: CountSchema,
  group: v.optional(v.string()),
  timeoutMs: CountSchema,
});

/**
 * Handles `zk-entrypoint scale` requests on the control socket, one at a time, until the supervisor exits. While the
 * member uses a static server list, pass `leaveStaticList`, which answers the requests that would remove a member.
 */
export function serveScaleRequests(
  context: MemberContext,
  leaveStaticList?: () => ControlResponseLine,
): void {
  const { state, membership } = context;
  context.requests.handle('scale', async (request, reply, clientDisconnected) => {
    if (!v.is(ScaleRequestSchema, request))
      return reply({
        say: 'this version of zk-entrypoint does not support the request',
        status: ExitCode.wrongFlags,
      });
    const { scale: replicas, group, timeoutMs } = request;
    const target = { replicas, group };
    await membership.refresh();
    const { members } = state.member.committed ?? state.member.config.ensemble;
    const problem = checkTarget(target, state.member, members);
    if (problem !== undefined) return reply({ say: `not done: ${problem}`, status: ExitCode.wrongFlags });
    const isKept = createKeepFilter(target, state.member, members);
    // A member that waits to join has requested the switch, and may have to be removed afterwards.
    const needsReconfig = membership.isReconfigRequested || !members.every(({ id }) => isKept(id));
    if (leaveStaticList !== undefined && needsReconfig) return reply(leaveStaticList());
    const { runningScale } = membership;
    if (runningScale !== undefined) return reply(createBusyReply('this member', runningScale));
    let hasSucceeded = false;
    membership.beginScale(target);
    try {
      const signal = AbortSignal.any([context.signal, clientDisconnected, AbortSignal.timeout(timeoutMs)]);
      const result = leaveStaticList
        ? createSuccessReply(target, state.member, members, false)
        : await scaleDown(target, context, reply, signal);
      hasSucceeded = result.status === 0;
      reply(result);
    } finally {
      membership.endScale(hasSucceeded);
    }
  });
}

function describeScaleContext({ self, config }: MemberDescription, members: readonly Member[]) {
  return { self, ordinalsStart: getFirstOrdinal(config.settings), members };
}

function createKeepFilter(target: ScaleTarget, member: MemberDescription, members: readonly Member[]) {
  return createRemainingMemberFilter(target, describeScaleContext(member, members));
}

function checkTarget(
  target: ScaleTarget,
  member: MemberDescription,
  members: readonly Member[],
): string | undefined {
  const scaled = listScaledMembers(target, describeScaleContext(member, members));
  const voters = scaled.filter(({ role }) => role === 'participant');
  if (target.replicas === 0 && voters.length > 0)
    return `only observers can be scaled to 0, and this would remove the voters ${voters.map(({ id }) => id).join(', ')}; for the observers, run zk-entrypoint scale 0 observers`;
  if (target.replicas > 0 && target.group !== undefined && scaled.length === 0)
    return `no member belongs to ${target.group}; if those servers have never joined, you can simply scale them down or stop them`;
  return undefined;
}

function createBusyReply(memberName: string, target: ScaleTarget): ControlResponseLine {
  return {
    say: `not done: ${memberName} is already running "${formatScaleCommand(target)}"; run the command again when that has finished`,
    status: ExitCode.noAnswer,
  };
}

/** Removes the members whose pods would no longer exist after the scaling. Returns the final reply to the command. */
async function scaleDown(
  target: ScaleTarget,
  context: MemberContext,
  reply: (line: ControlResponseLine) => void,
  signal: AbortSignal,
): Promise<ControlResponseLine> {
  const { log, state } = context;
  const conflictReply = await findConflictingScale(target, state.member);
  if (conflictReply !== undefined) return conflictReply;
  const { member } = state;
  const result = await removeMembers(context, {
    createKeepFilter: ({ members }) => createKeepFilter(target, member, members),
    signal,
    invalidatesPendingJoins: true,
    reportProgress(message) {
      log.write('info', `${formatScaleCommand(target)}: ${message}`);
      reply({ say: message });
    },
  });
  if (result.kind === 'failed') {
    const remedy = 'follow the advice of zk-entrypoint status, then run the same command again';
    return { say: `not done: ${result.reason}; ${remedy}`, status: ExitCode.noAnswer };
  }
  return createSuccessReply(target, member, result.committed.members, result.removedIds.length > 0);
}

function createSuccessReply(
  target: ScaleTarget,
  member: MemberDescription,
  members: readonly Member[],
  hasRemoved: boolean,
): ControlResponseLine {
  const { replicas } = target;
  const memberIds = members.map(({ id }) => id);
  const context = describeScaleContext(member, members);
  if (!hasRemoved && listScaledMembers(target, context).length === 0)
    return {
      say: `nothing to remove: no member belongs to ${target.group ?? 'this StatefulSet'}`,
      status: 0,
    };
  const isScaleUp =
    !hasRemoved &&
    replicas > 0 &&
    memberIds.every(createKeepFilter({ ...target, replicas: replicas - 1 }, member, members));
  const formatReply = isScaleUp ? formatScaleUpAdvice : formatScaleSuccess;
  const name = getScaledStatefulSet(target, context);
  return { say: formatReply(replicas, memberIds, name), status: 0 };
}

/**
 * Returns an error reply if a peer is running a different `scale` command. Each member publishes its own command in
 * /status before it checks its peers. If two commands run at the same time, at least one of them therefore sees the other.
 */
async function findConflictingScale(
  target: ScaleTarget,
  member: MemberDescription,
): Promise<ControlResponseLine | undefined> {
  const responses = await queryMembersAndService(member, member.peers);
  const statuses = responses.flat().flatMap((peer) => peer.status ?? []);
  const busyPeer = statuses.find(
    ({ scale }) => scale?.endedMsAgo === null && formatScaleCommand(scale) !== formatScaleCommand(target),
  );
  return busyPeer?.scale && createBusyReply(`member ${busyPeer.id}`, busyPeer.scale);
}

function formatScaleUpAdvice(
  replicas: number,
  memberIds: readonly number[],
  statefulSetName: string | undefined,
): string {
  const advice =
    statefulSetName === undefined
      ? 'start more servers, or restart the removed ones'
      : `set the replicas (kubectl scale statefulset ${statefulSetName} --replicas=${replicas}), or delete the pods of removed members that are still running`;
  return `nothing to remove: the members are ${memberIds.join(', ')}; to add members, ${advice}; they join automatically`;
}

function formatScaleSuccess(
  replicas: number,
  memberIds: readonly number[],
  statefulSetName: string | undefined,
): string {
  // The message does not tell the user to scale the StatefulSet, because `kubectl zk scale` prints the message and then
  // does the scaling itself.
  const nextStep =
    statefulSetName === undefined
      ? 'all other servers can be stopped'
      : `it is safe to run StatefulSet ${statefulSetName} with ${replicas} replicas`;
  return `done: the members are ${memberIds.join(', ')}; ${nextStep}`;
}
