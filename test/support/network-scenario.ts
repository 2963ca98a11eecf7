/** Applies a network fault to an ensemble that has clients on every member, and records what they see. */

import type { Anomaly } from '../torture/clients/check-clients.ts';
import { startClients } from '../torture/clients/clients.ts';
import { type ClientEvent, type ClientSpec, describeClient } from '../torture/clients/history.ts';
import type { LocalMember } from './local-ensemble/member.ts';
import type { NetworkedEnsemble } from './local-ensemble/networked.ts';
import { retryAssertions } from './poll.ts';
import { getTestJavaHome, waitForServingMembers } from './real-members.ts';

export interface Roles {
  readonly leader: LocalMember;
  /** In the order of their ids. */
  readonly followers: readonly LocalMember[];
  readonly observers: readonly LocalMember[];
}

export interface Scenario {
  readonly title: string;
  /** Whether a quorum of voters can reach each other but not the leader. Only then may they replace it early. */
  readonly isLeaderCutOff: boolean;
  /** Whether the links are only slow. All clients are then counted, except those of a member that is restarted. */
  readonly isSlow?: boolean;
  /** A fault that is still there afterwards lasts until a write has been acknowledged in spite of it. */
  inject(ensemble: NetworkedEnsemble, roles: Roles): Promise<unknown>;
}

export interface Outcome {
  readonly keepsServing: boolean;
  readonly hadElection: boolean;
  /** Where a link fails, both lists have long sessions only. The fate of one of 4 s depends on where in a tick that happens. */
  readonly disconnectedClients: readonly string[];
  /** Where a link fails, only the clients that can move to another member. */
  readonly expiredSessions: readonly string[];
  readonly anomalies: readonly Anomaly[];
}

/** Three times syncLimit, which covers ZooKeeper's own failover. */
const PATIENCE_MS = 30_000;
const LONG_SESSION_MS = 18_000;

/** Waits until all members serve. On a busy machine, a member can take too long for one query. */
async function findRoles(ensemble: NetworkedEnsemble): Promise<Roles & { epoch: bigint }> {
  const { members, memberAddresses } = ensemble;
  await waitForServingMembers(...members);
  const queryRoles = async () => {
    const leader = await ensemble.leader();
    const srvr = await leader.querySrvr();
    if (!srvr.serving || srvr.zxid === undefined) throw new Error('the leader does not serve');
    const observers = members.filter((_, index) => memberAddresses[index]?.isObserver);
    const followers = members.filter((member) => member !== leader && !observers.includes(member));
    return { leader, followers, observers, epoch: BigInt(srvr.zxid) >> 32n };
  };
  return retryAssertions(queryRoles, { timeoutMs: PATIENCE_MS });
}

function listClients(
  history: readonly ClientEvent[],
  type: ClientEvent['type'],
  isCounted: (client: ClientSpec) => boolean,
): string[] {
  const clients = new Set(
    history
      .filter((event) => event.type === type)
      .map(({ client }) => client)
      .filter(isCounted),
  );
  return [...clients].map(describeClient);
}

/** Injects the fault, repairs the network, and waits until every client is served again. */
export async function runScenario(
  ensemble: NetworkedEnsemble,
  scenario: Pick<Scenario, 'inject' | 'isSlow'>,
): Promise<Outcome> {
  await waitForServingMembers(...ensemble.members);
  const { members: addresses, directory } = ensemble;
  const clients = await startClients({ addresses, directory, javaHome: getTestJavaHome() });
  try {
    const roles = await findRoles(ensemble);
    const firstEvent = clients.history.length;
    const pids = addresses.map(({ pid }) => pid);
    const select = (roams: boolean) => (client: ClientSpec) =>
      scenario.isSlow
        ? addresses[client.member]?.pid === pids[client.member]
        : client.roams === roams && client.sessionTimeoutMs >= LONG_SESSION_MS;
    await scenario.inject(ensemble, roles);
    const keepsServing = await clients.waitForWrites(1, PATIENCE_MS);
    ensemble.heal();
    const anomalies = await clients.finish();
    const history = clients.history.slice(firstEvent);
    return {
      keepsServing,
      hadElection: (await findRoles(ensemble)).epoch !== roles.epoch,
      disconnectedClients: listClients(history, 'disconnected', select(false)),
      expiredSessions: listClients(history, 'expired', select(true)),
      anomalies,
    };
  } finally {
    ensemble.heal();
    await clients.stop();
  }
}
