{{- /* Helpers for backup.yaml. They must tolerate missing values, because `helm upgrade --reuse-values` from an earlier chart
       version does not add new defaults. */}}

{{- define "zk-entrypoint.backupName" -}}
{{ include "zookeeper.fullname" . }}-backup
{{- end }}

{{- /* Labels of the job pods. They differ from those of the members, so that no Service, PodMonitor or NetworkPolicy of the members selects them. */}}
{{- define "zk-entrypoint.backupLabels" -}}
app.kubernetes.io/name: {{ .Values.nameOverride | default .Chart.Name }}-backup
app.kubernetes.io/instance: {{ .Release.Name }}
app.kubernetes.io/component: backup
{{- end }}

{{- /* The names of the member pods, as a JSON list. The Role limits the jobs to these pods. */}}
{{- define "zk-entrypoint.backupPods" -}}
{{- $pods := list }}
{{- range until (int .Values.replicaCount) }}
{{- $pods = append $pods (printf "%s-%d" (include "zookeeper.fullname" $) .) }}
{{- end }}
{{- toJson $pods }}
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
{{- $root := .root }}
{{- $backup := $root.Values.backup | default dict }}
{{- $name := include "zk-entrypoint.backupName" $root }}
{{- $evaluated := dict }}
{{- $templated := dict "commonLabels" $root.Values.commonLabels "tolerations" ($backup.tolerations | default $root.Values.tolerations) }}
{{- range $key, $value := merge $templated (pick $backup "extraEnvVars" "extraVolumes" "extraVolumeMounts") }}
{{- if $value }}
{{- $_ := set $evaluated $key (include "zk-entrypoint.renderValue" (dict "root" $root "value" $value)) }}
{{- end }}
{{- end }}
metadata:
  labels:
    {{- $common := $evaluated.commonLabels | default "" | fromYaml }}
    {{- toYaml (merge (include "zk-entrypoint.backupLabels" $root | fromYaml) ($backup.podLabels | default dict) $common) | nindent 4 }}
  {{- with $backup.podAnnotations }}
  annotations:
    {{- toYaml . | nindent 4 }}
  {{- end }}
spec:
  restartPolicy: Never
  enableServiceLinks: false
  serviceAccountName: {{ $name }}
  {{- with include "zk-entrypoint.pullSecrets" $root | trim }}
  {{- . | nindent 2 }}
  {{- end }}
  securityContext:
    {{- $context := dict "runAsNonRoot" true "runAsUser" 1000 "fsGroup" 1000 "seccompProfile" (dict "type" "RuntimeDefault") }}
    {{- include "zk-entrypoint.securityContext" (dict "root" $root "context" $context) | nindent 4 }}
  {{- with $backup.nodeSelector }}
  nodeSelector:
    {{- toYaml . | nindent 4 }}
  {{- end }}
  {{- with $evaluated.tolerations }}
  tolerations:
    {{- . | nindent 4 }}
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
      {{- $_ := set $variables "RESTORE_FROM" $root.Values.restore.from }}
      {{- end }}
      {{- range $variable, $value := $variables }}
      {{- if $value }}
      {{- $env = append $env (dict "name" $variable "value" $value) }}
      {{- end }}
      {{- end }}
      env:
        {{- include "zk-entrypoint.uniqueBy" (dict "key" "name" "items" (concat $env ($evaluated.extraEnvVars | default "[]" | fromYamlArray))) | nindent 8 }}
      {{- with $backup.extraEnvVarsSecret }}
      envFrom:
        - secretRef: { name: {{ tpl . $root }} }
      {{- end }}
      {{- end }}
      {{- with $backup.resources }}
      resources:
        {{- toYaml . | nindent 8 }}
      {{- end }}
      securityContext:
        allowPrivilegeEscalation: false
        capabilities: { drop: [ALL] }
      volumeMounts:
        - { name: script, mountPath: /etc/zk-backup }
        {{- if .mountsClaim }}
        - { name: backups, mountPath: /backups }
        {{- end }}
        {{- with $evaluated.extraVolumeMounts }}
        {{- . | nindent 8 }}
        {{- end }}
  volumes:
    - name: script
      configMap: { name: {{ $name }} }
    {{- if .mountsClaim }}
    - name: backups
      persistentVolumeClaim: { claimName: {{ $backup.existingClaim | default $name }} }
    {{- end }}
    {{- with $evaluated.extraVolumes }}
    {{- . | nindent 4 }}
    {{- end }}
{{- end }}

{{- /* A Job that runs once per release revision. Jobs are immutable, so the name includes a hash of the revision and the pod
       template. Arguments: root, action, mountsClaim. */}}
{{- define "zk-entrypoint.backupJob" }}
{{- $pod := include "zk-entrypoint.backupPod" . | trim }}
{{- $hash := printf "%d %s" .root.Release.Revision $pod | sha256sum | trunc 6 }}
{{- $name := printf "%s-%s-%s" (include "zookeeper.fullname" .root) .action $hash }}
apiVersion: batch/v1
kind: Job
metadata:
  {{- include "zk-entrypoint.metadata" (dict "root" .root "component" .action "name" $name) | trim | nindent 2 }}
spec:
  backoffLimit: 4
  template:
    {{- $pod | nindent 4 }}
{{- end }}
