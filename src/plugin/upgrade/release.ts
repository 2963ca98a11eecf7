import { getName, type StatefulSet } from '../resources.ts';
import { type Ensemble, findEnsemble } from '../select-ensemble.ts';
import type { Session } from '../session.ts';

export const QUERY_TIMEOUT_MS = 30_000;

/** What an upgrade changes: the StatefulSet of the voters, and that of the observers if there is one. */
export interface Release {
  readonly ensemble: Ensemble;
  readonly voters: StatefulSet;
  readonly sets: readonly StatefulSet[];
}

export function getObserverSetName(name: string): string {
  return `${name}-observer`;
}

/** Returns undefined if the StatefulSet of the voters does not exist. */
export async function loadRelease({ cluster }: Session, name: string): Promise<Release | undefined> {
  const { pods, statefulsets } = await cluster.get(['statefulsets', 'pods']);
  const voters = statefulsets.find((set) => getName(set) === name);
  const ensemble = findEnsemble(name, pods, statefulsets);
  if (voters === undefined || ensemble === undefined) return undefined;
  const observers = statefulsets.filter(
    (set) => getName(set) === getObserverSetName(name) && set.spec.serviceName === voters.spec.serviceName,
  );
  return { ensemble, voters, sets: [voters, ...observers] };
}
