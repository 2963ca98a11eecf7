{{- $_ := include "zk-entrypoint.prepareValues" . }}
{{- $backup := .Values.backup | default dict }}
{{- $restoreFrom := (.Values.restore).from | default "" }}
{{- $name := include "zk-entrypoint.backupName" . }}
{{- $metadata := dict "root" . "component" "backup" "name" $name }}
{{- $usesClaim := not (or $backup.save $backup.remote) }}
{{- if $backup.enabled }}
apiVersion: batch/v1
kind: CronJob
metadata:
  {{- include "zk-entrypoint.metadata" $metadata | trim | nindent 2 }}
spec:
  schedule: {{ $backup.schedule | quote }}
  {{- with $backup.timeZone }}
  timeZone: {{ quote . }}
  {{- end }}
  {{- if $backup.suspend }}
  suspend: true
  {{- end }}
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
        {{- include "zk-entrypoint.backupPod" (dict "root" . "action" "backup" "mountsClaim" $usesClaim) | trim | nindent 8 }}
{{- if and $usesClaim (not $backup.existingClaim) }}
{{- $liveClaim := lookup "v1" "PersistentVolumeClaim" .Release.Namespace $name }}
{{- $class := include "zk-entrypoint.backupStorageClass" (dict "root" . "live" $liveClaim) }}
{{- $claimAnnotations := include "zk-entrypoint.keepAnnotations" . | fromYaml }}
{{- if not $class }}
{{- $_ := set $claimAnnotations "zk-entrypoint/default-storage-class" "true" }}
{{- end }}
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  {{- include "zk-entrypoint.metadata" (merge (dict "annotations" $claimAnnotations) $metadata) | trim | nindent 2 }}
spec:
  accessModes: [ReadWriteOnce]
  {{- with include "zk-entrypoint.storageClass" $class | trim }}
  {{- . | nindent 2 }}
  {{- end }}
  resources: { requests: { storage: {{ $backup.size }} } }
---
# With volumeBindingMode WaitForFirstConsumer, the PVC is Pending until a pod mounts it, and `helm --wait` would time out.
{{- include "zk-entrypoint.backupJob" (dict "root" . "action" "bind" "mountsClaim" true) }}
{{- end }}
{{- end }}
{{- if $restoreFrom }}
---
{{- include "zk-entrypoint.backupJob" (dict "root" . "action" "restore" "mountsClaim" (and $usesClaim (not (regexMatch "[:/]" $restoreFrom)))) }}
{{- end }}
{{- if or $backup.enabled $restoreFrom }}
---
apiVersion: v1
kind: ConfigMap
metadata:
  {{- include "zk-entrypoint.metadata" $metadata | trim | nindent 2 }}
data:
  job.sh: |
    {{- .Files.Get "files/job.sh" | trim | nindent 4 }}
---
apiVersion: v1
kind: ServiceAccount
metadata:
  {{- include "zk-entrypoint.metadata" (merge (dict "annotations" ($backup.serviceAccount).annotations) $metadata) | trim | nindent 2 }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  {{- include "zk-entrypoint.metadata" $metadata | trim | nindent 2 }}
rules:
  - { apiGroups: [""], resources: [pods], resourceNames: {{ include "zk-entrypoint.backupPods" . }}, verbs: [get] }
  # kubectl exec needs get for WebSockets, and create for SPDY.
  - { apiGroups: [""], resources: [pods/exec], resourceNames: {{ include "zk-entrypoint.backupPods" . }}, verbs: [create, get] }
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  {{- include "zk-entrypoint.metadata" $metadata | trim | nindent 2 }}
roleRef: { apiGroup: rbac.authorization.k8s.io, kind: Role, name: {{ $name }} }
subjects:
  - { kind: ServiceAccount, name: {{ $name }} }
{{- if .Values.networkPolicy.enabled }}
---
# The jobs connect to the API server and to the storage, whose addresses the chart cannot know. Nothing connects to the jobs.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  {{- include "zk-entrypoint.metadata" $metadata | trim | nindent 2 }}
spec:
  podSelector:
    matchLabels:
      {{- include "zk-entrypoint.backupLabels" . | nindent 6 }}
  policyTypes: [Ingress, Egress]
  egress:
    {{- toYaml ($backup.egress | default (list dict)) | nindent 4 }}
{{- end }}
{{- end }}
