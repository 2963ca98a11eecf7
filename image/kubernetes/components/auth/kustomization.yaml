# Enables SASL password authentication for members and clients. In the Secret `zk-auth`, `password` is the quorum
# password, and `users` has one user:password line per client. `zk-entrypoint sanity` authenticates as the first user.
#   kubectl create secret generic zk-auth --from-file=password --from-file=users
# Add `components: [../../components/auth]` to an overlay. Add components/tls too, because DIGEST-MD5 protects the
# password but does not encrypt the data. On a running ensemble, follow the steps in docs/authentication.md.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
patches:
  - target: { kind: ConfigMap, name: zk-config }
    patch: |
      - { op: add, path: /data/ZK_QUORUM_USER, value: zk }
      - { op: add, path: /data/ZK_QUORUM_PASSWORD_FILE, value: /etc/zookeeper-auth/password }
      - { op: add, path: /data/ZK_CLIENT_USERS_FILE, value: /etc/zookeeper-auth/users }
  - target: { kind: StatefulSet, name: zk }
    patch: |
      - op: add
        path: /spec/template/spec/containers/0/volumeMounts/-
        value: { name: auth, mountPath: /etc/zookeeper-auth, readOnly: true }
      # 288 is 0440 in octal, so only the owner and the pod's fsGroup can read the files.
      - op: add
        path: /spec/template/spec/volumes/-
        value: { name: auth, secret: { secretName: zk-auth, defaultMode: 288 } }
