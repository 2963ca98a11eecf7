import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { fetchVerboseStatus } from '../../../src/quorum/io/supervisor-client.ts';
import type { PeerStatus } from '../../../src/quorum/peer-status.ts';
import type { ClusterMember } from '../runner/cluster-member.ts';
import { ENSEMBLE_FAULT_DEFAULTS, type Fault, nothingToUndo } from './fault.ts';
import { holdMembers, restoreIntoHeldMembers, runCommandOrThrow } from './restore.ts';

const STEP_TIMEOUT_MS = 90_000;
const POLL_INTERVAL_MS = 200;
/** The emptied members use another client port, so that they acknowledge no write of the workload. */
const OTHER_CLIENT_PORT = '2182';

/**
 * Empties the volumes of all followers, and gives them consent to form a quorum. The former leader must then wait
 * instead of joining them. Its data is restored as its message advises, so every acknowledged write must survive.
 */
export const newHistoryFault: Fault = {
  ...ENSEMBLE_FAULT_DEFAULTS,
  name: 'majority emptied with consent',
  extraTimeMs: 120_000,
  inject: async (cluster) => {
    const { members } = cluster;
    const survivor = await cluster.leader();
    const others = members.filter((member) => member !== survivor);
    // The leader stops last, so that it has logged every acknowledged write.
    await Promise.all(others.map(({ pod }) => pod.delete()));
    await survivor.pod.delete();
    const originalEnvs = others.map(({ extraEnv }) => extraEnv);
    for (const member of others) {
      member.volume.wipe();
      // With dynamic membership, an empty member offers no token while the survivor is down.
      member.extraEnv = { ...member.extraEnv, ZK_CLIENT_PORT: OTHER_CLIENT_PORT, ZK_MEMBERSHIP: 'static' };
      member.pod.create();
    }
    for (const member of others) {
      const status = await waitForStatus(
        member,
        (it) => it.member?.waiting === false || findToken(it) !== undefined,
      );
      const token = findToken(status);
      // The command fails if the member has meanwhile found a quorum to join.
      if (token !== undefined) await member.run(['consent', token, '--allow-empty-majority']);
    }
    for (const member of others) await waitForStatus(member, ({ mode }) => mode !== undefined);

    survivor.pod.create();
    const { waiting } = await waitForStatus(survivor, (it) => (it.mode ?? findHistoryWait(it)) !== undefined);
    const { exitCode } = await survivor.run(['status']);
    if (waiting === undefined || exitCode === 0) {
      const text = `${survivor.name} did not wait for the operator although the others began a new history; status exited with ${exitCode}`;
      cluster.violations.push({ guarantee: 'not refused', text });
      return nothingToUndo;
    }

    const archive = join(survivor.directory, 'backup.tar');
    await runCommandOrThrow(survivor, 'backup', '--to', archive);
    await holdMembers(members);
    for (const [index, member] of others.entries()) member.extraEnv = originalEnvs[index] ?? {};
    await Promise.all(others.map(({ pod }) => pod.restart()));
    await holdMembers(others);
    await restoreIntoHeldMembers(members, survivor, archive);
    rmSync(archive);
    return nothingToUndo;
  },
};

function findToken({ waiting }: PeerStatus): string | undefined {
  return /zk-entrypoint consent (\w+)/.exec(waiting?.remedy ?? '')?.[1];
}

function findHistoryWait({ waiting }: PeerStatus): string | undefined {
  return waiting?.remedy.includes('restore --join') ? waiting.for : undefined;
}

async function waitForStatus(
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
