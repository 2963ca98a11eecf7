/** The Helm hook that watches the controller, so that Helm waits for it and prints why it has failed. */

import { UPGRADE_LABEL } from '../../operations/cluster/outdated-pods.ts';
import { formatCommand, type Session } from '../../operations/session.ts';
import { findControllerProblem, splitCause } from '../../operations/upgrade-status/controller-state.ts';
import { getControllerName, readDeclaration } from '../../operations/upgrade-status/release.ts';
import { isSameRecord, readRecord } from '../../operations/upgrade-status/roll-out-record.ts';
import { PATIENCE_MS, type StepProblem } from '../../operations/upgrade-status/step-state.ts';
import { CliError, ExitCode } from '../../util/exit-codes.ts';
import { describeRefusals } from '../checks/volumes.ts';
import { observeVolumes, requestExpansions, type VolumeSession } from '../expand-volumes.ts';
import { retryPassingErrors } from '../passing-errors.ts';

const POLL_INTERVAL_MS = 2_000;

/** Polls until `check` returns `done`. Throws once it reports a failure, or has been stuck for a while. */
async function waitFor(
  session: Session,
  statefulSet: string,
  check: () => Promise<StepProblem | 'done' | undefined>,
): Promise<void> {
  let stuckSinceMs: number | undefined;
  let lastCause: string | undefined;
  for (; ; await session.sleep(POLL_INTERVAL_MS)) {
    const problem = await retryPassingErrors(session, statefulSet, check);
    if (problem === 'done') return;
    stuckSinceMs = problem?.kind === 'stuck' ? (stuckSinceMs ?? session.now()) : undefined;
    if (problem === undefined) continue;
    if (problem.kind === 'failed' || session.now() - (stuckSinceMs ?? session.now()) >= PATIENCE_MS)
      throw new CliError(ExitCode.noAnswer, problem.lines.join('\n'));
    if (problem.kind === 'delayed' && problem.lines[0] !== lastCause)
      session.print(`waiting: ${problem.lines[0]}`);
    lastCause = problem.lines[0];
  }
}

/** Returns once the controller has rolled out the StatefulSets as they are now, and has requested the size of their PVCs. */
export async function waitForController(session: VolumeSession, name: string): Promise<void> {
  const controller = getControllerName(name);
  const log = formatCommand(session, `kubectl logs deployment/${controller}`);
  session.print(`waiting for the Deployment ${controller}; its log: ${log}`);
  const { checksums: applied } = await retryPassingErrors(session, name, () =>
    readDeclaration(session, name),
  );
  // The user may have removed the cause of an earlier failure, so only a further one counts.
  const earlier = await retryPassingErrors(session, name, () => readRecord(session, name));
  await waitFor(session, name, async () => {
    const { version, checksums, caSteps } = await readDeclaration(session, name);
    if (!checksums.voters || checksums.voters !== applied.voters)
      return { kind: 'failed', lines: [`a later upgrade or a rollback has changed the StatefulSet ${name}`] };
    const record = await readRecord(session, name);
    // The next stage of a CA would count as a jump until this one is recorded.
    if (record?.version === version && record.state === 'complete' && (record.caSteps ?? '') === caSteps) {
      const { expansions = [] } = (await observeVolumes(session, name)) ?? {};
      if (expansions.length === 0) return 'done';
      const lines = describeRefusals(await requestExpansions(session, expansions, { isDryRun: true }));
      if (lines.length > 0) return { kind: 'failed', lines };
    }
    if (record?.version === version && record.state === 'failed' && !isSameRecord(record, earlier))
      return {
        kind: 'failed',
        lines: [...splitCause(record.cause), `The Deployment ${controller} keeps trying meanwhile.`],
      };
    const { pods } = await session.cluster.get(['pods'], { selector: `${UPGRADE_LABEL}=${name}` });
    return findControllerProblem(session, name, pods);
  });
  session.print('every member has the current pod template');
}
