# A verified backup every night to the PVC zk-backups. The PVC is not part of this component, so `kubectl delete -k` keeps it. Create it
# once with `kubectl apply -f image/kubernetes/components/backup/claim.yaml`. See docs/kustomize.md.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
resources:
  - backup.yaml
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
