/** The table of network faults, and what one of them does to an ensemble with a client on each member. */
import { setTimeout as sleep } from 'node:timers/promises';
import { vi } from 'vitest';
import type { LocalMember } from '../../scripts/lib/local-ensemble/member.ts';
import type { NetworkedEnsemble } from '../../scripts/lib/local-ensemble/networked.ts';
import type { ClientConnection } from '../../src/zookeeper/client-types.ts';
import { connectToMember } from '../../src/zookeeper/io/client.ts';
import { pause } from './dead-nodes.ts';
import { waitForServingMembers } from './real-members.ts';

type Target = 'the leader' | 'a follower' | 'all members';

interface Fault {
  readonly what: string;
  readonly targets: readonly Target[];
  /** A fault without a duration lasts until a write has been acknowledged in spite of it. */
  readonly durationMs?: number;
  /** Whether the established connections keep working, so that only a pause makes a member silent. */
  readonly sparesConnections?: boolean;
  /** Whether the member's host still answers a connect, if only with a refusal. */
  readonly answers?: boolean;
  apply(ensemble: NetworkedEnsemble, member: LocalMember): void;
}

export interface Scenario {
  readonly title: string;
  readonly fault: Fault;
  readonly target: Target;
  readonly paused: 'the leader' | 'the followers' | undefined;
}

const ALL_TARGETS = ['the leader', 'a follower', 'all members'] as const;
/** Longer than it takes to detect a dead node. */
const PAUSE_MS = 2_500;
const SESSION_TIMEOUT_MS = 20_000;
const WRITE_INTERVAL_MS = 100;
/** Three times syncLimit, which covers ZooKeeper's own failover. */
const PATIENCE_MS = 30_000;

const filterConnects =
  (action: string): Fault['apply'] =>
  (ensemble, member) => {
    const peers = ensemble.members.filter((other) => other !== member).map(({ host }) => host);
    ensemble.filter(member, `-s ${peers.join(',')} -p tcp --syn -j ${action}`);
  };

const FAULTS: readonly Fault[] = [
  ...[1, 2, 3, 4, 5].map(
    (seconds): Fault => ({
      what: `a blip of ${seconds} s`,
      targets: ALL_TARGETS,
      durationMs: seconds * 1_000,
      apply: (ensemble, member) => ensemble.disrupt(member, 'both'),
    }),
  ),
  ...(['in', 'out'] as const).map(
    (direction): Fault => ({
      what: `a cut of the ${direction}bound packets`,
      targets: ['the leader', 'a follower'],
      apply: (ensemble, member) => ensemble.disrupt(member, direction),
    }),
  ),
  { what: 'dropped connects', targets: ALL_TARGETS, sparesConnections: true, apply: filterConnects('DROP') },
  {
    what: 'rejected connects',
    targets: ALL_TARGETS,
    sparesConnections: true,
    answers: true,
    apply: filterConnects('REJECT'),
  },
];

export const SCENARIOS: readonly Scenario[] = FAULTS.flatMap((fault) =>
  fault.targets.flatMap((target) =>
    ([undefined, 'the leader', 'the followers'] as const).map((paused) => ({
      title: `${fault.what} on ${target}${paused ? `, and a pause of ${paused}` : ''}`,
      fault,
      target,
      paused,
    })),
  ),
);

/** Whether a quorum of voters can reach each other but not the leader. Only then may they replace it early. */
export function isLeaderCutOff({ fault, target, paused }: Scenario): boolean {
  return target === 'the leader' && !fault.answers && (!fault.sparesConnections || paused === 'the leader');
}

/** A client of one member. It writes steadily, and reconnects to the same member. */
class PinnedClient {
  disconnects = 0;
  /** When the newest acknowledged write was sent. */
  lastSuccessMs = 0;
  #isStopped = false;
  readonly #loop: Promise<void>;

  constructor(member: LocalMember) {
    this.#loop = this.#run(member);
  }

  async stop(): Promise<void> {
    this.#isStopped = true;
    await this.#loop;
  }

  async #run({ host, port }: LocalMember): Promise<void> {
    let session: ClientConnection | undefined;
    for (; !this.#isStopped; await sleep(WRITE_INTERVAL_MS)) {
      if (session === undefined) {
        const opened = await connectToMember({ host, port, timeoutMs: SESSION_TIMEOUT_MS });
        if (opened.kind === 'failed') continue;
        session = opened;
      }
      const sentMs = performance.now();
      if ((await session.set('/', '')).kind === 'done') this.lastSuccessMs = sentMs;
      else {
        this.disconnects += 1;
        await session.close();
        session = undefined;
      }
    }
    await session?.close();
  }
}

/** Waits until enough clients have had a new write acknowledged. Returns false after the timeout. */
async function waitForWrites(clients: readonly PinnedClient[], count: number, timeoutMs: number) {
  const startMs = performance.now();
  while (clients.filter(({ lastSuccessMs }) => lastSuccessMs > startMs).length < count) {
    if (performance.now() - startMs > timeoutMs) return false;
    await sleep(50);
  }
  return true;
}

/** Waits until all members serve. On a busy machine, a member can take too long for one query. */
async function findLeader(ensemble: NetworkedEnsemble): Promise<{ leader: LocalMember; epoch: bigint }> {
  await waitForServingMembers(...ensemble.members);
  return vi.waitFor(async () => {
    const leader = await ensemble.leader();
    const srvr = await leader.querySrvr();
    if (!srvr.serving || srvr.zxid === undefined) throw new Error('the leader does not serve');
    return { leader, epoch: BigInt(srvr.zxid) >> 32n };
  }, PATIENCE_MS);
}

/** Applies the scenario, repairs the network, and waits until every member serves again. */
export async function runScenario(ensemble: NetworkedEnsemble, { fault, target, paused }: Scenario) {
  const { members } = ensemble;
  const { leader, epoch } = await findLeader(ensemble);
  const followers = members.filter((member) => member !== leader);
  const targets = { 'the leader': [leader], 'a follower': followers.slice(-1), 'all members': members };
  const clients = members.map((member) => new PinnedClient(member));
  const waitForAllClients = async () => {
    if (!(await waitForWrites(clients, clients.length, 4 * PATIENCE_MS)))
      throw new Error('a member accepts no writes on a healthy network');
  };
  try {
    await waitForAllClients();
    for (const member of targets[target]) fault.apply(ensemble, member);
    await Promise.all([
      paused && pause(paused === 'the leader' ? [leader] : followers, 'JVM', () => sleep(PAUSE_MS)),
      fault.durationMs === undefined ? sleep(PAUSE_MS) : sleep(fault.durationMs).then(ensemble.heal),
    ]);
    const keepsServing = await waitForWrites(clients, 1, PATIENCE_MS);
    ensemble.heal();
    await waitForAllClients();
    return {
      keepsServing,
      hadElection: (await findLeader(ensemble)).epoch !== epoch,
      disconnects: clients.reduce((sum, client) => sum + client.disconnects, 0),
    };
  } finally {
    ensemble.heal();
    await Promise.all(clients.map((client) => client.stop()));
  }
}
