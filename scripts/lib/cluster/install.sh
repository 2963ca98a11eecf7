# shellcheck shell=bash disable=SC2154 # common.sh sets $cache and $work.
# Downloads the programs of the local cluster into $programs. Nothing is installed into the system, so no service starts.

kubernetes_version=1.34.3
coredns_version=1.8.4
programs=$cache/kubernetes-${kubernetes_version%.*}

install_programs() {
  [ ! -d "$programs" ] || return 0
  have micromamba || fail 69 'micromamba is not on PATH. It is needed to download Kubernetes from conda-forge.'
  open_cache kubernetes 2000
  # Another run may have finished while this one waited for the lock.
  if [ ! -d "$programs" ]; then
    rm -rf "$work/programs" "$work/conda" "$work/debian"
    mkdir -p "$work/programs/bin"
    download_conda_programs
    download_debian_programs
    make_pause_image
    publish "$work/programs" "$programs"
  fi
  # The cluster's processes must not inherit the lock on the cache.
  exec 9>&-
}

download_conda_programs() {
  say "downloading Kubernetes $kubernetes_version and CoreDNS from conda-forge"
  micromamba create --quiet --yes --prefix "$work/conda" --override-channels --channel conda-forge \
    kubernetes-{server,node,client}="$kubernetes_version" coredns="$coredns_version" </dev/null >&2 ||
    fail 69 'micromamba could not install Kubernetes, see above'
  write mv "$work"/conda/bin/{kube-apiserver,kube-controller-manager,kube-scheduler,kube-proxy,kubelet,kubectl,coredns} \
    "$work/programs/bin"
}

# Downloads etcd, containerd and the CNI plugins from Debian 13. They also run on Debian 12, whose own etcd
# 3.4 is too old for this API server.
download_debian_programs() {
  (apt_open trixie && apt_unpack "$work/debian" etcd-server containerd containernetworking-plugins catatonit)
  write mv "$work"/debian/usr/bin/{etcd,containerd,containerd-shim-runc-v2,ctr} "$work/programs/bin"
  write mkdir "$work/programs/cni"
  write mv "$work"/debian/usr/lib/cni/{bridge,host-local,loopback} "$work/programs/cni"
}

# Writes the sandbox image of every pod in the format of `docker save`. catatonit is static and has a pause mode.
make_pause_image() {
  local image=$work/pause digest
  mkdir -p "$image"
  write tar -C "$work/debian/usr/bin" -chf "$image/layer.tar" catatonit
  digest=$(sha256sum "$image/layer.tar" | cut -d' ' -f1)
  cat >"$image/config.json" <<END
{ "os": "linux", "architecture": "$(dpkg --print-architecture)", "config": { "Entrypoint": ["/catatonit", "-P"] },
  "rootfs": { "type": "layers", "diff_ids": ["sha256:$digest"] } }
END
  echo '[{ "Config": "config.json", "RepoTags": ["localhost/pause:1"], "Layers": ["layer.tar"] }]' >"$image/manifest.json"
  write tar -C "$image" -cf "$work/programs/pause.tar" manifest.json config.json layer.tar
}
