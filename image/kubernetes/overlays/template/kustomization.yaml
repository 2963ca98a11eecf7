# A template for your own overlay. It runs three members from the image in your registry.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
  - ../../base
images:
  - name: zk-entrypoint
    newName: registry.example/zk-entrypoint
    newTag: "3.9"
# namespace: zookeeper
components:
  # Remove this if you have at least three nodes, because members that share a node fail together.
  - ../../components/fewer-nodes
  # - ../../components/network-policy
  # - ../../components/tls
  # - ../../components/member-services # Recommended.
  - ../../components/own-pods
# Settings for all members. `zk-entrypoint settings` lists the available ones.
# patches:
#   - patch: |
#       apiVersion: v1
#       kind: ConfigMap
#       metadata: { name: zk-config }
#       data:
#         ZK_HEAP_SIZE: 512m
#         ZK_EXTRA_CONFIG: |
#           globalOutstandingLimit=2000
