/** The windows in which plain ZooKeeper itself tells its clients something untrue. The torture test allows only these. */
import type { InjectedFault } from '../checker/check-exits.ts';
import type { Anomaly } from './check-clients.ts';

export interface WindowContext {
  readonly faults: readonly InjectedFault[];
  /** The names of the members that run without the extension. */
  readonly plainMembers: readonly string[];
}

/** Twice syncLimit, from which plain ZooKeeper's locks are safe. */
const SAFE_SESSION_TIMEOUT_MS = 6_000;

/** The faults that keep a running member from hearing the others, or from being heard. */
const SILENCING_FAULT_PATTERN = /^network |STOP|cut off|hangs|hung/;

const KNOWN_WINDOWS: Record<
  string,
  (anomaly: Anomaly, silenced: readonly string[], context: WindowContext) => boolean
> = {
  'without the extension, the leader can end a session before a follower notices that it is cut off': (
    { guarantee, client },
    silenced,
    { plainMembers },
  ) =>
    guarantee === 'two lock holders' &&
    plainMembers.length > 0 &&
    client.sessionTimeoutMs < SAFE_SESSION_TIMEOUT_MS &&
    silenced.join() === `zk-${client.member}`,
  'a leader without the extension answers sync before it has applied every commit': (
    { guarantee, client, fromMs, toMs },
    _,
    { plainMembers },
  ) => guarantee === 'stale read' && plainMembers.includes(`zk-${client.member}`) && toMs - fromMs < 1_000,
  'a leader without the extension answers sync until it notices that it has been replaced': (
    { guarantee },
    silenced,
    { plainMembers },
  ) => guarantee === 'stale read' && silenced.some((name) => plainMembers.includes(name)),
};

/** Returns the name of the window that explains the anomaly, if there is one. */
export function findKnownWindow(anomaly: Anomaly, context: WindowContext): string | undefined {
  const silenced = context.faults
    .filter(({ kind }) => SILENCING_FAULT_PATTERN.test(kind))
    .filter(({ fromMs, toMs }) => fromMs <= anomaly.toMs && anomaly.fromMs <= toMs)
    .flatMap(({ members }) => members);
  return Object.entries(KNOWN_WINDOWS).find(([, explains]) => explains(anomaly, silenced, context))?.[0];
}
