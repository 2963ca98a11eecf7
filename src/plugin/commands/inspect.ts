/** Runs `zk-entrypoint inspect` in a member, or in a temporary pod if the member's container keeps exiting. */

import { findServerContainer } from '../../operations/cluster/recognize.ts';
import { LIMIT_RANGE } from '../../operations/cluster/rejected-pods.ts';
import { getName, getOwner, type Pod } from '../../operations/cluster/resources.ts';
import { isRunning, listRunningPods, loadEnsemble } from '../../operations/cluster/select-ensemble.ts';
import { SCAN_TIMEOUT_MS } from '../../operations/member-command.ts';
import { addOutcome, type ExecResult, InterruptedError, type Session } from '../../operations/session.ts';
import { CliError, ExitCode, LOW_MEMORY_EXIT_CODE } from '../../util/exit-codes.ts';
import { type BackupJob, CONTAINER, withBackupPod } from '../backup-job.ts';

export async function inspect(
  session: Session,
  name: string | undefined,
  args: readonly string[],
): Promise<number> {
  const ensemble = await loadEnsemble(session, name, { isChange: false });
  const { namedPod, statefulSet } = ensemble;
  const pods = ensemble.pods.filter((pod) =>
    namedPod ? getName(pod) === namedPod : getOwner(pod) === statefulSet,
  );
  const pod =
    listRunningPods(session, { ...ensemble, pods })[0] ?? pods.find(({ spec }) => spec.nodeName !== '');
  if (pod === undefined)
    throw new CliError(ExitCode.noAnswer, `no pod of ${name ?? statefulSet} has a node yet`);
  const claimed = pod.spec.volumes.filter((volume) => volume.persistentVolumeClaim).map(({ name }) => name);
  const context = {
    flags: session.targetFlags,
    ...(ensemble.others.length > 0 && { name: statefulSet }),
    volumes: findServerContainer(pod, session.container)
      ?.volumeMounts.filter(({ name }) => claimed.includes(name))
      .map(({ mountPath }) => mountPath),
  };
  const command = [
    'env',
    `KUBECTL_ZK_CONTEXT=${JSON.stringify(context)}`,
    'zk-entrypoint',
    'inspect',
    ...args,
  ];
  const print = ({ stdout, exitCode }: ExecResult) => {
    if (stdout !== '') session.print(stdout.trimEnd());
    return exitCode === LOW_MEMORY_EXIT_CODE ? ExitCode.noAnswer : exitCode;
  };
  if (isRunning(session, pod)) {
    const result = await session.cluster.exec(getName(pod), command, { timeoutMs: SCAN_TIMEOUT_MS });
    if (result.stderr !== '') session.log(result.stderr);
    const lacksMemory = result.exitCode === LOW_MEMORY_EXIT_CODE;
    const needsOwnPod = result.isLost || result.exitCode === ExitCode.killed || lacksMemory;
    if (!needsOwnPod) return print(result);
  }
  let hasStarted = false;
  const read = (requests?: object) =>
    withBackupPod(session, createVolumeReader(session, pod, requests), async (run) => {
      hasStarted = true;
      return print(await run(command, { timeoutMs: SCAN_TIMEOUT_MS }));
    });
  // Small requests fit on a full node, but a LimitRange may admit only the member's own.
  return read({ cpu: '10m', memory: '128Mi' })
    .catch((error) => {
      if (hasStarted || !LIMIT_RANGE.test(error.message)) throw error;
      session.log(`A LimitRange has rejected that pod, so the next one requests as much as ${getName(pod)}.`);
      return read();
    })
    .catch((error) => {
      if (hasStarted || error instanceof InterruptedError) throw error;
      throw addOutcome(
        error,
        `Alternatively, put ${getName(pod)} on hold as docs/operations.md describes, and try again.`,
      );
    });
}

/**
 * Describes a pod with the settings and volumes of a member. It runs on the same node, where it can share a
 * ReadWriteOnce volume. It has none of the member's labels, so that no Service or disruption budget selects it.
 */
function createVolumeReader(session: Session, pod: Pod, requests: object | undefined): BackupJob {
  const { nodeName, volumes, securityContext, tolerations, imagePullSecrets } = pod.spec;
  const member = findServerContainer(pod, session.container);
  if (member === undefined || !volumes.some((volume) => volume.persistentVolumeClaim))
    throw new CliError(
      ExitCode.noAnswer,
      `the command cannot run in ${getName(pod)}, which has no PVC for another pod to read`,
    );
  const mounts = member.volumeMounts.filter(({ name }) => !name.startsWith('kube-api-access-'));
  const container = {
    name: CONTAINER,
    image: member.image,
    imagePullPolicy: member.imagePullPolicy,
    // A resourceFieldRef can name the member's container.
    env: member.env.filter((variable) => !JSON.stringify(variable).includes('"resourceFieldRef"')),
    envFrom: member.envFrom,
    securityContext: member.securityContext,
    resources: { requests: requests ?? member.resources.requests, limits: member.resources.limits },
    volumeMounts: mounts.map((mount) => ({ ...mount, readOnly: true })),
  };
  const spec = {
    nodeName,
    securityContext,
    tolerations,
    imagePullSecrets,
    restartPolicy: 'Never',
    automountServiceAccountToken: false,
    enableServiceLinks: false,
    containers: [container],
    volumes: volumes.filter((volume) => mounts.some(({ name }) => name === volume.name)),
  };
  const template = { metadata: { labels: {}, annotations: {} }, spec: { template: { spec } } };
  return {
    description: `reading the volume of ${getName(pod)}`,
    template,
    members: [],
    lifetimeMs: 3_600_000,
  };
}
