/** Keeps a rollback or a sync from skipping a stage in the replacement of a private CA (chart/templates/_ca-replacement.tpl). */
import * as v from 'valibot';
import { getName, type Pod } from '../operations/cluster/resources.ts';
import type { Release } from '../operations/upgrade-status/release.ts';

const SIDES = [
  { side: 'client', key: 'clientsCa', secret: 'server-tls', stages: ['create', 'trust', 'issue', 'done'] },
  { side: 'quorum', key: 'quorumCa', secret: 'quorum-tls', stages: ['trust', 'issue', 'done'] },
] as const;

type Side = (typeof SIDES)[number];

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
function readDeclaredStep({ voters }: Release, { side }: Side): number | undefined {
  const text = voters.metadata.annotations[`zk-entrypoint/${side}-ca-step`];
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

/** Returns the possible steps of most pods, or none if there is no such majority. */
function listRunningSteps(release: Release, side: Side): number[] {
  const { pods } = release.ensemble;
  const groups = Map.groupBy(
    pods.map((pod) => listPossibleSteps(release, side, pod)),
    String,
  );
  return groups.values().find(({ length }) => length > pods.length / 2)?.[0] ?? [];
}

/** Explains why the pods must not get the template of their StatefulSet. */
export function describeSkippedStage(release: Release): string | undefined {
  for (const side of SIDES) {
    const declared = readDeclaredStep(release, side);
    if (declared === undefined) continue;
    const running = listRunningSteps(release, side);
    if (running.length === 0 || running.some((step) => Math.abs(step - declared) <= 1)) continue;
    // In a replacement, the later of two steps may have reissued the applications' certificates. Otherwise none has begun.
    const [first = 0, last = first] = running;
    const step = locate(side, first).stage === 'done' ? first : last;
    return `${formatValues(side, declared)} skips a stage in the replacement of the CA, which locks out clients or members, so no pod was replaced. Upgrade with ${formatValues(side, step)}, which the members have, and then change one stage at a time.`;
  }
  return undefined;
}

/** Explains why a rollback must not change the Secrets. `targets` has the revision's steps, as in `client=0,quorum=2`. */
export function describeUnsafeRollback(release: Release, targets: string): string | undefined {
  for (const side of SIDES) {
    const [, text] = new RegExp(`\\b${side.side}=(\\d+)`).exec(targets) ?? [];
    if (text === undefined) continue;
    const current = readDeclaredStep(release, side) ?? 0;
    const target = Number(text);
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
