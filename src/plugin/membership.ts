/** Asks a member who is in the ensemble. */
import * as v from 'valibot';
import { parseJson } from '../util/json.ts';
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
  }[];
}

export async function queryMembership(session: Session, ensemble: Ensemble, timeoutMs: number) {
  for (const pod of listRunningPods(session, ensemble).map(getName)) {
    const command = ['zk-entrypoint', 'status', '--output=json'];
    const { stdout } = await session.cluster.exec(pod, command, { timeoutMs });
    const { success, output } = v.safeParse(StatusSchema, parseJson(stdout));
    if (!success) continue;
    const { membership } = output;
    const members = output.members.map(({ name, id = -1, votes, serves, removed, waiting }) => {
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
      } as const;
    });
    return {
      pod,
      hasQuorum: output.quorum.exists,
      isDynamic:
        membership !== undefined ||
        output.members.every(({ reported }) => (reported?.changes ?? 'never') !== 'never'),
      members,
    } satisfies Membership;
  }
  return undefined;
}
