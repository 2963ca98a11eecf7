import { createFinding, type Finding } from '../../findings/finding.ts';
import { stringAt } from '../objects/yaml-value.ts';
import type { ComposeService } from './service.ts';

const DEFAULT_GRACE_SECONDS = 10;
/** The time that the JVM normally needs to stop. */
const MARGIN_SECONDS = 2;
const SECONDS_PER_UNIT: Readonly<Record<string, number>> = { us: 1e-6, ms: 1e-3, s: 1, m: 60, h: 3_600 };

/** Parses a duration such as `1m30s`. Returns undefined for anything else, such as a variable. */
function parseSeconds(text: string): number | undefined {
  const parts = [...text.matchAll(/(\d{1,9}(?:\.\d{1,9})?)(us|ms|s|m|h)/gy)];
  if (text === '' || parts.map(([part]) => part).join('') !== text) return undefined;
  return parts.reduce(
    (sum, [, amount, unit = '']) => sum + Number(amount) * (SECONDS_PER_UNIT[unit] ?? 0),
    0,
  );
}

/** Reports a stop_grace_period that ends while the member still waits for the others, before it stops ZooKeeper. */
export function* checkStopGracePeriod({ title, tree, pod }: ComposeService): Generator<Finding> {
  const text = stringAt(tree, 'stop_grace_period');
  const graceSeconds = text === undefined ? DEFAULT_GRACE_SECONDS : parseSeconds(text);
  const { stopWaitMs, stopDelayMs } = pod.resolution.settings;
  const hasPeers = (pod.ensemble?.members.length ?? 1) > 1;
  const waitSeconds = Math.ceil(((hasPeers ? stopWaitMs : 0) + stopDelayMs) / 1_000);
  if (graceSeconds === undefined || waitSeconds === 0 || graceSeconds > waitSeconds + MARGIN_SECONDS) return;
  yield createFinding('ZK-MANIFEST-053', {
    subject: `${title} stop_grace_period`,
    problem: `the period is ${graceSeconds} s, but the member can wait ${waitSeconds} s before it stops ZooKeeper, so Docker may kill it`,
    remedy: `set it to ${waitSeconds + DEFAULT_GRACE_SECONDS}s or more, or lower ZK_STOP_WAIT and ZK_STOP_DELAY`,
  });
}
