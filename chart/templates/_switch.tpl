{{- /* Guards for the upgrade that replaces Bitnami's chart with this one. The StatefulSet and its PVCs stay, and a rolling update
       replaces the pods. The chart does not adopt the live settings by itself, because they would be lost in a rendering without
       cluster access. */}}

{{- /* The release's StatefulSet from Bitnami's chart, as JSON. It is empty if there is none. */}}
{{- define "zk-entrypoint.findBitnamiStatefulSet" -}}
{{- $candidates := list (lookup "apps/v1" "StatefulSet" .Release.Namespace (include "zookeeper.fullname" .)) | compact }}
{{- if and (not $candidates) .Release.IsUpgrade .Values.listObjects }}
{{- $labels := include "zk-entrypoint.releaseLabels" . | fromYaml }}
{{- range (lookup "apps/v1" "StatefulSet" .Release.Namespace "").items }}
{{- if deepEqual $labels (pick (.metadata.labels | default dict) "app.kubernetes.io/name" "app.kubernetes.io/instance") }}
{{- $candidates = append $candidates . }}
{{- end }}
{{- end }}
{{- end }}
{{- $found := dict }}
{{- range $set := $candidates }}
{{- $container := first $set.spec.template.spec.containers }}
{{- range $container.volumeMounts }}
{{- if and (eq .mountPath "/bitnami/zookeeper") (not (has "zk-entrypoint" ($container.command | default list))) }}
{{- $found = $set }}
{{- end }}
{{- end }}
{{- end }}
{{- toJson $found }}
{{- end }}

{{- /* The values that must be set for the switch, as YAML by path. Arguments: root, live. */}}
{{- define "zk-entrypoint.findSwitchValues" -}}
{{- $root := .root }}
{{- $values := $root.Values }}
{{- $pod := .live.spec.template.spec }}
{{- $container := first $pod.containers }}
{{- $env := dict }}
{{- range $container.env }}
{{- $_ := set $env .name (.value | default "") }}
{{- end }}
{{- /* The old pods can neither take part in a change of the members nor in a managed upgrade. The check runs the new image
       before any server is stopped for it. */}}
{{- $needed := dict "observers.replicaCount" 0 "managedUpgrades.enabled" false "upgradeCheck.enabled" true }}
{{- /* Bitnami's custom probes come with the standard ones turned off. */}}
{{- range $probe, $_ := pick $container "startupProbe" "livenessProbe" "readinessProbe" }}
{{- $_ := set $needed (print $probe ".enabled") true }}
{{- end }}
{{- /* A StatefulSet that was scaled to 0 still has its server list. */}}
{{- $servers := regexFindAll `[^\s,]+` (get $env "ZOO_SERVERS") -1 }}
{{- $_ := set $needed "replicaCount" (int .live.spec.replicas | default (len $servers) | default $values.replicaCount) }}
{{- with regexFind `::[0-9]+$` (first $servers | default "") }}
{{- $_ := set $needed "minServerId" (trimPrefix "::" . | int) }}
{{- end }}
{{- if ne .live.metadata.name (include "zookeeper.fullname" $root) }}
{{- $_ := set $needed "fullnameOverride" .live.metadata.name }}
{{- end }}
{{- $_ := set $needed "dataLogDir" (get $env "ZOO_DATA_LOG_DIR" | default "/var/lib/zookeeper/data") }}
{{- $keptVariables := list }}
{{- range $values.extraEnvVars }}
{{- $keptVariables = append $keptVariables .name }}
{{- end }}
{{- range $variable, $path := dict "ZOO_ENABLE_AUTH" "auth.client" "ZOO_ENABLE_QUORUM_AUTH" "auth.quorum" "ZOO_TLS_CLIENT_ENABLE" "tls.client" "ZOO_TLS_QUORUM_ENABLE" "tls.quorum" }}
{{- if not (and (hasPrefix "auth." $path) (has $variable $keptVariables)) }}
{{- $_ := set $needed (print $path ".enabled") (has (get $env $variable) (list "yes" "true")) }}
{{- end }}
{{- end }}
{{- /* Bitnami's image also accepts clients that do not authenticate. */}}
{{- if get $needed "auth.client.enabled" }}
{{- $_ := set $needed "auth.client.required" false }}
{{- end }}
{{- /* Some volume types ignore fsGroup, so the files must keep their owner. */}}
{{- if not (include "zk-entrypoint.platformAssignsIds" $root) }}
{{- with ($container.securityContext).runAsUser | default ($pod.securityContext).runAsUser }}
{{- $_ := set $needed (hasKey $values.containerSecurityContext "runAsUser" | ternary "containerSecurityContext.runAsUser" "podSecurityContext.runAsUser") . }}
{{- end }}
{{- with ($pod.securityContext).fsGroup }}
{{- $_ := set $needed "podSecurityContext.fsGroup" . }}
{{- end }}
{{- end }}
{{- /* If serviceAccountName is removed, the API server restores it from the deprecated field serviceAccount. Helm would delete that
       ServiceAccount, and no pod could be created. */}}
{{- if and (ne ($pod.serviceAccountName | default "default") "default") (not (or $values.serviceAccount.name $values.rbac.create $values.markDeadPods)) }}
{{- $_ := set $needed "serviceAccount.create" true }}
{{- end }}
{{- /* The members may share a node. */}}
{{- $isSpread := (($pod.affinity).podAntiAffinity).requiredDuringSchedulingIgnoredDuringExecution }}
{{- if and (gt (int $needed.replicaCount) 1) (not $isSpread) (not $values.affinity) (eq (toString $values.podAntiAffinityPreset) "hard") }}
{{- $_ := set $needed "podAntiAffinityPreset" "soft" }}
{{- end }}
{{- /* Bitnami's members cache the address of a replaced pod for 30 s (networkaddress.cache.ttl), and cannot follow it until then. */}}
{{- if and (gt (int $needed.replicaCount) 1) (lt (int $values.minReadySeconds) 30) }}
{{- $_ := set $needed "minReadySeconds" 30 }}
{{- end }}
{{- /* Without a memory limit, the data may need the whole heap, and the default of this chart is smaller. */}}
{{- if and (get $env "ZOO_HEAP_SIZE") (not $values.heapSize) (not (($container.resources).limits).memory) }}
{{- $_ := set $needed "heapSize" (get $env "ZOO_HEAP_SIZE" | int) }}
{{- end }}
{{- with get $env "ZOO_PROMETHEUS_METRICS_PORT_NUMBER" }}
{{- if not (or $values.metrics.ports $values.metrics.podMonitor.enabled $values.metrics.serviceMonitor.enabled) }}
{{- $_ := set $needed "metrics.ports" (list (int .)) }}
{{- end }}
{{- end }}
{{- /* Bitnami's chart has other defaults for these. The safety check compares the other immutable fields. */}}
{{- range .live.spec.volumeClaimTemplates }}
{{- $path := get (dict "data" "persistence" "data-log" "persistence.dataLogDir") .metadata.name }}
{{- $given := (include "zk-entrypoint.valueAt" (dict "in" $values "path" (print $path ".size")) | fromJson).value }}
{{- if and $path (ne (include "zk-entrypoint.quantity" $given) (include "zk-entrypoint.quantity" .spec.resources.requests.storage)) }}
{{- $_ := set $needed (print $path ".size") .spec.resources.requests.storage }}
{{- end }}
{{- if eq .metadata.name "data-log" }}
{{- $_ := set $needed "persistence.dataLogDir.enabled" true }}
{{- end }}
{{- end }}
{{- if and $values.networkPolicy.enabled (eq (toString $values.networkPolicy.allowExternal) "auto") (contains "namespace" (include "zk-entrypoint.clientSources" $root)) }}
{{- $_ := set $needed "networkPolicy.allowExternal" true }}
{{- end }}
{{- $missing := dict }}
{{- range $path, $value := $needed }}
{{- $given := include "zk-entrypoint.valueAt" (dict "in" $values "path" $path) | fromJson }}
{{- if ne (toJson $value) (toJson $given.value) }}
{{- $_ := set $missing $path $value }}
{{- end }}
{{- end }}
{{- toYaml $missing }}
{{- end }}

