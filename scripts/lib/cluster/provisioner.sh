# shellcheck shell=bash
# Provides the default StorageClass. control-plane.sh starts it.
# Arguments: STATE_DIRECTORY
#
# As in most clusters, a PVC gets its volume when its first pod is scheduled. A volume is a directory that every node can
# mount. Its type is `local`, because fsGroup does not apply to `hostPath`.
state=$1

kubectl create -f - <<END
apiVersion: storage.k8s.io/v1
kind: StorageClass
metadata: { name: local, annotations: { storageclass.kubernetes.io/is-default-class: "true" } }
provisioner: cluster.example/directories
volumeBindingMode: WaitForFirstConsumer
END

create_volume() { # UID NAMESPACE NAME SIZE ACCESS_MODES CLASS
  kubectl create -f - <<END
apiVersion: v1
kind: PersistentVolume
metadata: { name: pvc-$1 }
spec:
  storageClassName: $6
  capacity: { storage: $4 }
  accessModes: $5
  local: { path: /run/cluster/volumes/$1 }
  claimRef: { namespace: "$2", name: "$3", uid: "$1" }
  nodeAffinity: { required: { nodeSelectorTerms: [{ matchExpressions: [{ key: kubernetes.io/hostname, operator: Exists }] }] } }
END
}

fields='{.metadata.uid} {.metadata.namespace} {.metadata.name} {.spec.resources.requests.storage} {.spec.accessModes} {.spec.storageClassName}'
fields+=' {.metadata.annotations.volume\.kubernetes\.io/selected-node}{"\n"}'
# The API server closes every watch after a timeout, so the watch is restarted in a loop.
while sleep 0.2; do
  kubectl get pvc --all-namespaces --watch -o "jsonpath=$fields" | while read -r uid namespace name size modes class node; do
    if [ -n "$node" ] && [ ! -e "$state/volumes/$uid" ]; then
      mkdir "$state/volumes/$uid"
      create_volume "$uid" "$namespace" "$name" "$size" "$modes" "$class" &
    fi
  done
done
