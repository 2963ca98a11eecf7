# shellcheck shell=bash disable=SC2154 # scripts/cluster sets $name, and common.sh sets $repo and $cache.
# The backend of scripts/cluster for a kind cluster on Docker.

kind_name=${name#kind:}
kubeconfig=$cache/kind-$kind_name.kubeconfig

cluster_up() {
  local kubectl
  [ $# = 0 ] || fail 64 'a kind cluster takes no flags: edit scripts/lib/cluster/kind.yaml'
  have kind || fail 69 'kind is not on PATH: see "Cluster tests" in CONTRIBUTING.md'
  kubectl=("$("$repo/scripts/fetch-tool" kubectl)" --kubeconfig "$kubeconfig" --namespace kube-system)
  mkdir -p "$cache"
  kind create cluster --name "$kind_name" --kubeconfig "$kubeconfig" --config "$repo/scripts/lib/cluster/kind.yaml" --wait 5m
  # Cache cluster names for 30 s, as the local cluster does.
  "${kubectl[@]}" get configmap coredns --output yaml | sed -E '/^ +disable (success|denial) /d' | "${kubectl[@]}" replace --filename -
  # The tests turn off workers, so CoreDNS must run on the control plane, whose taint it tolerates. The change also restarts it.
  "${kubectl[@]}" patch deployment coredns --patch '{"spec":{"template":{"spec":{"nodeSelector":{"node-role.kubernetes.io/control-plane":""}}}}}'
  "${kubectl[@]}" rollout status deployment/coredns --timeout 5m
}

cluster_down() { kind delete cluster --name "$kind_name" --kubeconfig "$kubeconfig" && rm -f "$kubeconfig"; }

require_cluster() {
  have kind || fail 69 'kind is not on PATH'
  grep -qxF "$kind_name" <<<"$(kind get clusters)" || fail 69 "kind has no cluster named $kind_name"
}

cluster_exec() { # COMMAND...
  local helm kubectl
  helm=$("$repo/scripts/fetch-tool" helm)
  kubectl=$("$repo/scripts/fetch-tool" kubectl)
  mkdir -p "$cache"
  (umask 077 && kind get kubeconfig --name "$kind_name" >"$kubeconfig")
  export KUBECONFIG=$kubeconfig ZK_ENTRYPOINT_CLUSTER=$name ZK_ENTRYPOINT_CLUSTER_KUBECONFIG=$kubeconfig
  export ZK_ENTRYPOINT_CLUSTER_NETWORK_POLICIES=1
  PATH=${helm%/*}:$PATH:${kubectl%/*} exec "$@"
}

list_nodes() { kind get nodes --name "$kind_name"; }

run_on_node() { docker exec --interactive "$@"; } # NODE COMMAND...

# The kernel of a frozen node still accepts connections, so its packets are dropped too, as after a power failure.
power_off() { # NODE
  ! is_frozen "$1" || return 0
  change_drop_rules --insert "$1"
  docker pause "$1" >/dev/null
}

power_on() { # NODE
  is_frozen "$1" || return 0
  docker unpause "$1" >/dev/null
  change_drop_rules --delete "$1"
}

is_frozen() { [ "$(docker inspect --format '{{.State.Paused}}' "$1")" = true ]; } # NODE

change_drop_rules() { # --insert|--delete NODE
  docker exec "$2" iptables --wait --table mangle "$1" PREROUTING --in-interface eth0 --jump DROP
  docker exec "$2" iptables --wait --table mangle "$1" POSTROUTING --out-interface eth0 --jump DROP
}
