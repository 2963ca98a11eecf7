{{- /* What this revision wants, as JSON for the safety check (src/controller/checks/declaration.ts). */}}
{{- define "zk-entrypoint.declaration" -}}
{{- $values := .Values }}
{{- $name := include "zookeeper.fullname" . }}
{{- $variables := include "zk-entrypoint.settings" . | fromYaml }}
{{- range include "zk-entrypoint.env" (dict "root" . "withSettings" false) | fromYamlArray }}
{{- $_ := set $variables .name (.value | default "" | toString) }}
{{- end }}
{{- range keys $variables }}
{{- if not (regexMatch `^(ZK_(CLIENT|QUORUM|KERBEROS|EXTRA)_|ZOO_)` .) }}
{{- $_ := unset $variables . }}
{{- end }}
{{- end }}
{{- $ports := dict "health" (int $values.containerPorts.health) }}
{{- range $port, $_ := include "zk-entrypoint.clientSources" . | fromJson }}
{{- $_ := set $ports $port (int (get $values.containerPorts $port)) }}
{{- end }}
{{- $loadBalancers := list }}
{{- range include (print .Template.BasePath "/services.yaml") . | splitList "\n---\n" }}
{{- if eq (dig "spec" "type" "" (fromYaml .)) "LoadBalancer" }}
{{- $loadBalancers = append $loadBalancers (fromYaml .) }}
{{- end }}
{{- end }}
{{- $caSteps := list }}
{{- range $side, $step := include "zk-entrypoint.caSteps" . | fromJson }}
{{- $caSteps = append $caSteps (print $side "=" $step) }}
{{- end }}
{{- $strategy := include "zk-entrypoint.updateStrategy" . | fromJson }}
{{- $retention := $values.persistentVolumeClaimRetentionPolicy }}
{{- $readsSecret := not (empty (include "zk-entrypoint.readsQuorumSecret" .)) }}
{{- /* Certificates make a password unnecessary, and unknown variables could conflict with it. */}}
{{- $wantsSecret := and $readsSecret (not (or $values.tls.quorum.enabled $values.extraEnvVarsCM $values.extraEnvVarsSecret)) }}
{{- dict
  "name" $name "release" .Release.Name "valuePrefix" (include "zk-entrypoint.valuePrefix" .)
  "voters" (int $values.replicaCount) "observers" (int $values.observers.replicaCount)
  "isManaged" $values.managedUpgrades.enabled
  "updateStrategy" (dict "type" ($strategy.type | default "RollingUpdate") "partition" (int ($strategy.rollingUpdate).partition))
  "deletesScaledClaims" (and $retention.enabled (eq $retention.whenScaled "Delete"))
  "allowSecurityDowngrade" $values.allowSecurityDowngrade
  "variables" $variables
  "password" (dict
    "secret" (include "zk-entrypoint.quorumSecretName" .) "isRead" $readsSecret "isGenerated" $wantsSecret
    "labels" (include "zk-entrypoint.renderValue" (dict "root" . "value" $values.commonLabels) | fromYaml)
    "existingSecret" $values.auth.quorum.existingSecret "user" $values.auth.quorum.user)
  "network" (dict
    "allowExternal" (toString $values.networkPolicy.allowExternal) "ports" $ports "loadBalancers" $loadBalancers
    "ingress" (empty $values.networkPolicy.enabled | ternary nil (include "zk-entrypoint.ingressRules" . | fromYamlArray)))
  "storage" (dict
    "enabled" $values.persistence.enabled "existingClaim" $values.persistence.existingClaim "hasLogVolume" $values.persistence.dataLogDir.enabled)
  "expandTo" (include "zk-entrypoint.expansion" . | fromJson).sizes
  "immutable" (include "zk-entrypoint.immutableValues" . | fromJson)
  "caSteps" (join "," $caSteps) | toJson }}
{{- end }}

{{- /* The values that end up in immutable fields, as JSON by path. Each StatefulSet records them in an annotation, because its
       fields alone do not tell a changed value from the work of a post-renderer or an admission policy. */}}
{{- define "zk-entrypoint.immutableValues" -}}
{{- $values := .Values }}
{{- $persistence := $values.persistence }}
{{- $all := dict "podManagementPolicy" $values.podManagementPolicy "nameOverride" ($values.nameOverride | default .Chart.Name) }}
{{- if and $persistence.enabled (not $persistence.existingClaim) }}
{{- $dataClass := $persistence.storageClass | default $values.global.defaultStorageClass | default $values.global.storageClass }}
{{- range $path, $claim := dict "persistence" $persistence "persistence.dataLogDir" $persistence.dataLogDir }}
{{- if $claim.enabled }}
{{- range $key, $value := merge (pick $claim "size" "storageClass" "selector" "accessModes" "labels" "annotations") (dict "storageClass" $dataClass) }}
{{- if $value }}
{{- $_ := set $all (print $path "." $key) $value }}
{{- end }}
{{- end }}
{{- end }}
{{- end }}
{{- end }}
{{- toJson $all }}
{{- end }}

{{- /* The sizes of `expandTo` by claim template, and the rules that a Role needs for them, as JSON. */}}
{{- define "zk-entrypoint.expansion" -}}
{{- $sizes := dict }}
{{- $rules := list }}
{{- range $name, $claim := dict "data" .Values.persistence "data-log" .Values.persistence.dataLogDir }}
{{- if and $claim.enabled $claim.expandTo }}
{{- $_ := set $sizes $name $claim.expandTo }}
{{- $names := include "zk-entrypoint.memberPods" $ | fromJsonArray | join (printf " %s-" $name) | print $name "-" | splitList " " }}
{{- $rule := dict "apiGroups" (list "") "resources" (list "persistentvolumeclaims") }}
{{- $rules = concat $rules (list (merge (dict "verbs" (list "list")) $rule) (merge (dict "verbs" (list "patch") "resourceNames" $names) $rule)) }}
{{- end }}
{{- end }}
{{- dict "sizes" $sizes "rules" (uniq $rules) | toJson }}
{{- end }}
