# shellcheck shell=bash disable=SC2154 # scripts/cluster sets $name, common.sh sets $repo and $cache, and install.sh sets $programs.
# The backend of scripts/cluster that runs Kubernetes directly on this machine.
#
# All nodes share one network namespace. Node N (0 is the control plane) has the bridge 10.77.N.1/24, and Services have
# 10.96.0.0/16. Each node has its own PID and mount namespaces, with a kubelet and a containerd in them.

state=$cache/clusters/$name
# The name of both the network namespace and the cgroup.
sandbox=zk-cluster-$name
components=$repo/scripts/lib/cluster
# shellcheck source=scripts/lib/cluster/network-policies.sh
. "$components/network-policies.sh"

cluster_up() {
  # Start four workers by default. On two cores, a node fits the CPU requests of four members, and parallel
  # tests run more than twelve members.
  local workers=4 dns_cache=30 has_policies='' index node
  while [ $# -gt 0 ]; do
    case $1 in
      --*=*) set -- "${1%%=*}" "${1#*=}" "${@:2}" && continue ;;
      --network-policies) has_policies=1 && shift && continue ;;
      --workers) workers=${2-} ;;
      --dns-cache) dns_cache=${2-} ;;
      *) fail 64 "unknown argument $1: see --help" ;;
    esac
    shift $(($# > 1 ? 2 : 1))
  done
  [[ $workers =~ ^[1-9]$ ]] || fail 64 "invalid --workers \"$workers\": expected a number from 1 to 9"
  [[ $dns_cache =~ ^(0|[1-9][0-9]{0,2})$ ]] || fail 64 "invalid --dns-cache \"$dns_cache\": expected seconds, from 0 to 999"

  check_requirements
  [ ! -e "/run/netns/$sandbox" ] || fail 69 "the cluster $name is already running. To stop it: scripts/cluster --name $name down"
  install_programs
  [ -z "$has_policies" ] || install_kube_router
  "$repo/scripts/fetch-tool" helm >/dev/null

  # A reboot removes the network namespace but leaves the files.
  rm -rf "$state"
  mkdir -p "$state"/{logs,nodes,pids,volumes}
  [ -z "$has_policies" ] || touch "$state/network-policies"
  trap '[ $? = 0 ] || { stop_cluster && say "the cluster did not start. Its logs are in $state/logs"; }' EXIT
  trap 'exit 1' HUP INT TERM
  create_network
  create_credentials
  spawn services bash "$components/control-plane.sh" "$state" "$dns_cache"
  wait_for 'the API server' kubectl_inside get --raw /readyz
  for index in $(seq 0 "$workers"); do add_node "$index"; done
  for node in $(list_nodes); do wait_for "node $node" kubectl_inside wait --for=condition=Ready "node/$node" --timeout=5s; done
  kubectl_inside label node control-plane node-role.kubernetes.io/control-plane= >/dev/null
  wait_for 'the controller manager' kubectl_inside get serviceaccount default
  wait_for 'the StorageClass' kubectl_inside get storageclass local
  wait_for 'DNS and kube-proxy' kubectl_inside --server=https://kubernetes.default.svc get --raw /readyz --request-timeout=2s
  [ -z "$has_policies" ] || start_kube_router
  say "$name is running with $workers workers. Its logs are in $state/logs"
}

cluster_down() {
  require_root
  if [ -e "/run/netns/$sandbox" ] && [ ! -d "$state" ]; then
    fail 69 "the cluster $name was started from another checkout. Stop it there."
  fi
  stop_cluster
  rm -rf "$state"
}

require_root() { [ "$(id -u)" = 0 ] || fail 77 'the local cluster needs root, to create namespaces and cgroups'; }

require_cluster() {
  require_root
  if [ ! -e "/run/netns/$sandbox" ] || [ ! -d "$state" ]; then
    fail 69 "the cluster $name is not running. To start it: scripts/cluster --name $name up"
  fi
}

check_requirements() {
  local entry missing=() alternative='Use kind instead: see "Cluster tests" in CONTRIBUTING.md'
  [ "$(uname -s)" = Linux ] || fail 69 "the local cluster needs Linux. $alternative"
  [ -e /sys/fs/cgroup/memory/memory.limit_in_bytes ] || fail 69 "the local cluster needs cgroup v1. $alternative"
  require_root
  for entry in ip:iproute2 iptables:iptables nsenter:util-linux openssl:openssl runc:runc; do
    have "${entry%:*}" || missing+=("${entry#*:}")
  done
  [ "${#missing[@]}" = 0 ] || fail 69 "required programs are missing. To install them: apt-get install ${missing[*]}"
  [ -e /proc/sys/net/bridge/bridge-nf-call-iptables ] ||
    fail 69 'the kernel module br_netfilter is not loaded. To load it: modprobe br_netfilter'
}

# `ip netns exec` would mount a new /sys, in which a kubelet finds no cgroups, so this uses nsenter.
in_network() { nsenter --net="/run/netns/$sandbox" "$@"; }

cluster_exec() { # COMMAND...
  local helm
  helm=$("$repo/scripts/fetch-tool" helm)
  export KUBECONFIG=$state/kubeconfig ZK_ENTRYPOINT_CLUSTER=$name ZK_ENTRYPOINT_CLUSTER_KUBECONFIG=$state/kubeconfig
  [ ! -e "$state/network-policies" ] || export ZK_ENTRYPOINT_CLUSTER_NETWORK_POLICIES=1
  # A proxy of this machine cannot be reached from the cluster's network.
  unset {http,https,all}_proxy {HTTP,HTTPS,ALL}_PROXY
  # shellcheck disable=SC2016 # The inner shell expands these.
  PATH=$programs/bin:${helm%/*}:$PATH exec nsenter --net="/run/netns/$sandbox" unshare --mount \
    sh -c 'mount --bind "$0" /etc/resolv.conf && exec "$@"' "$state/resolv.conf" "$@"
}

kubectl_inside() { (cluster_exec kubectl --cache-dir="$state/kubectl-cache" "$@"); }

wait_for() { # WHAT COMMAND...
  local what=$1 deadline=$((SECONDS + 180))
  shift
  until "$@" >/dev/null 2>&1; do
    [ "$SECONDS" -lt "$deadline" ] || fail 69 "timed out waiting for $what"
    sleep 0.3
  done
}

create_network() {
  ip netns add "$sandbox"
  ip -n "$sandbox" link set lo up
  create_bridge control-plane 0
  # There is no default route, and no interface leads out of the namespace.
  ip -n "$sandbox" route add 10.96.0.0/16 dev control-plane
  in_network sh -c 'echo 1 >/proc/sys/net/ipv4/ip_forward && echo 1 >/proc/sys/net/bridge/bridge-nf-call-iptables'
  printf '%s\n' 'nameserver 10.77.0.1' 'search default.svc.cluster.local svc.cluster.local cluster.local' 'options ndots:5' \
    >"$state/resolv.conf"
}

create_bridge() { # NODE INDEX
  # Without a fixed MAC address, a bridge uses the MAC address of one of its pods. The address would change
  # when that pod is deleted.
  ip -n "$sandbox" link add "$1" address "02:00:00:00:00:1$2" up type bridge
  ip -n "$sandbox" addr add "10.77.$2.1/24" dev "$1"
}

create_credentials() (
  umask 077
  token=$(openssl rand -hex 16)
  openssl genrsa -out "$state/service-accounts.key" 2048 2>/dev/null
  echo "$token,admin,admin,system:masters" >"$state/tokens.csv"
  cat >"$state/kubeconfig" <<END
apiVersion: v1
kind: Config
clusters: [{ name: local, cluster: { server: "https://10.77.0.1:6443", certificate-authority: certs/apiserver.crt } }]
users: [{ name: admin, user: { token: "$token" } }]
contexts: [{ name: local, context: { cluster: local, user: admin } }]
current-context: local
END
)

# Starts a command as PID 1 of new PID and mount namespaces. It gets a clean environment, without the machine's proxy.
# GOGC trades memory for CPU time, which the cluster shares with the tests.
spawn() { # ID COMMAND...
  local id=$1
  shift
  setsid env -i PATH="$programs/bin:$PATH" HOME="$state" GOGC=400 nsenter --net="/run/netns/$sandbox" \
    unshare --pid --mount-proc --kill-child "$@" >>"$state/logs/$id.log" 2>&1 </dev/null &
  echo $! >"$state/pids/$id"
}

# Prints the PID of the command that `spawn` started, if it is still running. A recorded PID may have been reused since.
find_init() { # ID
  local parent
  parent=$(cat "$state/pids/$1" 2>/dev/null) && [ "/proc/$parent/ns/net" -ef "/run/netns/$sandbox" ] || return 1
  grep -oE '[0-9]+' "/proc/$parent/task/$parent/children"
}

# When PID 1 of a namespace dies, the kernel kills every other process in it and drops their mounts.
kill_namespace() { # ID
  local init
  while init=$(find_init "$1" 2>/dev/null); do
    kill -KILL "$init" 2>/dev/null || true
    sleep 0.1
  done
  rm -f "$state/pids/$1"
}

stop_cluster() {
  local file cgroup
  shopt -s nullglob
  for file in "$state"/pids/*; do kill_namespace "${file##*/}"; done
  for cgroup in /sys/fs/cgroup/*/"$sandbox"; do wait_for "the removal of $cgroup" remove_cgroup "$cgroup"; done
  [ ! -e "/run/netns/$sandbox" ] || ip netns delete "$sandbox"
}

# Two controllers may share a hierarchy (cpu and cpuacct), so the directory may already be gone.
remove_cgroup() { [ ! -e "$1" ] || find "$1" -depth -type d -delete; }

add_node() { # INDEX
  local node=control-plane
  if [ "$1" != 0 ]; then
    node=worker$1
    create_bridge "$node" "$1"
  fi
  mkdir "$state/nodes/$node"
  boot_node "$node"
}

boot_node() { spawn "$1" bash "$components/node.sh" "$state" "$programs" "$sandbox" "$1"; }

list_nodes() { ls "$state/nodes"; }

run_on_node() { # NODE COMMAND...
  local init
  init=$(find_init "$1") || fail 69 "node $1 is off"
  shift
  PATH=/run/programs/bin:$PATH nsenter --target "$init" --mount --net --pid "$@"
}

# Packets are dropped first, so that peers see silence and no FIN or RST, as after a power failure.
#
# Without ARP, the packets to the node get lost on its bridge. An iptables rule would drop them before conntrack has
# confirmed the connection, so each repeated SYN to a Service would get another pod. On a real network, it keeps its pod.
power_off() { # NODE
  [ "$1" != control-plane ] || fail 64 'only a worker can be turned off'
  [ -e "$state/pids/$1" ] || return 0
  ip -n "$sandbox" link set "$1" arp off
  change_drop_rule --append "$1"
  kill_namespace "$1"
}

power_on() { # NODE
  [ ! -e "$state/pids/$1" ] || return 0
  change_drop_rule --delete "$1"
  ip -n "$sandbox" link set "$1" arp on
  boot_node "$1"
}

change_drop_rule() { # --append|--delete NODE
  in_network iptables --wait --table mangle "$1" PREROUTING --in-interface "$2" --jump DROP
}
