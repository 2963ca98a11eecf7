# A template for the ensemble of overlays/backup-s3, bootstrapped from its newest archive. docs/kustomize.md has the steps.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
  - ../backup-s3
components:
  - ../../components/restore
patches:
  - patch: |
      apiVersion: v1
      kind: ConfigMap
      metadata: { name: zk-backup }
      data:
        RESTORE_FROM: latest # or a name, such as zk-2026-01-31T031700Z.tar
