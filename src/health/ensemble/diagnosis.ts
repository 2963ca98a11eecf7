/** Names the main cause of an ensemble's problem, and the one step to take next. */

import { CORRUPTION_CODES } from '../../quorum/startup/repair.ts';
import type { Platform } from '../../util/mounts.ts';
import { formatMemberFlags, listCopyCommands } from '../../util/platform-advice.ts';
import { pluralize } from '../../util/units.ts';
import type { EnsembleStatus } from './ensemble-status.ts';
import { hasConflictingData, type MemberSummary } from './member-summary.ts';
import { getPodName, type PluginContext, type PodStates } from './pod-states.ts';
import { findFirstStart, findRestore } from './transitions.ts';

/** What the `status` command knows besides the responses of the members. */
export interface StatusContext extends Partial<PluginContext> {
  readonly pods?: PodStates;
  readonly platform?: Platform;
  readonly isBackupScheduled?: boolean | undefined;
}

export interface NextStep {
  /** A condition or an alternative, to read before the commands. */
  readonly text?: string;
  readonly commands: readonly string[];
}

export interface Diagnosis {
  /** Names a normal transition, in place of the outage that the first line would report. */
  readonly label?: string;
  readonly cause?: string;
  readonly next?: NextStep;
  /** True if everything that the members report follows from the cause. */
  readonly explainsAll?: boolean;
}

/** How long the start of an empty ensemble is pointed out. After that, the failing backup job raises an alert. */
const EMPTY_START_NOTICE_MS = 86_400_000;

const RETAINED_VOLUMES_PAGE = 'docs/recovery.md#reuse-retained-volumes';

export function diagnose(status: EnsembleStatus, context: StatusContext, nowMs: number): Diagnosis {
  const { platform = 'kubernetes' } = context;
  const podCause = context.causes?.[0];
  const hasFault =
    podCause !== undefined ||
    status.members.some((member) => member.stall !== undefined || hasConflictingData(member));
  const transition =
    findRestore(status.members, nowMs, platform) ??
    (hasFault ? undefined : findFirstStart(status.members, context.pods ?? new Map(), nowMs));
  if (transition?.label !== undefined && !hasFault) return { ...transition, explainsAll: true };
  const fault: Diagnosis | undefined =
    diagnoseTwoHistories(status) ??
    diagnoseFullVolumes(status) ??
    diagnoseSingleServerData(status) ??
    diagnoseAllVolumesLost(status, context) ??
    diagnoseLostVolumes(status, platform) ??
    diagnoseMissingReplicas(status, context.pods) ??
    (transition === undefined ? diagnoseCorruptMajority(status, context) : undefined) ??
    (podCause && { next: { commands: [podCause.next ?? `kubectl describe pod ${podCause.pod}`] } }) ??
    diagnoseMember(status, context.pods);
  if (transition !== undefined) {
    const next = fault?.next ?? transition.next;
    return { cause: [transition.cause, fault?.cause].filter(Boolean).join(' '), ...(next && { next }) };
  }
  return fault ?? diagnoseEmptyStart(status, context, nowMs) ?? {};
}

const hasData = ({ details, waiting }: MemberSummary) => details?.volume === 'data' || waiting?.hasData;

/** Recognizes two quorums that have formed while they could not reach each other. */
function diagnoseTwoHistories({ members }: EnsembleStatus): Diagnosis | undefined {
  const leaders = members.filter(
    ({ mode, details }) => (mode === 'leader' || mode === 'standalone') && details?.history,
  );
  if (new Set(leaders.map(({ details }) => details?.history?.id)).size < 2) return undefined;
  const names = leaders.map(({ name, details }) => `${name} (since ${details?.history?.since})`);
  return {
    cause: `${names.join(' and ')} lead unrelated data, and both accept writes.`,
    next: {
      text: 'choose the data to keep; see "ZooKeeperNotOneLeader" in docs/runbook.md',
      commands: [],
    },
  };
}

