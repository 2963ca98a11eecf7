import { type CommittedConfiguration, includesMember } from '../../../config/ensemble/dynamic-config.ts';
import { getFirstOrdinal, type Member } from '../../../config/ensemble/member.ts';
import { createFinding, type Finding } from '../../../findings/finding.ts';
import type { FindingStore } from '../../../findings/store.ts';
import { sleepUnlessAborted } from '../../../platform/poll.ts';
import { queryLocalSrvr } from '../../../quorum/io/local-server.ts';
import type { ReconfigResult } from '../../../quorum/io/reconfig-client.ts';
import { getReportedHost } from '../../../quorum/peer.ts';
import { formatStaticMemberIds } from '../../../quorum/reconfig/leave-static-list.ts';
import { planFollowing, planPromotion, type ReconfigRequest } from '../../../quorum/reconfig/next-change.ts';
import { decideJoinAfterScaling } from '../../../quorum/reconfig/scaling.ts';
import type { MemberContext } from '../../context.ts';
import { commitReconfig, queryMembersAndService, readEnsembleConfig } from './commit-change.ts';

/**
 * The initial delay before a join is retried after a conflict with another reconfig. Jitter is added, so that two
 * members do not collide repeatedly.
 */
const MIN_RETRY_DELAY_MS = 100;
/**
 * The longest delay between two attempts to join. It is also the delay after an error that an operator must fix.
 * Attempts are spaced out, because each attempt opens a ZooKeeper session, which every member writes to its transaction
 * log.
 */
const MAX_RETRY_DELAY_MS = 5_000;

type JoinPermission = ReturnType<typeof decideJoinAfterScaling>;

/** The result that is used in place of a reconfig response when the join is postponed. It makes the caller retry. */
const DEFERRED_JOIN_RESULT: ReconfigResult = {
  kind: 'failed',
  isRetryable: true,
  message: 'waits for other membership changes to finish',
};

/** Adds this member to the committed configuration if it is missing, and records the membership in the state file. */
export async function joinEnsemble(context: MemberContext, findingStore: FindingStore): Promise<void> {
  const { state, stateFile, membership } = context;
  const { settings, ensemble } = state.member.config;
  const self = { ...ensemble.self, role: ensemble.targetRole ?? ensemble.self.role };
  let findings: Finding[] = [];
  const result = await reconfigUntilMember(context, self, (rejection) => {
    const { committed } = state.member;
    if (committed === undefined || planPromotion(committed, self) === undefined) {
      context.log.write('warn', `this member cannot confirm its membership: its server ${rejection}`);
      return;
    }
    const finding = createFinding('ZK-LOGIN-014', {
      subject: 'ZK_MEMBERSHIP',
      problem: `this member cannot join yet: its server ${rejection}`,
      remedy: 'correct what zk-entrypoint check reports in this member, or scale down again',
    });
    findingStore.replace(findings, [finding]);
    findings = [finding];
  });
  findingStore.replace(findings, []);
  if (result === undefined) return;
  await membership.refresh();
  membership.markAsMember();
  const memberIn = settings.podUid;
  void stateFile.update(result === 'member' ? { members: state.member.voters, memberIn } : { memberIn });
}

/**
 * Sends reconfig requests until the committed configuration contains this member (`self`), or until it is clear that an
 * operator has removed the member. Returns undefined if the supervisor exits first.
 *
 * Adding the member is safe for two reasons. The local server is already serving, so it is synced. The leader also
 * rejects any change that would leave the voters without a synced majority (NewConfigNoQuorum).
 */
