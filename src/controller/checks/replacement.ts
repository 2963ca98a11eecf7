/** Refuses an upgrade in which Kubernetes or the controller would delete pods that it must not. */

import { isOutdated } from '../../operations/cluster/outdated-pods.ts';
import { findServerContainer } from '../../operations/cluster/recognize.ts';
import { getName, type StatefulSet } from '../../operations/cluster/resources.ts';
import { describeDeclaration } from '../../operations/upgrade-status/release.ts';
import type { ChartDeclaration } from './declaration.ts';
import type { Observed, Running } from './running.ts';

function isBitnami(template: Running['templates'][number]): boolean {
  const container = findServerContainer(template);
  return (
    container?.volumeMounts.some(({ mountPath }) => mountPath === '/bitnami/zookeeper') === true &&
    !container.command.includes('zk-entrypoint')
  );
}

function holdsPodsBack({ type, partition }: ChartDeclaration['updateStrategy']): boolean {
  return type === 'OnDelete' || partition > 0;
}

/** Checks an upgrade that turns managed upgrades on or off. */
export function checkHandover(wanted: ChartDeclaration, { running }: Observed): string[] {
  if (running === undefined) return [];
  const { name, voters, sets, pods, templates } = running;
  const { isManaged, updateStrategy, valuePrefix } = wanted;
  const value = `${valuePrefix}managedUpgrades.enabled`;
  if (isManaged && [...templates, ...pods].some(isBitnami))
    return [
      `the controller cannot replace the pods of Bitnami's chart. Set ${value}=false until all members have switched.
  See "From the Bitnami chart" in the chart's README.`,
    ];
  if (voters === undefined) return [];
  const wasManaged = Boolean(describeDeclaration(name, sets).checksums.voters);
  if (isManaged && !wasManaged && holdsPodsBack(updateStrategy))
    return [
      `${valuePrefix}updateStrategy keeps Kubernetes from replacing pods of ${name}, but the controller of managed upgrades would replace them all.
  To keep that strategy, set ${value}=false. To use the controller, remove ${valuePrefix}updateStrategy.`,
    ];
  if (
    !isManaged &&
    wasManaged &&
    updateStrategy.type !== 'OnDelete' &&
    pods.some((pod) => isOutdated(pod, sets))
  )
    return [
      `the last managed upgrade of ${name} is not complete, and without ${value} Kubernetes would replace its outdated pods without checking the quorum.
  Complete or roll back that upgrade first, or set ${valuePrefix}updateStrategy.type=OnDelete.`,
    ];
  return [];
}

/** `kubectl zk scale` leaves .spec.replicas without an owner, so that Helm can change it again. Server-side apply then reports no conflict. */
function wasScaledByPlugin({ metadata: { managedFields } }: StatefulSet): boolean {
  return (
    managedFields.some(({ manager, operation }) => manager === 'helm' && operation === 'Apply') &&
    !managedFields.some(({ fieldsV1 }) => 'f:replicas' in fieldsV1['f:spec'])
  );
}

/** Without managed upgrades, nothing removes the members whose pods an outdated `replicaCount` deletes. */
export function checkScaledReplicas(wanted: ChartDeclaration, { running }: Observed): string[] {
  if (wanted.isManaged || running?.name !== wanted.name) return [];
  return running.sets.flatMap((set) => {
    const [path, count] =
      set === running.voters ? ['replicaCount', wanted.voters] : ['observers.replicaCount', wanted.observers];
    const { replicas } = set.spec;
    if (count === 0 || replicas <= count || !wasScaledByPlugin(set)) return [];
    const value = `${wanted.valuePrefix}${path}`;
    return `kubectl zk scale has set .spec.replicas of ${getName(set)} to ${replicas}, and ${value}=${count} would delete the pods of members.
  Add --set ${value}=${replicas}, or first run: kubectl zk scale ${count} ${getName(set)}`;
  });
}
