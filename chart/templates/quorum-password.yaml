{{- $_ := include "zk-entrypoint.prepareValues" . }}
{{- if include "zk-entrypoint.createsQuorumSecret" . }}
{{- $annotations := merge (dict "helm.sh/hook" "pre-install,pre-upgrade") (include "zk-entrypoint.keepAnnotations" . | fromYaml) }}
# As a hook, this Secret is not part of the release, so no upgrade, rollback or uninstallation changes it.
apiVersion: v1
kind: Secret
metadata:
  {{- include "zk-entrypoint.metadata" (dict "root" . "name" (include "zk-entrypoint.quorumSecretName" .) "annotations" $annotations) | trim | nindent 2 }}
data:
  user: {{ b64enc "zk" }}
  password: {{ randAlphaNum 32 | b64enc }}
{{- end }}
