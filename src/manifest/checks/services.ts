import { certificateNameMatches } from '../../config/validation/tls/hostnames.ts';
import { createFinding, type Finding } from '../../findings/finding.ts';
import { findKubernetesObject, type KubernetesObject, labelsAt } from '../objects/objects.ts';
import { stringAt, stringsAt, valueAt } from '../objects/yaml-value.ts';
import type { ResolvedWorkload } from '../pods/pods.ts';
import { findVolume } from '../pods/volumes.ts';

/** Reports a headless Service that does not publish the names of the pods, or only while they are ready. */
export function* checkHeadlessService(workload: ResolvedWorkload): Iterable<Finding> {
  const { serviceName, object, objects, replicas, pods } = workload;
  const memberCounts = pods.map(({ ensemble }) => ensemble?.members.length ?? 1);
  if (serviceName === '' || Math.max(replicas, ...memberCounts) < 2) return;
  const service = findKubernetesObject(objects, {
    kind: 'Service',
    name: serviceName,
    namespace: object.namespace,
  });
  yield* checkServiceName(workload, service);
  // Only the field publishNotReadyAddresses counts. Older manifests use the annotation tolerate-unready-endpoints for
  // the same purpose, but Kubernetes now ignores it (kubernetes/kubernetes#108020).
  if (service !== undefined && valueAt(service.tree, 'spec', 'publishNotReadyAddresses') !== true)
    yield createFinding('ZK-MANIFEST-004', {
      subject: `Service/${serviceName} spec.publishNotReadyAddresses`,
      problem: 'the field is not true, so a member has a DNS name only while it is ready',
      remedy: 'set publishNotReadyAddresses: true',
    });
}

/** If the files have no headless Service for the pods at all, it may be in another file. */
function* checkServiceName(
  workload: ResolvedWorkload,
  service: KubernetesObject | undefined,
): Iterable<Finding> {
  const { serviceName, object, objects, pods, title } = workload;
  const members = pods[0]?.ensemble?.members ?? [];
  if (!members.some(({ host }) => host.split('.')[1] === serviceName)) return;
  if (service !== undefined) {
    // The endpoints of a Service without a selector are managed by something else.
    if (labelsAt(service.tree, 'spec', 'selector').size > 0 && !selectsPods(service, workload))
      yield createFinding('ZK-MANIFEST-054', {
        subject: `Service/${serviceName} spec.selector`,
        problem: `it does not select the pods of ${title}, so their names would not resolve`,
        remedy: 'select the labels of the pod template',
      });
    return;
  }
  const otherService = objects.find(
    (other) =>
      other.kind === 'Service' &&
      other.namespace === object.namespace &&
      stringAt(other.tree, 'spec', 'clusterIP') === 'None' &&
      selectsPods(other, workload),
  );
  if (otherService !== undefined)
    yield createFinding('ZK-MANIFEST-054', {
      subject: `${title} spec.serviceName`,
      problem: `the files have no Service ${serviceName}, so the names of the members would not resolve`,
      remedy: `rename the headless Service ${otherService.name} to ${serviceName}`,
    });
}

function selectsPods({ tree }: KubernetesObject, { labels }: ResolvedWorkload): boolean {
  const selector = [...labelsAt(tree, 'spec', 'selector')];
  return selector.length > 0 && selector.every(([key, value]) => labels.get(key) === value);
}

/** Reports Services that select both this workload and one whose server list has no member in common with it. */
export function* checkSharedServices(
  workload: ResolvedWorkload,
  all: readonly ResolvedWorkload[],
): Iterable<Finding> {
  const { object, objects } = workload;
  const listHosts = ({ pods }: ResolvedWorkload) => pods[0]?.ensemble?.members.map(({ host }) => host) ?? [];
  const hosts = listHosts(workload);
  const isOtherEnsemble = (other: ResolvedWorkload) =>
    other.object.namespace === object.namespace &&
    // The members of one ensemble can name each other differently, but share their headless Service.
    other.serviceName !== workload.serviceName &&
    Math.min(hosts.length, listHosts(other).length) > 1 &&
    !listHosts(other).some((host) => hosts.includes(host));
  for (const service of objects) {
    const { kind, name, namespace } = service;
    if (kind !== 'Service' || namespace !== object.namespace) continue;
    const isSelected = (candidate: ResolvedWorkload) => selectsPods(service, candidate);
    const other = isSelected(workload)
      ? all.find((each) => isSelected(each) && isOtherEnsemble(each))
      : undefined;
    if (other !== undefined)
      yield createFinding('ZK-MANIFEST-049', {
        subject: `Service/${name} spec.selector`,
        problem: `it selects the pods of both ${workload.title} and ${other.title}, which are different ensembles`,
        remedy: 'select a label that only one of them has; with kustomize, add the component own-pods',
      });
  }
}

/**
 * Reports a cert-manager Certificate for quorum TLS that does not cover the host names of the members, for example after a namespace
 * change.
 */
export function* checkCertificateDnsNames(workload: ResolvedWorkload): Iterable<Finding> {
  const [firstPod] = workload.pods;
  const tlsDir = firstPod?.resolution.settings.quorumTlsDir ?? firstPod?.resolution.settings.tlsDir;
  const memberHosts = firstPod?.ensemble?.members.map(({ host }) => host) ?? [];
  if (tlsDir === undefined || memberHosts.length < 2 || firstPod?.resolution.settings.quorumTls === 'plain')
    return;
  const secretName = stringAt(findVolume(workload, tlsDir)?.source, 'secretName');
  for (const { kind, name, tree } of workload.objects) {
    if (
      kind !== 'Certificate' ||
      secretName === undefined ||
      stringAt(tree, 'spec', 'secretName') !== secretName
    )
      continue;
    const dnsNames = stringsAt(tree, 'spec', 'dnsNames');
    const uncoveredHost = memberHosts.find(
      (candidate) => !dnsNames.some((dnsName) => certificateNameMatches(dnsName, candidate)),
    );
    if (uncoveredHost !== undefined)
      yield createFinding('ZK-TLS-005', {
        subject: `Certificate/${name} spec.dnsNames`,
        problem: `the certificate covers ${dnsNames.join(', ') || 'no DNS name'}, but the members connect to ${uncoveredHost} and would reject it`,
        remedy: `add ${uncoveredHost.replace(/^[^.]+/, '*')} to the DNS names of the certificate`,
      });
  }
}
