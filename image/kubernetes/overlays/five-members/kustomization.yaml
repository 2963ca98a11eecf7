# Five members, which tolerate two failures. Applying it to a running ensemble adds the members and restarts nobody.
# With ZK_MEMBERSHIP=static, every member needs the new number, so set ZK_REPLICAS in zk-config instead.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
  - ../../base
replicas:
  - { name: zk, count: 5 }
patches:
  - patch: |
      { apiVersion: v1, kind: ConfigMap, metadata: { name: zk-bootstrap }, data: { ZK_REPLICAS: "5" } }
