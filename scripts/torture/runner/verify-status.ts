import { parseStatusClaim, type StatusClaim } from '../checker/check-status.ts';
import type { Violation } from '../checker/violation.ts';
import type { TestCluster } from './cluster.ts';

/** Runs `status` in a member. Returns undefined if no member runs the program under test. */
export async function fetchStatusClaim(cluster: TestCluster): Promise<StatusClaim | undefined> {
  const member = cluster.membersWithPods.find(({ program }) => program === cluster.environment.program);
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
