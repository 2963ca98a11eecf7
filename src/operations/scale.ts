import { findDataRisk } from '../quorum/copies.ts';
import { formatQuorum } from '../quorum/count-quorum.ts';
import { escapeControlChars } from '../util/escape.ts';
import { CliError, ExitCode } from '../util/exit-codes.ts';
import { formatTimeSpan, pluralize } from '../util/units.ts';
import { announceLoss, announceTarget, type ChangeFlags, createWaitReporter } from './announce.ts';
import { checkHelmHandover, describeFollowUp, isHelmManaged, returnReplicasToHelm } from './cluster/helm.ts';
import {
  countVoters,
  listPodsForRemoval,
  listVoters,
  type Membership,
  queryMembership,
} from './cluster/membership.ts';
import { diagnosePod, logPodReport } from './cluster/pod-report.ts';
import {
  getName,
  getOwner,
  isReady,
  isTerminating,
  listPodNames,
  needsOwnNode,
  type StatefulSet,
} from './cluster/resources.ts';
import {
  type Ensemble,
  findEnsemble,
  isObserverSet,
  isRunning,
  listRunningPods,
  listWorkloads,
  selectEnsemble,
} from './cluster/select-ensemble.ts';
import { formatFlags, formatTimeout } from './member-command.ts';
import {
  addOutcome,
  awaitAll,
  formatCommand,
  InterruptedError,
  ignoreFailure,
  NoAnswerError,
  RejectedError,
  type Session,
} from './session.ts';

export interface ScaleFlags extends ChangeFlags {
  readonly wait: boolean;
  readonly timeout?: number;
  readonly envFile?: readonly string[];
}

const OBSERVERS = 'observers';
const JOIN_TIMEOUT_MS = 600_000;
const REMOVAL_TIMEOUT_MS = 60_000;
const QUERY_TIMEOUT_MS = 30_000;
const POLL_INTERVAL_MS = 2_000;
const USUAL_JOIN_MS = 15_000;

