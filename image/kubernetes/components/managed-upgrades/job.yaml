apiVersion: batch/v1
kind: Job
metadata:
  name: zk-upgrade
  labels:
    zk-upgrade-of: zk # kubectl zk status finds the Job by this label.
  annotations:
    # A later phase or wave would wait until the StatefulSet is healthy, and the upgrade may be what repairs it.
    argocd.argoproj.io/hook: Sync
    argocd.argoproj.io/hook-delete-policy: BeforeHookCreation
    # Jobs are immutable, so Flux must replace this one when its image changes.
    kustomize.toolkit.fluxcd.io/force: enabled
spec:
  backoffLimit: 2
  # A new pod continues after an eviction or SIGTERM (130), and after a reboot of the node (137, 255).
  podFailurePolicy:
    rules:
      - { action: Ignore, onPodConditions: [{ type: DisruptionTarget, status: "True" }] }
      - { action: Ignore, onExitCodes: { containerName: upgrade, operator: In, values: [130] } }
      - { action: FailJob, onExitCodes: { containerName: upgrade, operator: NotIn, values: [137, 255] } }
  # A Job whose pod cannot start would otherwise never end.
  activeDeadlineSeconds: 5400
  # kubectl and Flux run the Job again only once it is gone. If it fails, it raises this to a day, to keep its log.
  ttlSecondsAfterFinished: 120
  template:
    metadata:
      labels:
        app.kubernetes.io/name: zookeeper-upgrade
        zk-upgrade-of: zk
        # An injected sidecar would keep the pod running.
        sidecar.istio.io/inject: "false"
        kuma.io/sidecar-injection: disabled
      annotations:
        linkerd.io/inject: disabled
        consul.hashicorp.com/connect-inject: "false"
        dapr.io/enabled: "false"
        sidecar.opentelemetry.io/inject: "false"
        vault.hashicorp.com/agent-pre-populate-only: "true"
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
          env:
            - name: UPGRADE_JOB
              valueFrom: { fieldRef: { fieldPath: "metadata.labels['job-name']" } }
          terminationMessagePolicy: FallbackToLogsOnError
          resources:
            requests: { cpu: 100m, memory: 128Mi }
            limits: { cpu: "1", memory: 256Mi }
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: { drop: [ALL] }
