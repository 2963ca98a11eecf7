/** The Job that compares the running ensemble with the chart's declaration, before Helm or Argo CD changes anything. */
import * as v from 'valibot';
import { getName } from '../../operations/cluster/resources.ts';
import { isRunning } from '../../operations/cluster/select-ensemble.ts';
import { listExpansions, listVolumes } from '../../operations/cluster/volume-sizes.ts';
import {
  addOutcome,
  ForbiddenError,
  formatCommand,
  NoAnswerError,
  type Session,
} from '../../operations/session.ts';
import { getControllerName } from '../../operations/upgrade-status/release.ts';
import { describeSkippingCheck } from '../../operations/upgrade-status/step-state.ts';
import { CliError, ExitCode } from '../../util/exit-codes.ts';
import { parseJson } from '../../util/json.ts';
import { checkAuthorities, listAuthoritySecrets } from '../checks/authorities.ts';
import { type ChartDeclaration, ChartDeclarationSchema, RELEASE_LABEL } from '../checks/declaration.ts';
import { listProblems } from '../checks/list-problems.ts';
import { GENERATED_USER, needsNewPassword, readsSecret } from '../checks/password.ts';
import { findRunning, getSettingsName, type Observed, type Running } from '../checks/running.ts';
import { requestExpansions, type VolumeSession } from '../expand-volumes.ts';
import { retryPassingErrors } from '../passing-errors.ts';
import { checkRemovedClaims, checkSize, RETRY_OPTIONS } from './size.ts';

const EXEC_TIMEOUT_MS = 15_000;

export interface HookSession extends VolumeSession {
  readonly cluster: VolumeSession['cluster'] & {
    createSecret(name: string, data: Record<string, string>, labels?: Record<string, string>): Promise<void>;
  };
}

export function parseDeclaration(text: string): ChartDeclaration {
  const { success, output } = v.safeParse(ChartDeclarationSchema, parseJson(text));
  if (success) return output;
  throw new CliError(
    ExitCode.refused,
    "this image cannot read the chart's declaration. Use the image and the chart of the same release.",
  );
}

/** Asks the members that refer to the generated password whether they have got it. Those that are down are left out. */
async function askForPassword(session: Session, { password }: ChartDeclaration, { pods }: Running) {
  const command = ['sh', '-c', 'if [ -n "$ZK_QUORUM_PASSWORD" ]; then echo yes; else echo no; fi'];
  const answers = await Promise.all(
    pods
      .filter((pod) => isRunning(session, pod) && readsSecret(pod, password.secret))
      .map(async (pod) => {
        const { exitCode, stdout } = await session.cluster.exec(getName(pod), command, {
          timeoutMs: EXEC_TIMEOUT_MS,
        });
        return exitCode === 0 ? [[getName(pod), stdout.trim() === 'yes'] as const] : [];
      }),
  );
  return new Map(answers.flat());
}

async function observe(session: VolumeSession, wanted: ChartDeclaration): Promise<Observed> {
  const { cluster } = session;
  const { name, release, password } = wanted;
  const listed = await cluster.get(['statefulsets', 'pods', 'services', 'networkpolicies']);
  // Pods that have lost a StatefulSet of another name can be found only by their labels.
  const labeled = await cluster.get(['pods'], { selector: `${RELEASE_LABEL}=${release}` });
  const pods = [...new Map([...listed.pods, ...labeled.pods].map((pod) => [getName(pod), pod])).values()];
  const { configmaps } = await cluster.get(['configmaps'], {
    names: [getSettingsName(name), getControllerName(name)],
  });
  const { secrets } = await cluster.get(['secrets'], {
    names: [password.secret, ...listAuthoritySecrets(wanted)],
  });
  const { persistentvolumeclaims } =
    Object.keys(wanted.expandTo).length > 0 ? await cluster.get(['persistentvolumeclaims']) : listed;
  const resources = { ...listed, pods, configmaps, secrets, persistentvolumeclaims };
  const running = findRunning(wanted, resources);
  const hasPassword = running?.name === name ? await askForPassword(session, wanted, running) : new Map();
  const volumes = listVolumes(running?.name === name ? running.pods : [], persistentvolumeclaims);
  const expansions = listExpansions(volumes, wanted.expandTo);
  const refusedExpansions = await requestExpansions(session, expansions, { isDryRun: true });
  return { ...resources, running, hasPassword, refusedExpansions };
}

function observeWithRetry(session: VolumeSession, wanted: ChartDeclaration): Promise<Observed> {
  return retryPassingErrors(session, wanted.name, () => observe(session, wanted), RETRY_OPTIONS);
}

export function refuseIfAny(problems: readonly string[]): void {
  if (problems.length > 0)
    throw new CliError(
      ExitCode.refused,
      ['the chart refuses these values, and nothing was changed:', ...problems].join('\n- '),
    );
}

/** Refuses an installation or an upgrade that would do harm. A new ensemble gets `newPassword`. */
export async function compareUpgrade(
  session: HookSession,
  wanted: ChartDeclaration,
  newPassword: string,
): Promise<void> {
  const explainFailure = (error: unknown): never => {
    const couldNotRun = error instanceof NoAnswerError || error instanceof ForbiddenError;
    throw couldNotRun ? addOutcome(error, describeSkippingCheck(wanted.valuePrefix)) : error;
  };
  const observed = await observeWithRetry(session, wanted).catch(explainFailure);
  refuseIfAny(listProblems(wanted, observed));
  if (wanted.isManaged && observed.running !== undefined)
    await checkSize(session, wanted.name, wanted).catch(explainFailure);
  if (needsNewPassword(wanted, observed)) {
    const { secret, labels } = wanted.password;
    await session.cluster.createSecret(secret, { user: GENERATED_USER, password: newPassword }, labels);
    session.print(`the members' password is in the Secret ${secret}`);
  }
  session.print(observed.running ? 'the values fit the running ensemble' : 'this is a new ensemble');
}

/** Adds how to go on, because Helm leaves the release pending after a failed pre-rollback hook. */
export function explainRefusedRollback(session: Session, release: string): (error: unknown) => never {
  // Helm would compare the next rollback with this record, instead of with the revision that is deployed.
  const cancel = `kubectl delete secret -l owner=helm,name=${release},status=pending-rollback`;
  return (error) => {
    throw addOutcome(
      error,
      `The rollback was refused. Cancel it before you roll back or upgrade again: ${formatCommand(session, cancel)}`,
    );
  };
}

/** Refuses only a rollback that would lock out clients or members, or delete PVCs that the ensemble needs. */
export async function compareRollback(session: VolumeSession, wanted: ChartDeclaration): Promise<void> {
  const check = async () => {
    if (wanted.caSteps !== '') refuseIfAny(checkAuthorities(wanted, await observeWithRetry(session, wanted)));
    if (wanted.deletesScaledClaims) await checkRemovedClaims(session, wanted.name, wanted);
  };
  await check().catch(explainRefusedRollback(session, wanted.release));
  session.print('the rollback deletes no PVC that the ensemble needs, and skips no stage of a CA');
}
