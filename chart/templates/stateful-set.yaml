{{- include "zk-entrypoint.validateValues" . }}
{{- $sets := include "zk-entrypoint.statefulSets" (dict "root" . "checksum" "") }}
{{- if .Values.managedUpgrades.enabled }}
{{- /* The checksum is computed only once, because a user's template can be random. */}}
{{- $arguments := dict "root" . "checksum" (sha256sum $sets | trunc 16) }}
{{ include "zk-entrypoint.statefulSets" $arguments }}
---
{{ include "zk-entrypoint.controller" $arguments }}
{{- else }}
{{ $sets }}
{{- end }}
