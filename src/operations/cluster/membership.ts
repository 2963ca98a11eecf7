/** Asks a member who is in the ensemble. */
import * as v from 'valibot';
import type { EnsembleStatus } from '../../health/ensemble/ensemble-status.ts';
import { countQuorum, type Quorum, type QuorumPeer, toQuorumPeer } from '../../quorum/count-quorum.ts';
import { StatusSchema } from '../../quorum/status-schema.ts';
import { parseJson } from '../../util/json.ts';
import type { Session } from '../session.ts';
import { getName, isTerminating, type Pod } from './resources.ts';
import { type Ensemble, listRunningPods } from './select-ensemble.ts';

type FieldsOf<Printed> = { readonly [Key in keyof Printed]?: v.GenericSchema };

/** The part of `status --output json` that the plugin reads. The pod may run another version. */
const StatusOutputSchema = v.object({
  quorum: v.object({ exists: v.boolean() }),
  members: v.array(
    v.object({
      name: v.string(),
      id: v.optional(v.number()),
      votes: v.boolean(),
      serves: v.boolean(),
      removed: v.optional(v.boolean(), false),
      mode: v.optional(v.string()),
      stops: v.optional(v.boolean(), false),
      ...v.pick(StatusSchema, ['stall', 'dataMark']).entries,
      reported: v.nullish(
        v.object({
          changes: v.optional(v.string()),
          voters: v.optional(v.array(v.number())),
          joinsAs: v.optional(v.string()),
        }),
      ),
      waiting: v.nullish(v.object({ kind: v.string() })),
    } satisfies FieldsOf<EnsembleStatus['members'][number]>),
  ),
  membership: v.optional(v.object({ voters: v.array(v.number()), observers: v.array(v.number()) })),
} satisfies FieldsOf<EnsembleStatus>);

/** The members as one of them sees them. */
export interface Membership {
  /** The pod that has answered. */
  readonly pod: string;
  readonly hasQuorum: boolean;
  /** False if a serving member has a voter that `members` does not count, as when the pod has missed a scale-up. */
  readonly hasAllVoters: boolean;
  /** True if the status confirms dynamic membership. False does not prove that it is static. */
  readonly isDynamic: boolean;
  readonly members: readonly {
    readonly id: number;
    readonly pod: string;
    readonly set: string;
    readonly role: 'voter' | 'observer' | undefined;
    readonly serves: boolean;
    /** True until a future voter has become one. It may be an observer in the meantime. */
    readonly awaitsVote: boolean;
    readonly removed: boolean;
    readonly isOnHold: boolean;
    /** True if it has dynamic membership, but has not switched from its static server list yet. */
    readonly hasStaticList: boolean;
    /** For `countQuorum`. */
    readonly peer: QuorumPeer;
  }[];
}

export function listVoters({ members }: Membership): Membership['members'] {
  return members.filter(({ role }) => role === 'voter');
}

/** A removal needs a member that serves until it is complete. If none of `members` does, any pod may try. */
export function listPodsForRemoval(
  pods: readonly Pod[],
  members: Membership['members'] = [],
): readonly Pod[] {
  const serving = members.filter(({ serves }) => serves).map(({ pod }) => pod);
  const staying = pods.filter((pod) => serving.includes(getName(pod)) && !isTerminating(pod));
  return staying.length > 0 ? staying : pods;
}

/** Counts the quorum of `voters`, to which only `counted` can contribute. */
export function countVoters(voters: Membership['members'], counted = voters): Quorum {
  return countQuorum(
    voters.map(({ id }) => id),
    counted.map(({ peer }) => peer),
  );
}

/** Returns undefined if no member answers. `onFailure` gets the reason for each. */
export async function queryMembership(
  session: Session,
  ensemble: Ensemble,
  timeoutMs: number,
  onFailure?: (reason: string) => void,
): Promise<Membership | undefined> {
  for (const pod of listRunningPods(session, ensemble).map(getName)) {
    const command = ['zk-entrypoint', 'status', '--output=json'];
    const { stdout, stderr } = await session.cluster.exec(pod, command, { timeoutMs });
    const { success, output } = v.safeParse(StatusOutputSchema, parseJson(stdout));
    if (!success) {
      onFailure?.(`${pod}: ${stderr || 'no answer'}`);
      continue;
    }
    const { membership } = output;
    const members = output.members.map((member) => {
      const { name, id = -1, votes, serves, removed, waiting, mode, reported } = member;
      const [podName = ''] = name.toLowerCase().split('.');
      const isVoter = membership?.voters.includes(id) ?? votes;
      const isObserver = membership?.observers.includes(id) ?? !votes;
      const role = isVoter ? 'voter' : isObserver ? 'observer' : undefined;
      const isOnHold = waiting?.kind === 'held';
      return {
        id,
        pod: podName,
        set: podName.replace(/-\d+$/, ''),
        role,
        serves,
        awaitsVote: !isVoter && reported?.joinsAs === 'participant',
        removed,
        isOnHold,
        hasStaticList: reported?.changes === 'later' || reported?.changes === 'soon',
        peer: {
          ...toQuorumPeer(
            {
              ...member,
              name: podName,
              mode: serves ? (mode ?? 'follower') : undefined,
              reported: undefined,
            },
            id,
          ),
          isOnHold,
        },
      } as const;
    });
    return {
      pod,
      hasQuorum: output.quorum.exists,
      hasAllVoters: output.members
        .filter(({ serves, removed }) => serves && !removed)
        .flatMap(({ reported }) => reported?.voters ?? [])
        .every((voterId) => members.some(({ id, role }) => id === voterId && role === 'voter')),
      isDynamic:
        membership !== undefined ||
        output.members.every(({ reported }) => (reported?.changes ?? 'never') !== 'never'),
      members,
    };
  }
  return undefined;
}
