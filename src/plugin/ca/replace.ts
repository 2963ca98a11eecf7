/** `kubectl zk ca replace`. It keeps no state: the StatefulSet has the stage, and the Secrets show the rest. */
import { announceLoss, announceTarget, type ChangeFlags } from '../../operations/announce.ts';
import { isOutdated } from '../../operations/cluster/outdated-pods.ts';
import { getName, isReady, listPodNames, type StatefulSet } from '../../operations/cluster/resources.ts';
import { addOutcome } from '../../operations/session.ts';
import {
  formatValues,
  locate,
  readDeclaredStep,
  SIDES,
  type Side,
} from '../../operations/upgrade-status/ca-steps.ts';
import { describeDeclaration, loadRelease, type Release } from '../../operations/upgrade-status/release.ts';
import { readRecord } from '../../operations/upgrade-status/roll-out-record.ts';
import { CliError, ExitCode } from '../../util/exit-codes.ts';
import {
  type CaSession,
  createSecret,
  findVoters,
  listIssuedBy,
  nameGeneration,
  parseCertificate,
  readSecrets,
  waitForIssuance,
  waitUntil,
} from './authority.ts';
import { keepSpareCopy, saveCas } from './copies.ts';
import { describeOldClients } from './old-clients.ts';

/** The exit code while the replacement waits for the operator. */
const INCOMPLETE = 1;
/** The kubelet updates a mounted Secret within this time. */
const MOUNT_DELAY_MS = 120_000;

export interface ReplaceFlags extends ChangeFlags {
  readonly saveTo: string;
  readonly chart?: string | undefined;
  readonly subchart?: string | undefined;
  readonly helmArg?: readonly string[] | undefined;
  readonly generation?: number | undefined;
  readonly lockOut?: true | undefined;
  readonly timeout: number;
}

interface Replacement {
  readonly session: CaSession;
  readonly side: Side;
  /** The StatefulSet of the voters. */
  readonly name: string;
  /** Undefined unless Helm has installed it. */
  readonly helmRelease: string | undefined;
  /** The generation that takes over. */
  readonly generation: number;
  readonly flags: ReplaceFlags;
}

export async function replace(
  session: CaSession,
  side: Side,
  given: string | undefined,
  flags: ReplaceFlags,
): Promise<number> {
  const voters = await findVoters(session, given);
  const name = getName(voters);
  let step = requireStep(voters, side);
  const helmRelease = voters.metadata.annotations['meta.helm.sh/release-name'];
  if (flags.chart !== undefined && helmRelease === undefined)
    throw new CliError(ExitCode.wrongFlags, `Helm has not installed ${name}, so leave out --chart`);
  const generation = chooseGeneration(side, step, flags.generation);
  const replacement = { session, side, name, helmRelease, generation, flags };
  const lastStep = (generation - 1) * side.stages.length;
  announceTarget(session, (await requireRelease(replacement)).ensemble);
  if (step === lastStep && (await listLeftovers(replacement)).length === 0) {
    await saveSuccessor(replacement);
    session.print(
      `Generation ${generation} is the only one. To replace it, add --generation ${generation + 1}.`,
    );
    return 0;
  }
  await checkPermissions(replacement);
  if (flags.dryRun) return preview(replacement, step, lastStep);

  // Helm may have been interrupted after it had applied this stage. --reuse-values would then bring back the one before.
  if (flags.chart !== undefined && locate(side, step).generation === generation)
    await upgrade(replacement, step);
  for (; step < lastStep; step += 1) {
    const obstacle = await leaveStage(replacement, step);
    if (obstacle !== undefined || flags.chart === undefined) {
      session.print(
        obstacle ?? `Set ${formatStep(replacement, step + 1)}\nWhen that is deployed, repeat this command.`,
      );
      return INCOMPLETE;
    }
    await upgrade(replacement, step + 1);
  }
  await deleteOtherGenerations(replacement, lastStep);
  session.print(`The replacement is complete. Keep ${formatStep(replacement, lastStep)} in your values.`);
  return 0;
}

