import { parseConfResponse } from '../../../config/ensemble/dynamic-config.ts';
import { renderCommittedConfig } from '../../../config/render/zoo-cfg.ts';
import type { Settings } from '../../../config/settings/table.ts';
import { replaceFileAsync } from '../../../platform/fs/write.ts';
import { sleepUnlessAborted } from '../../../platform/poll.ts';
import { readStoredDynamicConfigAsync } from '../../../quorum/io/dynamic-config-files.ts';
import { queryLocalServer } from '../../../quorum/io/local-server.ts';
import { enqueueVolumeTask } from '../../../storage/io/volume-queue.ts';
import type { RenderedFile } from '../../../util/rendered-file.ts';
import type { MembershipTracker } from '../../membership-tracker.ts';
import type { SupervisorScope } from '../../scope.ts';

/**
 * How long to wait for ZooKeeper to save a new configuration before zk-entrypoint saves it instead. ZooKeeper applies a
 * configuration shortly before it writes the file.
 */
const WRITE_GRACE_MS = 2_000;

type VolumeSettings = Pick<Settings, 'dataDir' | 'clientPort' | 'clientAddress'>;

/**
 * Creates the periodic task that saves the server's active dynamic configuration to the volume if ZooKeeper has failed to.
 *
 * ZooKeeper tries to write each change only once. If that fails, for example on a full disk, it logs the error and continues with the
 * change in memory (QuorumPeer.setQuorumVerifier). After a restart, the member would use the old voters, and could form a quorum with
 * members that have been removed.
 */
export function createConfigSaver(
  settings: VolumeSettings,
  { log, signal, membership }: SupervisorScope & { readonly membership: Pick<MembershipTracker, 'refresh'> },
  queryConf = () => queryLocalServer(settings, 'conf'),
  pause: typeof sleepUnlessAborted = sleepUnlessAborted,
): () => Promise<void> {
  let lastLoggedMessage = '';
  const findUnsavedConfiguration = async () => {
    const activeConfig = parseConfResponse(await queryConf());
    const { committed } = await readStoredDynamicConfigAsync(settings);
    return activeConfig !== undefined && (committed?.version ?? 0n) < activeConfig.version
      ? activeConfig
      : undefined;
  };
  return async () => {
    if ((await findUnsavedConfiguration()) === undefined) return;
    await pause(WRITE_GRACE_MS, signal);
    const configuration = signal.aborted ? undefined : await findUnsavedConfiguration();
    if (configuration === undefined) return;
    const version = configuration.version.toString(16);
    let message = `ZooKeeper did not save the committed configuration ${version}, so zk-entrypoint has saved it`;
    try {
      await writeConfigFile(renderCommittedConfig(settings, configuration));
      void membership.refresh();
    } catch (error) {
      message = `the committed configuration ${version} could not be saved to the volume: ${(error as Error).message}`;
    }
    if (message !== lastLoggedMessage) log.write('warn', message);
    lastLoggedMessage = message;
  };
}

function writeConfigFile({ path, content, mode }: RenderedFile): Promise<void> {
  return enqueueVolumeTask('write', () => replaceFileAsync(path, content, mode));
}
