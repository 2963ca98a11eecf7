import { DEFAULT_DIRECTORIES } from '../data-directories.ts';
import { defineOptionalSetting, defineSetting, writeUnchanged } from '../setting.ts';
import { systemUser } from '../types/credentials.ts';
import { extraConfig, mergeExtraConfig } from '../types/extra-config.ts';
import { bindAddress } from '../types/hosts.ts';
import { defineJavaIntType, heapSize, portType, sizeOrZeroType } from '../types/numbers.ts';
import { formatPurgeInterval, purgeInterval } from '../types/purge-interval.ts';
import {
  absolutePath,
  booleanType,
  dedicatedDirectory,
  jvmFlags,
  oneOf,
  singleLineText,
} from '../types/strings.ts';

/**
 * Merges the user's JVM flags with the flags that were translated from another ZooKeeper image's variables. The user's
 * flags come last, because the JVM uses the last of two conflicting flags.
 */
const mergeJvmFlags = (userFlags: readonly string[], translatedFlags: readonly string[]) => ({
  value: [...translatedFlags, ...userFlags],
  overrides: false,
});

export const jvmSettings = {
  heap: defineOptionalSetting('ZK_HEAP_SIZE', heapSize, {
    whenUnset:
      "the size from -Xmx, -XX:MaxRAMPercentage or ZK_SERVER_HEAP (in MiB), if one is set. Otherwise, half of the container's memory limit, up to 2G. The heap is reduced if it would leave too little non-heap memory. Without a memory limit, half of ZK_MEMORY_REQUEST or of the machine's memory",
    description:
      'The initial and maximum heap size. Keep it well below the memory limit. The JVM also needs memory outside the heap, and the container is OOMKilled if the total exceeds the limit.',
    goesTo: '-Xmx and -Xms, java.env JVMFLAGS',
  }),
  memoryRequest: defineOptionalSetting('ZK_MEMORY_REQUEST', sizeOrZeroType, {
    whenUnset: 'the request is unknown',
    description:
      "The container's memory request, from the downward API (resourceFieldRef requests.memory). The default heap size is derived from it if there is no memory limit. 0 means no request.",
    goesTo: '-Xmx and -Xms',
  }),
  jvmFlags: defineSetting('JVMFLAGS', jvmFlags, [], {
    description:
      'Additional JVM flags, such as -Djute.maxbuffer=4194304. They come last on the command line, so they override other flags.',
    goesTo: 'java command, java.env JVMFLAGS',
    merge: mergeJvmFlags,
    secret: true,
  }),
  serverJvmFlags: defineSetting('SERVER_JVMFLAGS', jvmFlags, [], {
    description:
      'Additional JVM flags for the server only. They come before JVMFLAGS on the command line, so JVMFLAGS overrides them.',
    goesTo: 'java command',
    merge: mergeJvmFlags,
    secret: true,
  }),
  extension: defineSetting('ZK_EXTENSION', booleanType, true, {
    description:
      'Whether ZooKeeper 3.8 to 3.10 runs with the Java extension, which shortens leader changes and restarts, slows down greedy clients, and makes TLS connections cheaper. With `false`, a new leader writes a snapshot before it serves, and a follower that is far behind always receives a full snapshot.',
    goesTo: 'java command',
  }),
  deadNodeDetection: defineSetting('ZK_DEAD_NODE_DETECTION', booleanType, true, {
    description:
      'Whether the extension leaves a leader within about 2 s if its host stops answering while a quorum of the other voters still does. It needs the extension on every member. With `false`, members wait for ZK_SYNC_LIMIT, which suits virtual machines that freeze for seconds.',
    goesTo: 'java command',
  }),
  home: defineSetting('ZK_HOME', absolutePath, '/opt/zookeeper', {
    description:
      'The ZooKeeper installation directory, which contains lib/ and bin/. If the default directory does not exist, zk-entrypoint finds the installation by searching PATH for zkServer.sh.',
    goesTo: 'class path',
  }),
  javaHome: defineOptionalSetting('JAVA_HOME', absolutePath, {
    whenUnset: 'java on PATH',
    description: 'The Java installation directory.',
    goesTo: 'java command',
  }),
  user: defineSetting('ZK_USER', systemUser, 'zookeeper', {
    description:
      "The user to switch to if the container starts as root. This user becomes the owner of ZooKeeper's directories and runs the JVM.",
    goesTo: 'owner of the directories, user of the JVM',
    setByImage: true,
  }),
  jmxDisable: defineOptionalSetting('JMXDISABLE', booleanType, {
    whenUnset: 'JMX is disabled unless another JMX variable enables it',
    description:
      'Set it to `true` to disable JMX regardless of the other JMX variables. Set it to `false` to enable local JMX.',
    goesTo: 'java command',
  }),
  jmxPort: defineOptionalSetting('JMXPORT', portType, {
    whenUnset: 'remote JMX is disabled',
    description: 'Enables remote JMX on this port.',
    goesTo: '-Dcom.sun.management.jmxremote.port',
  }),
  jmxLocalOnly: defineOptionalSetting('JMXLOCALONLY', booleanType, {
    whenUnset: 'the local JMX agent is not started',
    description:
      'Setting this variable to either value starts the local JMX agent. With `true`, the agent accepts connections only from this machine.',
    goesTo: '-Dcom.sun.management.jmxremote.local.only',
  }),
  jmxAuth: defineSetting('JMXAUTH', booleanType, false, {
    description: 'Whether remote JMX requires a password.',
    goesTo: '-Dcom.sun.management.jmxremote.authenticate',
  }),
  jmxSsl: defineSetting('JMXSSL', booleanType, false, {
    description: 'Whether remote JMX uses TLS.',
    goesTo: '-Dcom.sun.management.jmxremote.ssl',
  }),
  jmxLog4j: defineSetting('JMXLOG4J', booleanType, true, {
    description: 'Whether Log4j loggers are exposed as JMX MBeans.',
    goesTo: '-Dzookeeper.jmx.log4j.disable',
  }),
  jmxHostname: defineOptionalSetting('JMXHOSTNAME', bindAddress, {
    whenUnset: 'the address that Java detects',
    description: 'The hostname that remote JMX advertises to its clients.',
    goesTo: '-Djava.rmi.server.hostname',
  }),
};

