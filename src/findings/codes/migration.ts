import type { CodeDefinitions } from './definition.ts';

/** Codes about the variables, paths and files of the Bitnami, Confluent and official images. */
export const migrationCodes = {
  'ZK-DIALECT-001': {
    severity: 'error',
    title: 'Variables of two different images are set',
    cause:
      "The environment mixes variables of two ZooKeeper images, such as Bitnami's `ZOO_SERVER_ID` and the official image's `ZOO_MY_ID`. zk-entrypoint applies only the variables of the image that you are migrating from, because that image ignored the others. It cannot tell from the volume path or the server list which image you used.",
    fix: 'Remove the variables that your previous image did not read.',
  },
  'ZK-DIALECT-002': {
    severity: 'warning',
    title: 'A variable or volume of another image is ignored',
    cause:
      'A variable of the Bitnami, Confluent or official ZooKeeper image is ignored, because a `ZK_*` variable overrides it or because its value cannot be used. The warning also appears if a volume is mounted at the data path of one of those images, but the existing data is in /var/lib/zookeeper. zk-entrypoint then uses the existing data and ignores the volume.',
    fix: 'If the message is about a variable, remove the variable that you no longer need. If it is about a volume, move the data to that volume with `zk-entrypoint backup` and `zk-entrypoint restore`. Do that before you remove the container.',
  },
  'ZK-DIALECT-005': {
    severity: 'warning',
    title: 'A variable of another image has no effect or behaves differently',
    cause:
      "A variable meant for the Bitnami, Confluent or official ZooKeeper image is misspelled, is not supported, is overridden by a mounted zoo.cfg, or holds a JVM flag that the installed Java rejects. This warning also appears for `ZOO_ENABLE_AUTH`, which is stricter in zk-entrypoint. With that variable, zk-entrypoint requires every client to authenticate, whereas Bitnami's image also accepts unauthenticated clients.",
    fix: 'Use the replacement that the message names, or remove the variable. To keep accepting unauthenticated clients, set `ZK_CLIENT_LOGIN=accept`.',
  },
  'ZK-DIALECT-008': {
    severity: 'error',
    title: 'Two data directories contain ZooKeeper data',
    cause:
      'zk-entrypoint looks for existing data in the data directories of several ZooKeeper images, such as /bitnami/zookeeper/data, /data and /var/lib/zookeeper/data. More than one of them contains data. zk-entrypoint does not guess, because the wrong choice would serve stale data.',
    fix: 'Mount only the volume with the current data, or select it with `ZK_DATA_DIR` and `ZK_DATA_LOG_DIR`.',
  },
  'ZK-DIALECT-010': {
    severity: 'error',
    title: 'A mounted zoo.cfg cannot be used',
    cause:
      'A mounted zoo.cfg is missing, empty or unreadable, or is in a directory where zk-entrypoint would overwrite it. The error also appears if the dynamic configuration file is unreadable, or if a java.env file in the same directory as zoo.cfg is unreadable. Without the server list from zoo.cfg, each member would run standalone with its own data.',
    fix: "Mount the file at /conf/zoo.cfg and make it readable by the container's user. Alternatively, remove the mount and list the members in `ZK_ENSEMBLE`.",
  },
  'ZK-DIALECT-011': {
    severity: 'warning',
    title: 'A mounted configuration file is not used, or only in part',
    cause:
      "The directory of the mounted zoo.cfg contains another configuration file, which ZooKeeper's own scripts would use. zk-entrypoint ignores all or part of that file. It reads only the JVM and JMX options from java.env and zookeeper-env.sh. It does not read logback.xml or log4j.properties, because it generates its own logging configuration.",
    fix: 'Move the options that you need from the file to environment variables of the pod (`JVMFLAGS`, `ZK_HEAP_SIZE`, `ZK_LOG_LEVEL`, `ZK_EXTRA_CONFIG`), and remove the file.',
  },
  'ZK-DIALECT-012': {
    severity: 'warning',
    title: "A password set through another image's variable is weak",
    cause:
      'A password is short or easy to guess. It is set in a variable of the ZooKeeper image that you are migrating from. zk-entrypoint accepts the password so that existing clients and members can still authenticate. The same password in a `ZK_*` variable would be rejected.',
    fix: 'After the migration, replace the weak password with a random password, for example from `openssl rand -base64 24`. docs/security.md describes how to rotate passwords.',
  },
  'ZK-DIALECT-013': {
    severity: 'error',
    title: 'A server list would be ignored',
    cause:
      'A variable or a mounted file describes several members, but this server would be the only member. The variable may be misspelled, belong to another image than the other variables, or be overridden by a mounted zoo.cfg or by `ZK_REPLICAS=1`. Every container with these settings would accept writes on its own (split brain).',
    fix: 'To run an ensemble, list its members in `ZK_ENSEMBLE`, and remove `ZK_REPLICAS=1`. If the servers have already run separately, their data differs: back up the one that you want to keep, and restore it into the ensemble on new volumes. To run a single server, remove the list that the message names.',
  },
} satisfies CodeDefinitions;
