/** Asks the members whether the ensemble can get the size that an upgrade or a rollback wants. */

import {
  countVoters,
  listVoters,
  type Membership,
  queryMembership,
} from '../../operations/cluster/membership.ts';
import {
  getName,
  getOwner,
  isTerminating,
  type Pod,
  type StatefulSet,
} from '../../operations/cluster/resources.ts';
import { type Ensemble, findEnsemble } from '../../operations/cluster/select-ensemble.ts';
import { assertQuorumRemains, isStaticMembership } from '../../operations/scale.ts';
import { addOutcome, formatCommand, NoAnswerError, type Session } from '../../operations/session.ts';
import { getObserverSetName, QUERY_TIMEOUT_MS } from '../../operations/upgrade-status/release.ts';
import { CliError, ExitCode } from '../../util/exit-codes.ts';
import { retryPassingErrors } from '../passing-errors.ts';

/** The Jobs have a deadline of 270 s, and a query of silent members can take a third of that. */
export const RETRY_OPTIONS = { limitMs: 30_000 };

export interface Sizes {
  readonly voters: number;
  readonly observers: number;
}

interface Resize {
  readonly group: string;
  readonly from: number;
  readonly to: number;
}

interface ScaleDown extends Resize {
  readonly ensemble: Ensemble;
  readonly membership: Membership;
  /** The members whose pods the upgrade will delete. */
  readonly leaving: Membership['members'];
}

/** Refuses a number of members that would end the quorum. It changes nothing. */
export function checkSize(session: Session, name: string, wanted: Sizes): Promise<void> {
  return assertSafeSize(session, name, wanted);
}

/** For a rollback that deletes the PVCs of the removed pods. The members' state matters only if voters are removed. */
export function checkRemovedClaims(session: Session, name: string, wanted: Sizes): Promise<void> {
  const removesVoters = ({ group, from, to }: Resize) => group === name && to < from;
  return assertSafeSize(session, name, wanted, removesVoters).catch((error) => {
    throw addOutcome(
      error,
      'The rollback could delete PVCs that have the only copies of some writes (whenScaled: Delete).',
    );
  });
}

function assertSafeSize(
  session: Session,
  name: string,
  wanted: Sizes,
  shouldCheck?: (resize: Resize) => boolean,
): Promise<void> {
  const check = async () => {
    const scaleDowns = await planScaleDowns(session, name, wanted, shouldCheck);
    const ofVoters = scaleDowns.find(({ group }) => group === name);
    if (ofVoters !== undefined) await assertVotersCanLeave(session, ofVoters);
  };
  return retryPassingErrors(session, name, check, RETRY_OPTIONS);
}

/** @throws CliError if the ensemble cannot get the wanted size safely */
async function planScaleDowns(
  session: Session,
  name: string,
  wanted: Sizes,
  shouldCheck: (resize: Resize) => boolean = () => true,
): Promise<ScaleDown[]> {
  const { pods: listed, statefulsets } = await session.cluster.get(['statefulsets', 'pods']);
  const groups = [
    { group: name, to: wanted.voters, firstOrdinal: 0 },
    { group: getObserverSetName(name), to: wanted.observers, firstOrdinal: 100 },
  ];
  const pods = listed.map((pod) =>
    adopt(
      pod,
      groups.map(({ group }) => group),
    ),
  );
  const ensemble = findEnsemble(name, pods, statefulsets);
  if (ensemble === undefined) return [];
  const findSet = (group: string) =>
    statefulsets.find(
      (set) => getName(set) === group && (set.spec.serviceName || group) === ensemble.service,
    );
  const resizes = groups
    .map(({ group, to, firstOrdinal }) => {
      const running = ensemble.pods.filter((pod) => getOwner(pod) === group && !isTerminating(pod));
      const countUpTo = (pod: string) => Number(pod.slice(group.length + 1)) - firstOrdinal + 1;
      const from = findSet(group)?.spec.replicas ?? Math.max(0, ...running.map(getName).map(countUpTo));
      return { group, from, to, isLeaving: (pod: string) => countUpTo(pod) > to };
    })
    .filter(({ from, to }) => from !== to && from > 0)
    .filter(shouldCheck);
  if (resizes.length === 0) return [];

  let silenceReason = '';
  const membership = await queryMembership(session, ensemble, QUERY_TIMEOUT_MS, (reason) => {
    silenceReason = reason;
  });
  const requireQuorum = ({ group, from }: Resize): Membership => {
    if (membership?.hasQuorum) return membership;
    const isUnknown = membership === undefined && silenceReason !== '';
    const cause = isUnknown
      ? `no member can confirm that the ensemble has a quorum (${silenceReason})`
      : 'members can leave only while the ensemble has a quorum';
    throw new (isUnknown ? NoAnswerError : CliError)(
      ExitCode.noAnswer,
      `${cause}, so nothing was changed. Keep ${from} replicas of ${group} until kubectl zk status reports a quorum, and then scale down.`,
    );
  };
  const isStatic =
    membership === undefined
      ? hasStaticList(findSet(name)?.spec.template ?? ensemble.pods[0])
      : await isStaticMembership(session, membership);
  if (isStatic) {
    const voters = resizes.find(({ group }) => group === name);
    if (voters !== undefined) assertOneStep(voters, membership);
    if (voters !== undefined && voters.to < voters.from) assertOthersServe(voters, requireQuorum(voters));
    return [];
  }
  return resizes
    .filter(({ from, to }) => to < from)
    .map((resize) => {
      const membership = requireQuorum(resize);
      if (resize.group === name && !membership.hasAllVoters)
        throw new CliError(
          ExitCode.noAnswer,
          `${membership.pod} does not know all current voters, so nothing was changed. Try again when kubectl zk status shows it as serving.`,
        );
      const leaving = membership.members.filter(
        ({ set, pod }) => set === resize.group && resize.isLeaving(pod),
      );
      assertQuorumRemains(
        membership,
        leaving.map(({ pod }) => pod),
      );
      return { ...resize, ensemble, membership, leaving };
    });
}

