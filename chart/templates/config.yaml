{{- $_ := include "zk-entrypoint.prepareValues" . -}}
# The members read only the server list and the restore settings from here, and have the rest in their pod template. The rest
# is for `helm test` and the safety check.
apiVersion: v1
kind: ConfigMap
metadata:
  {{- include "zk-entrypoint.metadata" (dict "root" . "name" (printf "%s-config" (include "zookeeper.fullname" .))) | trim | nindent 2 }}
data:
  {{- include "zk-entrypoint.settings" . | nindent 2 }}
{{- /* Pods that have not been updated yet still need the ConfigMap of their revision, so nothing may prune it. */}}
{{- $kept := include "zk-entrypoint.keepAnnotations" . | fromYaml }}
{{- $configMaps := include "zk-entrypoint.settingsConfigMaps" . | fromYaml }}
{{- $prefix := include "zookeeper.fullname" . }}
{{- /* Before Helm 4.2, a rollback fails if the target lists an object that exists, but that the current revision does not list.
       With those versions, an upgrade therefore still lists the kept ConfigMaps. */}}
{{- if and .Release.IsUpgrade (semverCompare "<4.2.0-0" .Capabilities.HelmVersion.Version) .Values.listObjects (or $configMaps (lookup "v1" "ConfigMap" .Release.Namespace (printf "%s-bootstrap" $prefix))) }}
{{- $pattern := printf "^%s-(config-[0-9a-f]{10}|bootstrap)$" (regexQuoteMeta $prefix) }}
{{- range (lookup "v1" "ConfigMap" .Release.Namespace "").items }}
{{- $isOwn := eq (dig "metadata" "labels" "app.kubernetes.io/instance" "" .) $.Release.Name }}
{{- if and $isOwn (regexMatch $pattern .metadata.name) (not (hasKey $configMaps .metadata.name)) }}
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
