# Three members that may share a node. For a new ensemble, copy overlays/template instead.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
  - ../../base
images:
  - name: zk-entrypoint
    newName: registry.example/zk-entrypoint
    newTag: "3.9"
components:
  - ../../components/fewer-nodes
