{{- /* The guard against an upgrade that removes a protection of the client ports, as after a forgotten --reuse-values. */}}

{{- /* The protections in a container's settings, as a JSON list. Arguments: variables, env (which takes precedence), isPlaintextHidden. */}}
{{- define "zk-entrypoint.listProtections" -}}
{{- $variables := deepCopy .variables }}
{{- range .env }}
{{- $_ := set $variables .name (.value | default "" | toString) }}
{{- end }}
{{- $config := get $variables "ZK_EXTRA_CONFIG" }}
{{- $tls := get $variables "ZK_CLIENT_TLS" }}
{{- $login := get $variables "ZK_CLIENT_LOGIN" }}
{{- $hasKeyStore := regexMatch `(?m)^secureClientPort=` $config }}
{{- list
  (and (or (has $tls (list "tls" "both")) $hasKeyStore) "TLS (tls.client.enabled)")
  (and (or (eq (get $variables "ZK_CLIENT_CERTIFICATES") "need") (regexMatch `(?m)^ssl\.clientAuth=need` $config)) "the required certificate (tls.client.auth)")
  (and (or (eq $tls "tls") (and $hasKeyStore .isPlaintextHidden)) "the closed plaintext port (service.disableBaseClientPort)")
  (and (has $login (list "accept" "require")) "SASL (auth.client.enabled)")
  (and (eq $login "require") "the required SASL login (auth.client.required)") | compact | toJson }}
{{- end }}

{{- /* The protections that the values ask for, separated by commas. The StatefulSet records them, so that the Job before a
       managed upgrade can compare them where `lookup` finds nothing. */}}
{{- define "zk-entrypoint.protections" -}}
{{- $wanted := dict
  "variables" (include "zk-entrypoint.settings" . | fromYaml)
  "env" (include "zk-entrypoint.env" (dict "root" . "withSettings" false) | fromYamlArray)
  "isPlaintextHidden" .Values.service.disableBaseClientPort }}
{{- include "zk-entrypoint.listProtections" $wanted | fromJsonArray | join ", " }}
{{- end }}

{{- define "zk-entrypoint.describeDowngrade" -}}
{{- $name := include "zookeeper.fullname" . }}
{{- with and (not .Values.allowSecurityDowngrade) (lookup "apps/v1" "StatefulSet" .Release.Namespace $name) }}
{{- $container := first .spec.template.spec.containers }}
{{- $variables := dict }}
{{- range $container.envFrom }}
{{- if hasPrefix (print $name "-config") (dig "configMapRef" "name" "" .) }}
{{- $_ := mergeOverwrite $variables ((lookup "v1" "ConfigMap" $.Release.Namespace .configMapRef.name).data | default dict) }}
{{- end }}
{{- end }}
{{- /* With a Java key store, only the Service shows that the plaintext port is closed. */}}
{{- $ports := dig "spec" "ports" list (lookup "v1" "Service" $.Release.Namespace $name) }}
{{- $wasHidden := and $ports (not (contains `"targetPort":"client"` (toJson $ports))) }}
{{- $lost := include "zk-entrypoint.listProtections" (dict "variables" $variables "env" $container.env "isPlaintextHidden" $wasHidden) | fromJsonArray }}
{{- range include "zk-entrypoint.protections" $ | splitList ", " }}
{{- $lost = without $lost . }}
{{- end }}
{{- with $lost -}}
this upgrade would remove the following protection of the clients: {{ join ", " . }}.
  To keep it, pass --reuse-values or your values files. To remove it, set {{ include "zk-entrypoint.valuePrefix" $ }}allowSecurityDowngrade=true.
{{- end }}
{{- end }}
{{- end }}
