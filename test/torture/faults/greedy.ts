import { randomUUID } from 'node:crypto';
import { setTimeout as sleep } from 'node:timers/promises';
import { createGreedyData, GREEDY_REQUESTS } from '../../support/greedy-requests.ts';
import { sendSignal } from '../../support/local-ensemble/processes.ts';
import { countFailures, type Endpoint, PipeliningClient } from '../../support/pipelining-client.ts';
import { request } from '../../support/raw-client.ts';
import { createClientContext } from '../../support/session-swarm.ts';
import type { TestCluster } from '../runner/cluster.ts';
import type { ClusterMember } from '../runner/cluster-member.ts';
import { getSecureAddress } from '../runner/tls.ts';
import type { Fault } from './fault.ts';

/** Each load would exhaust the heap, or the size of a transaction, if nothing limited it. */
const FULL_LOAD = { listings: 1_000, writes: 500, ephemerals: 1_100 };
/** Members without the extension survive this much. With the torture's preAllocSize, large writes would corrupt their logs. */
const LIGHT_LOAD = { listings: 10, writes: 0, ephemerals: 100 };
const LEAKING_SESSION_MS = 10_000;

const GREEDY_DEFAULTS = {
  requiredCapabilities: [],
  // Another fault might put an earlier build on a member.
  canOverlap: false,
  durationsMs: [200],
  extraTimeMs: 60_000,
} as const;

export const greedyFaults: readonly Fault[] = [
  {
    ...GREEDY_DEFAULTS,
    name: 'greedy client',
    scope: 'one',
    mayExit: false,
    async inject(cluster, [target]) {
      const { finished } = await startGreedyClients(cluster, target as ClusterMember);
      return async () => {
        const failures = await finished;
        if (failures > 0)
          cluster.violations.push({
            guarantee: 'no progress',
            text: `${failures} greedy writes have failed`,
          });
      };
    },
  },
  {
    ...GREEDY_DEFAULTS,
    name: 'greedy client, leader KILL',
    scope: 'all',
    mayExit: true,
    async inject(cluster, members) {
      const leader = await cluster.leader();
      const target = members[Math.floor(cluster.random() * members.length)] as ClusterMember;
      const { finished } = await startGreedyClients(cluster, target);
      await sleep(cluster.random() * 1_500);
      const pid = leader.jvmPid();
      if (pid !== undefined) sendSignal(pid, 'SIGKILL');
      return async () => void (await finished);
    },
  },
];

/**
 * One client does not read its large replies, one sends a burst of large writes, and one abandons a session with many
 * ephemeral znodes. `finished` has the number of failed writes.
 */
async function startGreedyClients(cluster: TestCluster, target: ClusterMember) {
  const { certificateDirectory } = cluster.environment;
  const secure =
    certificateDirectory === undefined ? undefined : getSecureAddress(target, certificateDirectory);
  const endpoint: Endpoint = {
    host: target.host,
    port: (secure ?? target).port,
    tls: createClientContext(secure?.credentials.tls),
  };
  const isProtected = !cluster.environment.isMixed && cluster.extraEnv['ZK_EXTENSION'] !== 'false';
  const load = isProtected ? FULL_LOAD : LIGHT_LOAD;
  await createGreedyData(endpoint);
  const stalled = await PipeliningClient.open(endpoint);
  const writer = await PipeliningClient.open(endpoint);
  const leaking = await PipeliningClient.open(endpoint, { timeoutMs: LEAKING_SESSION_MS });
  stalled.connection.socket.pause();
  void stalled.sendMany(load.listings, GREEDY_REQUESTS.listing);
  const leak = () => leaking.send(request.create(`/item/${randomUUID().padEnd(2_000, 'x')}`, '', 1));
  const finish = async () => {
    const replies = await Promise.all([
      writer.sendMany(load.writes, GREEDY_REQUESTS.largeWrite),
      Promise.all(Array.from({ length: load.ephemerals }, leak)).finally(() => leaking.close()),
    ]);
    for (const client of [stalled, writer]) client.close();
    // The abandoned session must end within this fault.
    await sleep(LEAKING_SESSION_MS);
    return countFailures(replies.flat());
  };
  return { finished: finish() };
}
