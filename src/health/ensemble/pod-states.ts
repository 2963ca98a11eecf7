import type { MemberState } from './member-state.ts';

/** The pods of the ensemble by name, as `kubectl zk status` has listed them. */
export type PodStates = ReadonlyMap<string, 'ready' | 'unready' | 'terminating'>;

/** Parses a list such as `zk-0=ready zk-1=unready`. The plugin may be newer, so other entries are ignored. */
export function parsePodStates(text = ''): PodStates {
  const entries = text.matchAll(/(?<=^| )([a-z0-9-]{1,63})=(ready|unready|terminating)(?= |$)/g);
  return new Map([...entries].map(([, name, state]) => [name, state])) as PodStates;
}

function getPodName({ name }: Pick<MemberState, 'name'>): string {
  return name.split('.', 1)[0]?.toLowerCase() ?? name;
}

/**
 * Checks whether the pod of a member that does not respond is known to exist. Without a list of the pods, a refused
 * connection to the pod's DNS name shows this too.
 */
export function hasPod(member: MemberState, pods: PodStates): boolean {
  const isRefused = member.address !== undefined && !member.outOfReach;
  return pods.has(getPodName(member)) || (isRefused && /\.svc(\.|$)/.test(member.name));
}

/** Returns the pods that are not Ready and that no member runs in yet. They have been added by a scale-up. */
export function findStartingPods(members: readonly MemberState[], pods: PodStates): string[] {
  const memberPods = members.map(getPodName);
  // If the server list does not use the names of the pods, no pod can be told from a member.
  if (!memberPods.some((name) => pods.has(name))) return [];
  return [...pods].flatMap(([name, state]) =>
    state === 'unready' && !memberPods.includes(name) ? [name] : [],
  );
}
