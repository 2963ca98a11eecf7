# A verified backup every night to the PVC zk-backups. The PVC is not part of this component, so `kubectl delete -k` keeps it. Create it
# once with `kubectl apply -f image/kubernetes/components/backup/claim.yaml`. See docs/kustomize.md.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
components:
  - ../backup
images:
  - { name: kubectl, newName: zk-backup }
patches:
  - patch: |
      $patch: delete
      apiVersion: v1
      kind: PersistentVolumeClaim
      metadata: { name: zk-backups }
