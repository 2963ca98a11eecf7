import type { CodeDefinitions } from './definition.ts';

/** Codes about the ZooKeeper distribution, JVM flags and memory. */
export const jvmCodes = {
  'ZK-DISTRIBUTION-001': {
    severity: 'error',
    title: 'ZooKeeper is not installed in ZK_HOME',
    cause:
      'There is no zookeeper-VERSION.jar in `ZK_HOME` or in its lib/ directory. The error also appears if zk-entrypoint cannot tell which version is installed, because there are several server jars or because the name of the jar has no version.',
    fix: 'Set `ZK_HOME` to a directory that contains exactly one ZooKeeper version.',
  },
  'ZK-DISTRIBUTION-004': {
    severity: 'note',
    title: 'No ZooKeeper is installed, so the newest version is assumed',
    cause:
      'The `render` or `check` command is running on a machine without ZooKeeper, such as a laptop or a CI job. The command therefore assumes the newest ZooKeeper version that zk-entrypoint knows.',
    fix: 'To check against another version, pass `--zookeeper-version`.',
  },
  'ZK-DISTRIBUTION-007': {
    severity: 'warning',
    strict: 'always',
    title: 'This ZooKeeper version can lose acknowledged writes',
    cause:
      'The installed ZooKeeper version has a bug that lets a follower skip transactions in its transaction log. Other members that later sync from that server can miss the same transactions (ZOOKEEPER-4712, ZOOKEEPER-4785, ZOOKEEPER-4925).',
    fix: 'Upgrade to the version that the message names. If a member exits with "Committed proposal cached out of order" after the upgrade, its transaction log already has a gap. In that case, make sure that the other members have quorum. Then move all data out of the failing member\'s data directories, so that it syncs from the leader.',
  },
  'ZK-DISTRIBUTION-010': {
    severity: 'note',
    title: 'This ZooKeeper version has known vulnerabilities',
    cause:
      'The installed ZooKeeper version has published security vulnerabilities that newer versions fix. For example, a client with write access below /zookeeper/quota can crash a server, and that server then cannot start again with its data.',
    fix: 'Upgrade to the version that the message names, and until then allow only trusted clients. If your distribution has backported the fixes, add this code to `ZK_IGNORE_FINDINGS`.',
  },
  'ZK-DISTRIBUTION-011': {
    severity: 'warning',
    title: 'The CLASSPATH variable is not used',
    cause:
      'zkServer.sh adds `CLASSPATH` to the class path of the server, but zk-entrypoint uses only the jars in `ZK_HOME` and its lib/ directory.',
    fix: 'Copy or mount the additional jars into the lib/ directory of `ZK_HOME`, and unset `CLASSPATH`.',
  },
  'ZK-DISTRIBUTION-012': {
    severity: 'note',
    title: 'ZooKeeper runs without the Java extension',
    cause:
      'zk-entrypoint normally loads its Java extension, an add-on to the ZooKeeper server that shortens leader changes and restarts. On this member it does not, because the extension is missing, was compiled for another build of ZooKeeper, or was not tested with this ZooKeeper version. The extension is also left out if Java is older than version 11, or if a JVM flag replaces the class path. Your data is as safe as it is with the extension. If there is a lot of data, however, a leader change stops writes for longer, and a restarted member needs a full snapshot to catch up. As in plain ZooKeeper, a greedy client can exhaust the heap.',
    fix: "Use the zk-entrypoint image, which includes the extension. To build the extension for your own installation of ZooKeeper 3.8 to 3.10, run `scripts/build-extension ZK_HOME` in a clone of zk-entrypoint's repository, replacing `ZK_HOME` with the directory of that installation. If the message names Java or the class path, upgrade Java or remove the flag. To run without the extension and without this note, set `ZK_EXTENSION=false`.",
  },
  'ZK-JVM-003': {
    severity: 'error',
    title: 'The JVM flags contain an argument that is not a JVM option',
    cause:
      '`JVMFLAGS` or a similar variable contains an argument that would prevent Java from starting ZooKeeper. Java treats an argument without a leading `-` as the name of the class to run. Options such as `-version` and `-jar` also make Java do something other than start ZooKeeper. A common cause is a quoted value that contains a space. Like zkServer.sh, zk-entrypoint splits the flags at every space, even inside quotes.',
    fix: 'Remove the argument that the message names. To pass an option that contains spaces, put the quoted option in a file and set `JVMFLAGS=@/path/to/file`.',
  },
  'ZK-JVM-004': {
    severity: 'warning',
    title: 'The heap size is set twice',
    cause:
      '`ZK_HEAP_SIZE` and a JVM flag such as `-Xmx` specify different sizes. The flag takes precedence if it is in `SERVER_JVMFLAGS`, `JVMFLAGS` or `_JAVA_OPTIONS`. `ZK_HEAP_SIZE` takes precedence if the flag is in `JAVA_TOOL_OPTIONS` or `JDK_JAVA_OPTIONS`.',
    fix: 'Remove either the heap flag (such as `-Xmx`) or `ZK_HEAP_SIZE`. The message shows which size is in effect.',
  },
  'ZK-JVM-005': {
    severity: 'warning',
    title: 'A ZooKeeper system property has no effect',
    cause:
      'A `-Dzookeeper.*` or `-Djute.maxbuffer` flag has no effect. Either its name is misspelled, zoo.cfg overrides the flag, or ZooKeeper cannot parse its value, as in `-Djute.maxbuffer=4m`.',
    fix: 'If zoo.cfg overrides the flag, replace the flag with the variable or zoo.cfg key that the message names. If ZooKeeper cannot parse the value, write it in the form that the message describes. Sizes must be in bytes, for example `-Djute.maxbuffer=4194304`.',
  },
  'ZK-JVM-007': {
    severity: 'warning',
    title: 'Remote JMX or a debugger port is open without authentication',
    cause:
      'The JVM options open a JMX or debugger port without authentication, so anyone who can reach that port can run code in the server. A debugger agent without `suspend=n` also makes the JVM wait for a debugger before it starts ZooKeeper.',
    fix: 'For JMX, set `JMXAUTH=true` and configure a password file, or bind the JMX port to 127.0.0.1. For a debugger, use the agent options `suspend=n,address=127.0.0.1:PORT` and connect with `kubectl port-forward`. If you use JMX only for metrics, scrape `/metrics` instead.',
  },
  'ZK-JVM-009': {
    severity: 'error',
    title: 'The JVM would exit at startup',
    cause:
      'Java rejects a flag ("Unrecognized VM option") or a combination of flags. The error also appears if a flag refers to a missing file, such as an agent jar or a JMX password file, or if it asks for the Security Manager, which Java 24 has removed.',
    fix: 'Correct or remove the flag that the message names, or mount the missing file.',
  },
  'ZK-JVM-013': {
    severity: 'error',
    title: 'The JVM is limited to IPv4, but must listen on an IPv6 address',
    cause:
      'ZooKeeper is configured to listen on an IPv6 address. It cannot bind that address, because `-Djava.net.preferIPv4Stack=true` disables IPv6 in the JVM.',
    fix: 'Remove `-Djava.net.preferIPv4Stack=true` from the JVM flags.',
  },
  'ZK-MEMORY-001': {
    severity: 'error',
    title: 'The heap does not fit in the available memory',
    cause:
      "The heap is more than 80% of the container's memory limit, or larger than the machine's memory. The JVM also needs memory outside the heap, so the container would be OOMKilled.",
    fix: 'Raise `resources.limits.memory` to the value in the message, or lower `ZK_HEAP_SIZE`. Alternatively, do not set a heap size, so that zk-entrypoint derives one from the memory limit.',
  },
  'ZK-MEMORY-002': {
    severity: 'warning',
    strict: 'always',
    title: 'Too little memory is left outside the heap',
    cause:
      "Besides the heap, the JVM needs memory for code, threads, buffers and the garbage collector. With TLS, Netty needs memory too. The container's memory limit leaves too little for these, so the container may be OOMKilled under load.",
    fix: 'Raise `resources.limits.memory` to the value in the message, or lower `ZK_HEAP_SIZE`.',
  },
  'ZK-MEMORY-003': {
    severity: 'error',
    title: 'The initial heap size exceeds the maximum',
    cause: '`-Xms` in the JVM flags is larger than the maximum heap size, so the JVM cannot start.',
    fix: 'Remove `-Xms`, or raise `ZK_HEAP_SIZE`, which sets both the initial and the maximum size.',
  },
  'ZK-MEMORY-007': {
    severity: 'warning',
    title: "The JVM can exceed the cgroup's memory.high",
    cause:
      "The JVM can use more memory than the `memory.high` threshold of the container's cgroup. Above that threshold, the kernel throttles the container, and client sessions may expire. With the MemoryQoS feature, Kubernetes sets `memory.high` between the memory request and the limit.",
    fix: 'Set `resources.requests.memory` equal to `resources.limits.memory`, or lower `ZK_HEAP_SIZE`.',
  },
  'ZK-MEMORY-008': {
    severity: 'warning',
    strict: 'never',
    title: 'The previous container was probably OOMKilled',
    cause:
      "The previous container of this pod exited without recording a reason, and the kernel's OOM killer has killed a process on this node since that container started. Together, these facts suggest that the container exceeded its memory limit. In Kubernetes 1.28 and later, an OOM kill stops all processes of the container at once, so zk-entrypoint cannot write a termination message.",
    fix: 'Confirm the cause with `kubectl describe pod`. Then raise `resources.limits.memory` or lower `ZK_HEAP_SIZE`, as the message suggests.',
  },
  'ZK-JVM-014': {
    severity: 'warning',
    strict: 'never',
    title: 'ZooKeeper does not read a property of this name',
    cause:
      'A `-D` flag resembles a ZooKeeper setting, but lacks the prefix `zookeeper.`, is misspelled, works only in zoo.cfg, or needs a newer version. The widely copied `-Dquorum.auth.enableSasl` and `-DrequireClientAuthScheme` protect nothing.',
    fix: 'Use the form that the message names. The setting then takes effect for the first time, so enable SASL or TLS on a running ensemble by the steps in docs/security.md.',
  },
  'ZK-JVM-015': {
    severity: 'warning',
    strict: 'never',
    title: 'A JVM flag of an older Java is left out',
    cause:
      'Java 8, 11, 17 or 21 accepted the flag, but the installed Java would exit because of it. Examples are the flags of the CMS collector and of the old GC logging. The server starts without the flag.',
    fix: 'Remove the flag. For a GC log, use `-Xlog:gc*`.',
  },
  'ZK-JVM-016': {
    severity: 'note',
    title: 'A JVM flag cannot be tested here',
    cause:
      'The check runs outside the member, so it cannot ask Java about an uncommon or misspelled flag. If Java rejects the flag, the member does not start.',
    fix: 'Run `zk-entrypoint check` in a container of the image, with the same flags.',
  },
} satisfies CodeDefinitions;
