import { sleepUnlessAborted } from '../../../src/platform/poll.ts';
import { parseStatusClaim, type StatusClaim } from '../checker/check-status.ts';
import type { Violation } from '../checker/violation.ts';
import type { WriteHistory } from '../workload/history.ts';
import { type TestCluster, waitUntil } from './cluster.ts';

/** How long `status` may say Healthy while a volume hangs or no write commits. */
const STALL_LIMIT_MS = 20_000;
/** How long the clients may need to reconnect to an ensemble that has just recovered. */
const RECONNECT_MS = 10_000;
const WATCH_INTERVAL_MS = 2_000;

/** Runs `status` in a member. Returns undefined if no member runs the program under test. */
export async function fetchStatusClaim(cluster: TestCluster): Promise<StatusClaim | undefined> {
  const member = cluster.membersWithPods.find(
    ({ program, volume }) => program === cluster.environment.program && volume.frozenSinceMs === undefined,
  );
  if (member === undefined) return undefined;
  const { exitCode, stdout, stderr } = await member.run(['status', '--output', 'json']);
  if (!stdout.startsWith('{')) throw new Error(`status failed on ${member.name}: ${stderr}`);
  return parseStatusClaim(exitCode, stdout);
}

/**
 * Fails if `status` or a supervisor's log reports a difference while the clients write. No fault may leave one behind,
 * so the trees need not be read now. The run then ends, and its last check shows whether they really differ.
 */
export async function verifyNoDifferenceReported(cluster: TestCluster): Promise<Violation[]> {
  const logged = cluster.membersWithPods.flatMap((member) => {
    const line = /this member's data differs[^\n]*/.exec(member.readLog())?.[0];
    return line === undefined ? [] : [`${member.name} logged: ${line}`];
  });
  const reports = [...((await fetchStatusClaim(cluster))?.differences ?? []), ...logged];
  return reports.map((text) => ({ guarantee: 'difference reported', text }));
}

/** Records a violation if `status` says Healthy during a lasting stall. It runs while the clients write, until aborted. */
export async function watchForUnreportedStalls(
  cluster: TestCluster,
  history: WriteHistory,
  signal: AbortSignal,
): Promise<void> {
  const isLasting = (sinceMs = Date.now()) => Date.now() - sinceMs >= STALL_LIMIT_MS;
  let progress = { count: history.acknowledgedCount, atMs: Date.now() };
  const hasProgressed = () => history.acknowledgedCount > progress.count;
  for (; !signal.aborted; await sleepUnlessAborted(WATCH_INTERVAL_MS, signal)) {
    // A fault may pause the clients.
    if (hasProgressed() || history.writes.at(-1)?.outcome === 'acknowledged')
      progress = { count: history.acknowledgedCount, atMs: Date.now() };
    const hung = cluster.membersWithPods.find(({ volume }) => isLasting(volume.frozenSinceMs));
    if (hung === undefined && !isLasting(progress.atMs)) continue;
    // The command fails in a member whose container is down.
    if (!(await fetchStatusClaim(cluster).catch(() => undefined))?.isHealthy) continue;
    const hasRecovered = hung
      ? hung.volume.frozenSinceMs === undefined
      : await waitUntil(hasProgressed, RECONNECT_MS * cluster.timeoutFactor);
    if (hasRecovered) continue;
    const stall = hung ? `the volume of ${hung.name} has hung` : 'no write has committed';
    const text = `status says Healthy, but ${stall} for ${STALL_LIMIT_MS / 1_000} s`;
    cluster.violations.push({ guarantee: 'wrong status', text });
    return;
  }
}
