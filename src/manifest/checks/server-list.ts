import { createFinding, type Finding } from '../../findings/finding.ts';
import { listPodNames, type ResolvedWorkload } from '../pods/pods.ts';
import { toWorkload } from '../pods/workload.ts';

/**
 * Reports mismatches between the pods of a workload and the server list. It does not check whether all pods have the
 * same server list, because the members detect that themselves at runtime.
 */
export function* checkPodsAgainstServerList(workload: ResolvedWorkload): Iterable<Finding> {
  const { title, replicas, objects } = workload;
  const firstPod = workload.pods.find(({ ensemble }) => ensemble !== undefined);
  if (firstPod?.ensemble === undefined) return;
  const { ensemble: explicitServerList, membership, podUid } = firstPod.resolution.settings;
  // A pod that is about to join through a reconfig lists itself in its own server list, although it is not a member
  // yet. Such a pod has a `targetRole`, and is not counted as a member here.
  const { targetRole, members: allMembers, myid } = firstPod.ensemble;
  const members = targetRole === undefined ? allMembers : allMembers.filter(({ id }) => id !== myid);
  const podWithSameId = workload.pods.find(
    (pod) => pod.name !== firstPod.name && pod.ensemble?.myid === myid,
  );
  // Duplicate server ids are reported here because the check at startup can miss them. At startup, a member can compare
  // its id only with those of members that are already running.
  if (podWithSameId !== undefined && members.length > 1)
    yield createFinding('ZK-IDENTITY-004', {
      subject: `${title} server ids`,
      problem: `${firstPod.name} and ${podWithSameId.name} both have the server id ${myid}`,
      remedy:
        'remove any ZK_MYID or POD_NAME that is the same in every pod, so that each pod derives its id from its own name',
    });
  // A member that the `scale` command has removed must stay out when its container restarts, but rejoin when its pod is
  // recreated. Without POD_UID, the two cases cannot be told apart.
  if (membership === 'dynamic' && podUid === undefined)
    yield createFinding('ZK-MANIFEST-034', {
      subject: `${title} env`,
      problem:
        'POD_UID is not set, so a member that zk-entrypoint scale has removed rejoins when its container restarts',
      remedy: 'add POD_UID with valueFrom.fieldRef.fieldPath: metadata.uid',
    });
  // With dynamic membership, a list of one member is valid, because the other pods join that member later.
  if (members.length === 1 && replicas > 1 && membership !== 'dynamic')
    yield createFinding('ZK-MANIFEST-015', {
      subject: `${title} spec.replicas`,
      problem: `there are ${replicas} replicas, but the settings of ${firstPod.name} list only 1 member, so each pod would be a separate ensemble`,
      remedy: `${workload.object.kind === 'StatefulSet' ? `set ZK_REPLICAS to ${replicas}` : 'make it a StatefulSet'}, or set spec.replicas to 1`,
    });
  if (members.length === 1) return;
  const workloads = objects.flatMap((object) => toWorkload(object, objects) ?? []);
  const podNames = workloads.flatMap(listPodNames);
  const hostsWithoutPod = members
    .map((member) => member.host.split('.'))
    .filter(([pod = '', , , fourthDnsLabel]) => fourthDnsLabel === 'svc' && !podNames.includes(pod));
  if (hostsWithoutPod.length > 0)
    yield createFinding('ZK-MANIFEST-016', {
      subject: `${title} ${explicitServerList === undefined ? 'spec.replicas' : 'ZK_ENSEMBLE'}`,
      problem: `the server list includes ${hostsWithoutPod.map(([pod]) => pod).join(', ')}, but the input has no such pod (this workload creates ${listPodNames(workload).join(', ')})`,
      remedy:
        'set ZK_REPLICAS and ZK_ORDINALS_START to match the StatefulSet, or pass the manifests of all StatefulSets in the ensemble',
    });
}