/** Scales a StatefulSet. Members leave the ensemble before their pods are deleted, and join once their pods run. */
export async function scale(
  session: Session,
  replicas: number,
  name: string | undefined,
  flags: ScaleFlags,
): Promise<number> {
  const { cluster, log, print } = session;
  const { ensemble, set, group, membership } = await selectTarget(session, name);
  announceTarget(session, { ...ensemble, statefulSet: group });
  const wanted = set === undefined ? [] : listPodNames(set, replicas);
  const current = set?.spec.replicas ?? 0;
  if (set === undefined && replicas > 0)
    throw new CliError(
      ExitCode.noAnswer,
      `there is no StatefulSet ${group}, so its members can be scaled only to 0`,
    );
  const members = membership?.members.filter((member) => member.set === group) ?? [];
  const hasVoters = members.some(({ role }) => role === 'voter');
  const joining = wanted.filter(
    (pod) => !members.some((member) => member.pod === pod && hasFinalRole(member)),
  );
  // A removed member joins again only with a new pod.
  const removed = members
    .filter((member) => member.removed && wanted.includes(member.pod))
    .map(({ pod }) => pod);
  if (replicas === 0 && hasVoters)
    throw new CliError(ExitCode.wrongFlags, `${group} has voters, and only observers can be scaled to 0`);
  const isStatic = membership !== undefined && (await isStaticMembership(session, membership));
  const leaving = isStatic
    ? []
    : members.filter(({ pod, role }) => role && !wanted.includes(pod)).map(({ pod }) => pod);
  if (isStatic && (replicas <= current || (hasVoters && joining.length > 0)))
    throw new CliError(
      ExitCode.refused,
      'this ensemble has ZK_MEMBERSHIP=static, so nothing was changed; change ZK_REPLICAS as described in docs/operations.md, or switch to dynamic membership',
    );
  await awaitAll([
    ...(set ? [cluster.scale(group, replicas, { isDryRun: true })] : []),
    ...(removed.length > 0 ? [cluster.delete('pods', removed, { isDryRun: true })] : []),
    ...(set && isHelmManaged(set) && replicas !== current ? [checkHelmHandover(session, group)] : []),
  ]);

  const changes = [
    ...(leaving.length > 0 ? [`${leaving.join(', ')} will leave`] : []),
    ...(joining.length > 0 && membership ? [`${joining.join(', ')} will join`] : []),
  ];
  const size = pluralize(replicas, 'replica');
  log(
    `Plan: ${replicas === current ? `keep ${group} at ${size}` : `scale ${group} from ${current} to ${size}`}${changes.map((change) => `; ${change}`).join('')}`,
  );
  if (set !== undefined && replicas > current) await warnOfMissingNodes(session, set, replicas);
  if (replicas < current && set?.spec.persistentVolumeClaimRetentionPolicy.whenScaled === 'Delete')
    await announceLoss(
      session,
      'Kubernetes will also delete the PVCs of the removed pods (whenScaled: Delete).',
      flags,
    );
  if (flags.dryRun) {
    if (replicas <= current && !membership?.hasQuorum)
      throw new CliError(ExitCode.noAnswer, 'members can be removed only while the ensemble has a quorum');
    if (replicas <= current && membership) assertQuorumRemains(membership, leaving);
    print('Dry run: nothing was changed.');
    return 0;
  }

  const reachable = { ...ensemble, pods: listPodsForRemoval(ensemble.pods, membership?.members) };
  // If no pod of the StatefulSet has joined, there is nothing to remove, and the members refuse any count but 0.
  // Skip the removal only for observers, because a voter that joins in the meantime must not lose its pod.
  const isUnknownGroup =
    replicas > 0 &&
    set !== undefined &&
    isObserverSet(set) &&
    membership?.hasQuorum &&
    membership.hasAllVoters &&
    !members.some(({ role }) => role) &&
    !reachable.pods.some((pod) => getOwner(pod) === group);
  // This also runs for an unchanged number, because a pod that is already gone may still be a member.
  if (replicas <= current && !isUnknownGroup)
    await removeMembers(
      session,
      reachable,
      group,
      replicas,
      { ...flags, isQuiet: membership !== undefined && leaving.length === 0 },
      `the StatefulSet ${group} was not scaled, but members may have left; run this command again, or scale to the previous number to bring them back`,
    );
  if (set === undefined) return 0;
  try {
    await cluster.scale(group, replicas);
    print(`statefulset.apps/${group} scaled`);
    if (isHelmManaged(set)) await returnReplicasToHelm(session, group);
    if (replicas !== current) log(describeFollowUp(set, replicas));
    if (removed.length > 0) {
      print(`restarting ${removed.join(', ')}, so that they join again`);
      await cluster.delete('pods', removed);
    }
  } catch (error) {
    throw addOutcome(error, 'the scaling is not complete; run this command again');
  }
  const pending = wanted.filter((pod, index) => joining.includes(pod) || index >= current);
  if (pending.length === 0) return 0;
  const status = formatCommand(session, `kubectl zk status ${group}`);
  // When the number grows, members without a pod leave last, because the quorum for that may need the new pods.
  const remaining = replicas > current ? leaving : [];
  const reminder =
    remaining.length > 0
      ? `Still in the ensemble: ${remaining.join(', ')}. To remove them, run this command again.\n`
      : '';
  if (!flags.wait) {
    print(`${reminder}Not joined yet: ${pending.join(', ')}. To follow the pods, run:\n  ${status}`);
    return 0;
  }
  await waitUntilJoined(session, group, pending, isStatic, flags.timeout ?? JOIN_TIMEOUT_MS).catch(
    (error) => {
      throw addOutcome(
        error,
        `${reminder}${group} stays at ${replicas} replicas, and the pods join when they can. To follow them, run:\n  ${status}`,
      );
    },
  );
  if (remaining.length > 0)
    await removeMembers(
      session,
      reachable,
      group,
      replicas,
      flags,
      `${group} stays at ${replicas} replicas, but ${remaining.join(', ')} may not have left; run this command again`,
    );
  return 0;
}

function hasFinalRole({ role, awaitsVote }: Membership['members'][number]): boolean {
  return role !== undefined && !awaitsVote;
}

