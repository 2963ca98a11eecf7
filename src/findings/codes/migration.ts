import type { CodeDefinitions } from './definition.ts';

/** Codes about the variables, paths and files of the Bitnami, Confluent and official images. */
export const migrationCodes = {
  'ZK-DIALECT-001': {
    severity: 'error',
    title: 'Variables of two different images are set',
    cause:
      "The environment mixes variables of two ZooKeeper images, such as Bitnami's `ZOO_SERVER_ID` and the official image's `ZOO_MY_ID`. Your previous image read only its own variables, so zk-entrypoint must know which image that was in order to apply the same ones. It can usually tell from the path of the data volume or from the server list, but here neither identifies the image.",
    fix: 'Remove the variables that your previous image did not read.',
  },
  'ZK-DIALECT-002': {
    severity: 'warning',
    title: 'A variable or volume of another image is ignored',
    cause:
      'zk-entrypoint ignores a variable or volume that was meant for the Bitnami, Confluent or official ZooKeeper image. A variable is ignored if a `ZK_*` variable overrides it, or if its value cannot be used. A volume is ignored if it is mounted at the data path of one of those images but is empty, while /var/lib/zookeeper already contains data. zk-entrypoint then keeps using the data in /var/lib/zookeeper. For the same reason, it ignores a variable such as `ZOO_DATA_DIR` that names a directory without data while /var/lib/zookeeper has data.',
    fix: 'If the message is about a variable, remove the variable that you no longer need. If it is about a volume, move the data from /var/lib/zookeeper to that volume with `zk-entrypoint backup` and `zk-entrypoint restore`. Take the backup before you remove the container, because the existing data is not on a volume that you mounted.',
  },
  'ZK-DIALECT-005': {
    severity: 'warning',
    title: 'A variable of another image has no effect or behaves differently',
    cause:
      "A variable meant for the Bitnami, Confluent or official ZooKeeper image is misspelled, is not supported, or is overridden by a mounted zoo.cfg. This warning also appears for `ZOO_ENABLE_AUTH`, which is stricter in zk-entrypoint. With that variable, zk-entrypoint requires every client to authenticate, whereas Bitnami's image also accepts unauthenticated clients.",
    fix: 'Correct the variable, use the replacement that the message names, or remove the variable. If a mounted zoo.cfg overrides it, remove either the variable or the mount. If the warning is about `ZOO_ENABLE_AUTH`, choose a value for `ZK_CLIENT_LOGIN`, as docs/migration.md#bitnami describes.',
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
    title: 'A mounted zoo.cfg or script cannot be used',
    cause:
      'A mounted zoo.cfg is missing, empty or unreadable, or is in a directory where zk-entrypoint would overwrite it. The same goes for the file that its `dynamicConfigFile` key names. Without their server list, each member would run standalone with its own data. The error also appears if a java.env or zookeeper-env.sh exits, takes more than 30 s, or lacks a command or a file, because the server could then start without a flag that protects it.',
    fix: "Mount your zoo.cfg at /conf/zoo.cfg, where it is not overwritten, and make sure that the container's user can read the file that the message names. Alternatively, remove the mount and list the members in `ZK_ENSEMBLE`. To see the errors of a script, run it with `bash` in the container. If a command in it is allowed to fail, add `2>/dev/null` to that command.",
  },
  'ZK-DIALECT-011': {
    severity: 'warning',
    title: 'A mounted configuration file is not used, or only in part',
    cause:
      "The previous image used a file of which zk-entrypoint ignores all or part. It does not read logback.xml or log4j.properties, because it generates its own logging configuration, and it overwrites the files in `ZK_CONF_DIR`. A replacement for the image's start script runs only if the container's command names it. In java.env and zookeeper-env.sh, the variables that name the old image's files, such as `JAVA_HOME`, and the `ZK_*` settings have no effect.",
    fix: 'Move the options that you need from the file to environment variables of the pod (`JVMFLAGS`, `ZK_HEAP_SIZE`, `ZK_LOG_LEVEL`, `ZK_EXTRA_CONFIG`), and remove the file. To keep a logging configuration, see docs/monitoring.md#logs.',
  },
  'ZK-DIALECT-012': {
    severity: 'warning',
    title: "A password set through another image's variable is weak",
    cause:
      'A password is short or easy to guess. It is set in a variable of the ZooKeeper image that you are migrating from. zk-entrypoint accepts the password so that existing clients and members can still authenticate. The same password in a `ZK_*` variable would be rejected.',
    fix: 'After the migration, replace the weak password with a random password, for example from `openssl rand -base64 24`. docs/authentication.md describes how to rotate passwords.',
  },
  'ZK-DIALECT-013': {
    severity: 'error',
    title: 'A server list would be ignored',
    cause:
      'A variable or a mounted file lists several members, but that list is not in effect, so this server would run standalone. This happens if the name of the variable is misspelled, if the variable is meant for a different ZooKeeper image than your other variables, or if a mounted zoo.cfg or `ZK_REPLICAS=1` overrides the list. Every container with these settings would accept writes on its own (split brain).',
    fix: 'To run an ensemble, list its members in `ZK_ENSEMBLE`, and remove `ZK_REPLICAS=1`. If the servers have already run separately, their data differs: back up the one that you want to keep, and restore it into the ensemble on new volumes. To run a single server, remove the list that the message names.',
  },
  'ZK-DIALECT-014': {
    severity: 'error',
    title: 'An access rule of the previous image would be lost',
    cause:
      "The previous image applied a file that zk-entrypoint cannot apply, and that can restrict access. It replaces one of that image's scripts or Java security files, is a `zoo_sample.cfg` without a variable of Bitnami's image, or it is a template of Confluent's image that does more than set keys from text, variables and simple conditions.",
    fix: 'Move `zoo.cfg` lines to `ZK_EXTRA_CONFIG`, and JVM flags to `JVMFLAGS`. Then remove the file.',
  },
} satisfies CodeDefinitions;
