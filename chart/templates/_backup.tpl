{{- /* Helpers for backup.yaml. */}}

{{- define "zk-entrypoint.backupName" -}}
{{ include "zookeeper.fullname" . }}-backup
{{- end }}

{{- /* Labels of the job pods. They differ from those of the members, so that no Service, PodMonitor or NetworkPolicy of the members selects them. */}}
{{- define "zk-entrypoint.backupLabels" -}}
{{- include "zk-entrypoint.jobLabels" (dict "root" . "component" "backup") }}
{{- end }}

{{- /* The names of the member pods, as a JSON list. The Role limits the jobs to these pods. */}}
{{- define "zk-entrypoint.backupPods" -}}
{{- $pods := list }}
{{- range until (int .Values.replicaCount) }}
{{- $pods = append $pods (printf "%s-%d" (include "zookeeper.fullname" $) .) }}
{{- end }}
{{- toJson $pods }}
{{- end }}

{{- /* The StorageClass to render for the backup PVC. The field is immutable, and Helm removes it when it goes from a revision
       that has it to one that does not. So all revisions must have it, or none. Arguments: root, live (the PVC, if it exists). */}}
{{- define "zk-entrypoint.backupStorageClass" -}}
{{- $values := .root.Values }}
{{- if $values.backup.storageClass }}
{{- $values.backup.storageClass }}
{{- else if not .live }}
{{- $values.global.defaultStorageClass | default $values.global.storageClass | default "" }}
{{- else if not (dig "metadata" "annotations" "zk-entrypoint/default-storage-class" "" .live) }}
{{- hasKey .live.spec "storageClassName" | ternary (.live.spec.storageClassName | default "-") "" }}
{{- end }}
{{- end }}

{{- define "zk-entrypoint.backupImage" -}}
{{- $registry := (.Values.global).imageRegistry }}
{{- $image := (.Values.backup).image }}
{{- if not $image }}
{{- printf "%s-backup" (include "zk-entrypoint.image" . | trimSuffix "-plain") }}
{{- else if and $registry (not (regexMatch "^([^/]*[.:][^/]*|localhost)/" $image)) }}
{{- printf "%s/%s" $registry $image }}
{{- else }}
{{- $image }}
{{- end }}
{{- end }}

{{- /* The pod template of a job. The action is `backup`, `restore` or `bind`. The `bind` action only mounts the PVC, so that
       the PVC gets bound. Arguments: root, action, mountsClaim. */}}
{{- define "zk-entrypoint.backupPod" -}}
{{- $labels := include "zk-entrypoint.backupLabels" .root | fromYaml }}
{{- include "zk-entrypoint.jobPod" (dict "root" .root "labels" $labels "overrides" .root.Values.backup "copiesOverrides" true "spec" (include "zk-entrypoint.backupPodSpec" .)) }}
{{- end }}

