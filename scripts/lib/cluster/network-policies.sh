# shellcheck shell=bash disable=SC2154 # common.sh sets $cache and $work, and local.sh sets $state.
# Enforces NetworkPolicies in the local cluster with kube-router, which needs only iptables and ipset in the kernel.

kube_router_version=v2.1.0
kube_router=$cache/tools/kube-router-$kube_router_version

install_kube_router() {
  have ipset || fail 69 'NetworkPolicies need ipset. To install it: apt-get install ipset'
  [ ! -e "$kube_router" ] || return 0
  have go || fail 69 'Go is not on PATH. It is needed to build kube-router, which enforces NetworkPolicies.'
  open_cache kube-router 3000
  say "building kube-router $kube_router_version"
  GOBIN=$work CGO_ENABLED=0 go install "github.com/cloudnativelabs/kube-router/v2/cmd/kube-router@$kube_router_version" >&2 ||
    fail 69 'Go could not build kube-router, see above'
  write mkdir -p "$cache/tools"
  publish "$work/kube-router" "$kube_router"
  # The cluster's processes must not inherit the lock on the cache.
  exec 9>&-
}

# The nodes share their iptables, so only one kube-router can run. It filters the pods whose node has its own address, which
# is why node.sh then gives every node the same one.
start_kube_router() {
  spawn kube-router "$kube_router" --kubeconfig="$state/kubeconfig" --hostname-override=control-plane \
    --run-firewall --run-router=false --run-service-proxy=false --enable-cni=false --service-cluster-ip-range=10.96.0.0/16
  wait_for kube-router in_network iptables --wait --list-rules KUBE-ROUTER-FORWARD
}
