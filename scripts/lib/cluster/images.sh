# shellcheck shell=bash disable=SC2154 # common.sh sets $repo and $cache.
# Copies images from the local container engine to the nodes, in place of a push to a registry.

load_image() { # IMAGE [NAME...]
  local image=$1 engine saved_name alias node pid pids=() aliases=() code=0
  shift
  for alias; do aliases+=("$(qualify_image_name "$alias")"); done
  # shellcheck source=scripts/lib/engine.sh
  . "$repo/scripts/lib/engine.sh"
  engine=$("$repo/scripts/container-engine" --print)
  archive=$(mktemp "$cache/image-XXXXXX.tar")
  trap 'rm -f "$archive"' EXIT
  "$engine" save "$image" >"$archive" || fail 66 "$engine could not export the image $image"
  saved_name=$(tar -xOf "$archive" manifest.json | sed -n 's/.*"RepoTags":\["\([^"]*\)".*/\1/p')
  [ -n "$saved_name" ] || fail 64 "specify the image by name, not by ID: $image"
  for node in $(list_nodes); do
    import_image "$node" "$(qualify_image_name "$saved_name")" "${aliases[@]}" &
    pids+=("$!")
  done
  for pid in "${pids[@]}"; do wait "$pid" || code=$?; done
  [ "$code" = 0 ] || fail 70 "the image $image could not be copied to every node, see above"
}

import_image() { # NODE NAME [ALIAS...]
  local node=$1 digest ctr=(ctr --namespace k8s.io images)
  shift
  run_on_node "$node" "${ctr[@]}" import - <"$archive" >/dev/null
  [ $# != 1 ] || return 0
  # Like a pull, this also makes the image available by its digest.
  digest=$(run_on_node "$node" "${ctr[@]}" list "name==$1" </dev/null | awk 'NR == 2 { print $3 }')
  run_on_node "$node" "${ctr[@]}" tag --force "$@" "${2%:*}@$digest" </dev/null >/dev/null
}

# Prints the name under which a kubelet looks for an image: zk-entrypoint:3.9 is docker.io/library/zk-entrypoint:3.9.
qualify_image_name() { # NAME
  if [[ $1 != */* ]]; then
    echo "docker.io/library/$1"
  elif [[ ${1%%/*} =~ [.:]|^localhost$ ]]; then
    echo "$1"
  else
    echo "docker.io/$1"
  fi
}
