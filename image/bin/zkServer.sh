#!/bin/bash
# Replaces ZooKeeper's zkServer.sh [--config DIR] ACTION [FILE]. Every action that starts a server runs zk-entrypoint, so that
# the server always has the supervisor and the volume lock. Other actions go to ZooKeeper's own script in libexec/.
arguments=("$@") directory=
if [ "${1-}" = --config ] && [ $# -gt 1 ]; then
  directory=$2
  shift 2
fi
action=${1-} file=${2-}
log_dir=${ZK_LOG_DIR:-/var/log/zookeeper}
pid_file=${ZOOPIDFILE:-$log_dir/zookeeper_server.pid}

# Sets ZK_ZOO_CFG to the file that the arguments name. src/manifest/pods/zk-server.ts does the same for check --manifest.
export_config_file() {
  if [ -n "$directory" ] && [[ $file != */* ]]; then file=${directory%/}/${file:-${ZOOCFG:-zoo.cfg}}; fi
  if [[ $file == */* && $file != /* ]]; then file=$PWD/$file; fi
  if [ -n "$file" ]; then export ZK_ZOO_CFG=$file; fi
}

# Succeeds and sets pid if the supervisor that `start` launched is still running. The command line of the process is
# checked too, because the pid file may be left over from an earlier container.
find_daemon() {
  { read -r pid <"$pid_file" && grep -qa zk-entrypoint "/proc/$pid/cmdline"; } 2>/dev/null
}

start_daemon() {
  local output=$log_dir/zookeeper.out
  if find_daemon; then echo "ZooKeeper is already running as process $pid." && exit 1; fi
  if ! { mkdir -p "$log_dir" && : >>"$output" && : >"$pid_file"; }; then
    echo 'FAILED TO START: set ZK_LOG_DIR to a writable directory, or use start-foreground' >&2
    exit 1
  fi
  export_config_file
  nohup zk-entrypoint start >"$output" 2>&1 </dev/null &
  pid=$!
  echo "$pid" >"$pid_file"
  # Wait up to 10 seconds for the JVM to start. The limit is needed because a member that waits for its peers starts
  # no JVM.
  for _ in {1..50}; do
    if ! kill -0 "$pid" 2>/dev/null || pgrep -x -P "$pid" java >/dev/null; then break; fi
    sleep 0.2
  done
  sleep 1
  if ! kill -0 "$pid" 2>/dev/null; then
    tail -n 20 "$output" >&2
    echo 'Starting zookeeper ... FAILED TO START'
    exit 1
  fi
  if pgrep -x -P "$pid" java >/dev/null; then
    echo "Starting zookeeper ... STARTED (the log is $output)"
  else
    tail -n 3 "$output" >&2
    echo "Starting zookeeper ... WAITING for the other members or the volume lock (the log is $output)"
  fi
}

stop_daemon() {
  kill "$pid" || exit 1
  while find_daemon; do sleep 0.2; done
  rm -f "$pid_file"
  echo 'Stopping zookeeper ... STOPPED'
}

case $action in
  start-foreground) export_config_file && exec zk-entrypoint start ;;
  start) start_daemon && exit ;;
  restart)
    if find_daemon; then stop_daemon; fi
    start_daemon && exit
    ;;
  stop) if find_daemon; then stop_daemon && exit; fi ;;
esac

# ZooKeeper's original script reads the directory of zoo.cfg from ZOOCFGDIR instead of ZK_CONF_DIR.
. "$(dirname "${BASH_SOURCE[0]}")/own-script.sh"
if [ -n "${ZK_CONF_DIR-}" ]; then
  export ZOOCFGDIR=${ZOOCFGDIR:-$ZK_CONF_DIR}
elif [ -z "${ZOOCFG-}" ] && find_generated_config; then
  export ZOOCFGDIR=${ZOOCFGDIR:-$conf_dir}
fi
case $action in status | version) configure_client_jvm ;; esac
exec_original "${arguments[@]}"
