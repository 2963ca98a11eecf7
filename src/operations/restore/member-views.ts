/**
 * Checks that listed members are one ensemble, and can reach each other's health ports. Their reports cannot show that,
 * because two projects from one Compose file have the same server list and no name. So what each member sees of the
 * others in `status` is compared with what those see of themselves.
 */
import * as v from 'valibot';
import type { MemberReport } from '../../backup/restore-protocol.ts';
import { CliError, ExitCode } from '../../util/exit-codes.ts';
import { parseJson } from '../../util/json.ts';
import { awaitAll, type ExecSession } from '../session.ts';

export const EXITING_MEMBERS_ADVICE = 'See also "If the members keep exiting" in docs/compose.md.';

/** A member may be restarting, for example after an interrupted restore. */
const ATTEMPTS = 3;
/** Each attempt waits longer, because the members or their DNS may be slow. */
const TIMEOUT_STEP_MS = 4_000;
const RETRY_DELAY_MS = 2_000;

const SightingSchema = v.object({
  id: v.number(),
  host: v.string(),
  healthPort: v.number(),
  isHealthPortClosed: v.optional(v.boolean()),
  problems: v.optional(v.array(v.string()), []),
  waiting: v.optional(v.object({ since: v.string() })),
  /** Absent unless the member's supervisor has answered. */
  details: v.optional(
    v.object({
      startedAt: v.optional(v.string()),
      history: v.optional(v.object({ id: v.string(), since: v.string() })),
    }),
  ),
});
const StatusSchema = v.object({ members: v.array(SightingSchema) });

type Sighting = v.InferOutput<typeof SightingSchema>;
type Participant = Pick<MemberReport, 'pod' | 'id' | 'hasHealthPort'>;

interface View extends Participant {
  readonly sightings: ReadonlyMap<number, Sighting>;
  readonly error: string;
}

/** @throws CliError */
export async function assertMembersSeeEachOther(
  session: ExecSession,
  participants: readonly Participant[],
): Promise<void> {
  if (participants.length === 1) return;
  for (let attempt = 1; ; attempt += 1) {
    const views = await awaitAll(
      participants.map((participant) => queryView(session, participant, attempt * TIMEOUT_STEP_MS)),
    );
    const [problem] = findProblems(views);
    if (problem === undefined) return;
    if (attempt === ATTEMPTS) throw new CliError(ExitCode.noAnswer, problem);
    await session.sleep(RETRY_DELAY_MS);
  }
}

async function queryView(
  { cluster }: ExecSession,
  participant: Participant,
  timeoutMs: number,
): Promise<View> {
  const { stdout, stderr } = await cluster.exec(participant.pod, [
    'zk-entrypoint',
    'status',
    '--output=json',
    `--timeout=${timeoutMs}ms`,
  ]);
  const status = v.safeParse(StatusSchema, parseJson(stdout));
  const members = status.success ? status.output.members : [];
  return { ...participant, sightings: new Map(members.map((member) => [member.id, member])), error: stderr };
}

/** Yields the causes before their symptoms. */
function* findProblems(views: readonly View[]): Generator<string> {
  for (const { pod, id, hasHealthPort, sightings, error } of views) {
    if (!hasHealthPort) yield `${pod} has ZK_HEALTH_PORT=0, but a restore needs the health port; set one`;
    if (sightings.size === 0) yield `zk-entrypoint status failed in ${pod}: ${error}`;
    if (sightings.get(id)?.details === undefined)
      yield `${pod} cannot reach its own health port; check that zk-entrypoint runs there, and that the port is open. ${EXITING_MEMBERS_ADVICE}${quoteProblem(sightings.get(id))}`;
  }
  for (const viewer of views) for (const other of views) yield* compareViews(viewer, other);

  // While the server list changes, not every member knows every other.
  const linked = new Set(views.slice(0, 1));
  for (const view of linked)
    for (const other of views)
      if (view.sightings.has(other.id) || other.sightings.has(view.id)) linked.add(other);
  for (const { pod } of views.filter((view) => !linked.has(view)))
    yield `${views[0]?.pod} and ${pod} do not belong to one ensemble, because neither has the other in its server list`;
}

function* compareViews(viewer: View, { pod, id, sightings }: View): Generator<string> {
  const seen = viewer.sightings.get(id);
  const actual = sightings.get(id);
  if (seen === undefined || actual === undefined) return;
  if (seen.details === undefined || seen.isHealthPortClosed)
    yield `${viewer.pod} cannot reach ${pod} on its health port (port ${actual.healthPort} of ${seen.host}); check that both belong to one ensemble, and open that port between the members${quoteProblem(seen)}`;
  else if (!isSameSupervisor(seen, actual))
    yield `${viewer.pod} and ${pod} do not belong to one ensemble, because ${viewer.pod} reaches another server ${id} at ${seen.host}`;
}

function quoteProblem(sighting: Sighting | undefined): string {
  return sighting?.problems[0] === undefined ? '' : `\n  status says: ${sighting.problems[0]}`;
}

function isSameSupervisor(first: Sighting, second: Sighting): boolean {
  return first.details?.startedAt !== undefined && first.details.startedAt === second.details?.startedAt;
}
