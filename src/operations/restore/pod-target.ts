/** Finds the members for a restore among the pods of a StatefulSet. */
import { CliError, ExitCode } from '../../util/exit-codes.ts';
import { announceTarget } from '../announce.ts';
import { logPodReport } from '../cluster/pod-report.ts';
import { getName, getOwner } from '../cluster/resources.ts';
import { type Ensemble, listRunningPods, loadEnsemble } from '../cluster/select-ensemble.ts';
import { formatCommand, type Session } from '../session.ts';
import { type Answer, combineAnswers, type Reports, readReported, requestReports } from './reports.ts';
import type { StepFlags } from './steps.ts';
import type { RestoreTarget } from './transaction.ts';

const HOLD_ADVICE =
  'Keep the volumes, and put the members on hold first: see "Restore when every member is in CrashLoopBackOff" in docs/recovery.md.';

export function createPodTarget(session: Session, name: string | undefined): RestoreTarget {
  return {
    formatRestore: (flag) => formatCommand(session, `kubectl zk restore --${flag}${name ? ` ${name}` : ''}`),
    async locate() {
      const ensemble = await loadEnsemble(session, name, { isChange: true });
      if (ensemble.statefulSet === '')
        throw new CliError(ExitCode.noAnswer, `${ensemble.namedPod} does not belong to a StatefulSet`);
      announceTarget(session, ensemble);
      return (flags, args) => collectReports(session, ensemble, flags, args);
    },
  };
}

/** Asks the pods of the ensemble for their reports, and then any other member that they name. */
async function collectReports(
  session: Session,
  ensemble: Ensemble,
  flags: StepFlags,
  args: readonly string[] = [],
): Promise<Reports> {
  if (listRunningPods(session, ensemble).length === 0) {
    logPodReport(session, ensemble.pods);
    throw new CliError(ExitCode.noAnswer, `no member can be reached. ${HOLD_ADVICE}`);
  }
  const answers: Answer[] = [];
  // An excluded pod is not contacted, because kubectl exec is slow to fail if the node is down.
  const seen = new Set(flags.without);
  let queue = ensemble.pods.filter((pod) => getOwner(pod) === ensemble.statefulSet).map(getName);
  for (;;) {
    const round = [...new Set(queue)].filter((pod) => !seen.has(pod));
    if (round.length === 0) return combineAnswers(answers, HOLD_ADVICE);
    for (const pod of round) seen.add(pod);
    answers.push(...(await requestReports(session, round, flags, args)));
    // A member is listed as ID:POD. Its pod may have reported under another name.
    const ids = readReported(answers, 'id');
    queue = readReported(answers, 'member').flatMap((member) => {
      const [, id = '', pod = ''] = /^([^:]*):(.*)$/.exec(member) ?? [];
      return ids.includes(id) ? [] : pod;
    });
  }
}
