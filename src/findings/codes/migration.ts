import type { CodeDefinitions } from './definition.ts';

/** Codes about the variables, paths and files of the Bitnami, Confluent and official images. */
export const migrationCodes = {
  'ZK-DIALECT-001': {
    severity: 'error',
    title: 'Variables of two different images are set',
    cause:
      "The environment mixes variables of two ZooKeeper images, such as Bitnami's `ZOO_SERVER_ID` and the official image's `ZOO_MY_ID`. Your previous image read only its own variables, and zk-entrypoint must apply the same ones. Neither the volume path nor the server list reveals which image that was.",
    fix: 'Remove the variables that your previous image did not read.',
  },
  'ZK-DIALECT-002': {
    severity: 'warning',
    title: 'A variable or volume of another image is ignored',
    cause:
      'A variable of the Bitnami, Confluent or official ZooKeeper image is ignored, because a `ZK_*` variable overrides it or because its value cannot be used. This warning can also be about a volume. If /var/lib/zookeeper already contains data, zk-entrypoint ignores a volume at the data path of one of those images.',
    fix: 'If the message is about a variable, remove the variable that you no longer need. If it is about a volume, move the data to that volume with `zk-entrypoint backup` and `zk-entrypoint restore`. Do that before you remove the container.',
  },
  'ZK-DIALECT-005': {
    severity: 'warning',
    title: 'A variable of another image has no effect or behaves differently',
    cause:
      "A variable meant for the Bitnami, Confluent or official ZooKeeper image is misspelled, is not supported, or is overridden by a mounted zoo.cfg. This warning also appears for `ZOO_ENABLE_AUTH`, which is stricter in zk-entrypoint. Every client must authenticate, whereas Bitnami's image also accepts unauthenticated clients.",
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
      'A mounted zoo.cfg is missing, empty or unreadable, or is in a directory where zk-entrypoint would overwrite it. The error also appears if the dynamic configuration file or a java.env next to the zoo.cfg cannot be read. Without the server list from zoo.cfg, each member would run standalone with its own data.',
    fix: "Mount the file at /conf/zoo.cfg and make it readable by the container's user, or remove the mount and list the members in `ZK_ENSEMBLE`.",
  },
  'ZK-DIALECT-011': {
    severity: 'warning',
    title: 'A mounted configuration file is not used, or only in part',
    cause:
      "ZooKeeper's own scripts would use a file that is next to the mounted zoo.cfg, but zk-entrypoint ignores all or part of that file. From java.env and zookeeper-env.sh, it reads only the JVM and JMX options. It does not read logback.xml or log4j.properties, because it generates its own logging configuration.",
    fix: 'Move the options that you need from the file to environment variables of the pod (`JVMFLAGS`, `ZK_HEAP_SIZE`, `ZK_LOG_LEVEL`, `ZK_EXTRA_CONFIG`), and remove the file.',
  },
  'ZK-DIALECT-012': {
    severity: 'warning',
    title: "A password set through another image's variable is weak",
    cause:
      'A password in a variable of the image that you are migrating from is short or easy to guess. It is accepted so that existing clients and members can still authenticate. The same password in a `ZK_*` variable would be rejected.',
    fix: 'After the migration, replace the weak password with a random password, for example from `openssl rand -base64 24`. docs/security.md describes how to rotate passwords.',
  },
} satisfies CodeDefinitions;
