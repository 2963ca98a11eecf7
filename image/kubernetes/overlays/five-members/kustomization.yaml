# Five members, which tolerate two failures. To scale a running ensemble without a restart, set only `replicas`.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
  - ../../base
replicas:
  - { name: zk, count: 5 }
patches:
  - patch: |
      { apiVersion: v1, kind: ConfigMap, metadata: { name: zk-config }, data: { ZK_REPLICAS: "5" } }
