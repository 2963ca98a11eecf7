import type { CodeDefinitions } from './definition.ts';

/** Codes about the `ZK_*` variables and zoo.cfg. */
export const configurationCodes = {
  'ZK-CLIENT-002': {
    severity: 'warning',
    strict: 'always',
    title: 'The connection limit per client address is disabled or very low',
    cause:
      '`ZK_MAX_CLIENT_CNXNS` (`maxClientCnxns`) is below 10. With 0 there is no limit, so one client can exhaust the server\'s connections. With 1 to 9, clients and probes that share an address block each other, and ZooKeeper logs "Too many connections".',
    fix: 'Set `ZK_MAX_CLIENT_CNXNS` to the number of connections that the busiest client address needs, at least 10. The default is 60.',
  },
  'ZK-CLIENT-003': {
    severity: 'warning',
    strict: 'always',
    title: 'All four-letter commands are enabled',
    cause:
      '`ZK_4LW_WHITELIST` contains `*`. Four-letter commands need no authentication. Anyone can therefore slow the server down with `wchp` and `wchc`, or read its environment and sessions with `envi` and `dump`.',
    fix: 'List only the commands that you need, for example `ZK_4LW_WHITELIST=stat,cons`. The commands that the probes use are always enabled.',
  },
  'ZK-CLIENT-004': {
    severity: 'warning',
    strict: 'always',
    title: 'The AdminServer is open to the network',
    cause:
      "`ZK_ADMIN_PORT` enables ZooKeeper's AdminServer, which listens on all addresses without authentication. Since ZooKeeper 3.9 it also has commands that download and restore snapshots.",
    fix: 'Add `admin.serverAddress=127.0.0.1` to `ZK_EXTRA_CONFIG`, or disable the AdminServer with `ZK_ADMIN_PORT=0`.',
  },
  'ZK-CONFIG-001': {
    severity: 'error',
    title: 'A zoo.cfg value is invalid',
    cause:
      'ZooKeeper would misread a zoo.cfg value, or would exit because of it. For example, it silently ignores a number with a unit (`snapCount=100k`) and uses the default. The error also appears if a key works only together with a second key that is not set. Other causes are `group.N` lines that do not match the voters, an unknown digest algorithm, and a `jute.maxbuffer` below 1024 bytes.',
    fix: 'Correct the key that the message names, in `ZK_EXTRA_CONFIG` or in the JVM flags. Write numbers without units, give `jute.maxbuffer` in bytes, and put comments on their own lines. If the key needs a second key, set that one too. If you use `group.N` lines, list each voter in exactly one group. As the digest algorithm, use SHA1, SHA-256, SHA-512 or SHA3-256.',
  },
  'ZK-CONFIG-002': {
    severity: 'error',
    title: 'This ZooKeeper version does not support a security setting',
    cause:
      'The installed ZooKeeper version would ignore one of your TLS or authentication settings. The server would run without the protection that you configured. For example, mandatory client authentication needs ZooKeeper 3.7 or later.',
    fix: 'Upgrade ZooKeeper, or use the alternative that the message suggests. If you accept running without the protection, remove the setting.',
  },
  'ZK-CONFIG-003': {
    severity: 'warning',
    strict: 'always',
    title: 'fsync is disabled',
    cause:
      'With `forceSync=no`, ZooKeeper acknowledges writes before they reach the disk, so a power failure or node crash can cause data loss.',
    fix: 'Remove `forceSync=no` from `ZK_EXTRA_CONFIG`, or `-Dzookeeper.forceSync=no` from `JVMFLAGS`.',
  },
  'ZK-CONFIG-004': {
    severity: 'warning',
    strict: 'always',
    title: 'ACL checks are disabled',
    cause:
      'With `skipACL=yes`, anyone who can reach the client port can read, change and delete every znode.',
    fix: 'Remove `skipACL=yes` from `ZK_EXTRA_CONFIG`, or `-Dzookeeper.skipACL=yes` from `JVMFLAGS`. If you disabled the checks in order to repair a wrong ACL, name a superuser in `ZK_SUPER_USER` instead, and make the repair as that user, who bypasses all ACLs. Setting `skipACL` only on the server that you connect to would not allow the repair, because the leader checks the ACLs for writes.',
  },
  'ZK-CONFIG-005': {
    severity: 'error',
    title: 'Dynamic reconfiguration is enabled with static membership',
    cause:
      '`reconfigEnabled=true` or `dynamicConfigFile` is set while `ZK_MEMBERSHIP` is `static`. With static membership, zk-entrypoint rewrites zoo.cfg at every startup, so a restarted member would lose all changes that were made with the `reconfig` command. Members with the old server list could then form a second quorum (split brain).',
    fix: 'Set `ZK_MEMBERSHIP=dynamic`, and remove `dynamicConfigFile`. During a migration, keep `reconfigEnabled=true`, so that this member can join the old servers even if it cannot query them. To use a static server list instead, remove both keys.',
  },
  'ZK-CONFIG-006': {
    severity: 'error',
    title: 'The Prometheus metrics provider is not installed',
    cause:
      '`metricsProvider.className` selects the Prometheus provider, but the ZooKeeper distribution has no zookeeper-prometheus-metrics jar, so ZooKeeper would exit.',
    fix: 'Remove `metricsProvider.className`, and scrape the metrics that zk-entrypoint itself serves at `/metrics` on `ZK_HEALTH_PORT` (8090 by default). If Prometheus should keep scraping port 7000, which the provider uses, set `ZK_METRICS_PORTS=7000`. Alternatively, add the zookeeper-prometheus-metrics jar to the image.',
  },
  'ZK-CONFIG-009': {
    severity: 'error',
    title: 'FIPS mode conflicts with the authentication settings',
    cause:
      'ZooKeeper runs in FIPS mode, which does not allow SASL DIGEST-MD5 or hostname verification of client certificates. The configuration uses one of these two features. The server would start, but would reject the clients or members that depend on that feature.',
    fix: "Add `fips-mode=false` to `ZK_EXTRA_CONFIG`. If your clients authenticate with DIGEST-MD5 and use version 3.9.4 or later of ZooKeeper's client library, also start them with `-Dzookeeper.fips-mode=false`. To stay in FIPS mode instead, authenticate with Kerberos or TLS certificates, and remove `ssl.clientHostnameVerification`.",
  },
  'ZK-CONFIG-013': {
    severity: 'error',
    title: 'SASL is required, but the JAAS file has no Server section',
    cause:
      'Clients must authenticate with SASL, but the JAAS file is missing or has no `Server` section. Authentication would fail for every client.',
    fix: 'Mount a JAAS file with a `Server` section and set `JVMFLAGS=-Djava.security.auth.login.config=/path/to/jaas.conf`. Alternatively, remove the SASL keys from `ZK_EXTRA_CONFIG` and list the users in `ZK_CLIENT_USERS_FILE`. zk-entrypoint then generates the JAAS file.',
  },
  'ZK-CONFIG-014': {
    severity: 'warning',
    title: 'SASL is enabled, but the JAAS file has no Server section',
    cause:
      '`SASLAuthenticationProvider` is configured, but the JAAS file is missing or has no `Server` section. Clients can connect, but none can authenticate with SASL.',
    fix: 'Mount a JAAS file with a `Server` section and set `JVMFLAGS=-Djava.security.auth.login.config=/path/to/jaas.conf`, or remove the `authProvider` key.',
  },
  'ZK-CONFIG-016': {
    severity: 'warning',
    title: 'Followers may sync from a transaction log that has a gap',
    cause:
      "`snapshotSizeFactor` is 0 or more, which lets a leader sync a follower from the transaction log on the leader's disk. That log can have a gap: if the leader once caught up by receiving a full snapshot, it never logged the transactions in that snapshot. A follower that syncs from such a log can silently miss acknowledged writes (ZOOKEEPER-2846).",
    fix: 'Remove `snapshotSizeFactor` from `ZK_EXTRA_CONFIG` and from the JVM flags.',
  },
  'ZK-CONFIG-017': {
    severity: 'warning',
    title: 'Hierarchical quorums are not supported',
    cause:
      '`group.N` or `weight.N` keys change how ZooKeeper counts a quorum. zk-entrypoint assumes that a quorum is a simple majority of the voters. The `status` and `scale` commands, graceful shutdown and membership changes can therefore misjudge whether the ensemble has quorum.',
    fix: 'Remove the `group.N` and `weight.N` keys. If you need them, change the server list only while all members are stopped.',
  },
  'ZK-PURGE-001': {
    severity: 'warning',
    strict: 'always',
    title: 'The scheduled purge is disabled',
    cause:
      'With `ZK_PURGE_INTERVAL=0`, old snapshots and transaction logs accumulate until disk space is low. The supervisor then purges them anyway, so archive them before that if you need them. A server that runs without the supervisor keeps them until the disk is full.',
    fix: 'Set `ZK_PURGE_INTERVAL` to a number of hours, for example 24.',
  },
  'ZK-SETTING-001': {
    severity: 'error',
    title: 'A setting has an invalid value',
    cause:
      'The value of a variable is out of range or has the wrong type, as in `ZK_TICK_TIME=2s`. The error also appears if a value contains an unexpanded reference such as `$(NAME)`, or if both `NAME` and `NAME_FILE` are set. Another cause is a malformed line in the file that you pass to `--env-file`.',
    fix: 'Correct the variable, or the line of the `--env-file` file, that the message names. If both `NAME` and `NAME_FILE` are set, remove one of them. `zk-entrypoint settings` shows the type and default of every setting.',
  },
  'ZK-SETTING-003': {
    severity: 'error',
    title: 'The file that a _FILE variable points to cannot be read',
    cause:
      'A variable whose name ends in `_FILE`, such as `ZK_PEER_KEY_FILE`, tells zk-entrypoint to read a setting from a file. That file is missing, unreadable or not UTF-8 text. The error also appears if a password file or key file is empty.',
    fix: "Mount the Secret or ConfigMap at that path, or correct the path. Check that the container's user can read the file (see the volume's `defaultMode` and the pod's `fsGroup`), and that the file contains the value as UTF-8 text.",
  },
  'ZK-SETTING-004': {
    severity: 'warning',
    strict: 'always',
    title: 'Unknown ZK_* variable',
    cause:
      "A variable starts with `ZK_` but is not a zk-entrypoint setting, so it has no effect. Usually its name is misspelled. This code also covers one special case: `ZK_SERVER_HEAP`, the variable with which ZooKeeper's own scripts set the heap size. zk-entrypoint accepts that variable if its value is a plain number of MiB, but ignores and reports any other value, such as `2g`. `ZK_STRICT` does not turn the warning about `ZK_SERVER_HEAP` into an error.",
    fix: 'Rename the variable as the message suggests, or remove it. `zk-entrypoint settings` lists all settings. If the warning is about `ZK_SERVER_HEAP`, set it to a number of MiB without a unit, such as 2048, or replace it with `ZK_HEAP_SIZE`, which accepts sizes such as `2G`.',
  },
  'ZK-SETTING-019': {
    severity: 'warning',
    strict: 'never',
    title: 'ZK_IGNORE_FINDINGS lists an unknown code',
    cause: 'The code is misspelled, or belongs to another version of zk-entrypoint. It has no effect.',
    fix: 'Correct or remove the code. `zk-entrypoint check --explain` lists all codes.',
  },
  'ZK-SETTING-005': {
    severity: 'warning',
    strict: 'always',
    title: 'A Kubernetes service link overwrote a setting',
    cause:
      'Kubernetes injects variables for every Service in the namespace. For example, a Service named `zk-client` produces `ZK_CLIENT_PORT=tcp://10.0.0.1:2181`. `ZK_CLIENT_PORT` is also the name of a zk-entrypoint setting. zk-entrypoint ignores the injected value and uses the default of that setting.',
    fix: 'Set `enableServiceLinks: false` in the pod spec, or rename the Service.',
  },
  'ZK-SETTING-006': {
    severity: 'error',
    title: 'A required setting is missing',
    cause:
      'Usually neither `ZK_REPLICAS` nor `ZK_ENSEMBLE` is set, so zk-entrypoint cannot build the server list. The error also appears if a setting works only together with a second setting that is missing. For example, a TLS option may require a certificate directory.',
    fix: 'Set `ZK_REPLICAS` to the number of replicas of the StatefulSet (1 for a standalone server), or set the variable that the message names.',
  },
  'ZK-SETTING-007': {
    severity: 'error',
    title: 'ZK_EXTRA_CONFIG contains a key that has its own setting',
    cause:
      '`ZK_EXTRA_CONFIG` sets a zoo.cfg key that zk-entrypoint already writes from a dedicated variable. The key could then appear twice in zoo.cfg, with different values.',
    fix: 'Remove the key from `ZK_EXTRA_CONFIG` and set the variable that the message names, for example `ZK_TICK_TIME` for `tickTime`.',
  },
  'ZK-CONFIG-018': {
    severity: 'note',
    title: 'ZooKeeper ignores a low commitLogCount',
    cause: 'ZooKeeper caches at least its last 500 transactions, so a lower `commitLogCount` saves no heap.',
    fix: "Remove `commitLogCount`. If you lowered it because large writes fill the heap, raise `ZK_HEAP_SIZE` instead. Members of an ensemble normally run with zk-entrypoint's Java extension, an add-on to the ZooKeeper server, which drops the oldest transactions from the cache when they take up too much of the heap.",
  },
  'ZK-SETTING-009': {
    severity: 'warning',
    strict: 'always',
    title: 'ZooKeeper would ignore a zoo.cfg key',
    cause:
      'A zoo.cfg key would have no effect. The key is misspelled, is not supported by the installed ZooKeeper version, or works only as a JVM system property (such as `jute.maxbuffer`).',
    fix: 'Follow the suggestion in the message: correct the spelling of the key, set it as a `-D` option in `JVMFLAGS` instead, or remove it.',
  },
  'ZK-SETTING-012': {
    severity: 'error',
    title: 'Two listeners use the same port',
    cause:
      'Two port settings of this member have the same value, so one of the two listeners would fail to start. The client, TLS, server, election, admin, health and metrics ports must all differ.',
    fix: 'Change one of the two ports that the message names.',
  },
  'ZK-SETTING-018': {
    severity: 'note',
    title: 'Unknown key in ZK_EXTRA_CONFIG',
    cause:
      'zk-entrypoint does not know this zoo.cfg key. It writes the key unchanged, because a newer ZooKeeper version or a plugin may read it.',
    fix: 'Check the spelling of the key. If it is correct, no action is needed.',
  },
  'ZK-TIMING-001': {
    severity: 'warning',
    strict: 'always',
    title: 'syncLimit or initLimit is unusually high',
    cause:
      '`ZK_SYNC_LIMIT` is above 20 or `ZK_INIT_LIMIT` is above 200. Both count ticks, not milliseconds. With a high limit, a failed leader or a stuck follower is detected late.',
    fix: 'Specify the limits as a number of ticks. One tick lasts `ZK_TICK_TIME` milliseconds. The defaults are `ZK_SYNC_LIMIT=5` and `ZK_INIT_LIMIT=10`.',
  },
  'ZK-TIMING-002': {
    severity: 'error',
    title: 'The minimum session timeout exceeds the maximum',
    cause:
      '`ZK_MIN_SESSION_TIMEOUT` is greater than `ZK_MAX_SESSION_TIMEOUT`, so ZooKeeper would exit at startup. This can happen even if you set only one of the two variables, because the other keeps its default. The default minimum is 2 ticks, and the default maximum is 20 ticks.',
    fix: 'Lower `ZK_MIN_SESSION_TIMEOUT` or raise `ZK_MAX_SESSION_TIMEOUT`. Both are in milliseconds.',
  },
  'ZK-TIMING-003': {
    severity: 'warning',
    strict: 'always',
    title: 'tickTime is unusually short or long',
    cause:
      '`ZK_TICK_TIME` is outside 500 to 10000 ms. With a short tick, a garbage collection pause can trigger a leader election. With a long tick, failures are detected late.',
    fix: 'Set `ZK_TICK_TIME` to between 500 and 10000. The default is 2000.',
  },
  'ZK-TIMING-008': {
    severity: 'warning',
    strict: 'never',
    title: 'A sync with the leader takes almost as long as initLimit allows',
    cause:
      "A follower must sync with the leader within `initLimit`. This warning appears if a sync took more than half of that time, which includes writing, transferring and storing a snapshot, or if a long sync was aborted. If a sync exceeds `initLimit`, the leader drops the follower and the transfer starts over, so the follower may never catch up. By default, each member derives `initLimit` from the size of its snapshot at startup. If the data has grown since the leader started, the leader's limit can be too low.",
    fix: 'Raise `ZK_INIT_LIMIT` on all members, or give them a faster volume or more CPU. Restart the leader too, because the leader enforces its own limit on the followers. If your writes are small, you can also raise `commitLogCount`, the number of recent transactions that the leader keeps in memory, so that a restarted member can catch up from those and needs no snapshot. If the sync was aborted because the leader failed, no change is needed.',
  },
  'ZK-TIMING-007': {
    severity: 'warning',
    strict: 'always',
    title: 'A session timeout limit is unusually short or long',
    cause:
      'If a client requests a session timeout below `ZK_MIN_SESSION_TIMEOUT` or above `ZK_MAX_SESSION_TIMEOUT`, ZooKeeper silently uses that limit instead. With short limits, sessions expire during brief pauses. With long limits, the ephemeral znodes and locks of a dead client remain for a long time.',
    fix: 'Set `ZK_MIN_SESSION_TIMEOUT` to between 1000 and 30000 ms, and `ZK_MAX_SESSION_TIMEOUT` to between 10000 and 600000 ms. The defaults are 2 and 20 ticks.',
  },
} satisfies CodeDefinitions;
