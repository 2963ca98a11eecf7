{{- /* Refuses an upgrade that would undo `kubectl zk scale` by deleting the pods of members. That command leaves .spec.replicas
       without an owner, so that Helm can change it again, and server-side apply then reports no conflict.
       Arguments: root, component, name, replicas. */}}
{{- define "zk-entrypoint.checkScaledReplicas" -}}
{{- if .root.Release.IsUpgrade }}
{{- with lookup "apps/v1" "StatefulSet" .root.Release.Namespace .name }}
{{- $isApplied := false }}
{{- $hasOwner := false }}
{{- range .metadata.managedFields }}
{{- $isApplied = or $isApplied (and (eq .manager "helm") (eq .operation "Apply")) }}
{{- $hasOwner = or $hasOwner (hasKey (dig "fieldsV1" "f:spec" dict .) "f:replicas") }}
{{- end }}
{{- if and $isApplied (not $hasOwner) (gt (int .spec.replicas) (int $.replicas)) }}
{{- $value := ternary "observers.replicaCount" "replicaCount" (eq $.component "observer") }}
{{- fail (printf "kubectl zk scale has set .spec.replicas of %s to %d, and %s=%d would delete the pods of members: add --set %s=%d, or first run kubectl zk scale %d %s" $.name (int .spec.replicas) $value (int $.replicas) $value (int .spec.replicas) (int $.replicas) $.name) }}
{{- end }}
{{- end }}
{{- end }}
{{- end }}

{{- /* Returns `true` if a scale-down deletes the PVCs of the removed pods. */}}
{{- define "zk-entrypoint.deletesScaledClaims" -}}
{{- $retention := .Values.persistentVolumeClaimRetentionPolicy }}
{{- if and ($retention).enabled (eq ($retention).whenScaled "Delete") }}true{{ end }}
{{- end }}
