# The members read only the server list and the restore settings from here, and have the rest in their pod template. The rest
# is for `helm test`, and for the pods of earlier chart versions, which still read it during an upgrade.
apiVersion: v1
kind: ConfigMap
metadata:
  {{- include "zk-entrypoint.metadata" (dict "root" . "name" (printf "%s-config" (include "zookeeper.fullname" .))) | trim | nindent 2 }}
data:
  {{- include "zk-entrypoint.settings" . | nindent 2 }}
{{- /* Pods that have not been updated yet still need the ConfigMap of their revision, so nothing may prune it. */}}
{{- $kept := dict "helm.sh/resource-policy" "keep" "argocd.argoproj.io/sync-options" "Prune=false" "argocd.argoproj.io/compare-options" "IgnoreExtraneous" "kustomize.toolkit.fluxcd.io/prune" "disabled" }}
{{- $configMaps := include "zk-entrypoint.settingsConfigMaps" . | fromYaml }}
{{- /* `helm rollback` fails if it meets a kept object that the current revision does not list. No new pod reads these. */}}
{{- if and $configMaps .Release.IsUpgrade }}
{{- $pattern := printf "^%s-config-[0-9a-f]{10}$" (include "zookeeper.fullname" . | regexQuoteMeta) }}
{{- range (lookup "v1" "ConfigMap" .Release.Namespace "").items }}
{{- if and (regexMatch $pattern .metadata.name) (not (hasKey $configMaps .metadata.name)) }}
{{- $_ := set $configMaps .metadata.name .data }}
{{- end }}
{{- end }}
{{- end }}
{{- range $name, $data := $configMaps }}
---
apiVersion: v1
kind: ConfigMap
metadata:
  {{- include "zk-entrypoint.metadata" (dict "root" $ "name" $name "annotations" $kept) | trim | nindent 2 }}
data:
  {{- toYaml $data | nindent 2 }}
{{- end }}
