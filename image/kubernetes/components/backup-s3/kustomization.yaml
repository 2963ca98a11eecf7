# A verified backup every night to S3, or to any other storage of rclone. The Secret zk-backup holds rclone's configuration, and the
# overlay sets REMOTE in the ConfigMap zk-backup. overlays/backup-s3 is an example; see docs/kustomize.md.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
components:
  - ../backup-pvc
patches:
  - target: { kind: CronJob, name: zk-backup }
    patch: |
      - { op: remove, path: /spec/jobTemplate/spec/template/spec/volumes/0 }
      - { op: remove, path: /spec/jobTemplate/spec/template/spec/containers/0/volumeMounts/0 }
      - op: add
        path: /spec/jobTemplate/spec/template/spec/containers/0/envFrom/-
        value: { secretRef: { name: zk-backup } }
  - target: { kind: ConfigMap, name: zk-backup }
    patch: |
      - { op: add, path: /data/REMOTE, value: "store:zk-backups/zk" }