export const storageSettings = {
  diskReserve: defineOptionalSetting('ZK_DISK_RESERVE', sizeOrZeroType, {
    whenUnset: '5% of the volume, at most 64m',
    description:
      'The size of a file that reserves disk space on each volume. When the disk is almost full, zk-entrypoint deletes the file, so that the server can still write a snapshot and shut down. The file never takes more than one eighth of the volume. 0 disables the reserve.',
  }),
  dataDir: defineSetting('ZK_DATA_DIR', dedicatedDirectory, DEFAULT_DIRECTORIES.ZK_DATA_DIR, {
    description:
      'The directory for snapshots and the myid file. It must be on a persistent volume. Outside a container, the default differs for a non-root user if /var/lib/zookeeper does not exist. All directories are then under ~/.local/share/zookeeper.',
    goesTo: 'myid',
    setByImage: true,
    zooCfg: { dataDir: writeUnchanged },
  }),
  dataLogDir: defineSetting('ZK_DATA_LOG_DIR', dedicatedDirectory, DEFAULT_DIRECTORIES.ZK_DATA_LOG_DIR, {
    description:
      'The directory for the transaction log. It must be on a persistent volume. If the default directory is not on a volume but ZK_DATA_DIR is, a new member uses ZK_DATA_DIR instead. Do not change it while the member has data.',
    setByImage: true,
    zooCfg: { dataLogDir: writeUnchanged },
  }),
  snapRetainCount: defineSetting('ZK_SNAP_RETAIN_COUNT', defineJavaIntType('snapshots'), 3, {
    description: 'How many snapshots autopurge keeps.',
    zooCfg: { 'autopurge.snapRetainCount': writeUnchanged },
  }),
  purgeIntervalHours: defineSetting('ZK_PURGE_INTERVAL', purgeInterval, 24, {
    description:
      'How often old snapshots and transaction logs are purged. With 0, they are purged only when disk space is low. The supervisor purges, so `start` writes 0 to zoo.cfg. `render` writes the interval, rounded up to whole hours before ZooKeeper 3.10, and limited to 596 hours from 3.10 on.',
    zooCfg: { 'autopurge.purgeInterval': formatPurgeInterval },
  }),
};

const LOG_LEVELS = ['ALL', 'TRACE', 'DEBUG', 'INFO', 'WARN', 'ERROR', 'FATAL', 'OFF'] as const;

export const fileSettings = {
  confDir: defineSetting('ZK_CONF_DIR', dedicatedDirectory, DEFAULT_DIRECTORIES.ZK_CONF_DIR, {
    description:
      'The directory to which zoo.cfg, java.env and the logging configuration are written. If a container cannot write to the default directory, /dev/shm/zk-entrypoint-conf is used.',
    goesTo: 'the paths of the files',
  }),
  zooCfgFile: defineOptionalSetting('ZK_ZOO_CFG', singleLineText, {
    whenUnset: 'a zoo.cfg that is mounted where another ZooKeeper image expects it, if there is one',
    description:
      'The path of your own zoo.cfg. zk-entrypoint reads settings from the file, but never modifies it. `zkServer.sh start-foreground FILE` sets this variable to FILE. A file name without a slash is looked up in ZOOCFGDIR or ZOO_CONF_DIR, or by default in the configuration directories of the common ZooKeeper images.',
    goesTo: 'the settings that correspond to its keys',
  }),
  logDir: defineSetting('ZK_LOG_DIR', dedicatedDirectory, DEFAULT_DIRECTORIES.ZK_LOG_DIR, {
    description:
      "The directory for ZooKeeper's own log files. Nothing is written there unless you configure file logging. If a container cannot write to the default directory, a volume at /logs or /dev/shm/zk-entrypoint-logs is used.",
    goesTo: 'java.env ZOO_LOG_DIR, -Dzookeeper.log.dir',
    setByImage: true,
  }),
  logLevel: defineSetting('ZK_LOG_LEVEL', oneOf(LOG_LEVELS), 'INFO', {
    description: 'The minimum log level. Logs go to standard output.',
    goesTo: 'log4j.properties or logback.xml',
  }),
  logFormat: defineSetting('ZK_LOG_FORMAT', oneOf(['text', 'json']), 'text', {
    description:
      "The log format of both ZooKeeper and zk-entrypoint. `text` is ZooKeeper's usual format, and `json` writes one JSON object per line.",
    goesTo: 'log4j.properties or logback.xml, the supervisor',
  }),
  extraConfig: defineSetting('ZK_EXTRA_CONFIG', extraConfig, [], {
    description:
      'Additional lines for zoo.cfg. Do not use it for a key that has its own variable, such as tickTime (ZK_TICK_TIME). Such a key causes an error.',
    goesTo: 'zoo.cfg',
    merge: mergeExtraConfig,
    secret: true,
  }),
};