async function reconfigUntilMember(
  context: MemberContext,
  self: Member,
  reportRejection: (rejection: string) => void,
): Promise<'member' | 'removed' | undefined> {
  const { log, signal } = context;
  let lastProblem = '';
  let lastVersion: bigint | undefined;
  let retryDelayMs = MIN_RETRY_DELAY_MS;
  while (!signal.aborted) {
    let result = await readEnsembleConfig(context);
    if (result.kind === 'done') {
      const committed = result.configuration;
      if (committed.version !== lastVersion) retryDelayMs = MIN_RETRY_DELAY_MS;
      lastVersion = committed.version;
      const joinPermission = await checkMayJoin(context, self, committed);
      if (joinPermission === 'no') {
        logRemoval(context);
        return 'removed';
      }
      const change = planPromotion(committed, self);
      if (change === undefined) return 'member';
      result =
        joinPermission === 'yes' ? await commitJoin(context, self, committed, change) : DEFERRED_JOIN_RESULT;
      if (result.kind === 'done') {
        const version = result.configuration.version.toString(16);
        log.write('info', `this member is in the committed configuration ${version} as ${self.role}`);
        return 'member';
      }
    }
    const isTransient = result.isRetryable;
    if (!isTransient && result.message !== lastProblem) {
      lastProblem = result.message;
      reportRejection(lastProblem);
    }
    await sleepUnlessAborted(isTransient ? retryDelayMs * (1 + Math.random()) : MAX_RETRY_DELAY_MS, signal);
    retryDelayMs = Math.min(2 * retryDelayMs, MAX_RETRY_DELAY_MS);
  }
  return undefined;
}

/** Commits the change that adds this member, or else prepares the local server for it and asks for a retry. */
async function commitJoin(
  context: MemberContext,
  self: Member,
  committed: CommittedConfiguration,
  change: ReconfigRequest,
): Promise<ReconfigResult> {
  const srvr = await queryLocalSrvr(context.state.member.config.settings);
  if (context.membership.areJoinsStopped) return DEFERRED_JOIN_RESULT;
  const preparation = planFollowing(committed, self, srvr.serving ? srvr.mode : undefined);
  if (preparation === undefined) return commitReconfig(context, change);
  const result = await commitReconfig(context, preparation);
  return result.kind === 'done' ? DEFERRED_JOIN_RESULT : result;
}

function logRemoval({ log, state }: MemberContext): void {
  const isKubernetesPod = state.member.config.settings.podUid !== undefined;
  const rejoinCondition = isKubernetesPod
    ? 'as a new pod, after kubectl delete pod'
    : 'when its container is restarted';
  log.write(
    'warn',
    `this member was removed from the ensemble: it serves without voting, and rejoins only ${rejoinCondition}`,
  );
}

/**
 * Checks whether this member may join the ensemble now, later or not at all. The answer applies only to the given
 * configuration, so the caller must make its reconfig request conditional on that version.
 */
async function checkMayJoin(
  context: MemberContext,
  self: Member,
  committed: CommittedConfiguration,
): Promise<JoinPermission> {
  const { membership } = context;
  if (planPromotion(committed, self) === undefined) return 'yes';
  await membership.refresh();
  // A member that was removed does not rejoin, because its pod is about to be deleted. If the member rejoined, the
  // ensemble would be left with a voter that no longer exists.
  if (!includesMember(committed, self.id) && membership.wasMember) return 'no';
  return checkJoinAllowed(context, self, committed, process.uptime() * 1_000);
}

/** Asks the members whether a static server list or a `scale` command keeps out a member that has run for `uptimeMs`. */
export async function checkJoinAllowed(
  { state }: MemberContext,
  joining: Member,
  { members }: CommittedConfiguration,
  uptimeMs: number,
): Promise<JoinPermission> {
  const { settings } = state.member.config;
  const otherMembers = members.filter(({ id }) => id !== joining.id);
  const [memberResponses, serviceResponses] = await queryMembersAndService(state.member, otherMembers);
  if (formatStaticMemberIds(memberResponses) !== '') return 'later';
  const scales = [...memberResponses, ...serviceResponses].flatMap(({ member, status }) => {
    if (status?.scale === undefined) return [];
    return [{ member: { ...member, host: getReportedHost(status) ?? member.host }, scale: status.scale }];
  });
  return decideJoinAfterScaling({
    self: joining,
    members,
    ordinalsStart: getFirstOrdinal(settings),
    uptimeMs,
    scales,
  });
}
