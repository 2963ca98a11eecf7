/**
 * Polls a server after its start, and records in the member state and the state file when it begins to serve and to
 * write.
 */

import { join } from 'node:path';
import { readTextAsync } from '../../platform/fs/read-async.ts';
import { pollWithBackoff } from '../../platform/poll.ts';
import { readStoredDynamicConfigAsync } from '../../quorum/io/dynamic-config-files.ts';
import { queryLocalSrvr } from '../../quorum/io/local-server.ts';
import { PEER_TIMEOUT_MS, queryPeers } from '../../quorum/io/query-peers.ts';
import { sameVoters } from '../../quorum/voter-sets.ts';
import { isVolumeEmpty } from '../../storage/data-files.ts';
import { parseCurrentEpoch } from '../../storage/epochs.ts';
import { listVolumeAsync } from '../../storage/io/list-data-files.ts';
import { enqueueVolumeTask } from '../../storage/io/volume-queue.ts';
import { updateRestoreRecord } from '../../storage/restore-record.ts';
import { hasFeature } from '../../zookeeper/features.ts';
import { isWritable } from '../../zookeeper/four-letter/responses.ts';
import type { MemberContext } from '../context.ts';
import { getRestoreEpoch } from '../observation.ts';

/**
 * The intervals at which a starting server is polled. They are short at first, so that the state file soon shows that
 * the server has served. If the server stopped before that is recorded, the next startup would have less information
 * for its safety checks.
 */
const SERVER_POLL_BACKOFF = { firstMs: 50, longestMs: 1_000 } as const;
const LEADER_QUERY_BACKOFF = { firstMs: 1_000, longestMs: 5_000 } as const;
/**
 * How many times to try to read the leader's set of voters before giving up. The leader may never report it, because it
 * may run without zk-entrypoint or have an unreachable health port.
 */
const MAX_LEADER_QUERIES = 5;

type ProgressContext = Pick<MemberContext, 'signal' | 'state' | 'stateFile'>;

/**
 * Waits until the server serves clients. During the wait, ZooKeeper updates the epoch and the dynamic configuration on
 * the volume. To keep /status current, both are read again once per second, and once more when the server begins to
 * serve.
 */
export async function waitUntilServing({ signal, state }: ProgressContext): Promise<void> {
  const { settings } = state.member.config;
  const epochFilePath = join(state.volume.contents.listing.data.path, 'currentEpoch');
  await pollWithBackoff(signal, SERVER_POLL_BACKOFF, async (delayMs) => {
    const srvr = await queryLocalSrvr(settings);
    const isServing = isWritable(srvr);
    if (!isServing && delayMs < SERVER_POLL_BACKOFF.longestMs) return false;
    const epoch = parseCurrentEpoch({
      currentEpoch: (await enqueueVolumeTask('read', () => readTextAsync(epochFilePath))).trim(),
    });
    const { committed } = await readStoredDynamicConfigAsync(settings);
    // A higher epoch on the volume shows that the sync is complete, because a server writes its leader's epoch only
    // after it has received all data (Learner.syncWithLeader). It also reveals a quorum that ended between two polls.
    if (isServing || epoch > Math.max(0, state.volume.epoch)) {
      state.updateVolume({ data: 'served', epoch });
      state.updateObservation({ hasServed: true });
    }
    state.updateVolume({
      membership: committed ? { kind: 'committed', configuration: committed } : { kind: 'none' },
    });
    return isServing;
  });
}

/**
 * Records that restored data has served. A member that has synced such data from the leader records the epoch of that
 * restore only now, when its own epoch confirms what the peers have reported.
 */
export async function recordServedRestore({ state, stateFile }: ProgressContext): Promise<void> {
  const { stateData, epoch } = state.volume;
  const restored = getRestoreEpoch(state.observation) ?? 0;
  if (restored > (stateData?.restored ?? 0) && epoch > restored)
    await stateFile.update({ restored, restoreId: undefined, restore: undefined });
  else if (stateData?.restore?.hasServed === false)
    await stateFile.update((current) => updateRestoreRecord(current, { hasServed: true }));
}

/**
 * Keeps the `isUnwritten` flag set in the state file until the first transaction arrives. Before ZooKeeper 3.5, a
 * server writes no data file until its first transaction. Without the flag, the next start would mistake the empty
 * volume for data loss.
 */
export async function trackFirstWrite({ signal, state, stateFile }: ProgressContext): Promise<void> {
  const { settings, distribution } = state.member.config;
  if (hasFeature(distribution.version, 'snapshotAtStart')) return;
  await pollWithBackoff(signal, SERVER_POLL_BACKOFF, async () => {
    const listing = enqueueVolumeTask('read', () => listVolumeAsync(settings, distribution.version));
    // A volume that cannot be read is not assumed to be empty.
    const isUnwritten = (await listing.then(isVolumeEmpty, () => false)) ? true : undefined;
    if (state.volume.stateData?.isUnwritten !== isUnwritten) await stateFile.update({ isUnwritten });
    return isUnwritten === undefined;
  });
}

/**
 * Records in the state file the set of voters with which this member has served. A later change to the server list is
 * checked against that set.
 *
 * With static membership, the set is recorded only once the leader uses the same set. A leader with different voters
 * stores acknowledged writes on a quorum of its own voters, so the recorded set would be misleading. With dynamic
 * membership, all members have the same set, so it is recorded at once.
 */
export async function recordServedVoters({ signal, state, stateFile }: ProgressContext): Promise<void> {
  const { peers, voters } = state.member;
  const { settings } = state.member.config;
  let queryCount = 0;
  const leaderHasSameVoters = async () => {
    if (settings.membership === 'dynamic' || peers.length === 0) return true;
    const [srvr, responses] = await Promise.all([
      queryLocalSrvr(settings),
      queryPeers(peers, settings, PEER_TIMEOUT_MS),
    ]);
    if (srvr.serving && srvr.mode === 'leader') return true;
    const leaderVoters = responses.find(({ mode }) => mode === 'leader')?.status?.voters;
    queryCount += 1;
    return leaderVoters === undefined ? queryCount >= MAX_LEADER_QUERIES : sameVoters(leaderVoters, voters);
  };
  if (await pollWithBackoff(signal, LEADER_QUERY_BACKOFF, leaderHasSameVoters))
    await stateFile.update({ members: state.member.voters });
}
