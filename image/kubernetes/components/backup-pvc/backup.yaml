apiVersion: batch/v1
kind: CronJob
metadata:
  name: zk-backup
spec:
  schedule: "17 3 * * *"
  concurrencyPolicy: Forbid
  jobTemplate:
    spec:
      backoffLimit: 2
      # Do not retry after the storage has timed out, so that the Job fails within five minutes.
      podFailurePolicy:
        rules:
          - action: FailJob
            onExitCodes: { containerName: backup, operator: In, values: [69] }
      # A job that hangs would otherwise block all later ones.
      activeDeadlineSeconds: 21600
      template:
        # An injected sidecar would keep the pod running.
        metadata:
          labels: { sidecar.istio.io/inject: "false", kuma.io/sidecar-injection: disabled }
          annotations:
            linkerd.io/inject: disabled
            consul.hashicorp.com/connect-inject: "false"
            dapr.io/enabled: "false"
            sidecar.opentelemetry.io/inject: "false"
            vault.hashicorp.com/agent-pre-populate-only: "true"
        spec:
          restartPolicy: Never
          enableServiceLinks: false
          serviceAccountName: zk-backup
          securityContext:
            runAsNonRoot: true
            runAsUser: 1000
            fsGroup: 1000
            seccompProfile: { type: RuntimeDefault }
          containers:
            - name: backup
              image: zk-backup
              command: [sh, /etc/zk-backup/job.sh, backup]
              # The job backs up the first of these pods that is serving. The Role below lists the same pods.
              args: [zk-0, zk-1, zk-2, zk-3, zk-4]
              env:
                # Optional commands that replace the defaults; see job.sh.
                - { name: SAVE, value: "" }
                - { name: LOAD, value: "" }
                - { name: TIDY, value: "" }
              envFrom:
                - configMapRef: { name: zk-backup }
              resources:
                requests: { cpu: 100m, memory: 128Mi }
                # These leave room for a custom command, and for an overlay that raises the requests.
                limits: { cpu: "2", memory: 2Gi }
              securityContext:
                allowPrivilegeEscalation: false
                capabilities: { drop: [ALL] }
              volumeMounts:
                - { name: backups, mountPath: /backups }
                - { name: script, mountPath: /etc/zk-backup }
          volumes:
            - name: backups
              persistentVolumeClaim: { claimName: zk-backups }
            - name: script
              configMap: { name: zk-backup-script }
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: zk-backup
data:
  KEEP: "7"
---
apiVersion: v1
kind: ServiceAccount
metadata:
  name: zk-backup
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: zk-backup
rules:
  - { apiGroups: [""], resources: [pods], resourceNames: [zk-0, zk-1, zk-2, zk-3, zk-4], verbs: [get] }
  # kubectl exec needs get for WebSockets, and create for SPDY.
  - {
      apiGroups: [""],
      resources: [pods/exec],
      resourceNames: [zk-0, zk-1, zk-2, zk-3, zk-4],
      verbs: [create, get],
    }
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: zk-backup
roleRef: { apiGroup: rbac.authorization.k8s.io, kind: Role, name: zk-backup }
subjects:
  - { kind: ServiceAccount, name: zk-backup }