function requireStep(voters: StatefulSet, side: Side): number {
  const step = readDeclaredStep(voters, side);
  if (step !== undefined) return step;
  throw new CliError(
    ExitCode.noAnswer,
    `the chart does not create this CA of ${getName(voters)}: see docs/security.md#replace-a-ca-of-your-own`,
  );
}

/** A repeated command must not begin another replacement, so only the first one needs no number. */
function chooseGeneration(side: Side, step: number, wanted: number | undefined): number {
  const { generation, stage } = locate(side, step);
  const possible = stage === 'done' ? [generation, generation + 1] : [generation];
  if (wanted === undefined || possible.includes(wanted)) return wanted ?? Math.max(2, generation);
  throw new CliError(
    ExitCode.wrongFlags,
    `generation ${generation} is at the stage ${stage}, so --generation must be ${possible.join(' or ')}`,
  );
}

function formatStep({ side, flags: { subchart } }: Replacement, step: number): string {
  return formatValues(side, step, subchart ? `${subchart}.` : '');
}

async function requireRelease({ session, name }: Replacement): Promise<Release> {
  const release = await loadRelease(session, name);
  if (release === undefined) throw new CliError(ExitCode.noAnswer, `there is no StatefulSet ${name}`);
  return release;
}

async function checkPermissions(replacement: Replacement): Promise<void> {
  const { session, side, name, generation } = replacement;
  const { cluster, tools } = session;
  const { ca } = nameGeneration(name, side, generation);
  await cluster.get(['certificates']);
  await listEarlierRevisions(replacement);
  for (const type of ['certificates', 'secrets'] as const)
    await cluster.delete(type, [ca], { isDryRun: true });
  if (side.side !== 'client') return;
  await tools.apply(createSecret(ca, { 'tls.key': '', 'tls.crt': '' }), { isDryRun: true });
  await cluster.exec(`${name}-0`, ['zk-entrypoint', '--version']);
}

async function preview(replacement: Replacement, step: number, lastStep: number): Promise<number> {
  const { session, side, name, generation, flags } = replacement;
  if (flags.chart !== undefined)
    await runUpgrade(replacement, Math.min(step + 1, lastStep), '--dry-run=server');
  if (side.side === 'client' && step === lastStep - 1)
    session.print((await findOldClients(replacement)) ?? 'No connected client uses the old CA.');
  for (let next = step + 1; next <= lastStep; next += 1)
    session.print(
      `would ${flags.chart ? 'upgrade with' : 'ask you to set'} ${formatStep(replacement, next)}`,
    );
  if (replacement.helmRelease !== undefined && step <= lastStep - side.stages.length + 1)
    session.print("would delete Helm's earlier revisions, so that no rollback skips a stage");
  const { ca } = nameGeneration(name, side, generation);
  session.print(`would save ${ca} in ${flags.saveTo}, and then delete the other generations`);
  session.print('Dry run: nothing was changed.');
  return 0;
}

async function runUpgrade(replacement: Replacement, step: number, ...args: readonly string[]): Promise<void> {
  const { session, helmRelease = '', flags } = replacement;
  const { chart = '', helmArg = [], timeout } = flags;
  // --reuse-values would undo the last stage of the other CA, if Helm was interrupted after it had applied that.
  const { voters } = await requireRelease(replacement);
  const otherStages = SIDES.flatMap((side) => {
    const declared = side === replacement.side ? undefined : readDeclaredStep(voters, side);
    return declared ? `--set=${formatStep({ ...replacement, side }, declared)}` : [];
  });
  const values = ['--reuse-values', `--set=${formatStep(replacement, step)}`, ...otherStages];
  return session.tools.runHelm([
    'upgrade',
    helmRelease,
    chart,
    ...values,
    `--timeout=${timeout}ms`,
    ...helmArg,
    ...args,
  ]);
}

