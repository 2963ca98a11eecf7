/** Keeps a Helm release upgradable after `scale` has changed the number of replicas. */

import { ignoreFailure, type Session } from '../session.ts';
import { getName, type StatefulSet } from './resources.ts';

/**
 * Scaling makes kubectl an owner of .spec.replicas. Helm 4 uses server-side apply, so it could never change that field
 * again, even after an upgrade to the same number. The chart refuses an upgrade with an outdated, lower number instead.
 */
export async function returnReplicasToHelm(session: Session, name: string): Promise<void> {
  const { cluster } = session;
  const release = async () => {
    const entries = await readManagedFields(session, name);
    const index = entries.findIndex(({ subresource }) => subresource === 'scale');
    const path = `/metadata/managedFields/${index}`;
    if (index >= 0)
      await cluster.patch(name, [
        { op: 'test', path: `${path}/subresource`, value: 'scale' },
        { op: 'remove', path },
      ]);
    return true;
  };
  // The entries are sorted by time, so a status update can move them between the two calls.
  if ((await release().catch(ignoreFailure)) ?? (await release().catch(ignoreFailure))) return;
  session.log(
    `warning: Helm cannot change the replicas of ${name} until someone who may patch the StatefulSet repeats this command`,
  );
}

/** Warns before the change if `returnReplicasToHelm` would fail. The permission to scale is enough to go on. */
export async function checkHelmHandover(session: Session, name: string): Promise<void> {
  const check = async () => {
    const test = { op: 'test', path: '/metadata/name', value: name };
    if ((await readManagedFields(session, name)).length > 0)
      await session.cluster.patch(name, [test], { isDryRun: true });
    return true;
  };
  if (!(await check().catch(ignoreFailure)))
    session.log(
      `warning: without the permission to patch ${name}, scaling keeps Helm from changing its replicas`,
    );
}

/** Returns no entries unless Helm uses server-side apply. */
async function readManagedFields({ cluster }: Session, name: string) {
  const { statefulsets } = await cluster.get(['statefulsets'], { names: [name], withManagedFields: true });
  const entries = statefulsets[0]?.metadata.managedFields ?? [];
  return entries.some(({ manager, operation }) => manager === 'helm' && operation === 'Apply') ? entries : [];
}

export function isHelmManaged({ metadata }: StatefulSet): boolean {
  return 'meta.helm.sh/release-name' in metadata.annotations;
}

/** Tells the user where to record the new number, because the next deployment would apply the old one. */
export function describeFollowUp(set: StatefulSet, replicas: number): string {
  if (!isHelmManaged(set)) return `Also set replicas to ${replicas} in the manifest of ${getName(set)}.`;
  const isObserver = set.metadata.labels['app.kubernetes.io/component'] === 'observer';
  const release = set.metadata.annotations['meta.helm.sh/release-name'];
  return `Add --set ${isObserver ? 'observers.' : ''}replicaCount=${replicas} to the next helm upgrade of the release ${release}.`;
}
