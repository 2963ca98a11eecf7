/** Helpers for the tests of dead nodes, and of the situations that resemble one. */
import { setTimeout as sleep } from 'node:timers/promises';
import { expect } from 'vitest';
import { hasFeature } from '../../src/zookeeper/features.ts';
import type { Launcher } from './local-ensemble/launch.ts';
import type { LocalMember } from './local-ensemble/member.ts';
import {
  canFilterPackets,
  createNetworkedEnsemble,
  type NetworkedEnsemble,
} from './local-ensemble/networked.ts';
import { sendSignal } from './local-ensemble/processes.ts';
import {
  buildTestExtension,
  expectNoLostWritesDuring,
  getTestZooKeeperVersion,
  waitForServingMembers,
} from './real-members.ts';

export const hasDeadNodeWatch = hasFeature(getTestZooKeeperVersion(), 'fitsExtension');
export const lacksPacketFilter = !canFilterPackets();

/**
 * With the syncLimit of the Kubernetes tutorial, ZooKeeper itself would wait for 67 minutes. Every disconnect in these
 * tests is therefore the extension's, and none of them needs to measure time.
 */
export const PATIENT_SETTINGS = { ZK_TICK_TIME: '2000', ZK_SYNC_LIMIT: '2000' };
export const DISCONNECT_MESSAGE = 'because it is silent and its host';
/** Twice the time in which an idle ensemble detects a dead node. */
export const SILENCE_MS = 4_000;

export async function startNetworkedMembers(
  size: number,
  launch: Launcher,
  observers = 0,
): Promise<NetworkedEnsemble> {
  buildTestExtension();
  const ensemble = await createNetworkedEnsemble({ size, launch, observers });
  try {
    for (const member of ensemble.members) member.start();
    await waitForServingMembers(...ensemble.members);
    return ensemble;
  } catch (error) {
    await ensemble.close();
    throw error;
  }
}

/** Pauses the JVMs, the supervisors or all processes of the members while `action` runs. */
export async function pause(
  members: readonly LocalMember[],
  what: 'JVM' | 'supervisor' | 'container',
  action: () => Promise<unknown> = () => sleep(SILENCE_MS),
): Promise<void> {
  const processes = members
    .flatMap((member) => member.processes())
    .filter(({ name }) => what === 'container' || (name === 'java') === (what === 'JVM'));
  expect(processes).not.toEqual([]);
  for (const { pid } of processes) sendSignal(pid, 'SIGSTOP');
  try {
    await action();
  } finally {
    for (const { pid } of processes) sendSignal(pid, 'SIGCONT');
  }
}

/** Disturbs the ensemble under a writer, and asserts that no member has left its leader. */
export async function expectNoElection(
  ensemble: NetworkedEnsemble,
  disturb: (leader: LocalMember, others: readonly LocalMember[]) => Promise<unknown>,
  pauseMs?: number,
): Promise<void> {
  const { members } = ensemble;
  const countElections = () => members.map((member) => member.readLog().split(' - LOOKING\n').length - 1);
  const leader = await ensemble.leader();
  const before = countElections();
  expect(before).not.toContain(0);
  const others = members.filter((member) => member !== leader);
  const run = async () => {
    await disturb(leader, others).finally(ensemble.heal);
    // After an election, reading the writes could fail without naming the cause.
    expect(countElections()).toEqual(before);
  };
  await expectNoLostWritesDuring(members, run, pauseMs);
  expect(countElections()).toEqual(before);
}

/** Waits until one of the members leads, and all of them serve. */
export async function waitForNewLeader(members: readonly LocalMember[]): Promise<void> {
  const listModes = () =>
    Promise.all(members.map((member) => member.querySrvr().then((srvr) => srvr.serving && srvr.mode)));
  await expect.poll(listModes).toContain('leader');
  await waitForServingMembers(...members);
}

/** Turns off the leader's node under a writer, waits until the others have replaced it, and turns the node on again. */
export async function expectFailover(ensemble: NetworkedEnsemble): Promise<void> {
  const leader = await ensemble.leader();
  const others = ensemble.members.filter((member) => member !== leader);
  await expectNoLostWritesDuring(others, async () => {
    await ensemble.turnOff(leader);
    await waitForNewLeader(others);
  });
  ensemble.heal();
  leader.start();
  await waitForServingMembers(leader);
}
