# A template for production: one member to a node, members that leave when they are scaled away, and a Job that replaces
# outdated pods only while the others have a quorum.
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
  # - ../../components/network-policy
  # - ../../components/tls
  # - ../../components/member-services # Recommended.
  - ../../components/own-pods
  - ../../components/leave-by-itself
  - ../../components/managed-upgrades
# Gives that Job the members' pull Secrets and placement. An overlay that builds on this one must list it again.
transformers:
  - ../../transformers/upgrade-job
