/** Only the backup job's pod can reach the stored archives, so the plugin starts an idle copy of it. */

import { findWarning } from '../operations/cluster/events.ts';
import { diagnosePod, formatPodReport } from '../operations/cluster/pod-report.ts';
import { explainRejection, isPermanentRejection } from '../operations/cluster/rejected-pods.ts';
import { getName, isReady, type JobTemplate } from '../operations/cluster/resources.ts';
import { type ExecOptions, type ExecResult, ignoreFailure, type Session } from '../operations/session.ts';
import { CliError, ExitCode } from '../util/exit-codes.ts';
import { formatTimeSpan } from '../util/units.ts';

export const CONTAINER = 'backup';
const START_TIMEOUT_MS = 300_000;
const POLL_INTERVAL_MS = 500;
/** The job's own watchdog gives up much earlier, unless the user has raised its limit. */
const STORAGE_TIMEOUT_MS = 600_000;
/** Fetching an archive may take as long as the backup job has for storing it. */
const LIFETIME_MS = 6 * 3_600_000;

export interface BackupJob {
  readonly description: string;
  readonly template: JobTemplate;
  /** The pods that the job may exec into. */
  readonly members: readonly string[];
  /** The Job ends after this time, even if the plugin has been killed. */
  readonly lifetimeMs: number;
  /** The chart value from which the pod has its requests and limits. */
  readonly resourcesValue?: string;
}

/** Finds the CronJob that backs up one of the pods. If there are no pods, any backup CronJob matches. */
export async function findBackupJob(
  { cluster }: Session,
  pods: readonly string[],
  cronJob: string | undefined,
): Promise<BackupJob> {
  const matches = (await cluster.get(['cronjobs'])).cronjobs.flatMap(({ metadata: { name }, spec }) => {
    const template = spec.jobTemplate;
    const container = template.spec.template.spec.containers.find(
      (candidate) => candidate.name === CONTAINER,
    );
    const members = pods.filter((pod) => container?.args?.includes(pod));
    const isMatch = pods.length > 0 ? members.length > 0 : JSON.stringify(container ?? '').includes('job.sh');
    return isMatch && (cronJob ?? name) === name ? [{ name, template, members }] : [];
  });
  const [match] = matches;
  if (match === undefined)
    throw new CliError(
      ExitCode.noAnswer,
      `no CronJob ${cronJob ? `named ${cronJob} ` : ''}backs up ${pods.join(' ') || `an ensemble in the namespace ${cluster.namespace}`}; enable scheduled backups, or use kubectl zk backups --pvc to fetch an archive, and restore that file`,
    );
  if (matches.length > 1)
    throw new CliError(
      ExitCode.wrongFlags,
      `there are several backup CronJobs; choose one with --cronjob: ${matches.map(({ name }) => name).join(' ')}`,
    );
  return {
    ...match,
    description: `cronjob/${match.name}`,
    lifetimeMs: LIFETIME_MS,
    resourcesValue: 'backup.resources',
  };
}

/** Describes a pod that only mounts a backup PVC, for an ensemble that has been uninstalled. */
export function createClaimReader(claimName: string, image: string): BackupJob {
  // Equal requests and limits meet every maxLimitRequestRatio.
  const size = { cpu: '100m', memory: '128Mi' };
  const container = {
    name: CONTAINER,
    image,
    volumeMounts: [{ name: 'backups', mountPath: '/backups' }],
    resources: { requests: size, limits: size },
    securityContext: { allowPrivilegeEscalation: false, capabilities: { drop: ['ALL'] } },
  };
  const spec = {
    restartPolicy: 'Never',
    automountServiceAccountToken: false,
    securityContext: { runAsNonRoot: true, seccompProfile: { type: 'RuntimeDefault' } },
    containers: [container],
    volumes: [{ name: 'backups', persistentVolumeClaim: { claimName, readOnly: true } }],
  };
  const template = { metadata: { labels: {}, annotations: {} }, spec: { template: { spec } } };
  return { description: `pvc/${claimName}`, template, members: [], lifetimeMs: LIFETIME_MS };
}

