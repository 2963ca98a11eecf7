# An ensemble of three members. Copy overlays/template to set the image from your registry.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
labels:
  - pairs:
      app.kubernetes.io/name: zookeeper
    includeSelectors: false
resources:
  - services.yaml
  - disruption-budget.yaml
  - network-policy.yaml
  - stateful-set.yaml
# Only a generated ConfigMap gets a hash in its name. config.yaml fills it in, and also works on its own.
configMapGenerator:
  - name: zk-config
patches:
  - path: config.yaml
configurations:
  - name-references.yaml
images:
  - name: zk-entrypoint
    newName: zk-entrypoint
    newTag: "3.9"
