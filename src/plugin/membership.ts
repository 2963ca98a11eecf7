/** Asks a member who is in the ensemble. */
import * as v from 'valibot';
import type { QuorumPeer } from '../quorum/count-quorum.ts';
import { StallReportSchema } from '../quorum/stall-report.ts';
import { parseJson } from '../util/json.ts';
import { lenient } from '../util/schema.ts';
import { type Ensemble, listRunningPods } from './ensemble.ts';
import { getName } from './resources.ts';
import type { Session } from './session.ts';

const StatusSchema = v.object({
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
      stall: lenient(StallReportSchema),
      dataMark: v.optional(v.unknown()),
      reported: v.nullish(v.object({ changes: v.optional(v.string()) })),
      waiting: v.nullish(v.object({ kind: v.string() })),
    }),
  ),
  membership: v.optional(v.object({ voters: v.array(v.number()), observers: v.array(v.number()) })),
});

/** The members as one of them sees them. */
export interface Membership {
  /** The pod that has answered. */
  readonly pod: string;
  readonly hasQuorum: boolean;
  /** True if the status confirms dynamic membership. False does not prove that it is static. */
  readonly isDynamic: boolean;
  readonly members: readonly {
    readonly id: number;
    readonly pod: string;
    readonly set: string;
    readonly role: 'voter' | 'observer' | undefined;
    readonly serves: boolean;
    readonly removed: boolean;
    readonly isOnHold: boolean;
    /** True if it has dynamic membership, but has not switched from its static server list yet. */
    readonly hasStaticList: boolean;
    /** True if its data is known to differ from the majority's. */
    readonly isMarked: boolean;
    /** For `countQuorum`. */
    readonly peer: QuorumPeer;
  }[];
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
    const { success, output } = v.safeParse(StatusSchema, parseJson(stdout));
    if (!success) {
      onFailure?.(`${pod}: ${stderr || 'no answer'}`);
      continue;
    }
    const { membership } = output;
    const members = output.members.map((member) => {
      const { name, id = -1, votes, serves, removed, waiting, mode, stops, stall, reported } = member;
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
        removed,
        isOnHold,
        isMarked: Boolean(member.dataMark),
        hasStaticList: reported?.changes === 'later' || reported?.changes === 'soon',
        peer: {
          member: { id, host: podName },
          mode: serves ? (mode ?? 'follower') : undefined,
          isStopping: stops,
          isOnHold,
          stall,
        },
      } as const;
    });
    return {
      pod,
      hasQuorum: output.quorum.exists,
      isDynamic:
        membership !== undefined ||
        output.members.every(({ reported }) => (reported?.changes ?? 'never') !== 'never'),
      members,
    };
  }
  return undefined;
}
