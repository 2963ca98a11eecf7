/** The steps that are shared by the faults after which only one member has all acknowledged writes. */
import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { fetchVerboseStatus } from '../../../src/quorum/io/supervisor-client.ts';
import type { PeerStatus } from '../../../src/quorum/peer-status.ts';
import type { TestCluster } from '../runner/cluster.ts';
import type { ClusterMember } from '../runner/cluster-member.ts';
import { holdMembers, restoreIntoHeldMembers, runCommandOrThrow } from './restore.ts';

const STEP_TIMEOUT_MS = 90_000;
const POLL_INTERVAL_MS = 200;
/** The other members use another client port, so that they acknowledge no write of the workload. */
const OTHER_CLIENT_PORT = '2182';

/**
 * Stops the survivor, after the other members have stopped. `startOthers` then lets those form a quorum without its
 * writes. The survivor must wait instead of joining them. Its data is restored as its message advises, so every
 * acknowledged write must survive.
 */
export async function loseOtherVolumes(
  cluster: TestCluster,
  survivor: ClusterMember,
  startOthers: (others: readonly ClusterMember[]) => Promise<void> | void,
): Promise<void> {
  const { members } = cluster;
  const others = members.filter((member) => member !== survivor);
  await Promise.all(others.map(({ pod }) => pod.delete()));
  await survivor.pod.delete();
  const originalEnvs = others.map(({ extraEnv }) => extraEnv);
  for (const member of others) member.extraEnv = { ...member.extraEnv, ZK_CLIENT_PORT: OTHER_CLIENT_PORT };
  await startOthers(others);
  for (const member of others) await waitForStatus(member, ({ mode }) => mode !== undefined);

  survivor.pod.create();
  const { waiting } = await waitForStatus(
    survivor,
    (it) => it.mode !== undefined || isWaitingForOperator(it),
  );
  const { exitCode } = await survivor.run(['status']);
  if (waiting === undefined || exitCode === 0) {
    const text = `${survivor.name} did not wait for the operator although the others lack its writes; status exited with ${exitCode}`;
    cluster.violations.push({ guarantee: 'not refused', text });
    return;
  }

  const archive = join(survivor.directory, 'backup.tar');
  await runCommandOrThrow(survivor, 'backup', '--to', archive);
  await holdMembers(members);
  for (const [index, member] of others.entries()) member.extraEnv = originalEnvs[index] ?? {};
  await Promise.all(others.map(({ pod }) => pod.restart()));
  await holdMembers(others);
  await restoreIntoHeldMembers(members, survivor, archive);
  rmSync(archive);
}

function isWaitingForOperator({ waiting }: PeerStatus): boolean {
  return waiting?.remedy.includes('restore --join') === true;
}

export async function waitForStatus(
  member: ClusterMember,
  isDone: (status: PeerStatus) => boolean,
): Promise<PeerStatus> {
  for (
    const deadlineMs = Date.now() + STEP_TIMEOUT_MS;
    Date.now() < deadlineMs;
    await sleep(POLL_INTERVAL_MS)
  ) {
    const status = await fetchVerboseStatus({ host: member.host, port: member.healthPort, timeoutMs: 2_000 });
    if (status !== undefined && isDone(status)) return status;
  }
  throw new Error(`${member.name} did not reach the expected state:\n${member.readLogTail()}`);
}
