import { createFinding, type Finding } from '../../findings/finding.ts';
import { countAt, hasValueAt, listAt, stringAt, valueAt } from '../objects/yaml-value.ts';
import type { ResolvedWorkload } from '../pods/pods.ts';
import { classifyProbe } from './probe-commands.ts';

/**
 * The minimum time that the probes must give a member to start. By default, a member may wait this long for its DNS
 * name alone (ZK_DNS_TIMEOUT).
 */
const MIN_STARTUP_SECONDS = 60;

/**
 * Reports probes that are misconfigured in one of these ways:
 * - The probe can never pass.
 * - The probe makes the kubelet restart healthy members.
 * - The probe keeps a new ensemble from starting.
 * - The probe lets a rolling update continue before the restarted member is back.
 */
export function* checkProbes(workload: ResolvedWorkload): Iterable<Finding> {
  const { container, title, isOrderedReady, replicas, pods } = workload;
  const hasPeers = replicas > 1 && (pods[0]?.ensemble?.members.length ?? 1) > 1;
  let hasStartupDeadline = false;
  for (const probeName of ['startupProbe', 'livenessProbe', 'readinessProbe'] as const) {
    const probe = valueAt(container, probeName);
    const classification = classifyProbe(workload, probe);
    const createProbeFinding = (code: Finding['code'], problem: string, remedy: string) =>
      createFinding(code, { subject: `${title} ${probeName}`, problem, remedy });
    const isReadinessProbe = probeName === 'readinessProbe';
    if (isReadinessProbe && replicas > 2 && !rolloutWaitsForMember(workload, classification?.kind))
      yield createProbeFinding(
        'ZK-MANIFEST-036',
        classification
          ? 'the probe passes while a member is still loading its data, so a rolling update stops the next member before the previous one is serving again'
          : 'the probe is missing, so a rolling update stops the next member before the previous one is serving again',
        'use httpGet /readyz on the health port, or zk-ready',
      );
    if (classification === undefined) continue;
    const { kind, target, failureReason } = classification;
    if (kind === 'never')
      yield createProbeFinding(
        'ZK-MANIFEST-026',
        `the probe uses ${target}, but ${failureReason}, so ${isReadinessProbe ? 'no pod becomes ready' : 'the container restarts in a loop'}`,
        'use httpGet /livez, /readyz or /startupz on the health port, or zk-live and zk-ready',
      );
    if (kind === 'quorum' && !isReadinessProbe)
      yield createProbeFinding(
        'ZK-MANIFEST-011',
        `the probe uses ${target}, which checks the quorum, so members are restarted whenever quorum is lost`,
        `use httpGet ${probeName === 'startupProbe' ? '/startupz' : '/livez'} on the health port, or zk-live`,
      );
    // Detect a deadlock. With `podManagementPolicy: OrderedReady`, Kubernetes creates the second pod only after the
    // first is ready. If the first pod's probe needs the other members, that never happens.
    if (
      (kind === 'quorum' || kind === 'server') &&
      isOrderedReady &&
      hasPeers &&
      probeName !== 'livenessProbe'
    )
      yield createProbeFinding(
        'ZK-MANIFEST-003',
        `the first pod never becomes ready, because the probe (${target}) fails until the other members run, and with OrderedReady Kubernetes creates them only after the first pod is ready`,
        'set spec.podManagementPolicy: Parallel, or set ZK_READINESS=ruok and change the probe to httpGet /readyz on the health port (or to the zk-ready command)',
      );
    if (isReadinessProbe) continue;
    // Check how long a member may take to start before the kubelet restarts it. That deadline comes from the startup
    // probe, or else from the liveness probe. Only a probe that fails until the server is up sets a deadline. A probe
    // on /livez does not, because it passes immediately.
    if (hasStartupDeadline || !['started', 'server', 'quorum'].includes(kind)) continue;
    hasStartupDeadline = true;
    // Kubernetes uses the default for a probe field that is set to 0.
    const readProbeField = (field: string, defaultValue: number) =>
      countAt(probe, defaultValue, field) || defaultValue;
    const startupDeadlineSeconds =
      readProbeField('initialDelaySeconds', 0) +
      readProbeField('periodSeconds', 10) * (readProbeField('failureThreshold', 3) - 1);
    if (startupDeadlineSeconds < MIN_STARTUP_SECONDS)
      yield createProbeFinding(
        'ZK-MANIFEST-040',
        `the probe restarts a member that has not started after ${startupDeadlineSeconds} s, but loading a large snapshot can take minutes`,
        'use a startupProbe with httpGet /startupz and failureThreshold: 60',
      );
  }
}

/**
 * Checks whether a rolling update waits for a restarted member before it stops the next one. A readiness probe on any
 * container of the pod counts, not only one on the ZooKeeper container.
 */
function rolloutWaitsForMember(
  { object, pod }: ResolvedWorkload,
  readinessProbeKind: string | undefined,
): boolean {
  const hasReadinessProbe = listAt(pod, 'containers').some((container) =>
    hasValueAt(container, 'readinessProbe'),
  );
  const isManualUpdate = stringAt(object.tree, 'spec', 'updateStrategy', 'type') === 'OnDelete';
  return (
    (hasReadinessProbe && readinessProbeKind !== 'alive') ||
    isManualUpdate ||
    countAt(object.tree, 0, 'spec', 'minReadySeconds') > 0
  );
}
