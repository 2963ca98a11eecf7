/**
 * Everything that only the charts up to f747e274 need from this image, including the steps `prepare` and `control` and the
 * variable UPGRADE_STEP. chart/files/earlier-images.sh is the counterpart for the current chart with an earlier image.
 */
import { removeMembers } from '../operations/scale.ts';
import { formatCommand, type Session } from '../operations/session.ts';
import { findProblem, hasSucceeded } from '../operations/upgrade-status/step-state.ts';
import type { Variables } from '../util/input.ts';
import { planScaleDowns, type Sizes } from './hooks/check.ts';
import { waitFor } from './hooks/wait.ts';

/** Returns the step that a command line stands for, or an action if no current step does the same. */
export function translateEarlierStep<Step extends string>(
  step: Step | 'prepare',
  { UPGRADE_STEP: variant, UPGRADE_JOB: job = '' }: Variables,
  name: string,
  requireSizes: () => Sizes,
): Step | 'check-size' | 'check-rollback' | 'wait-for-controller' | ((session: Session) => Promise<void>) {
  if (step === 'prepare') {
    if (variant === 'check') return 'check-size';
    if (variant === 'check-rollback') return 'check-rollback';
    const sizes = requireSizes();
    return (session) => prepareUpgrade(session, name, sizes);
  }
  if (step === 'roll-out' && variant === 'wait-for-controller') return 'wait-for-controller';
  if (step === 'roll-out' && variant === 'wait') return (session) => waitForJob(session, name, job);
  return step;
}

/** For the chart of 945e3505, whose members do not leave by themselves: removes those whose pods the upgrade will delete. */
async function prepareUpgrade(session: Session, name: string, wanted: Sizes): Promise<void> {
  for (const { ensemble, group, from, to } of await planScaleDowns(session, name, wanted))
    await removeMembers(
      session,
      ensemble,
      group,
      to,
      { wait: true },
      `${group} was not scaled, but members may have left. Run the upgrade again, or one with ${from} replicas to bring them back.`,
    );
}

/** For the chart of 419b632f. Returns once the Job is complete. */
async function waitForJob(session: Session, statefulSet: string, name: string): Promise<void> {
  const { cluster } = session;
  session.print(
    `waiting for the Job ${name}; its log: ${formatCommand(session, `kubectl logs job/${name}`)}`,
  );
  await waitFor(session, statefulSet, async () => {
    const [job] = (await cluster.get(['jobs'], { names: [name] })).jobs;
    if (job === undefined)
      return { kind: 'failed', lines: [`the Job ${name} was deleted, as by a later upgrade or a rollback`] };
    if (hasSucceeded(job)) return 'done';
    return findProblem(session, job, (await cluster.get(['pods'], { selector: `job-name=${name}` })).pods);
  });
}
