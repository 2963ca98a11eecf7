/** Keeps an upgrade, a rollback or a sync from skipping a stage in the replacement of a private CA (chart/templates/_ca-replacement.tpl). */
import * as v from 'valibot';
import { getName, type Pod, type StatefulSet } from '../cluster/resources.ts';

export const SIDES = [
  {
    side: 'client',
    key: 'clientsCa',
    authority: 'clients-ca',
    secret: 'server-tls',
    stages: ['create', 'trust', 'issue', 'done'],
  },
  {
    side: 'quorum',
    key: 'quorumCa',
    authority: 'quorum-ca',
    secret: 'quorum-tls',
    stages: ['trust', 'issue', 'done'],
  },
] as const;

export type Side = (typeof SIDES)[number];

interface Members {
  /** The name of the voters' StatefulSet. */
  readonly name: string;
  readonly pods: readonly Pod[];
  /** The steps that the controller has last rolled out. */
  readonly acceptedSteps: string | undefined;
}

const ProjectedSecrets = v.object({
  projected: v.object({ sources: v.array(v.object({ secret: v.optional(v.object({ name: v.string() })) })) }),
});

/** Step 0 is the first generation, and each stage after it adds 1. */
export function locate({ stages }: Side, step: number) {
  const position = step + stages.length - 1;
  return { generation: Math.floor(position / stages.length) + 1, stage: stages[position % stages.length] };
}

export function formatValues(side: Side, step: number, valuePrefix = ''): string {
  const { generation, stage } = locate(side, step);
  const path = `${valuePrefix}tls.certManager.${side.key}`;
  return `${path}.generation=${generation},${path}.stage=${stage}`;
}

/** Returns undefined if the chart does not create this CA. */
export function readDeclaredStep(voters: StatefulSet | undefined, { side }: Side): number | undefined {
  const text = voters?.metadata.annotations[`zk-entrypoint/${side}-ca-step`];
  return text === undefined ? undefined : Number(text);
}

/** Lists the steps of a StatefulSet, as in `client=0,quorum=2`. */
export function formatDeclaredSteps(voters: StatefulSet): string {
  return SIDES.flatMap((side) => {
    const step = readDeclaredStep(voters, side);
    return step === undefined ? [] : `${side.side}=${step}`;
  }).join();
}

export function parseStep(steps: string, { side }: Side): number | undefined {
  const [, text] = new RegExp(`\\b${side}=(\\d+)`).exec(steps) ?? [];
  return text === undefined ? undefined : Number(text);
}

/** Tells the step from the Secrets that a pod mounts. Two steps of the clients' CA mount the same ones. */
function listPossibleSteps(name: string, { side, secret, stages }: Side, pod: Pod): number[] {
  const volume = pod.spec.volumes.find((each) => each.name === `tls-${side}`);
  const pattern = new RegExp(`^${RegExp.escape(name)}-${secret}(?:-(\\d+))?(?:-cross)?$`);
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

/** Returns the possible steps of most pods, or none if there is no such majority. Of two, the one nearer to the accepted step counts. */
function listRunningSteps({ name, pods, acceptedSteps = '' }: Members, side: Side): number[] {
  const groups = Map.groupBy(
    pods.map((pod) => listPossibleSteps(name, side, pod)),
    String,
  );
  const steps = groups.values().find(({ length }) => length > pods.length / 2)?.[0] ?? [];
  const accepted = parseStep(acceptedSteps, side);
  if (accepted === undefined) return steps;
  return steps.toSorted((a, b) => Math.abs(a - accepted) - Math.abs(b - accepted)).slice(0, 1);
}

/** Names the stage of each CA that is being replaced. */
export function describeStages(voters: StatefulSet): string[] {
  return SIDES.flatMap((side) => {
    const { generation, stage } = locate(side, readDeclaredStep(voters, side) ?? 0);
    if (stage === 'done') return [];
    return `The replacement of ${side.key} by generation ${generation} is at the stage ${stage} (docs/security.md#rotate-the-ca).`;
  });
}

/** The one rule about stages: `target` must be next to one of the `current` steps. `format` prints the values of a step. */
function describeJump(
  side: Side,
  current: readonly number[],
  target: number,
  format: (step: number) => string,
): string | undefined {
  if (current.length === 0 || current.some((step) => Math.abs(step - target) <= 1)) return undefined;
  // In a replacement, the later of two steps may have reissued the applications' certificates. Otherwise none has begun.
  const [first = 0, last = first] = current;
  const step = locate(side, first).stage === 'done' ? first : last;
  const next = step + Math.sign(target - step);
  return `${format(target)} skips a stage in the replacement of the CA, which locks out clients or members. Upgrade with ${format(step)}, which the members have, and then change one stage at a time, beginning with ${format(next)}.`;
}

/** Explains why the pods must not get the template of their StatefulSet, which was applied without a check. */
export function describeSkippedStage(
  {
    voters,
    ensemble,
  }: { readonly voters: StatefulSet; readonly ensemble: { readonly pods: readonly Pod[] } },
  acceptedSteps?: string,
): string | undefined {
  const members = { name: getName(voters), pods: ensemble.pods, acceptedSteps };
  return SIDES.map((side) => {
    const declared = readDeclaredStep(voters, side);
    if (declared === undefined) return undefined;
    return describeJump(side, listRunningSteps(members, side), declared, (step) => formatValues(side, step));
  }).find(Boolean);
}

interface StepContext extends Members {
  readonly voters: StatefulSet | undefined;
  /** Whether the Secret of the CA that the target replaces exists. */
  readonly hasOldCa: boolean;
  readonly format: (step: number) => string;
}

/** Explains why an upgrade or a rollback must not apply the step `target`. */
export function describeUnsafeStep(side: Side, target: number, context: StepContext): string | undefined {
  const { name, pods, format } = context;
  const declared = readDeclaredStep(context.voters, side);
  const running = listRunningSteps(context, side);
  // The way back is always open, as after a skipped stage that the controller has not rolled out.
  if (target === declared || running.includes(target)) return undefined;
  const current = declared === undefined ? running : [declared];
  const jump = describeJump(side, current, target, format);
  const from = current.find((step) => Math.abs(step - target) === 1);
  if (jump !== undefined || from === undefined) return jump;
  const isDone = locate(side, from).stage === 'done';
  if (target < from && isDone && !context.hasOldCa)
    return `${format(target)} cannot go back, because the previous CA has been deleted, and cert-manager would create another. Keep ${format(from)}, or first restore that CA: see docs/security.md#save-and-restore-the-cas`;
  if (target > from && !isDone && !pods.every((pod) => listPossibleSteps(name, side, pod).includes(from)))
    return `not every pod of ${name} has the previous stage of the CA yet: repeat the upgrade with ${format(from)}, and let it finish`;
  return undefined;
}
