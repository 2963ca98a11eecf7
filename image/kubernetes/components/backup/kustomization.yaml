# A verified backup every night, of which the last seven are kept on the PVC zk-backups. The overlay must replace the image `kubectl`
# with one that has kubectl and sh.
#
# Warning: this component includes the PVC, so `kubectl delete -k` deletes the archives. Use backup-s3 or backup-pvc instead, which build
# on this one. See docs/kustomize.md.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
resources:
  - backup.yaml
  - claim.yaml
  - pod-names.yaml
configurations:
  - name-references.yaml
configMapGenerator:
  - name: zk-backup-script
    files: [job.sh]
    options:
      disableNameSuffixHash: true
      # Flux would take the script's ${...} for its own variables.
      annotations: { kustomize.toolkit.fluxcd.io/substitute: disabled }
patches:
  - target: { kind: StatefulSet, name: zk }
    patch: |
      - op: add
        path: /spec/template/spec/containers/0/env/-
        value: { name: ZK_BACKUP_SCHEDULED, value: "true" }