async function upgrade(replacement: Replacement, step: number): Promise<void> {
  const { session, side } = replacement;
  session.print(`upgrading with ${formatStep(replacement, step)}`);
  await runUpgrade(replacement, step).catch((error) => {
    throw addOutcome(error, 'The replacement is not complete. To continue, repeat this command.');
  });
  if (requireStep((await requireRelease(replacement)).voters, side) !== step)
    throw new CliError(
      ExitCode.wrongFlags,
      'the upgrade has not changed the stage. If the chart is a dependency, give its name with --subchart.',
    );
}

/** Loads the release, and throws if someone else has changed its stage, for example by a rollback. */
async function requireReleaseAt(replacement: Replacement, step: number): Promise<Release> {
  const release = await requireRelease(replacement);
  if (requireStep(release.voters, replacement.side) === step) return release;
  throw new CliError(
    ExitCode.noAnswer,
    'another upgrade or a rollback has changed the stage, so no CA was deleted. To continue, repeat this command.',
  );
}

/** Waits until every member runs with the given stage. */
function waitForMembers(replacement: Replacement, step: number): Promise<void> {
  const { session, name, flags } = replacement;
  return waitUntil(session, flags.timeout, async () => {
    const { ensemble, sets } = await requireReleaseAt(replacement, step);
    const { version, checksums, caSteps } = describeDeclaration(name, sets);
    if (checksums.voters) {
      const record = await readRecord(session, name);
      if (record?.version === version && record.state === 'failed') return record.cause;
      if (record?.version !== version || record.state !== 'complete' || record.caSteps !== caSteps)
        return 'the controller has not rolled out this stage yet';
    }
    if (sets.some(({ metadata, status }) => status.observedGeneration < metadata.generation))
      return `Kubernetes has not seen the change of ${name} yet`;
    const current = ensemble.pods.filter((pod) => isReady(pod) && !isOutdated(pod, sets)).map(getName);
    const pending = sets.flatMap((set) => listPodNames(set)).filter((pod) => !current.includes(pod));
    return pending.length > 0 ? `not Ready with this stage: ${pending.join(', ')}` : undefined;
  });
}

/** Does what must precede the next stage. Returns what only the operator can do. */
async function leaveStage(replacement: Replacement, step: number): Promise<string | undefined> {
  const { session, side } = replacement;
  const { stage } = locate(side, step);
  if (stage === 'done') return undefined;
  await waitForMembers(replacement, step);
  // A revision from before the replacement may have no hook that refuses a rollback to it.
  const revisions = stage === side.stages[0] ? await listEarlierRevisions(replacement) : [];
  if (revisions.length > 0) {
    session.print("deleting Helm's earlier revisions, so that no rollback skips a stage");
    await session.cluster.delete('secrets', revisions);
  }
  if (stage === 'create') await copyKey(replacement);
  return side.side === 'client' && stage === 'issue' ? checkApplications(replacement) : undefined;
}

async function listEarlierRevisions({ session, helmRelease }: Replacement): Promise<string[]> {
  if (helmRelease === undefined) return [];
  const { secrets } = await session.cluster.get(['secrets'], { selector: `owner=helm,name=${helmRelease}` });
  const newest = Math.max(...secrets.map(({ metadata }) => Number(metadata.labels['version'])));
  return secrets
    .filter(
      ({ metadata: { labels } }) =>
        /^(superseded|failed)$/.test(labels['status'] ?? '') && Number(labels['version']) < newest,
    )
    .map(getName);
}

/** Gives the new CA the key that the old one has cross-signed. cert-manager then adds the certificate. */
async function copyKey({ session, side, name, generation, flags }: Replacement): Promise<void> {
  const { ca, crossCa, crossServed } = nameGeneration(name, side, generation);
  await waitForIssuance(session, flags.timeout, crossCa, [crossServed]);
  const secrets = await readSecrets(session, [ca, crossCa]);
  const key = secrets.get(crossCa)?.['tls.key'];
  // The safety check refuses the next stage if the Secret has another key.
  if (secrets.has(ca) || key === undefined) return;
  await session.tools.apply(createSecret(ca, { 'tls.key': key, 'tls.crt': '' }));
  session.print(`copied the key of ${crossCa} to ${ca}`);
}

