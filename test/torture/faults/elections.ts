/** A leader that has committed nothing yet tells its learners to truncate their logs. Later, it would send a snapshot. */
import { setTimeout as sleep } from 'node:timers/promises';
import { runSystemCommand } from '../machine/command.ts';
import { type TestCluster, waitUntil } from '../runner/cluster.ts';
import type { ClusterMember } from '../runner/cluster-member.ts';
import { ENSEMBLE_FAULT_DEFAULTS, type Fault } from './fault.ts';
import { signalJvm } from './processes.ts';

/** A step that takes longer is cut short. The checks after the fault still apply. */
const STEP_TIMEOUT_MS = 15_000;
/** Without clients for much longer, a healthy ensemble would look stalled. */
const SERIES_MS = 12_000;

type Members = readonly ClusterMember[];

function drop({ environment }: TestCluster, members: Members, rule: string, change = '-A'): void {
  for (const { id } of members) {
    const command = `iptables -w ${change} INPUT ${rule} -j DROP`.split(' ');
    const [file = '', ...args] = environment.network.wrapCommand(id, command);
    runSystemCommand(file, ...args);
  }
}

const fromMembers = (members: Members) => `-i eth0 -s ${members.map(({ host }) => host).join()}`;
const fromClients = ({ host }: ClusterMember) => `-s ${host.replace(/\d+$/, '1')}`;
const FROM_QUORUM_PORT = '-p tcp --sport 2888';

/** Reads the state from the log, because `srvr` is cut off together with the clients. */
function isInState(member: ClusterMember, state: string): boolean {
  const log = member.readLog();
  return log.startsWith(`Peer state changed: ${state}`, log.lastIndexOf('Peer state changed: '));
}

const ELECTION_FAULT_DEFAULTS = {
  ...ENSEMBLE_FAULT_DEFAULTS,
  requiredCapabilities: ['network'],
  async chooseTargets(cluster: TestCluster) {
    const leader = await cluster.leader();
    return [leader, ...cluster.membersWithPods.filter((member) => member !== leader)];
  },
} as const;

function healAll({ environment, membersWithPods }: TestCluster): void {
  for (const { id } of membersWithPods) environment.network.heal(id);
}

export const electionFaults: readonly Fault[] = [
  {
    ...ELECTION_FAULT_DEFAULTS,
    name: 'leader syncs nobody',
    // Only the leader logs the last writes. It is elected again and applies them, and then the others go on without it.
    async inject(cluster, members) {
      const [leader, ...followers] = members as [ClusterMember, ...Members];
      const fromLeader = `-s ${leader.host} ${FROM_QUORUM_PORT}`;
      drop(cluster, followers, fromLeader);
      drop(cluster, followers, fromMembers(followers));
      await waitUntil(() => isInState(leader, 'leading - discovery'), STEP_TIMEOUT_MS);
      await sleep(500);
      drop(cluster, members, fromClients(leader));
      drop(cluster, [leader], fromMembers(followers));
      drop(cluster, followers, fromMembers([leader]));
      drop(cluster, followers, fromMembers(followers), '-D');
      await waitUntil(
        () => followers.some((member) => isInState(member, 'leading - broadcast')),
        STEP_TIMEOUT_MS,
      );
      // The former leader may have to load that state from its volume.
      if (cluster.random() < 0.5) signalJvm(leader, 'SIGKILL');
      drop(cluster, [leader], fromMembers(followers), '-D');
      for (const rule of [fromLeader, fromMembers([leader])]) drop(cluster, followers, rule, '-D');
      await waitUntil(() => isInState(leader, 'following - broadcast'), STEP_TIMEOUT_MS);
      return () => healAll(cluster);
    },
  },
  {
    ...ELECTION_FAULT_DEFAULTS,
    name: 'elections without writes',
    // The first leader dies with writes that only it has logged. Each successor is killed as soon as it serves.
    async inject(cluster, members) {
      const [first, ...followers] = members as [ClusterMember, ...Members];
      drop(cluster, followers, FROM_QUORUM_PORT);
      await sleep(300);
      drop(cluster, members, fromClients(first));
      signalJvm(first, 'SIGKILL');
      drop(cluster, followers, FROM_QUORUM_PORT, '-D');
      const endMs = Date.now() + SERIES_MS;
      for (let killed = first; Date.now() < endMs;) {
        const findLeader = () =>
          members.find((member) => member !== killed && isInState(member, 'leading - broadcast'));
        await waitUntil(() => findLeader() !== undefined, endMs - Date.now());
        await sleep(cluster.random() * 2_000);
        const leader = findLeader();
        if (leader === undefined) continue;
        signalJvm(leader, 'SIGKILL');
        killed = leader;
      }
      return () => healAll(cluster);
    },
  },
];
