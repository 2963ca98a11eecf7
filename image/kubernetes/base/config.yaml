# The environment variables of every member. `zk-entrypoint settings` lists all available settings.
# Overlays patch this ConfigMap as zk-config. kustomize then appends a hash of its data to the name, so a change starts a
# rolling update, and each pod keeps the settings of its revision.
apiVersion: v1
kind: ConfigMap
metadata:
  name: zk-config
  annotations:
    # Pods that have not been updated yet still need the previous ConfigMap, so GitOps tools must not prune it.
    argocd.argoproj.io/sync-options: Prune=false
    argocd.argoproj.io/compare-options: IgnoreExtraneous
    kustomize.toolkit.fluxcd.io/prune: disabled
data:
  ZK_MEMBERSHIP: dynamic # Uses dynamic reconfiguration, so you can run kubectl zk scale 5
  ZK_REPLICAS: "3" # The number of members at bootstrap. Do not change it when you scale.
  ZK_READINESS: serving # A member without a quorum is removed from the client Service.