{{- define "zk-entrypoint.backupPodSpec" -}}
{{- $root := .root }}
{{- $values := $root.Values }}
{{- $backup := $values.backup | default dict }}
{{- $name := include "zk-entrypoint.backupName" $root }}
{{- $lists := dict }}
{{- range $key := list "tolerations" "extraEnvVars" "extraVolumes" "extraVolumeMounts" }}
{{- $_ := set $lists $key (include "zk-entrypoint.renderValue" (dict "root" $root "value" (get $backup $key | default list)) | fromYamlArray) }}
{{- end }}
{{- $mounts := list (dict "name" "script" "mountPath" "/etc/zk-backup") (dict "name" "tmp" "mountPath" "/tmp") }}
{{- $volumes := list (dict "name" "script" "configMap" (dict "name" $name)) (dict "name" "tmp" "emptyDir" (include "zk-entrypoint.emptyDir" $root | fromJson)) }}
{{- if .mountsClaim }}
{{- $mounts = append $mounts (dict "name" "backups" "mountPath" "/backups") }}
{{- $volumes = append $volumes (dict "name" "backups" "persistentVolumeClaim" (dict "claimName" ($backup.existingClaim | default $name))) }}
{{- end }}
{{- $resources := deepCopy ($backup.resources | default dict) }}
{{- $request := divf (include "zk-entrypoint.quantity" ($resources.requests).memory) 1048576 | ceil | int }}
{{- $context := ternary $values.containerSecurityContext (dict "allowPrivilegeEscalation" false "capabilities" (dict "drop" (list "ALL"))) (not (empty $values.containerSecurityContext.enabled)) }}
{{- /* The chart cannot know where a command of the user's writes, or how much memory it needs. */}}
{{- $limit := 1024 }}
{{- if $backup.save }}
{{- $context = omit $context "readOnlyRootFilesystem" }}
{{- $limit = 2048 }}
{{- end }}
{{- $resources = merge $resources (dict "limits" (dict "memory" (printf "%dMi" (max $limit $request)))) }}
serviceAccountName: {{ $name }}
{{- if not $values.podSecurityContext.enabled }}
securityContext:
  {{- $context := dict "runAsNonRoot" true "runAsUser" 1000 "fsGroup" 1000 "seccompProfile" (dict "type" "RuntimeDefault") }}
  {{- include "zk-entrypoint.securityContext" (dict "root" $root "context" $context) | nindent 2 }}
{{- end }}
{{- with $backup.nodeSelector }}
nodeSelector: {{ toJson . }}
{{- end }}
{{- with $lists.tolerations }}
tolerations: {{ toJson . }}
{{- end }}
containers:
  - name: backup
    image: {{ include "zk-entrypoint.backupImage" $root }}
    {{- if eq .action "bind" }}
    command: [sh, -c, "true"]
    {{- else }}
    command: [sh, /etc/zk-backup/job.sh, {{ .action }}]
    args: {{ include "zk-entrypoint.backupPods" $root }}
    {{- $env := list }}
    {{- /* The script refuses KEEP=0, which _guards.tpl allows where the value is unused. */}}
    {{- $variables := dict "KEEP" (toString (int $backup.keep | default 7)) "REMOTE" $backup.remote "SAVE" $backup.save "LOAD" $backup.load }}
    {{- if eq .action "restore" }}
    {{- $_ := set $variables "RESTORE_FROM" $values.restore.from }}
    {{- end }}
    {{- range $variable, $value := $variables }}
    {{- if $value }}
    {{- $env = append $env (dict "name" $variable "value" $value) }}
    {{- end }}
    {{- end }}
    env:
      {{- include "zk-entrypoint.uniqueBy" (dict "key" "name" "items" (concat $env $lists.extraEnvVars)) | nindent 6 }}
    {{- with $backup.extraEnvVarsSecret }}
    envFrom:
      - secretRef: { name: {{ tpl . $root }} }
    {{- end }}
    {{- end }}
    resources: {{ toJson $resources }}
    securityContext:
      {{- include "zk-entrypoint.securityContext" (dict "root" $root "context" $context) | nindent 6 }}
    volumeMounts:
      {{- include "zk-entrypoint.uniqueBy" (dict "key" "mountPath" "items" (concat $mounts $lists.extraVolumeMounts)) | nindent 6 }}
volumes:
  {{- include "zk-entrypoint.uniqueBy" (dict "key" "name" "items" (concat $volumes $lists.extraVolumes)) | nindent 2 }}
{{- end }}

{{- /* A Job that runs once. Jobs are immutable, so the name includes a hash of the pod template.
       Arguments: root, action, mountsClaim. */}}
{{- define "zk-entrypoint.backupJob" }}
{{- $pod := include "zk-entrypoint.backupPod" . | trim }}
{{- $hash := sha256sum $pod | trunc 6 }}
{{- $name := printf "%s-%s-%s" (include "zookeeper.fullname" .root) .action $hash }}
apiVersion: batch/v1
kind: Job
metadata:
  {{- include "zk-entrypoint.metadata" (dict "root" .root "component" .action "name" $name) | trim | nindent 2 }}
spec:
  backoffLimit: 4
  # A Job whose pod cannot start would otherwise never end.
  activeDeadlineSeconds: 86400
  template:
    {{- $pod | nindent 4 }}
{{- end }}
