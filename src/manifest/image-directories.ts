import { IMAGES_DETECTED_BY_PATH, OTHER_IMAGE_DATA_DIRS } from '../config/compat/detect.ts';
import type { ConfigResolution } from '../config/resolve.ts';
import { DEFAULT_DIRECTORIES, IMAGE_VOLUME } from '../config/settings/data-directories.ts';
import { settingDefinitions } from '../config/settings/table.ts';

/** The directories in the zk-entrypoint image that belong to uid 1000 and group 0 (image/finish.sh, image/other-images/install.sh). */
export const WRITABLE_IMAGE_DIRECTORIES = [
  IMAGE_VOLUME,
  ...Object.values(DEFAULT_DIRECTORIES),
  ...OTHER_IMAGE_DATA_DIRS,
  ...IMAGES_DETECTED_BY_PATH.map(({ log }) => log),
  '/bitnami/zookeeper',
  '/opt/bitnami/zookeeper/conf',
  '/opt/bitnami/zookeeper/logs',
  '/var/log/kafka',
  '/var/log/confluent',
  '/conf',
  '/datalog',
  '/logs',
];

/**
 * Lists the directories that the server must be able to write to. The default ZK_CONF_DIR and ZK_LOG_DIR are left out
 * unless something is mounted there, because the `start` command replaces them if they are not writable.
 */
export function listRequiredDirectories(
  { settings }: ConfigResolution,
  isMounted: (directory: string) => boolean,
): string[] {
  const keys = (['confDir', 'logDir'] as const).filter(
    (key) =>
      settings[key] !== settingDefinitions[key].defaultValue ||
      ['', '/zoo.cfg', '/java.env'].some((file) => isMounted(`${settings[key]}${file}`)),
  );
  return [...new Set([settings.dataDir, settings.dataLogDir, ...keys.map((key) => settings[key])])];
}
