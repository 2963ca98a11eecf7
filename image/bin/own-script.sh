# shellcheck shell=bash
# Sourced by the wrapper scripts in this directory. exec_original runs the original ZooKeeper script that has the same
# name as the wrapper. The image keeps the originals in libexec/.

exec_original() { # ARGUMENTS...
  local name=${0##*/} home=${ZK_HOME:-/opt/zookeeper} original
  for original in "$home"/{libexec,bin}/"$name"; do
    if [ -x "$original" ] && ! [ "$original" -ef "$0" ]; then exec "$original" "$@"; fi
  done
  # %q escapes control characters, so that the message stays on one line.
  LC_ALL=C printf "%q: %q does not contain ZooKeeper's %q; set ZK_HOME to the ZooKeeper installation\n" "$name" "$home" "$name" >&2
  exit 127
}

# Sets conf_dir to the directory with the zoo.cfg that zk-entrypoint has generated, and fails if there is none. Without
# ZK_CONF_DIR, zk-entrypoint may have chosen another directory than the default (src/config/compat/directories.ts).
find_generated_config() {
  local line
  for conf_dir in "${ZK_CONF_DIR:-/opt/zookeeper/conf}" /opt/bitnami/zookeeper/conf /dev/shm/zk-entrypoint-conf; do
    if [ -f "$conf_dir/zoo.cfg" ] && { read -r line <"$conf_dir/zoo.cfg"; } 2>/dev/null; then
      if [[ $line == '# Rendered by zk-entrypoint'* ]]; then return 0; fi
    fi
  done
  return 1
}

# Removes the server-only JVM options (memory, agents and JMX) from a variable. Other system properties are kept,
# because a client may need them. Java's own variables support quotes, whereas JVMFLAGS is split at all whitespace.
keep_only_system_properties() { # NAME
  local rest=${!1-} kept=() option word=$'([^[:space:]"\']|"[^"]*"|\'[^\']*\')+'
  if [ "$1" = JVMFLAGS ]; then word='[^[:space:]]+'; fi
  while [[ $rest =~ ^[[:space:]]*($word)([[:space:]]|$) || $rest =~ ^[[:space:]]*([^[:space:]].*) ]]; do
    option=${BASH_REMATCH[1]} rest=${rest:${#BASH_REMATCH[0]}}
    case ${option//[\"\']/} in
      -Dcom.sun.management.* | -Djava.rmi.server.*) ;;
      -D*) kept+=("$option") ;;
    esac
  done
  if [ ${#kept[@]} = 0 ]; then unset "$1"; else export "$1=${kept[*]}"; fi
}

# Configures the JVM of a tool that runs next to the server. Warnings go to standard error, so that standard output
# contains only the tool's output. FLAGS and CLIENT_JVMFLAGS are appended to JVMFLAGS, so that they override the
# server's heap flags. That works because the last JVM flag wins, and java.env (sourced by zkEnv.sh) puts JVMFLAGS
# after the heap flags.
configure_tool_jvm() { # FLAGS...
  local logging name
  # If the memory runs out, the kernel should kill the tool and not the server (proc_pid_oom_score_adj(5)).
  { echo 1000 >/proc/self/oom_score_adj; } 2>/dev/null
  for name in JVMFLAGS JAVA_TOOL_OPTIONS JDK_JAVA_OPTIONS _JAVA_OPTIONS; do keep_only_system_properties "$name"; done
  logging=$(cd "${BASH_SOURCE[0]%/*}/../libexec" && pwd) || exit 127
  logging="-Dlogback.configurationFile=file:$logging/tool-logback.xml -Dlog4j.configuration=file:$logging/tool-log4j.properties"
  export JVMFLAGS="${JVMFLAGS-} $logging $* ${CLIENT_JVMFLAGS-}" ZOO_LOG4J_PROP=${ZOO_LOG4J_PROP:-WARN,CONSOLE}
}

# Configures a client JVM with a small heap. ZK_CLIENT_HEAP is ZooKeeper's variable for the heap size in MB. Unless
# jute.maxbuffer is set, it is raised, so that `ls` and `deleteall` work on a znode with very many children.
configure_client_jvm() {
  if [[ "${JVMFLAGS-} ${JAVA_TOOL_OPTIONS-} ${JDK_JAVA_OPTIONS-}" != *-Djute.maxbuffer=* ]]; then
    JVMFLAGS="${JVMFLAGS-} -Djute.maxbuffer=67108864"
  fi
  configure_tool_jvm -Xms8m "-Xmx${ZK_CLIENT_HEAP:-128}m"
}