/** `group` is the name of the StatefulSet, which may have been deleted before its members were removed. */
async function selectTarget(session: Session, name: string | undefined) {
  const { cluster } = session;
  const { pods, statefulSets } = await listWorkloads(session, name);
  const isKnown = name !== undefined && findEnsemble(name, pods, statefulSets) !== undefined;
  // Without pods or a StatefulSet of that name, only the members can tell what it means.
  const isGuess =
    name !== undefined && !isKnown && findEnsemble(undefined, pods, statefulSets)?.others.length === 0;
  const selection = {
    name: isGuess ? undefined : name,
    pods,
    statefulSets,
    isChange: true,
    allowsNoPods: true,
  };
  const ensemble = selectEnsemble(session, selection);
  if (ensemble.statefulSet === '')
    throw new CliError(ExitCode.noAnswer, `${ensemble.namedPod} does not belong to a StatefulSet`);
  const membership = await queryMembership(session, ensemble, QUERY_TIMEOUT_MS);
  const findSets = (role: string) => [
    ...new Set(membership?.members.filter((member) => member.role === role).map(({ set }) => set)),
  ];
  let groups = [ensemble.statefulSet];
  if (name === undefined) {
    const owners = findSets('voter').filter((set) => ensemble.pods.some((pod) => getOwner(pod) === set));
    if (owners.length > 0) groups = owners;
  } else if (isGuess) {
    const observerSets = findSets('observer');
    // Observers that have left, or were scaled to 0, are known only by their StatefulSet.
    const idleSets = statefulSets.filter(
      (set) => set.spec.serviceName === ensemble.service && isObserverSet(set),
    );
    const allSets = observerSets.length > 0 ? observerSets : idleSets.map(getName);
    groups = name === OBSERVERS ? allSets : observerSets.filter((set) => set === name);
  }
  const [group = name ?? ''] = groups;
  if (groups.length > 1)
    throw new CliError(
      ExitCode.wrongFlags,
      `add the name of the StatefulSet to scale: ${groups.join(' or ')}`,
    );
  // A user may be allowed to get StatefulSets, but not to list them.
  const sets =
    statefulSets.length > 0
      ? statefulSets
      : (await cluster.get(['statefulsets'], { names: [group] })).statefulsets;
  const set: StatefulSet | undefined = sets.find((candidate) => getName(candidate) === group);
  if (set === undefined && groups.length === 0)
    throw new CliError(
      ExitCode.noAnswer,
      `the ensemble ${ensemble.statefulSet} has no StatefulSet or member named ${name}`,
    );
  return { ensemble, set, group, membership };
}

/** Predicts `planNextRemoval`: the highest id leaves first, and only if the remaining voters have a quorum with the right data. */
export function assertQuorumRemains(membership: Membership, leaving: readonly string[]): void {
  let voters = listVoters(membership);
  const leavingVoters = voters.filter(({ pod }) => leaving.includes(pod)).toSorted((a, b) => b.id - a.id);
  for (const voter of leavingVoters) {
    voters = voters.filter((other) => other !== voter);
    const quorum = countVoters(voters);
    const down = voters.filter(({ id }) => !quorum.available.includes(id)).map(({ pod }) => pod);
    if (quorum.margin < 0)
      throw new CliError(
        ExitCode.noAnswer,
        `the other voters would have no quorum without ${voter.pod} (${formatQuorum(quorum)}); bring ${down.join(', ')} back first`,
      );
  }
  if (leavingVoters.length === 0) return;
  const [marked] =
    findDataRisk(
      voters.map(({ id }) => id),
      voters.map(({ peer }) => peer),
      undefined,
    )?.lesserCopies ?? [];
  if (marked !== undefined)
    throw new CliError(
      ExitCode.noAnswer,
      `the data of ${marked.member.host} differs from the majority's, and no majority of the remaining voters would have the right data; first run kubectl zk replace-volume ${marked.member.host}`,
    );
}

/** Taints and selectors can exclude further nodes, and an autoscaler can add some, so this is only a warning. */
async function warnOfMissingNodes(
  { cluster, log }: Session,
  set: StatefulSet,
  replicas: number,
): Promise<void> {
  if (!needsOwnNode(set.spec.template)) return;
  const result = await cluster.get(['nodes'], { timeoutMs: QUERY_TIMEOUT_MS }).catch(ignoreFailure);
  if (result !== undefined && result.nodes.length < replicas)
    log(
      `warning: each member needs its own node, and the cluster has only ${pluralize(result.nodes.length, 'node')}; a new pod stays Pending until a node is added`,
    );
}

/** Falls back to ZK_MEMBERSHIP, because the status is inconclusive while a member is down. */
export async function isStaticMembership(
  { cluster }: Session,
  { pod, isDynamic }: Membership,
): Promise<boolean> {
  if (isDynamic) return false;
  const { stdout, stderr, isLost } = await cluster.exec(pod, ['printenv', 'ZK_MEMBERSHIP']);
  if (isLost) throw new NoAnswerError(ExitCode.noAnswer, stderr);
  return stdout.trim().toLowerCase() !== 'dynamic';
}

