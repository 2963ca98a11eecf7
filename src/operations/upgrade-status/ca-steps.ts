/** Keeps a rollback or a sync from skipping a stage in the replacement of a private CA (chart/templates/_ca-replacement.tpl). */
import * as v from 'valibot';
import { getName, type Pod, type StatefulSet } from '../cluster/resources.ts';

const SIDES = [
  { side: 'client', key: 'clientsCa', secret: 'server-tls', stages: ['create', 'trust', 'issue', 'done'] },
  { side: 'quorum', key: 'quorumCa', secret: 'quorum-tls', stages: ['trust', 'issue', 'done'] },
] as const;

type Side = (typeof SIDES)[number];

interface Release {
  readonly voters: StatefulSet;
  readonly ensemble: { readonly pods: readonly Pod[] };
}

const ProjectedSecrets = v.object({
  projected: v.object({ sources: v.array(v.object({ secret: v.optional(v.object({ name: v.string() })) })) }),
});

/** Step 0 is the first generation, and each stage after it adds 1. */
function locate({ stages }: Side, step: number) {
  const position = step + stages.length - 1;
  return { generation: Math.floor(position / stages.length) + 1, stage: stages[position % stages.length] };
}

function formatValues(side: Side, step: number): string {
  const { generation, stage } = locate(side, step);
  return `tls.certManager.${side.key}.generation=${generation},tls.certManager.${side.key}.stage=${stage}`;
}

/** Returns undefined if the chart does not create this CA. */
function readDeclaredStep({ voters }: Pick<Release, 'voters'>, { side }: Side): number | undefined {
  const text = voters.metadata.annotations[`zk-entrypoint/${side}-ca-step`];
  return text === undefined ? undefined : Number(text);
}

/** Lists the steps of a StatefulSet, as in `client=0,quorum=2`. */
export function formatDeclaredSteps(voters: StatefulSet): string {
  return SIDES.flatMap((side) => {
    const step = readDeclaredStep({ voters }, side);
    return step === undefined ? [] : `${side.side}=${step}`;
  }).join();
}

function parseStep(steps: string, { side }: Side): number | undefined {
  const [, text] = new RegExp(`\\b${side}=(\\d+)`).exec(steps) ?? [];
  return text === undefined ? undefined : Number(text);
}

/** Tells the step from the Secrets that a pod mounts. Two steps of the clients' CA mount the same ones. */
function listPossibleSteps(release: Release, { side, secret, stages }: Side, pod: Pod): number[] {
  const volume = pod.spec.volumes.find(({ name }) => name === `tls-${side}`);
  const pattern = new RegExp(`^${RegExp.escape(getName(release.voters))}-${secret}(?:-(\\d+))?(?:-cross)?$`);
  const [served, trusted] = (v.is(ProjectedSecrets, volume) ? volume.projected.sources : [])
    .map((source) => pattern.exec(source.secret?.name ?? ''))
    .filter((match) => match !== null)
    .map(([, generation = '1']) => Number(generation));
  if (served === undefined) return [];
  const done = (Math.max(served, trusted ?? 0) - 1) * stages.length;
  if (side === 'client') return trusted === undefined ? [done, done + 1] : [done - 2, done - 1];
  if (trusted === undefined) return [done];
  return [served < trusted ? done - 2 : done - 1];
}

/** Returns the possible steps of most pods, or none if there is no such majority. Of two, the one nearer to `accepted` counts. */
function listRunningSteps(release: Release, side: Side, accepted: number | undefined): number[] {
  const { pods } = release.ensemble;
  const groups = Map.groupBy(
    pods.map((pod) => listPossibleSteps(release, side, pod)),
    String,
  );
  const steps = groups.values().find(({ length }) => length > pods.length / 2)?.[0] ?? [];
  if (accepted === undefined) return steps;
  return steps.toSorted((a, b) => Math.abs(a - accepted) - Math.abs(b - accepted)).slice(0, 1);
}

/** Names the stage of each CA that is being replaced. */
export function describeStages(voters: StatefulSet): string[] {
  return SIDES.flatMap((side) => {
    const { generation, stage } = locate(side, readDeclaredStep({ voters }, side) ?? 0);
    if (stage === 'done') return [];
    return `The replacement of ${side.key} by generation ${generation} is at the stage ${stage} (docs/security.md#rotate-the-ca).`;
  });
}

/** Explains why the pods must not get the template of their StatefulSet. The controller has last rolled out `acceptedSteps`. */
export function describeSkippedStage(release: Release, acceptedSteps = ''): string | undefined {
  for (const side of SIDES) {
    const declared = readDeclaredStep(release, side);
    if (declared === undefined) continue;
    const running = listRunningSteps(release, side, parseStep(acceptedSteps, side));
    if (running.length === 0 || running.some((step) => Math.abs(step - declared) <= 1)) continue;
    // In a replacement, the later of two steps may have reissued the applications' certificates. Otherwise none has begun.
    const [first = 0, last = first] = running;
    const step = locate(side, first).stage === 'done' ? first : last;
    return `${formatValues(side, declared)} skips a stage in the replacement of the CA, which locks out clients or members. Upgrade with ${formatValues(side, step)}, which the members have, and then change one stage at a time.`;
  }
  return undefined;
}

/** Explains why a rollback must not change the Secrets. `targets` has the revision's steps, as in `client=0,quorum=2`. */
export function describeUnsafeRollback(release: Release, targets: string): string | undefined {
  for (const side of SIDES) {
    const target = parseStep(targets, side);
    if (target === undefined) continue;
    const current = readDeclaredStep(release, side) ?? 0;
    const isDone = locate(side, current).stage === 'done';
    const running = release.ensemble.pods.map((pod) => listPossibleSteps(release, side, pod));
    // Once a replacement is complete, the old CA may have been deleted, and cert-manager would silently create another.
    const mayGoBack = !isDone || running.some((steps) => steps.includes(target));
    const mayGoOn = isDone || running.every((steps) => steps.includes(current));
    if (target === current || (target === current - 1 && mayGoBack) || (target === current + 1 && mayGoOn))
      continue;
    return `that revision has ${formatValues(side, target)}, but ${getName(release.voters)} has ${formatValues(side, current)}, so clients or members could be locked out. Undo your change with helm upgrade instead, and change the CA only one stage at a time (docs/security.md#rotate-the-ca).`;
  }
  return undefined;
}
