# shellcheck shell=bash
# Sourced by the probe scripts in this directory. query_supervisor requests PATH from the local supervisor using only
# bash builtins, so a probe costs little more than starting bash. If the supervisor responds, the function prints one
# line and exits with code 0 or 1. Otherwise it returns, and the caller falls back to running zk-entrypoint.

query_supervisor() { # PATH
  local port=${ZK_HEALTH_PORT:-8090} host=${ZK_HEALTH_ADDRESS:-127.0.0.1} response body
  case $host in 0.0.0.0 | ::) host=127.0.0.1 ;; esac
  # Fall back to zk-entrypoint unless ZK_HEALTH_PORT is a plain port number. The variable may also be 0, a URL from a
  # Kubernetes service link, or replaced by ZK_HEALTH_PORT_FILE.
  [[ $port =~ ^[1-9][0-9]{0,4}$ && -z ${ZK_HEALTH_PORT_FILE-} ]] || return 0
  # The supervisor writes its port to this file if the default port was in use (src/config/io/health-port-file.ts).
  local port_file=${ZK_CONF_DIR:-/opt/zookeeper/conf}/zk-entrypoint.health-port
  if [ "$port" = 8090 ] && [ -f "$port_file" ]; then read -r port <"$port_file"; fi
  { exec 3<>"/dev/tcp/$host/$port"; } 2>/dev/null || return 0
  printf 'GET %s HTTP/1.0\r\n\r\n' "$1" >&3 2>/dev/null || return 0
  # The response ends when the connection closes, so a single read gets all of it.
  IFS= read -r -t 2.5 -N 65536 response <&3
  [[ $response == *$'\r\nServer: zk-entrypoint\r\n'*$'\r\n\r\n'* ]] || return 0
  body=${response#*$'\r\n\r\n'}
  body=${body%$'\n'} body=${body//$'\n'/; }
  # Replace any remaining control characters. The supervisor sends none, but another program on this port might.
  body=${body//[[:cntrl:]]/?}
  if [[ $response == HTTP/1.[01]' 200 '* ]]; then printf '%s\n' "$body" && exit 0; fi
  [[ $response == HTTP/1.[01]' 503 '* ]] || return 0
  printf '%s\n' "$body" >&2
  exit 1
}
