# A template for three members with a nightly backup to S3. docs/kustomize.md has the steps.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
  - ../../base
images:
  - { name: zk-entrypoint, newName: registry.example/zk-entrypoint, newTag: "3.9" }
  - { name: zk-backup, newName: registry.example/zk-entrypoint, newTag: 3.9-backup }
components:
  - ../../components/backup-s3
patches:
  - patch: |
      apiVersion: v1
      kind: ConfigMap
      metadata: { name: zk-backup }
      data:
        REMOTE: store:zk-backups/zk # REMOTE:BUCKET/DIRECTORY
        KEEP: "30"