/** After `kubectl delete --cascade=orphan`, the StatefulSet that the upgrade creates will adopt the pods by their names. */
function adopt(pod: Pod, groups: readonly string[]): Pod {
  const name = getName(pod).replace(/-\d+$/, '');
  if (pod.metadata.ownerReferences.length > 0 || !groups.includes(name)) return pod;
  return { ...pod, metadata: { ...pod.metadata, ownerReferences: [{ kind: 'StatefulSet', name }] } };
}

function hasStaticList(workload: StatefulSet['spec']['template'] | undefined): boolean {
  return (workload?.spec.containers ?? []).some(({ env }) =>
    env.some((variable) => variable.name === 'ZK_MEMBERSHIP' && variable['value'] === 'static'),
  );
}

function assertOneStep({ group, from, to }: Resize, membership: Membership | undefined): void {
  // After an unfinished upgrade, the members have another list than the StatefulSet.
  const listed = (membership && listVoters(membership).filter(({ set }) => set === group).length) || from;
  const tooFar = [from, listed].find(
    (count) => count !== to && (Math.abs(count - to) > 1 || Math.min(count, to) === 1),
  );
  if (tooFar !== undefined)
    throw new CliError(
      ExitCode.refused,
      `a static server list cannot change from ${tooFar} to ${to} voters in a rolling restart, so nothing was changed. Set membership=dynamic in an upgrade of its own, and then run kubectl zk scale ${to} ${group}.`,
    );
}

/** The pod goes at once, and the old static list still counts it. */
function assertOthersServe({ group, to }: Resize, membership: Membership): void {
  const [down] = countVoters(
    listVoters(membership).filter(({ pod }) => pod !== `${group}-${to}`),
  ).unavailable;
  if (down !== undefined)
    throw new CliError(
      ExitCode.noAnswer,
      `${down.reason}, so no other voter may go, and nothing was changed. Bring it back (kubectl zk status), and run the upgrade again.`,
    );
  assertQuorumRemains(membership, [`${group}-${to}`]);
}

/** Voters leave as their pods stop. If they cannot, the roll-out removes them, but it needs a quorum without them for that. */
async function assertVotersCanLeave(session: Session, scaleDown: ScaleDown): Promise<void> {
  const { group, to, membership, leaving } = scaleDown;
  const voters = listVoters(membership);
  const staying = voters.filter((voter) => !leaving.includes(voter));
  // The pods of a failed scale-up may never have joined.
  if (staying.length === voters.length) return;
  const { margin } = countVoters(voters, staying);
  const usesStaticList = voters.some(({ hasStaticList }) => hasStaticList);
  const refuse = (reason: string): never => {
    const command = formatCommand(session, `kubectl zk scale ${to} ${group}`);
    // Restarting every member can take longer than the default timeout of a scale-down.
    const timeoutFlag = usesStaticList ? ' --timeout 10m' : '';
    throw new CliError(
      ExitCode.refused,
      `replicaCount=${to} would end the quorum, because ${reason}. Nothing was changed. First run: ${command}${timeoutFlag}`,
    );
  };
  // Members with a static list must each restart before a voter can be removed, which needs one voter to spare.
  if (margin < 1 && usesStaticList)
    refuse('the members keep their static server list until one is added or removed');
  if (margin >= 0) return;
  for (const { pod } of leaving.filter(({ role, serves }) => role === 'voter' && serves)) {
    const command = ['zk-entrypoint', 'upgrade-step', 'read-size', group];
    const { exitCode, stdout, stderr, isLost } = await session.cluster.exec(pod, command, {
      timeoutMs: QUERY_TIMEOUT_MS,
    });
    if (isLost)
      throw new NoAnswerError(
        ExitCode.noAnswer,
        `cannot ask ${pod} whether it would leave the ensemble (${stderr}), so nothing was changed`,
      );
    if (exitCode === 0) continue;
    const cause = stdout.trim() || stderr;
    refuse(`${pod} cannot read its StatefulSet, and would not leave the ensemble (${cause})`);
  }
}
