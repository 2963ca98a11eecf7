/** The steps that are shared by the faults after which only one member has all acknowledged writes. */

import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { fetchVerboseStatus } from '../../../src/quorum/io/supervisor-client.ts';
import type { Status } from '../../../src/quorum/status-schema.ts';
import { poll } from '../../support/poll.ts';
import type { TestCluster } from '../runner/cluster.ts';
import type { ClusterMember } from '../runner/cluster-member.ts';
import { holdMembers, restoreIntoHeldMembers, runCommandOrThrow } from './restore.ts';

const STEP_TIMEOUT_MS = 90_000;
const POLL_INTERVAL_MS = 200;
/** The other members use another client port, so that they acknowledge no write of the workload. */
const OTHER_CLIENT_PORT = '2183';
const OTHER_SECURE_CLIENT_PORT = '2184';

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
  const otherPorts = {
    ZK_CLIENT_PORT: OTHER_CLIENT_PORT,
    ...(cluster.environment.certificateDirectory && { ZK_SECURE_CLIENT_PORT: OTHER_SECURE_CLIENT_PORT }),
  };
  for (const member of others) member.extraEnv = { ...member.extraEnv, ...otherPorts };
  await startOthers(others);
  for (const member of others) await waitForStatus(member, ({ zookeeper }) => zookeeper?.mode !== undefined);

  survivor.pod.create();
  const { entrypoint } = await waitForStatus(
    survivor,
    (it) => it.zookeeper?.mode !== undefined || isWaitingForOperator(it),
  );
  const { exitCode } = await survivor.run(['status']);
  if (entrypoint.waiting === undefined || exitCode === 0) {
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

function isWaitingForOperator({ entrypoint: { waiting } }: Status): boolean {
  return waiting?.remedy.includes('restore --join') === true;
}

export async function waitForStatus(
  member: ClusterMember,
  isDone: (status: Status) => boolean,
): Promise<Status> {
  const attempt = async () => {
    const status = await fetchVerboseStatus({ host: member.host, port: member.healthPort, timeoutMs: 2_000 });
    return status !== undefined && isDone(status) && status;
  };
  const describe = () => `the expected state of ${member.name}:\n${member.readLogTail()}`;
  return poll(attempt, { timeoutMs: STEP_TIMEOUT_MS, intervalMs: POLL_INTERVAL_MS, describe });
}
