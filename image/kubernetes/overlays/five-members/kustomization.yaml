# Five members, which tolerate two failures. Use it for a new ensemble. To scale a running ensemble, copy only `replicas`,
# because a change of ZK_REPLICAS, like that of any setting, also starts a rolling update.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
  - ../../base
replicas:
  - { name: zk, count: 5 }
patches:
  - target: { kind: ConfigMap, name: zk-config }
    patch: |
      - { op: replace, path: /data/ZK_REPLICAS, value: "5" }
