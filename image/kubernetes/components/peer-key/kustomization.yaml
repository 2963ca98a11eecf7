# Members sign their responses to each other on the health port with a shared key. Create the Secret `zk-peer-key`
# first:
#   openssl rand -hex 32 >peer-key && kubectl create secret generic zk-peer-key --from-file=peer-key
# Then add `components: [../../components/peer-key]` to an overlay. On a running ensemble, first set ZK_PEER_AUTH=want
# in the ConfigMap, and remove it once all members have the key (docs/authentication.md).
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
patches:
  - target: { kind: ConfigMap, name: zk-config }
    patch: |
      - { op: add, path: /data/ZK_PEER_KEY_FILE, value: /etc/zookeeper-peer-key/peer-key }
  - target: { kind: StatefulSet, name: zk }
    patch: |
      - op: add
        path: /spec/template/spec/containers/0/volumeMounts/-
        value: { name: peer-key, mountPath: /etc/zookeeper-peer-key, readOnly: true }
      # 288 is 0440 in octal, so only the owner and the pod's fsGroup can read the files.
      - op: add
        path: /spec/template/spec/volumes/-
        value: { name: peer-key, secret: { secretName: zk-peer-key, defaultMode: 288 } }