function diagnoseFullVolumes({ members }: EnsembleStatus): Diagnosis | undefined {
  const names = members.filter(({ isVolumeFull }) => isVolumeFull).map(({ name }) => name);
  if (names.length === 0 || members.every(({ problems }) => problems.length === 0)) return undefined;
  return {
    cause: `There is no space left on the ${names.length === 1 ? 'volume' : 'volumes'} of ${names.join(', ')}.`,
    next: {
      text: 'expand each full volume (in the chart, with persistence.expandTo), after which its member starts again by itself',
      commands: [],
    },
  };
}

/** Recognizes a single server's volume that cannot grow into an ensemble, because some of the new members are missing. */
function diagnoseSingleServerData({ members }: EnsembleStatus): Diagnosis | undefined {
  const [owner, ...others] = members.filter(hasData);
  const missing = members.filter(({ votes, hasAnswered }) => votes && !hasAnswered);
  if (owner === undefined || others.length > 0 || missing.length === 0) return undefined;
  const { known, restored } = owner.details ?? {};
  if (members.some(({ serves }) => serves) || known?.join() !== String(owner.id) || restored !== undefined)
    return undefined;
  return {
    cause: `${owner.name} has the data of a single server, which grows into an ensemble only once all new members run.`,
    next: {
      text: `start ${missing.map(({ name }) => name).join(', ')}, or keep a single server with ZK_REPLICAS=1 (replicaCount: 1 in the chart)`,
      commands: [],
    },
  };
}

/** What the members report has the command that starts them empty. */
function diagnoseAllVolumesLost({ members }: EnsembleStatus, context: StatusContext): Diagnosis | undefined {
  if (!members.some(({ waiting }) => waiting?.kind === 'lost')) return undefined;
  return {
    cause: 'The ensemble has lost all its volumes, and waits instead of starting empty.',
    next: {
      text: `first look for retained volumes (${RETAINED_VOLUMES_PAGE}), and otherwise run`,
      commands: [`kubectl zk restore ${context.isBackupScheduled ? '--from latest' : 'FILE'} --dry-run`],
    },
  };
}

function diagnoseLostVolumes({ quorum, members }: EnsembleStatus, platform: Platform): Diagnosis | undefined {
  if (members.some(({ serves }) => serves)) return undefined;
  const survivors = members.filter(hasData);
  // A new voter is empty too, but no survivor has served with it. A manual restore empties members on purpose.
  const hasLostData = ({ id = -1, votes, waiting, details }: MemberSummary) =>
    votes &&
    waiting !== undefined &&
    details?.volume === 'empty' &&
    details.restored === undefined &&
    survivors.some((survivor) => survivor.details?.known?.includes(id) ?? true);
  const lostCount = members.filter(hasLostData).length;
  if (lostCount === 0 || quorum.voters - lostCount >= quorum.needed) return undefined;
  const names = survivors.map(({ name }) => name).join(', ');
  // A volume from another image does not show with which voters it has served.
  const [survivor] = survivors;
  const mayBeSingleServer =
    survivors.length === 1 && survivor?.details?.volume === 'data' && !survivor.details.history;
  const alternative = mayBeSingleServer
    ? ' If that is the data of a single server, the others never had any, and a recovery loses nothing.'
    : '';
  return {
    cause: `${lostCount} of ${quorum.voters} voters ${lostCount === 1 ? 'has lost its' : 'have lost their'} data; ${names} still ${survivors.length === 1 ? 'has' : 'have'} data.${alternative}`,
    next: suggestRecovery('reattach the lost volumes if you can, or', members, platform),
    explainsAll: true,
  };
}

/** A member that has exited cannot say why. Unless Kubernetes knows another cause, its data may be corrupt. */
function diagnoseCorruptMajority(
  { quorum, members }: EnsembleStatus,
  { platform = 'kubernetes', pods, causes = [] }: StatusContext,
): Diagnosis | undefined {
  const awaitsRepair = ({ waiting }: MemberSummary) => waiting?.kind === 'repair';
  const failed = members.filter((member) => member.votes && (!member.hasAnswered || awaitsRepair(member)));
  const hasSurvivor = members.some((member) => hasData(member) && !failed.includes(member));
  if (quorum.exists || !hasSurvivor || quorum.voters - failed.length >= quorum.needed) return undefined;
  const hasCorruption =
    failed.some(awaitsRepair) ||
    causes.some(({ cause }) => CORRUPTION_CODES.some((code) => cause.includes(code)));
  if (!hasCorruption && (causes.length > 0 || pods?.size)) return undefined;
  const names = failed.map(({ name }) => name).join(', ');
  const advice = `start ${names} if you can; if the logs report corrupt data, keep every volume, put the members on hold (docs/recovery.md), and`;
  return { next: suggestRecovery(advice, members, platform) };
}

