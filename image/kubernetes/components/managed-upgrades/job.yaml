apiVersion: batch/v1
kind: Job
metadata:
  name: zk-upgrade
  annotations:
    # A later phase or wave would wait until the StatefulSet is healthy, and the upgrade may be what repairs it.
    argocd.argoproj.io/hook: Sync
    argocd.argoproj.io/hook-delete-policy: BeforeHookCreation
    # Jobs are immutable, so Flux must replace this one when its image changes.
    kustomize.toolkit.fluxcd.io/force: enabled
spec:
  backoffLimit: 0
  # A pod that is evicted or deleted is replaced, and the new one continues. It exits with 130 after SIGTERM.
  podFailurePolicy:
    rules:
      - { action: Ignore, onPodConditions: [{ type: DisruptionTarget, status: "True" }] }
      - { action: Ignore, onExitCodes: { containerName: upgrade, operator: In, values: [130] } }
  # kubectl and Flux run the Job again only once it is gone.
  ttlSecondsAfterFinished: 120
  template:
    metadata:
      labels:
        app.kubernetes.io/name: zookeeper-upgrade
        zk-upgrade-of: zk
    spec:
      restartPolicy: Never
      enableServiceLinks: false
      serviceAccountName: zk-upgrade
      securityContext:
        runAsNonRoot: true
        runAsUser: 1000
        seccompProfile: { type: RuntimeDefault }
      containers:
        - name: upgrade
          image: zk-entrypoint # kustomization.yaml replaces this with the members' image.
          command: [zk-entrypoint, upgrade-step, roll-out, --timeout=10m]
          args: [zk]
          terminationMessagePolicy: FallbackToLogsOnError
          resources:
            requests: { cpu: 100m, memory: 128Mi }
            limits: { cpu: "1", memory: 256Mi }
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: { drop: [ALL] }
