import { describeStalledVolumes, isLogStalled } from '../quorum/stall-report.ts';
import type { RuokResult, SrvrResult } from '../zookeeper/four-letter/responses.ts';
import type { ProbeInput } from './supervisor-state.ts';

/** One condition of a probe. The check passes if it has no problem. */
interface ProbeCheck {
  readonly name: string;
  readonly problem?: string | undefined;
}

/** The result of a probe. The notes add information and do not affect the result. */
export interface ProbeEvaluation {
  readonly ok: boolean;
  readonly checks: readonly ProbeCheck[];
  readonly notes: readonly string[];
}

/**
 * Evaluates the liveness probe. The result depends only on this server and never on the quorum, because restarting a
 * member that is waiting for its peers makes an outage worse.
 *
 * Until ZooKeeper first responds with `imok`, the probe passes as long as the JVM runs, because a large snapshot can
 * take minutes to load. The same applies during shutdown. A server that accepts the probe's connection and closes it
 * without a response counts as alive.
 * https://kubernetes.io/docs/concepts/configuration/liveness-readiness-startup-probes/
 */
export function evaluateLiveness(input: ProbeInput): ProbeEvaluation {
  const { phase, waiting } = input;
  if (phase === 'preparing') return toProbeResult([{ name: 'preparing' }], waiting && [waiting.message]);
  return toProbeResult(
    [checkJvm(input), ...(phase === 'serving' ? [checkRuok(input)] : [])],
    listNotes(input),
  );
}

/**
 * Evaluates the startup probe, which passes once ZooKeeper has responded to `ruok` with `imok`. The probe also passes
 * while the member is waiting for its peers, so that the kubelet does not kill the container.
 */
export function evaluateStartup(input: ProbeInput): ProbeEvaluation {
  const { phase, waiting, hasSeenImok, ruok } = input;
  if (phase === 'preparing' && waiting !== undefined)
    return toProbeResult([{ name: 'waiting' }], [waiting.message]);
  const ruokProblem = checkRuok(input).problem;
  const jvmProblem = ruok === undefined ? checkJvm(input).problem : undefined;
  const problem = `ZooKeeper has not answered ruok yet: ${jvmProblem ?? input.activity?.description ?? ruokProblem}`;
  return toProbeResult([
    { name: 'started', problem: hasSeenImok || ruokProblem === undefined ? undefined : problem },
  ]);
}

/**
 * Evaluates the readiness probe as configured by ZK_READINESS. A member that is stopping is never ready.
 *
 * With ZK_READINESS=ruok, a member is ready while it looks for a leader, and also while it waits for its peers before
 * starting the JVM. Otherwise an OrderedReady StatefulSet would never create those peers.
 *
 * A wait that no further pod would end sets `waiting.isReady` to false, so that a rolling update does not stop the next
 * pod. Examples are a locked volume, a hold, a changed server list, a stale DNS record, and data that conflicts with
 * that of the others.
 */
export function evaluateReadiness(input: ProbeInput): ProbeEvaluation {
  const { phase, waiting } = input;
  const requiresQuorum = input.readiness === 'serving';
  if (phase === 'preparing' && waiting !== undefined) {
    if (waiting.isReady === false) return toProbeResult([{ name: 'waiting', problem: waiting.message }]);
    if (requiresQuorum) return toProbeResult([{ name: 'serving', problem: waiting.message }]);
    return toProbeResult([{ name: 'waiting' }], [waiting.message]);
  }
  const stoppingProblem = isStopping(input) ? 'this member is stopping' : undefined;
  const checks = [{ name: 'not-stopping', problem: stoppingProblem }, checkJvm(input)];
  if (listFailedChecks(checks).length === 0)
    checks.push(requiresQuorum ? { name: 'serving', problem: explainUnready(input) } : checkRuok(input));
  // A standalone server opens that port only after it has loaded its data (ZooKeeperServerMain.runFromConfig).
  const tlsPort = input.findUnopenedTlsPort?.();
  if (tlsPort !== undefined) checks.push({ name: 'tls', problem: `the TLS port ${tlsPort} is not open yet` });
  if (input.unusableStore !== undefined)
    checks.push({
      name: 'tls',
      problem: `${input.unusableStore} cannot be used, so every TLS client is rejected`,
    });
  // A Ready pod counts toward the PodDisruptionBudget, which would then allow the eviction of a voter too many. But with
  // ruok, the StatefulSet may be OrderedReady, and would not finish a scale-down while two of its pods are not Ready.
  if (input.isRemoved && (requiresQuorum || input.isPodKept))
    checks.push({ name: 'member', problem: 'this member was removed from the ensemble' });
  if (input.firstJoinProblem !== undefined && explainNotServing(input.srvr) !== undefined)
    checks.push({ name: 'joined', problem: input.firstJoinProblem });
  if (input.turnsClientsAway)
    checks.push({
      name: 'data',
      problem: "this member's data differs from the majority's; run zk-entrypoint status",
    });
  return toProbeResult(checks, listNotes(input));
}

