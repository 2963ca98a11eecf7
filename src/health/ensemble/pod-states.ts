import * as v from 'valibot';
import { parseJson } from '../../util/json.ts';
import { lenient, listOf } from '../../util/schema.ts';
import type { MemberSummary } from './member-summary.ts';

/** The pods of the ensemble by name, as `kubectl zk status` has listed them. */
export type PodStates = ReadonlyMap<string, 'ready' | 'unready' | 'failing' | 'terminating'>;

/** Parses a list such as `zk-0=ready zk-1=unready`. The plugin may be newer, so other entries are ignored. */
export function parsePodStates(text = ''): PodStates {
  const entries = text.matchAll(/(?<=^| )([a-z0-9-]{1,63})=(ready|unready|failing|terminating)(?= |$)/g);
  return new Map([...entries].map(([, name, state]) => [name, state])) as PodStates;
}

const PluginContextSchema = v.object({
  /** The kubectl flags that select the cluster and the namespace, quoted for a shell. */
  flags: lenient(v.string()),
  /** The name of the StatefulSet, if the namespace has several ensembles. */
  name: lenient(v.string()),
  /** Asks for the text as JSON, with the next step apart, so that the plugin can put its own section before it. */
  wantsParts: lenient(v.boolean()),
  /** For `inspect`: the mount points of the member's PVCs. */
  volumes: lenient(listOf(v.string())),
  /** Why pods are down, as only Kubernetes knows it, worst first. `next` is a command. */
  causes: lenient(listOf(v.object({ pod: v.string(), cause: v.string(), next: lenient(v.string()) }))),
});

export type PluginContext = Readonly<v.InferOutput<typeof PluginContextSchema>>;

/** Parses the JSON with which `kubectl zk` adds what it knows. Invalid parts are ignored. */
export function parsePluginContext(text = ''): Partial<PluginContext> {
  return v.parse(lenient(PluginContextSchema), parseJson(text)) ?? {};
}

export function getPodName({ name }: Pick<MemberSummary, 'name'>): string {
  return name.split('.', 1)[0]?.toLowerCase() ?? name;
}

/**
 * Checks whether the pod of a member that does not respond is known to exist. Without a list of the pods, a refused
 * connection to the pod's DNS name shows this too.
 */
export function hasPod(member: MemberSummary, pods: PodStates): boolean {
  const isRefused = member.address !== undefined && !member.outOfReach;
  return pods.has(getPodName(member)) || (isRefused && /\.svc(\.|$)/.test(member.name));
}

/** Returns the pods that a scale-up has added, and that are still starting: no member runs in them, and none has failed. */
export function findStartingPods(members: readonly Pick<MemberSummary, 'name'>[], pods: PodStates): string[] {
  const memberPods = members.map(getPodName);
  // If the server list does not use the names of the pods, no pod can be told from a member.
  if (!memberPods.some((name) => pods.has(name))) return [];
  return [...pods].flatMap(([name, state]) =>
    state === 'unready' && !memberPods.includes(name) ? [name] : [],
  );
}
