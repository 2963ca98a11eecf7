import { watch } from 'node:fs';
import { parseConfResponse } from '../../../config/ensemble/dynamic-config.ts';
import { getDynamicConfigDir } from '../../../config/render/zoo-cfg.ts';
import { pollWithBackoff } from '../../../platform/poll.ts';
import { readStoredDynamicConfigAsync } from '../../../quorum/io/dynamic-config-files.ts';
import { queryLocalServer } from '../../../quorum/io/local-server.ts';
import { buildNoOpReconfig } from '../../../quorum/reconfig/next-change.ts';
import type { MemberContext } from '../../context.ts';
import type { TaskRunner } from '../task-runner.ts';
import { commitReconfig, readEnsembleConfig } from './commit-change.ts';

/** ZooKeeper writes several files for one reconfig, so the file system events are debounced. */
const DEBOUNCE_MS = 50;
const MISSED_RECONFIG_RETRY_BACKOFF = { firstMs: 500, longestMs: 10_000 } as const;

/** Refreshes the member state whenever ZooKeeper writes a dynamic configuration file. Rejects if the file watcher fails. */
export function watchCommittedConfig(context: MemberContext, runner: TaskRunner): Promise<never> {
  const { signal, state, membership } = context;
  const checkForMissedReconfig = () =>
    pollWithBackoff(signal, MISSED_RECONFIG_RETRY_BACKOFF, () => recoverMissedReconfig(context));
  let pendingChecks = Promise.resolve();
  const debounceTimer = setTimeout(() => {
    void membership.refresh();
    pendingChecks = pendingChecks.then(() => runner.run('missed reconfig check', checkForMissedReconfig));
  }, DEBOUNCE_MS).unref();
  const directory = getDynamicConfigDir(state.member.config.settings.dataDir);
  const watcher = watch(directory, { persistent: false, signal }, () => debounceTimer.refresh());
  return new Promise((_resolve, reject) => watcher.on('error', reject));
}

/**
 * Detects that the local server has missed the latest reconfig, and fixes that by committing a reconfig that changes
 * nothing. Returns false if the check must be repeated.
 *
 * A syncing follower misses a reconfig that is queued behind another write, because Learner.syncWithLeader inspects
 * only the oldest proposal. Its data tree then lists the new members, but the server keeps using the old members until
 * the next election or reconfig.
 */
async function recoverMissedReconfig(context: MemberContext): Promise<boolean> {
  const { settings } = context.state.member.config;
  const { committed, proposed: proposedVersion = 0n } = await readStoredDynamicConfigAsync(settings);
  if (proposedVersion <= (committed?.version ?? 0n)) return true;
  // Read the configuration from the data tree first, and only then ask the server which configuration it uses. A server
  // applies a configuration before its data tree contains it. In the opposite order, a reconfig in progress could look
  // like a missed one.
  const dataTreeResult = await readEnsembleConfig(context);
  const activeConfig = parseConfResponse(await queryLocalServer(settings, 'conf'));
  if (dataTreeResult.kind === 'failed' || activeConfig === undefined) return false;
  const { version } = dataTreeResult.configuration;
  if (version <= activeConfig.version) return true;
  if ((await commitReconfig(context, buildNoOpReconfig(dataTreeResult.configuration))).kind === 'failed')
    return false;
  context.log.write(
    'info',
    `the local server had not applied the committed configuration ${version.toString(16)}, so zk-entrypoint committed that configuration again`,
  );
  return true;
}
