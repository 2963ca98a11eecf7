{{- /* Helpers for the Jobs of upgradeCheck and managedUpgrades. */}}

{{- /* The name label differs from the members', so no Service of the chart selects the pod. Arguments: root, component. */}}
{{- define "zk-entrypoint.hookLabels" -}}
app.kubernetes.io/name: {{ .root.Values.nameOverride | default .root.Chart.Name }}-{{ .component }}
app.kubernetes.io/instance: {{ .root.Release.Name }}
app.kubernetes.io/component: {{ .component }}
{{- end }}

{{- /* The beginning of a pod template, with the members' metadata and placement. It ends inside `spec`. Arguments: root, labels. */}}
{{- define "zk-entrypoint.hookPod" -}}
{{- $root := .root }}
{{- $values := $root.Values }}
{{- $evaluated := dict }}
{{- range $key := list "podAnnotations" "podLabels" "commonLabels" "nodeSelector" "affinity" }}
{{- $_ := set $evaluated $key (include "zk-entrypoint.renderValue" (dict "root" $root "value" (index $values $key)) | fromYaml) }}
{{- end }}
{{- range $key := list "podAnnotations" "podLabels" }}
{{- $own := include "zk-entrypoint.renderValue" (dict "root" $root "value" (get ($values.upgradeCheck | default dict) $key | default dict)) | fromYaml }}
{{- $_ := set $evaluated $key (mergeOverwrite (index $evaluated $key) $own) }}
{{- end }}
metadata:
  {{- with $evaluated.podAnnotations }}
  annotations:
    {{- toYaml . | nindent 4 }}
  {{- end }}
  labels:
    {{- toYaml (merge (dict) .labels $evaluated.podLabels $evaluated.commonLabels) | nindent 4 }}
spec:
  restartPolicy: Never
  enableServiceLinks: false
  {{- with include "zk-entrypoint.pullSecrets" $root | trim }}
  {{- . | nindent 2 }}
  {{- end }}
  {{- if $values.podSecurityContext.enabled }}
  securityContext:
    {{- include "zk-entrypoint.securityContext" (dict "root" $root "context" $values.podSecurityContext) | nindent 4 }}
  {{- end }}
  {{- /* The members' anti-affinity would keep the pod off every node that has one. */}}
  {{- with pick $evaluated.affinity "nodeAffinity" }}
  affinity:
    {{- toYaml . | nindent 4 }}
  {{- end }}
  {{- with $evaluated.nodeSelector }}
  nodeSelector:
    {{- toYaml . | nindent 4 }}
  {{- end }}
  {{- with $values.tolerations }}
  tolerations:
    {{- include "zk-entrypoint.renderValue" (dict "root" $root "value" .) | nindent 4 }}
  {{- end }}
{{- end }}

{{- /* Refuses to turn managedUpgrades off while pods are outdated, because a rolling update would replace them without a check.
       Arguments: root, name. */}}
{{- define "zk-entrypoint.checkUnfinishedUpgrade" -}}
{{- if .root.Release.IsUpgrade }}
{{- with lookup "apps/v1" "StatefulSet" .root.Release.Namespace .name }}
{{- $outdated := sub (int (dig "status" "replicas" 0 .)) (int (dig "status" "updatedReplicas" 0 .)) }}
{{- if and (dig "metadata" "annotations" "zk-entrypoint/managed-upgrades" "" .) (gt $outdated 0) }}
{{- fail (printf "the last managed upgrade of %s is not complete, and without managedUpgrades.enabled Kubernetes would replace its outdated pods without checking the quorum: complete or roll back that upgrade first, or add --set updateStrategy.type=OnDelete" $.name) }}
{{- end }}
{{- end }}
{{- end }}
{{- end }}

{{- /* Returns `true` if the members may read their StatefulSet, so that they leave the ensemble when they are scaled away. */}}
{{- define "zk-entrypoint.leavesByItself" -}}
{{- if .Values.rbac.create }}true{{ end }}
{{- end }}