{{- /* Prints the procedure if the switch cannot go ahead. Arguments: root, live, hasProblems. */}}
{{- define "zk-entrypoint.describeSwitch" -}}
{{- $missing := include "zk-entrypoint.findSwitchValues" . | fromYaml }}
{{- $name := .live.metadata.name }}
{{- $namespace := .root.Release.Namespace }}
{{- if or $missing .hasProblems -}}
the StatefulSet {{ $name }} comes from Bitnami's chart. Nothing has been changed. To switch to this chart and keep the data:
{{- $nested := dict }}
{{- range $path, $value := $missing }}
{{- $path = print (include "zk-entrypoint.valuePrefix" $.root) $path }}
{{- $parent := $nested }}
{{- range initial (splitList "." $path) }}
{{- $_ := set $parent . (get $parent . | default dict) }}
{{- $parent = get $parent . }}
{{- end }}
{{- $_ := set $parent (last (splitList "." $path)) $value }}
{{- end }}
  1. {{ if .hasProblems }}Correct the values above{{ if $missing }}, and add{{ end }}{{ else }}Add{{ end }}
{{- if $missing }} these values, which the running members need:
{{ toYaml $nested | replace "allowExternal: true" "allowExternal: true # admits every namespace; to admit fewer, use `namespace` or `false`" | nindent 7 }}
{{ else }}.
{{- end }}
  2. Make sure that the nodes can pull {{ include "zk-entrypoint.image" .root }}, or set {{ include "zk-entrypoint.valuePrefix" .root }}image.registry.
  3. Run this upgrade again, without --reuse-values. It runs the new image in a Job, and then replaces one pod at a time.
  4. Wait until the ensemble is Healthy:
       kubectl -n {{ $namespace }} rollout status statefulset/{{ $name }}
       kubectl -n {{ $namespace }} exec {{ $name }}-0 -- zk-entrypoint status
  5. Remove managedUpgrades.enabled: false from your values, so that later upgrades check the quorum. Only then change replicaCount.
  See "From the Bitnami chart" in the chart's README.
{{- end }}
{{- end }}