async function checkApplications(replacement: Replacement): Promise<string | undefined> {
  const { session, side, name, generation, flags } = replacement;
  const [old, next] = [nameGeneration(name, side, generation - 1), nameGeneration(name, side, generation)];
  const { certificates } = await session.cluster.get(['certificates']);
  const stale = listIssuedBy(certificates, old.ca)
    .map(getName)
    .filter((each) => each !== old.served);
  if (stale.length > 0 && !flags.lockOut)
    return `These Certificates still name the Issuer ${old.ca}: ${stale.join(', ')}\nPoint them at ${next.ca}, and repeat this command. To lock them out instead, add --lock-out.`;
  const names = listIssuedBy(certificates, next.ca)
    .map(({ spec }) => spec.secretName)
    .filter((each) => each !== next.served);
  await waitForIssuance(session, flags.timeout, next.ca, names);
  const secrets = [...(await readSecrets(session, names)).values()];
  const issuedMs = Math.max(
    0,
    ...secrets.map((files) => parseCertificate(files)?.validFromDate.getTime() ?? 0),
  );
  const mountedMs = Math.min(issuedMs, session.now()) + MOUNT_DELAY_MS;
  await waitUntil(session, Number.POSITIVE_INFINITY, async () =>
    session.now() < mountedMs
      ? "the new certificates take up to two minutes to reach the applications' pods"
      : undefined,
  );
  const clients = await findOldClients(replacement);
  if (clients === undefined) return undefined;
  if (!flags.lockOut)
    return `${clients}\nRestart them with their new certificates, and repeat this command. To go on without that, add --lock-out.`;
  session.print(clients);
  return undefined;
}

async function findOldClients(replacement: Replacement): Promise<string | undefined> {
  const { session, side, name, generation } = replacement;
  const { ca } = nameGeneration(name, side, generation);
  const issuer = parseCertificate((await readSecrets(session, [ca])).get(ca))?.subject ?? '';
  const clients = await describeOldClients(
    session,
    (await requireRelease(replacement)).ensemble.pods,
    issuer,
  );
  return clients.length === 0
    ? undefined
    : ['These connected clients may still use the old CA:', ...clients].join('\n  ');
}

/** Lists the Certificates and Secrets of the earlier generations, and of a later one that was abandoned. */
async function listLeftovers({ session, side, name, generation }: Replacement): Promise<string[]> {
  const { ca, served } = nameGeneration(name, side, generation);
  const names = Array.from({ length: generation + 1 }, (_, index) => nameGeneration(name, side, index + 1))
    .flatMap((each) => Object.values(each))
    .filter((each) => each !== ca && each !== served);
  const { certificates } = await session.cluster.get(['certificates'], { names });
  const { secrets } = await session.cluster.get(['secrets'], { names });
  return [...new Set([...certificates, ...secrets].map(getName))];
}

function saveSuccessor({ session, side, name, generation, flags }: Replacement): Promise<void> {
  return saveCas(session, flags.saveTo, [nameGeneration(name, side, generation).ca], flags);
}

async function deleteOtherGenerations(replacement: Replacement, step: number): Promise<void> {
  const { session, side, name, generation, flags } = replacement;
  const { ca, served } = nameGeneration(name, side, generation);
  await waitForMembers(replacement, step);
  // A CA that cert-manager has silently created anew would be no successor.
  await waitForIssuance(session, flags.timeout, ca, [served]);
  await saveSuccessor(replacement);
  const leftovers = await listLeftovers(replacement);
  if (leftovers.length === 0) return;
  // After an installation with stale values, the applications may trust the later generation.
  const later = nameGeneration(name, side, generation + 1).ca;
  const path = keepSpareCopy(session, flags.saveTo, later, (await readSecrets(session, [later])).get(later));
  if (path !== undefined) session.print(`kept a copy of ${later} in ${path}`);
  await announceLoss(session, `Deleting ${leftovers.join(', ')}. You then cannot go back.`, flags);
  await requireReleaseAt(replacement, step);
  // cert-manager would fill a Secret again while its Certificate exists.
  for (const type of ['certificates', 'secrets'] as const) await session.cluster.delete(type, leftovers);
}
