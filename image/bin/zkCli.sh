#!/bin/bash
# Runs ZooKeeper's CLI with less logging and a small heap (ZK_CLIENT_HEAP, in MB). CLIENT_JVMFLAGS overrides both.
. "${BASH_SOURCE[0]%/*}/own-script.sh"
configure_client_jvm

# ZooKeeper's default, localhost, picks 127.0.0.1 or ::1 at random, and the server may listen on only one of them.
host=127.0.0.1 port=2181
if find_generated_config; then
  while IFS='=' read -r key value; do
    case $key in
      clientPort) port=$value ;;
      clientPortAddress) host=${value//[][\\]/} ;;
    esac
  done <"$conf_dir/zoo.cfg"
fi
case $host in 0.0.0.0 | ::) host=127.0.0.1 ;; *:*) host=[$host] ;; esac
# A -server in the arguments comes later, and therefore wins (ZooKeeperMain.MyCommandOptions).
exec_original -server "$host:$port" "$@"