type RunInJob = (
  command: readonly string[],
  options?: Pick<ExecOptions, 'output' | 'timeoutMs' | 'busyTimeoutMs'>,
) => Promise<ExecResult>;

/** Starts the pod, calls `action`, and deletes the pod again. */
export async function withBackupPod<T>(
  session: Session,
  { template, description, lifetimeMs, resourcesValue }: BackupJob,
  action: (run: RunInJob) => Promise<T>,
): Promise<T> {
  const { cluster, log } = session;
  const name = `zk-fetch-${session.now().toString(36)}-${Math.random().toString(36).slice(2, 6)}0`;
  log(`Starting a pod for ${description}`);
  try {
    await cluster.create(createIdleJob(name, template, Math.ceil(lifetimeMs / 1_000)));
    const pod = await waitForPod(session, name, resourcesValue);
    return await action((command, options) =>
      cluster.exec(pod, command, {
        container: CONTAINER,
        onMessage: log,
        timeoutMs: STORAGE_TIMEOUT_MS,
        ...options,
      }),
    );
  } finally {
    await cluster
      .forCleanup()
      .delete('jobs', [name])
      .catch(() =>
        log(
          `warning: cannot delete the Job ${name}; if it exists, it ends within ${formatTimeSpan(lifetimeMs)}`,
        ),
      );
  }
}

function createIdleJob(name: string, { metadata, spec }: JobTemplate, lifetimeSeconds: number): object {
  const containers = spec.template.spec.containers.map((container) =>
    container.name === CONTAINER
      ? { ...container, command: ['sleep', String(lifetimeSeconds)], args: undefined }
      : container,
  );
  return {
    apiVersion: 'batch/v1',
    kind: 'Job',
    metadata: { ...metadata, name },
    spec: {
      ...spec,
      backoffLimit: 0,
      activeDeadlineSeconds: lifetimeSeconds,
      ttlSecondsAfterFinished: 0,
      template: {
        ...spec.template,
        spec: { ...spec.template.spec, terminationGracePeriodSeconds: 1, containers },
      },
    },
  };
}

async function waitForPod(
  session: Session,
  job: string,
  resourcesValue: string | undefined,
): Promise<string> {
  const startMs = session.now();
  let lastReport = '';
  for (;;) {
    const { pods } = await session.cluster.get(['pods'], { selector: `job-name=${job}` });
    const pod = pods.find(isReady);
    if (pod !== undefined) return getName(pod);
    const diagnoses = pods.map((candidate) => diagnosePod(session, candidate));
    const rejection = pods.length === 0 ? await findWarning(session, job) : undefined;
    // Each attempt has another name for the pod.
    const report = rejection
      ? `the Job ${job} cannot create its pod: ${explainRejection(rejection.replace(/pods "[^"]+" is forbidden: /, ''), resourcesValue).join('\n')}`
      : formatPodReport(diagnoses.filter(({ cause }) => cause));
    if (rejection && isPermanentRejection(rejection)) throw new CliError(ExitCode.noAnswer, report);
    if (report !== lastReport && report !== '') session.log(report);
    lastReport = report;
    const waitedMs = session.now() - startMs;
    if (waitedMs >= START_TIMEOUT_MS) {
      const result = await session.cluster
        .get(['events'], { fieldSelector: 'type=Warning' })
        .catch(ignoreFailure);
      const event = result?.events.findLast(({ involvedObject }) => involvedObject.name.startsWith(job));
      throw new CliError(
        ExitCode.noAnswer,
        `the pod of the Job ${job} did not start${event ? `: ${event.message}` : ''}`,
      );
    }
    await session.sleep(Math.max(POLL_INTERVAL_MS, waitedMs / 10));
  }
}
