/** Measures what a rolling restart and a kill of the leader cost many sessions. */

import { setTimeout as sleep } from 'node:timers/promises';
import { sendFourLetterCommand } from '../../src/zookeeper/io/four-letter-client.ts';
import { capCpu } from '../support/cgroups.ts';
import { startEnsemble } from '../support/local-ensemble/ensemble.ts';
import type { LocalMember } from '../support/local-ensemble/member.ts';
import { sendSignal } from '../support/local-ensemble/processes.ts';
import { SessionSwarm } from '../support/session-swarm.ts';
import type { Contender } from './reconnect-servers.ts';
import { median } from './statistics.ts';

/** The CPU request of the chart. */
const MILLICORES = 500;
const RECOVERY_TIMEOUT_MS = 60_000;
const SERVING_TIMEOUT_MS = 90_000;

export interface Outcome {
  /** The sessions that expired, or were still without a connection after a minute. */
  readonly lost: number;
  readonly medianPauseMs: number;
  readonly longestPauseMs: number;
}

export interface RoundResult {
  readonly restart: Outcome;
  /** Undefined if the ensemble had not recovered from the restart. */
  readonly kill: Outcome | undefined;
  readonly missedWatches: number | undefined;
  /** The failed liveness probes of the followers, from the leader's restart until all clients were back. */
  readonly failedProbes: number;
}

export async function runRound(
  { name, launch, client }: Contender,
  sessionCount: number,
): Promise<RoundResult> {
  const cap = capCpu(MILLICORES);
  const ensemble = await startEnsemble({ size: 3, launch: cap.wrap(launch) });
  const { members } = ensemble;
  const swarm = new SessionSwarm({
    servers: members.map(({ host, port }) => ({ host, port: client?.port ?? port })),
    tls: client?.credentials.tls,
  });
  const waitUntilServing = (serving: readonly LocalMember[]) =>
    ensemble.waitUntilServing({ members: serving, timeoutMs: SERVING_TIMEOUT_MS });
  const findLeader = async () =>
    [...(await waitUntilServing(members))].find(([, role]) => role === 'leader')?.[0] ?? members[0];
  const restart = async (member: LocalMember) => {
    member.kill('SIGTERM');
    await member.restart();
  };
  try {
    await waitUntilServing(members);
    await swarm.open(sessionCount);
    const leader = await findLeader();
    const followers = members.filter((member) => member !== leader);
    for (const follower of followers) {
      await restart(follower);
      await waitUntilServing([follower]);
    }
    // The pauses are those of the leader's restart, which interrupts every session.
    const { expired: expiredEarlier } = swarm.takeReport();
    await restart(leader);
    const recovery = swarm.waitUntilReconnected(RECOVERY_TIMEOUT_MS);
    const failedProbes = await countFailedProbes(followers, recovery);
    const hasRecovered = await recovery;
    const restartOutcome = takeOutcome(swarm, expiredEarlier);
    if (!hasRecovered)
      return report({ restart: restartOutcome, kill: undefined, missedWatches: undefined, failedProbes });
    const nextLeader = await findLeader();
    for (const { pid } of nextLeader.processes()) sendSignal(pid, 'SIGKILL');
    await nextLeader.restart();
    await swarm.waitUntilReconnected(RECOVERY_TIMEOUT_MS);
    const kill = takeOutcome(swarm);
    return report({
      restart: restartOutcome,
      kill,
      missedWatches: await swarm.countMissedWatches(),
      failedProbes,
    });
  } finally {
    swarm.stop();
    await ensemble.close();
    await cap.remove();
  }

  function report(result: RoundResult): RoundResult {
    console.error(`bench: ${sessionCount} sessions, ${name}: ${JSON.stringify(result)}`);
    return result;
  }
}

/** Sends `ruok` every second, with the timeout that the supervisor's probes use. */
async function countFailedProbes(members: readonly LocalMember[], end: Promise<unknown>): Promise<number> {
  let failures = 0;
  while (await Promise.race([end.then(() => false), sleep(1_000, true)])) {
    const probe = ({ host, port }: LocalMember) =>
      sendFourLetterCommand({ host, port, command: 'ruok', timeoutMs: 2_000, maxBytes: 1_000 });
    failures += (await Promise.all(members.map(probe))).filter(({ kind }) => kind !== 'answer').length;
  }
  return failures;
}

function takeOutcome(swarm: SessionSwarm, expiredEarlier = 0): Outcome {
  const { expired, disconnected, pausesMs } = swarm.takeReport();
  return {
    lost: expiredEarlier + expired + disconnected,
    medianPauseMs: Math.round(median(pausesMs)),
    longestPauseMs: Math.round(Math.max(...pausesMs)),
  };
}
