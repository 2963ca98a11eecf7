import { getName, type StatefulSet } from '../cluster/resources.ts';
import { type Ensemble, findEnsemble } from '../cluster/select-ensemble.ts';
import type { Session } from '../session.ts';
import { formatDeclaredSteps } from './ca-steps.ts';
import { isPaused } from './pause.ts';

export const QUERY_TIMEOUT_MS = 30_000;
const CHECKSUM_ANNOTATION = 'zk-entrypoint/checksum';

/** What an upgrade changes: the StatefulSet of the voters, and that of the observers if there is one. */
export interface Release {
  readonly ensemble: Ensemble;
  readonly voters: StatefulSet;
  readonly sets: readonly StatefulSet[];
  readonly pausedSets: Declaration['pausedSets'];
}

export function getObserverSetName(name: string): string {
  return `${name}-observer`;
}

/** The name of the controller's Deployment, and of the ConfigMap with its record. */
export function getControllerName(name: string): string {
  return `${name}-rollout`;
}

/** Identifies what the StatefulSets of a release ask for. */
export interface Declaration {
  /** Changes with every change of their specs, whoever makes it. */
  readonly version: string;
  /** The chart's checksum of both StatefulSets. Empty if one has none, and undefined if it does not exist. */
  readonly checksums: { readonly voters: string | undefined; readonly observers: string | undefined };
  /** The StatefulSets that have the pause annotation. Either one pauses the rollout of both. */
  readonly pausedSets: readonly string[];
  /** The steps of the private CAs. Some of them change no spec, and so not the version. */
  readonly caSteps: string;
  readonly hasReplicas: boolean;
}

export function describeDeclaration(name: string, statefulSets: readonly StatefulSet[]): Declaration {
  const candidates = [name, getObserverSetName(name)].map((setName) =>
    statefulSets.find((set) => getName(set) === setName),
  );
  const [voters, observers] = candidates.map(
    (set) => set && (set.metadata.annotations[CHECKSUM_ANNOTATION] ?? ''),
  );
  const sets = candidates.filter((set) => set !== undefined);
  return {
    version: sets.map(({ metadata }) => `${metadata.uid}/${metadata.generation}`).join(' '),
    checksums: { voters, observers },
    pausedSets: sets.filter(isPaused).map(getName),
    caSteps: candidates[0] ? formatDeclaredSteps(candidates[0]) : '',
    hasReplicas: Boolean(candidates[0]?.spec.replicas),
  };
}

export async function readDeclaration({ cluster }: Session, name: string): Promise<Declaration> {
  const query = { names: [name, getObserverSetName(name)], timeoutMs: QUERY_TIMEOUT_MS };
  return describeDeclaration(name, (await cluster.get(['statefulsets'], query)).statefulsets);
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
  const { pausedSets } = describeDeclaration(name, statefulsets);
  return { ensemble, voters, sets: [voters, ...observers], pausedSets };
}
