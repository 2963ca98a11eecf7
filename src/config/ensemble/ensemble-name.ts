import * as v from 'valibot';
import type { Settings } from '../settings/table.ts';
import { type Ensemble, getIdOffset, parsePodOrdinal } from './member.ts';

/**
 * Identifies the ensemble that a volume belongs to. `name` or `domain` is null if it is unknown, and then matches any
 * value in a comparison.
 */
export const EnsembleNameSchema = v.object({ name: v.nullable(v.string()), domain: v.nullable(v.string()) });

export type EnsembleName = Readonly<v.InferOutput<typeof EnsembleNameSchema>>;

type NamingSettings = Pick<Settings, 'clusterName' | 'ensemble' | 'myid' | 'myidOffset' | 'observerOf'>;

/**
 * Returns the name of this member's ensemble: ZK_CLUSTER_NAME if it is set, and otherwise the name and domain of the
 * StatefulSet. Observers in a separate StatefulSet get the name of the voters' StatefulSet.
 *
 * With ZK_ENSEMBLE, no name can be derived, because the list may span several StatefulSets or hosts. The same applies
 * to a container whose random host name changes at every start.
 */
export function deriveEnsembleName(
  settings: NamingSettings,
  { self, name, members }: Ensemble,
): EnsembleName {
  if (settings.clusterName !== undefined) return { name: settings.clusterName, domain: null };
  if (settings.observerOf !== undefined) {
    const [voterStatefulSet = null] = settings.observerOf.split('.', 1);
    const host = members.find(({ role }) => role === 'participant')?.host ?? '';
    return { name: voterStatefulSet, domain: extractDomain(host) };
  }
  const parsedPodName = parsePodOrdinal(name);
  const isNamedByOrdinal =
    settings.ensemble === undefined && settings.myid === undefined && parsedPodName !== undefined;
  if (!isNamedByOrdinal || parsedPodName.ordinal + getIdOffset(settings) !== self.id)
    return { name: null, domain: null };
  return { name: parsedPodName.base, domain: extractDomain(self.host) };
}

function extractDomain(host: string): string | null {
  return host.includes('.') ? host.slice(host.indexOf('.') + 1) : null;
}

/**
 * Checks whether two ensemble names certainly refer to different ensembles. A domain and its longer form, such as
 * zk-headless and zk-headless.default.svc, count as the same domain.
 */
export function isOtherEnsemble(first: EnsembleName, second: EnsembleName): boolean {
  if (first.name === null || second.name === null) return false;
  return first.name !== second.name || areDifferentDomains(first.domain, second.domain);
}

function areDifferentDomains(first: string | null, second: string | null): boolean {
  if (first === null || second === null) return false;
  const [shorterDomain, longerDomain] = [first, second]
    .map((domain) => `${domain.toLowerCase()}.`)
    .toSorted((a, b) => a.length - b.length);
  return !(longerDomain as string).startsWith(shorterDomain as string);
}

/** Formats the name for messages, as in `zk (zk-headless.default)`. */
export function formatEnsembleName({ name, domain }: EnsembleName): string {
  return domain === null ? (name ?? 'without a name') : `${name} (${domain})`;
}
