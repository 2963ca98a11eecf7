/** Refuses names and labels with which the members would lose their volumes, or get another ensemble's clients. */
import { getName } from '../../operations/cluster/resources.ts';
import { type ChartDeclaration, getReleaseLabels, KEEP_VALUES, NAME_LABEL } from './declaration.ts';
import { listOwnClaims, type Observed } from './running.ts';

export function checkRename(
  { name, storage, valuePrefix }: ChartDeclaration,
  { running }: Observed,
): string[] {
  if (running === undefined || running.name === name) return [];
  const hadClaims = running.voters
    ? running.voters.spec.volumeClaimTemplates.length > 0
    : running.pods.some((pod) => listOwnClaims(pod).length > 0);
  if (!hadClaims && (!storage.enabled || storage.existingClaim !== '')) return [];
  const { namespace } = (running.voters ?? running.pods[0])?.metadata ?? {};
  const objects = running.voters
    ? `statefulset ${running.name}`
    : `pod ${running.pods.map(getName).join(' ')}`;
  return [
    `this upgrade would rename the StatefulSet ${running.name} to ${name}, so the members would not keep their PVCs.
  To keep the name, ${KEEP_VALUES}, and set ${valuePrefix}fullnameOverride=${running.name}.
  To stop the members and rename it anyway, first run: kubectl -n ${namespace} delete ${objects}`,
  ];
}

/** The Services of the kustomize base select every pod that has their name label. */
export function checkForeignServices(wanted: ChartDeclaration, observed: Observed): string[] {
  if (observed.running !== undefined) return [];
  const label = getReleaseLabels(wanted)[NAME_LABEL];
  const selectsByName = (selector: Readonly<Record<string, string>>) =>
    Object.keys(selector).length === 1 && selector[NAME_LABEL] === label;
  const service = observed.services.find(({ spec }) => selectsByName(spec.selector));
  const set = observed.statefulsets.find(({ spec }) => selectsByName(spec.selector.matchLabels));
  if (service === undefined || set === undefined) return [];
  const { valuePrefix, name } = wanted;
  return [
    `the Service ${getName(service)} of the StatefulSet ${getName(set)} also selects the pods of this release, so its clients could reach the wrong ensemble.
  Add the kustomize component own-pods to that ensemble, or give this release other labels with --set ${valuePrefix}nameOverride=${label}-helm,${valuePrefix}fullnameOverride=${name}`,
  ];
}
