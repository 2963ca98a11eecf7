import * as v from 'valibot';
import type { CommittedConfiguration } from '../../../config/ensemble/dynamic-config.ts';
import { getFirstOrdinal } from '../../../config/ensemble/member.ts';
import type { ControlResponseLine } from '../../../quorum/io/control-socket.ts';
import { createRemainingMemberFilter, getStatefulSetName } from '../../../quorum/reconfig/scaling.ts';
import { ExitCode } from '../../../util/exit-codes.ts';
import { CountSchema } from '../../../util/schema.ts';
import type { MemberContext } from '../../context.ts';
import type { MemberDescription } from '../../startup/observation.ts';
import { queryMembersAndService, removeMembers } from './commit-change.ts';

/** The request that `zk-entrypoint scale` sends over the control socket. */
const ScaleRequestSchema = v.object({
  /** The desired number of replicas. */
  scale: v.pipe(CountSchema, v.minValue(1)),
  timeoutMs: CountSchema,
});

/** Handles `zk-entrypoint scale` requests on the control socket, one at a time, until the supervisor exits. */
export function serveScaleRequests(context: MemberContext): void {
  const { membership } = context;
  context.requests.handle('scale', async (request, reply, clientDisconnected) => {
    if (!v.is(ScaleRequestSchema, request))
      return reply({
        say: 'this version of zk-entrypoint does not support the request',
        status: ExitCode.wrongFlags,
      });
    const { runningScale } = membership;
    if (runningScale !== undefined) return reply(createBusyReply('this member', runningScale.replicas));
    let hasSucceeded = false;
    membership.beginScale(request.scale);
    try {
      const signal = AbortSignal.any([
        context.signal,
        clientDisconnected,
        AbortSignal.timeout(request.timeoutMs),
      ]);
      const result = await scaleDown(request.scale, context, reply, signal);
      hasSucceeded = result.status === 0;
      reply(result);
    } finally {
      membership.endScale(hasSucceeded);
    }
  });
}

function createBusyReply(memberName: string, replicas: number): ControlResponseLine {
  return {
    say: `not done: ${memberName} is already running "scale ${replicas}"; run the command again when that has finished`,
    status: ExitCode.noAnswer,
  };
}

/**
 * Removes the members whose pods would no longer exist after scaling to `replicas`. Returns the final reply to the
 * `scale` command.
 */
async function scaleDown(
  replicas: number,
  context: MemberContext,
  reply: (line: ControlResponseLine) => void,
  signal: AbortSignal,
): Promise<ControlResponseLine> {
  const { log, state, membership } = context;
  await membership.refresh();
  const conflictReply = await findConflictingScale(replicas, state.member);
  if (conflictReply !== undefined) return conflictReply;
  const { self } = state.member;
  const ordinalsStart = getFirstOrdinal(state.member.config.settings);
  const createKeepFilter = (replicaCount: number, { members }: CommittedConfiguration) =>
    createRemainingMemberFilter(replicaCount, { self, ordinalsStart, members });
  const result = await removeMembers(context, {
    createKeepFilter: (committed) => createKeepFilter(replicas, committed),
    signal,
    invalidatesPendingJoins: true,
    reportProgress(message) {
      log.write('info', `scale ${replicas}: ${message}`);
      reply({ say: message });
    },
  });
  if (result.kind === 'failed') {
    const remedy = 'run zk-entrypoint status to find the missing members, then run the same command again';
    return { say: `not done: ${result.reason}; ${remedy}`, status: ExitCode.noAnswer };
  }
  const { committed, removedIds } = result;
  const memberIds = committed.members.map(({ id }) => id);
  const isScaleUp = removedIds.length === 0 && memberIds.every(createKeepFilter(replicas - 1, committed));
  const formatReply = isScaleUp ? formatScaleUpAdvice : formatScaleSuccess;
  return { say: formatReply(replicas, memberIds, getStatefulSetName(self)), status: 0 };
}

/**
 * Returns an error reply if a peer is running a `scale` command with a different replica count. Each member publishes
 * its own command in /status before it checks its peers. If two commands run at the same time, at least one of them
 * therefore sees the other.
 */
async function findConflictingScale(
  replicas: number,
  member: MemberDescription,
): Promise<ControlResponseLine | undefined> {
  const responses = await queryMembersAndService(member, member.peers);
  const statuses = responses.flat().flatMap((peer) => peer.status ?? []);
  const busyPeer = statuses.find(({ scale }) => scale?.endedMsAgo === null && scale.replicas !== replicas);
  return busyPeer?.scale && createBusyReply(`member ${busyPeer.id}`, busyPeer.scale.replicas);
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
