# Bootstraps a new ensemble from the archive that RESTORE_FROM in the ConfigMap zk-backup names. This component leaves
# the data of an existing ensemble alone. List it after backup-s3 or backup-pvc, because it copies the pod template of their
# backup job. See docs/kustomize.md.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
resources:
  - job.yaml
patches:
  - patch: |
      { apiVersion: v1, kind: ConfigMap, metadata: { name: zk-config }, data: { ZK_RESTORE_FROM: upload } }
  - target: { kind: ConfigMap, name: zk-backup }
    patch: |
      - { op: add, path: /data/RESTORE_FROM, value: latest }
replacements:
  - source: { kind: CronJob, name: zk-backup, fieldPath: spec.jobTemplate.spec.template }
    targets:
      - select: { kind: Job, name: zk-restore }
        fieldPaths: [spec.template]
  - source: { kind: Job, name: zk-restore, fieldPath: metadata.annotations.zk-job-action }
    targets:
      - select: { kind: Job, name: zk-restore }
        fieldPaths: [spec.template.spec.containers.0.command.2]
