#!/bin/bash
# Starts and stops ZooKeeper once, and saves the loaded classes in a class data sharing (CDS) archive that speeds up
# later startups. It takes the same environment variables as `zk-entrypoint start`, except for ports and
# addresses. CERTIFICATES is a directory with tls.crt, tls.key and ca.crt, or - for a server without TLS.
# Usage: archive.sh ARCHIVE CERTIFICATES
set -euo pipefail
archive=$1 certificates=$2 program=${PROGRAM:-zk-entrypoint}
log_file=$(mktemp) check_output=''

fail() {
  echo "build: $*: $(tail -n 5 "$log_file")" >&2
  [ -z "$check_output" ] || echo "build: the last check said: $check_output" >&2
  exit 1
}

# An image build shares the host's network, where another ZooKeeper may be running. Use three unused ports below the
# ephemeral range, on loopback.
is_port_used() { grep -qs "$(printf ':%04X ' "$1")" /proc/net/tcp /proc/net/tcp6; }
port=$((10000 + RANDOM % 10000))
while is_port_used "$port" || is_port_used $((port + 1)) || is_port_used $((port + 2)); do port=$((port + 3)); done
export ZK_CLIENT_ADDRESS=127.0.0.1 ZK_CLIENT_PORT=$port ZK_HEALTH_ADDRESS=127.0.0.1 ZK_HEALTH_PORT=$((port + 1))
if [ "$certificates" != - ]; then
  export ZK_CLIENT_TLS_DIR=$certificates ZK_CLIENT_TLS=both ZK_SECURE_CLIENT_PORT=$((port + 2))
fi
# The JVM writes the archive while it exits, which can exceed the default timeout on a busy machine.
export ZK_STOP_TIMEOUT=300s
# An archive is valid only for class paths that begin with its own, and a server may run without the extension.
export ZK_EXTENSION=false
rm -f "$archive"
JVMFLAGS="-XX:ArchiveClassesAtExit=$archive" "$program" start >"$log_file" 2>&1 &
supervisor=$!
trap 'kill -TERM "$supervisor" 2>/dev/null || true' EXIT
# ZooKeeper responds to ruok before it serves clients, and opens its TLS port after that. On a busy machine, its first
# handshake also takes seconds.
for check in ready status sanity; do
  deadline=$((SECONDS + 180))
  until check_output=$("$program" "$check" 2>&1); do
    kill -0 "$supervisor" 2>/dev/null || fail 'ZooKeeper exited'
    [ "$SECONDS" -lt "$deadline" ] || fail "ZooKeeper failed the $check check"
    sleep 0.1
  done
done
check_output=''
kill -TERM "$supervisor"
trap - EXIT
wait "$supervisor" || fail 'ZooKeeper did not shut down cleanly'
[ -s "$archive" ] || fail 'the JVM did not write the CDS archive'
rm -f "$log_file"
