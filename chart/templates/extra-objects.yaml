{{- $_ := include "zk-entrypoint.prepareValues" . }}
{{- range .Values.extraDeploy }}
---
{{ include "zk-entrypoint.renderValue" (dict "root" $ "value" .) }}
{{- end }}
