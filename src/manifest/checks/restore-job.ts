import { createFinding, type Finding } from '../../findings/finding.ts';
import { listAt, stringsAt } from '../objects/yaml-value.ts';
import { resolveContainerEnvironment } from '../pods/environment.ts';
import { listPodNames, type ResolvedWorkload } from '../pods/pods.ts';

/** Reports a restore Job (job.sh) whose members would start empty instead of waiting for its archive. */
export function* checkRestoreJob(workload: ResolvedWorkload): Iterable<Finding> {
  const { title, object, objects } = workload;
  const [podName] = listPodNames(workload);
  if (podName === undefined) return;
  const job = objects.find(
    ({ kind, namespace, tree }) =>
      kind === 'Job' &&
      namespace === object.namespace &&
      listAt(tree, 'spec', 'template', 'spec', 'containers').some(
        (container) =>
          stringsAt(container, 'command').join(' ').endsWith('/job.sh restore') &&
          stringsAt(container, 'args').includes(podName),
      ),
  );
  if (job === undefined) return;
  const { variables, unknown, hasMissingSource } = resolveContainerEnvironment({ ...workload, podName });
  if (variables.get('ZK_RESTORE_FROM')?.text || unknown.includes('ZK_RESTORE_FROM') || hasMissingSource)
    return;
  yield createFinding('ZK-MANIFEST-048', {
    subject: `${title} ZK_RESTORE_FROM`,
    problem: `the variable is not set, so the members would start empty instead of waiting for Job/${job.name}`,
    remedy: 'set ZK_RESTORE_FROM=upload, or remove the Job',
  });
}
