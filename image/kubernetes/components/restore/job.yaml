apiVersion: batch/v1
kind: Job
metadata:
  name: zk-restore
  annotations: { zk-job-action: restore } # kustomization.yaml passes this to job.sh
spec:
  backoffLimit: 4
  # A Job whose pod cannot start would otherwise never end.
  activeDeadlineSeconds: 86400
  # Jobs are immutable, so this one must be deleted before `kubectl apply` can change its image.
  ttlSecondsAfterFinished: 3600
  template:
    # kustomization.yaml replaces this with the pod of the backup job.
    spec: {}