function suggestRecovery(
  introduction: string,
  members: readonly MemberSummary[],
  platform: Platform,
): NextStep {
  const text = `${introduction} preview a recovery`;
  if (platform === 'kubernetes') return { text, commands: ['kubectl zk recover --dry-run'] };
  // Compose knows a member by its service name, without the domain that the server list may add.
  const getName = ({ host }: MemberSummary) =>
    platform === 'container' && !/^[\d.]+$/.test(host) ? host.replace(/\..*/, '') : host;
  const [survivor = 'SERVICE'] = members.filter(hasData).map(getName);
  return {
    text: `${text} from outside the members; adapt --members and --exec to how you reach them`,
    commands: [
      ...(platform === 'container' ? listCopyCommands(survivor) : []),
      `zk-entrypoint recover --dry-run ${formatMemberFlags(platform, members.map(getName))}`,
    ],
  };
}

/** Recognizes a StatefulSet that is too small for a quorum of its data's voters, as after a reinstall over old PVCs. */
function diagnoseMissingReplicas(
  { quorum, members }: EnsembleStatus,
  pods: PodStates = new Map(),
): Diagnosis | undefined {
  const voterPods = members.filter(({ votes }) => votes).map(getPodName);
  const podCount = voterPods.filter((name) => pods.has(name)).length;
  const statefulSets = new Set(voterPods.map((name) => /^(.+)-\d+$/.exec(name)?.[1]));
  const [statefulSet] = statefulSets;
  const lacksOnlyLastPods = voterPods.slice(0, podCount).every((name) => pods.has(name));
  if (members.some(({ serves }) => serves) || podCount === 0 || podCount >= quorum.needed) return undefined;
  if (statefulSet === undefined || statefulSets.size > 1 || !lacksOnlyLastPods) return undefined;
  return {
    cause: `The StatefulSet ${statefulSet} has ${pluralize(podCount, 'pod')}, but its data has ${voterPods.length} voters.`,
    next: {
      text: `with Helm, set replicaCount=${voterPods.length}; otherwise run`,
      commands: [`kubectl scale statefulset ${statefulSet} --replicas=${voterPods.length}`],
    },
    explainsAll: true,
  };
}

/** Suggests a step for a member that runs no server. The other problems of a member come with their own advice. */
function diagnoseMember({ members }: EnsembleStatus, pods: PodStates = new Map()): Diagnosis | undefined {
  const inPods = members.filter((member) => pods.has(getPodName(member)));
  const silent = inPods.find(({ hasAnswered }) => !hasAnswered);
  if (silent !== undefined) return { next: { commands: [`kubectl describe pod ${getPodName(silent)}`] } };
  const held = inPods.find(({ waiting }) => waiting?.kind === 'held');
  return (
    held && {
      next: {
        text: 'when the reason for the hold is resolved, run',
        commands: [`kubectl zk release ${getPodName(held)}`],
      },
    }
  );
}

/**
 * Unless the controller has seen the ensemble serve, no member can tell the loss of all volumes from a first start.
 * A new ensemble is far more likely, so this suggests no step.
 */
function diagnoseEmptyStart(
  { members }: EnsembleStatus,
  context: StatusContext,
  nowMs: number,
): Diagnosis | undefined {
  const history = members.find(({ serves, details }) => serves && details?.history)?.details?.history;
  if (history?.origin !== 'empty' || nowMs - Date.parse(history.since) > EMPTY_START_NOTICE_MS)
    return undefined;
  const { platform = 'kubernetes', isBackupScheduled } = context;
  const hint =
    platform === 'kubernetes' && isBackupScheduled
      ? ` If you expected data, see ${RETAINED_VOLUMES_PAGE}.`
      : '';
  return { cause: `The ensemble is new: it started without data at ${history.since}.${hint}` };
}