export async function removeMembers(
  session: Session,
  ensemble: Ensemble,
  group: string,
  replicas: number,
  { timeout, envFile, isQuiet }: ScaleFlags & { readonly isQuiet?: boolean },
  failureMessage: string,
): Promise<void> {
  const [pod] = listRunningPods(session, { ...ensemble, statefulSet: group });
  if (pod === undefined) {
    logPodReport(session, ensemble.pods);
    throw new CliError(ExitCode.noAnswer, 'no member can be reached, so nothing was changed');
  }
  // Without a group, the member scales its own StatefulSet.
  const args = [String(replicas), ...(getOwner(pod) === group ? [] : [group])];
  const { exitCode, stdout, isLost } = await session.cluster
    .exec(
      getName(pod),
      ['zk-entrypoint', 'scale', ...args, ...formatFlags({ timeout: formatTimeout(timeout), envFile })],
      {
        // With nothing to remove, the member advises those who scale without this plugin.
        ...(!isQuiet && { output: 'terminal' }),
        onMessage: session.log,
        timeoutMs: (timeout ?? REMOVAL_TIMEOUT_MS) + QUERY_TIMEOUT_MS,
      },
    )
    .catch((error) => {
      if (!(error instanceof InterruptedError)) throw error;
      // Ctrl-C ends kubectl, but not the command in the pod.
      const duration = formatTimeSpan(timeout ?? REMOVAL_TIMEOUT_MS);
      addOutcome(error, `${getName(pod)} may go on removing members for up to ${duration}`);
      throw addOutcome(error, failureMessage);
    });
  if (exitCode === 0) return;
  const error = new (isLost ? NoAnswerError : CliError)(exitCode, isQuiet ? stdout.trimEnd() : '');
  throw addOutcome(error, failureMessage);
}

/** Voters with a static server list do not know their observers, so for those the Ready condition has to do. */
async function waitUntilJoined(
  session: Session,
  group: string,
  names: readonly string[],
  isStatic: boolean,
  timeoutMs: number,
): Promise<void> {
  const reportWait = createWaitReporter(session);
  const deadlineMs = session.now() + timeoutMs;
  const explainFromMs = session.now() + USUAL_JOIN_MS;
  const getCallTimeoutMs = () =>
    Math.min(QUERY_TIMEOUT_MS, Math.max(POLL_INTERVAL_MS, deadlineMs - session.now()));
  for (;;) {
    const listing = await session.cluster
      .get(['pods'], { timeoutMs: getCallTimeoutMs() })
      .catch((error) => (error instanceof RejectedError ? Promise.reject(error) : ignoreFailure(error)));
    const ensemble = findEnsemble(group, listing?.pods ?? []);
    let reasons = names.flatMap((name) => {
      const pod = ensemble?.pods.find(
        (candidate) => getName(candidate) === name && !isTerminating(candidate),
      );
      if (pod === undefined)
        return listing ? `${name} has not been created yet` : 'kubectl cannot list the pods';
      return isReady(pod) ? [] : (diagnosePod(session, pod).cause?.cause ?? `${name} is not Ready`);
    });
    // The member knows why it is not ready, and how far its sync has come.
    const unready = ensemble?.pods.find((pod) => reasons[0] === `${getName(pod)} is not Ready`);
    if (unready !== undefined && isRunning(session, unready) && session.now() >= explainFromMs) {
      const { stderr, isLost } = await session.cluster.exec(getName(unready), ['zk-entrypoint', 'ready'], {
        timeoutMs: getCallTimeoutMs(),
      });
      if (!isLost && stderr !== '') reasons[0] += `: ${escapeControlChars(stderr)}`;
    }
    if (ensemble !== undefined && reasons.length === 0 && !isStatic) {
      const membership = await queryMembership(session, ensemble, getCallTimeoutMs());
      const hasJoined = (name: string) =>
        membership?.members.some((member) => member.pod === name && hasFinalRole(member) && member.serves);
      reasons = names.filter((name) => !hasJoined(name)).map((name) => `${name} has not joined yet`);
    }
    if (reasons[0] === undefined)
      return session.print(
        isStatic
          ? `Ready: ${names.join(', ')}`
          : `${names.join(', ')} ${names.length === 1 ? 'has' : 'have'} joined the ensemble`,
      );
    if (session.now() >= deadlineMs)
      throw new CliError(
        ExitCode.noAnswer,
        `gave up after ${formatTimeSpan(timeoutMs)}: ${reasons.join('; ')}`,
      );
    reportWait(reasons[0]);
    await session.sleep(POLL_INTERVAL_MS);
  }
}
