import { createFinding, type Finding } from '../../findings/finding.ts';
import { countAt, stringsAt, valueAt } from '../objects/yaml-value.ts';
import type { ResolvedWorkload } from '../pods/pods.ts';

/**
 * Reports a termination grace period that is too short for a clean shutdown. The kubelet would kill the container in
 * the middle of the shutdown, without any message.
 */
export function* checkGracePeriod({
  pod,
  container,
  title,
  pods: [firstPod],
}: ResolvedWorkload): Iterable<Finding> {
  if (firstPod === undefined) return;
  const { stopWaitMs, stopDelayMs, stopTimeoutMs } = firstPod.resolution.settings;
  // The duration of a preStop hook is known only if the hook is a sleep action or runs `sleep N`. Any other hook counts
  // as 0 seconds.
  const preStopHook = valueAt(container, 'lifecycle', 'preStop');
  const [, sleepSeconds = '0'] =
    /\bsleep\s+(\d{1,5})\b/.exec(stringsAt(preStopHook, 'exec', 'command').join(' ')) ?? [];
  const hookSeconds = countAt(preStopHook, Number(sleepSeconds), 'sleep', 'seconds');
  const shutdownSeconds = hookSeconds + Math.ceil((stopWaitMs + stopDelayMs + stopTimeoutMs) / 1_000) + 2;
  const configuredGraceSeconds = valueAt(pod, 'terminationGracePeriodSeconds');
  // Kubernetes treats a negative grace period as 1 second.
  const graceSeconds = typeof configuredGraceSeconds === 'number' ? Math.max(configuredGraceSeconds, 1) : 30;
  if (graceSeconds > shutdownSeconds) return;
  yield createFinding('ZK-MANIFEST-009', {
    subject: `${title} terminationGracePeriodSeconds`,
    problem: `the grace period is ${graceSeconds} s${configuredGraceSeconds === undefined ? ' by default' : ''}, but shutdown can take ${shutdownSeconds} s (the sum of the preStop hook, ZK_STOP_WAIT, ZK_STOP_DELAY, ZK_STOP_TIMEOUT and a margin of 2 s)`,
    remedy: `set it to ${shutdownSeconds + 8}, or lower those settings`,
  });
}
