/** The default directories, by variable name. The container image sets these variables to the same values. */
export const DEFAULT_DIRECTORIES = {
  ZK_DATA_DIR: '/var/lib/zookeeper/data',
  ZK_DATA_LOG_DIR: '/var/lib/zookeeper/log',
  ZK_CONF_DIR: '/opt/zookeeper/conf',
  ZK_LOG_DIR: '/var/log/zookeeper',
} as const;

/**
 * The path that the image's Dockerfile declares as a VOLUME. Unless the user mounts a volume at exactly this path, the
 * container runtime mounts an anonymous volume there.
 */
export const IMAGE_VOLUME = '/var/lib/zookeeper';
