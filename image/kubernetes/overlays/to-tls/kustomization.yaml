# Migrates three members to TLS without downtime. Clients can use plaintext or TLS during the migration.
# docs/kustomize.md#tls-sasl-and-the-peer-key has the steps. When you finish, keep only `components`.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
  - ../../base
components:
  - ../../components/tls-from-secret
patches:
  - target: { kind: ConfigMap, name: zk-config }
    patch: |
      - { op: add, path: /data/ZK_CLIENT_TLS, value: both }
      # Change this to both and then to tls. Wait for `kubectl rollout status statefulset/zk` after each change.
      - { op: add, path: /data/ZK_QUORUM_TLS, value: accept }
  # Keep the plaintext port open during the migration.
  - target: { kind: StatefulSet, name: zk }
    patch: |
      - { op: add, path: /spec/template/spec/containers/0/ports/-, value: { name: client, containerPort: 2181 } }
  - target: { kind: Service, name: zk-(headless|client) }
    patch: |
      - { op: add, path: /spec/ports/-, value: { name: client, port: 2181, targetPort: client } }
