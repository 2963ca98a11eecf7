import type { VersionAssumption } from '../config/sources.ts';
import type { Finding } from '../findings/finding.ts';
import { checkKubernetesReach, describeKubernetesReach } from './access/kubernetes-reach.ts';
import { checkDisruptions } from './checks/disruptions.ts';
import { checkGracePeriod } from './checks/grace-period.ts';
import { checkPermissions } from './checks/permissions.ts';
import { checkProbes } from './checks/probes.ts';
import { checkResources } from './checks/resources.ts';
import { checkRestoreJob } from './checks/restore-job.ts';
import { checkPodsAgainstServerList } from './checks/server-list.ts';
import { checkServiceMesh } from './checks/service-mesh.ts';
import { checkCertificateDnsNames, checkHeadlessService, checkSharedServices } from './checks/services.ts';
import { checkDataVolumes } from './checks/volumes.ts';
import { deduplicateObjects, type KubernetesObject } from './objects/objects.ts';
import { hasValueAt, listAt } from './objects/yaml-value.ts';
import { looksLikeZooKeeper } from './pods/command.ts';
import { type ResolvedWorkload, resolvePods } from './pods/pods.ts';
import { toWorkload, WORKLOAD_KINDS } from './pods/workload.ts';
import { buildCheckResult, buildSkippedResult, type CheckResult } from './result.ts';

const WORKLOAD_CHECKS: readonly ((
  workload: ResolvedWorkload,
  all: readonly ResolvedWorkload[],
) => Iterable<Finding>)[] = [
  checkDataVolumes,
  checkPermissions,
  checkPodsAgainstServerList,
  checkHeadlessService,
  checkSharedServices,
  checkKubernetesReach,
  checkServiceMesh,
  checkRestoreJob,
  checkProbes,
  checkDisruptions,
  checkGracePeriod,
  checkResources,
  checkCertificateDnsNames,
];

/** Checks every workload that runs ZooKeeper, in input order, together with the other objects in its namespace. */
export async function checkKubernetesObjects(
  objects: readonly KubernetesObject[],
  versionAssumption: VersionAssumption,
): Promise<CheckResult[]> {
  const uniqueObjects = deduplicateObjects(objects);
  const entries: (CheckResult | ResolvedWorkload)[] = [];
  // The output of `kubectl get all` also contains the ReplicaSets and Pods of a workload. Only the workload itself is checked.
  const isOwnedByController = ({ kind, tree }: KubernetesObject) =>
    /^(Pod|Replica)/.test(kind) && hasValueAt(tree, 'metadata', 'ownerReferences');
  for (const object of uniqueObjects.filter(
    (candidate) => WORKLOAD_KINDS.test(candidate.kind) && !isOwnedByController(candidate),
  )) {
    const { kind, name, tree } = object;
    const workload = toWorkload(object, uniqueObjects);
    if (workload === undefined) {
      const containers = listAt(tree, 'spec', 'template', 'spec', 'containers');
      const zooKeeperContainer = containers.find((container) => looksLikeZooKeeper(container, name));
      if (zooKeeperContainer !== undefined || kind === 'StatefulSet')
        entries.push(buildSkippedResult(`${kind}/${name}`, zooKeeperContainer));
      continue;
    }
    entries.push(await resolvePods(workload, versionAssumption));
  }
  const workloads = entries.filter((entry) => 'object' in entry);
  return entries.map((entry) => {
    if (!('object' in entry)) return entry;
    const findings = WORKLOAD_CHECKS.flatMap((check) => [...check(entry, workloads)]);
    return buildCheckResult({ ...entry, findings, access: describeKubernetesReach(entry) });
  });
}
