{{- $_ := include "zk-entrypoint.applyBitnamiValues" . }}
{{- range .Values.extraDeploy }}
---
{{ include "zk-entrypoint.renderValue" (dict "root" $ "value" .) }}
{{- end }}
