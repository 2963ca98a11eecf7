# shellcheck shell=bash
# Runs one node: a containerd and a kubelet. local.sh starts it in the node's own mount namespace.
# Arguments: STATE_DIRECTORY PROGRAMS_DIRECTORY CGROUP NODE
set -euo pipefail
state=$1 programs=$2 cgroup=$3 node=$4
index=0 taints=''
if [ "$node" = control-plane ]; then
  taints='{ key: node-role.kubernetes.io/control-plane, effect: NoSchedule }'
else
  index=${node#worker}
fi
address=10.77.$index.1
# See network-policies.sh.
[ ! -e "$state/network-policies" ] || address=10.77.0.1

# The kubelet and containerd use fixed paths in /run, /var/lib and /var/log, so each node gets its own. The cluster's files
# are mounted under /run first, because the checkout itself may be under /var/lib.
mount -t tmpfs tmpfs /run
mkdir /run/cluster /run/programs
mount --bind "$state" /run/cluster
mount --bind "$programs" /run/programs
PATH=/run/programs/bin:$PATH
cd "/run/cluster/nodes/$node"
mkdir -p cni lib log sysctl
mount --bind lib /var/lib
mount --bind log /var/log
mount --make-rshared /

# A kubelet changes these kernel settings for the whole machine unless they already have these values, so plain files
# with the expected values are mounted over them.
for setting in vm/overcommit_memory=1 vm/panic_on_oom=0 kernel/panic=10 kernel/panic_on_oops=1 \
  kernel/keys/root_maxkeys=1000000 kernel/keys/root_maxbytes=25000000; do
  key=${setting%=*}
  echo "${setting#*=}" >"sysctl/${key##*/}"
  mount --bind "sysctl/${key##*/}" "/proc/sys/$key"
done

for hierarchy in /sys/fs/cgroup/*/; do mkdir -p "$hierarchy$cgroup/$node"; done
# By default, all pods together would get the CPU share of one process outside the cluster.
echo 4096 >"/sys/fs/cgroup/cpu/$cgroup/cpu.shares"
for file in cpuset.cpus cpuset.mems; do
  for group in "$cgroup" "$cgroup/$node"; do cat "/sys/fs/cgroup/cpuset/$file" >"/sys/fs/cgroup/cpuset/$group/$file"; done
done

cat >cni/10-bridge.conflist <<END
{
  "cniVersion": "1.0.0",
  "name": "pods",
  "plugins": [{
    "type": "bridge",
    "bridge": "$node",
    "hairpinMode": true,
    "ipam": {
      "type": "host-local",
      "ranges": [[{ "subnet": "10.77.$index.0/24" }]],
      "routes": [{ "dst": "0.0.0.0/0", "gw": "10.77.$index.1" }]
    }
  }]
}
END
# Root in a sandbox may lack CAP_SYS_RESOURCE, so neither containerd nor the kubelet may lower an OOM score.
cat >containerd.toml <<END
version = 2
disabled_plugins = ["io.containerd.internal.v1.opt"]
[plugins."io.containerd.grpc.v1.cri"]
sandbox_image = "localhost/pause:1"
restrict_oom_score_adj = true
cni = { bin_dir = "/run/programs/cni", conf_dir = "$PWD/cni" }
END
cat >kubelet.yaml <<END
apiVersion: kubelet.config.k8s.io/v1beta1
kind: KubeletConfiguration
address: $address
port: $((10300 + index))
healthzPort: 0
containerRuntimeEndpoint: unix:///run/containerd/containerd.sock
authentication: { anonymous: { enabled: true }, webhook: { enabled: false } }
authorization: { mode: AlwaysAllow }
clusterDNS: [10.77.0.1]
clusterDomain: cluster.local
resolvConf: ""
cgroupRoot: /$cgroup/$node
volumePluginDir: /var/lib/kubelet/volume-plugins
registerWithTaints: [$taints]
failSwapOn: false
oomScoreAdj: 0
imageGCHighThresholdPercent: 100
evictionHard: { nodefs.available: 1Mi }
END

containerd --config containerd.toml >>"/run/cluster/logs/$node-containerd.log" 2>&1 &
until ctr version >/dev/null 2>&1; do sleep 0.2; done
ctr --namespace k8s.io images import /run/programs/pause.tar
kubelet --config=kubelet.yaml --kubeconfig=/run/cluster/kubeconfig --hostname-override="$node" --node-ip="$address" &
wait