function toProbeResult(checks: readonly ProbeCheck[], notes: Iterable<string> = []): ProbeEvaluation {
  return { ok: listFailedChecks(checks).length === 0, checks, notes: [...notes] };
}

export function listFailedChecks(checks: readonly ProbeCheck[]): string[] {
  return checks.flatMap(({ name, problem }) => (problem === undefined ? [] : [`${name}: ${problem}`]));
}

export function isStopping({ phase }: Pick<ProbeInput, 'phase'>): boolean {
  return phase === 'stopping' || phase === 'stopped';
}

function checkJvm({ jvmRunning, phase }: ProbeInput): ProbeCheck {
  const problem =
    phase === 'preparing'
      ? 'the JVM has not started yet'
      : 'the JVM has exited; see the container log for the reason';
  return { name: 'jvm', problem: jvmRunning ? undefined : problem };
}

function checkRuok({ ruok }: ProbeInput): ProbeCheck {
  if (ruok === undefined) return { name: 'ruok', problem: 'ZooKeeper was not queried' };
  return { name: 'ruok', problem: ruok.ok || ruok.alive ? undefined : ruok.message };
}

/** Formats the message for a server that is running but does not respond to `ruok`. */
export function formatAliveNote({ message }: Extract<RuokResult, { ok: false }>): string {
  return `alive, but ${message}`;
}

/** Returns why the server is not ready under ZK_READINESS=serving, or undefined if it is in a quorum or standalone. */
export function explainNotServing(srvr: SrvrResult | undefined): string | undefined {
  if (srvr === undefined) return 'ZooKeeper was not queried';
  if (!srvr.serving) return srvr.message;
  return srvr.mode === 'read-only' ? 'ZooKeeper is in read-only mode because it has no quorum' : undefined;
}

/**
 * Returns why the server is not serving, or undefined if it is serving. If the server is loading or syncing its data,
 * the reason describes that activity.
 */
function explainUnready(input: ProbeInput): string | undefined {
  // A stalled member still serves reads, which is better than a Service without endpoints.
  if (isLogStalled(input.stall) && input.hasSoundPeer) return describeStalledVolumes(input.stall);
  const reason = explainNotServing(input.srvr);
  return reason && (input.activity?.description ?? reason);
}

/** Lists problems that do not fail the probe, so that a passing probe does not mislead the operator. */
function* listNotes({
  phase,
  ruok,
  srvr,
  activity,
  stall,
  withoutQuorumSinceMs,
  nowMs,
}: ProbeInput): Generator<string> {
  const advice = 'this member is not serving clients; check the other members';
  const isWithoutQuorum = srvr?.serving === true ? srvr.mode === 'read-only' : srvr?.cause === 'no-quorum';
  const isServing = srvr?.serving === true && !isWithoutQuorum;
  const stallProblem = describeStalledVolumes(stall);
  if (stallProblem !== undefined) yield stallProblem;
  else if (activity !== undefined && !isServing) yield activity.description;
  else if (withoutQuorumSinceMs !== undefined) {
    const seconds = Math.max(0, Math.floor((nowMs - withoutQuorumSinceMs) / 1_000));
    yield `without a quorum for ${seconds} s: ${advice}`;
  } else if (isWithoutQuorum) yield `without a quorum: ${advice}`;
  if (phase === 'serving' && ruok?.ok === false && ruok.alive) yield formatAliveNote(ruok);
}
