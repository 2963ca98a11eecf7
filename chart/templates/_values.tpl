{{- /* Makes `null` mean "unset" throughout .Values, and adds the defaults that `helm upgrade --reuse-values` leaves out. Helm
       removes a default that is set to null, so the defaults come from files/defaults.json. */}}
{{- define "zk-entrypoint.applyDefaults" -}}
{{- $defaults := .Files.Get "files/defaults.json" | fromJson }}
{{- /* The globals are copied, because other charts share their nested maps. */}}
{{- $_ := set .Values "global" (deepCopy (.Values.global | default dict)) }}
{{- include "zk-entrypoint.removeNulls" .Values }}
{{- include "zk-entrypoint.fillDefaults" (dict "values" .Values "defaults" $defaults "prefix" "") }}
{{- range $key := list "managedUpgrades" "backup" }}
{{- with (get $.Values $key).resources }}
{{- /* The limits are missing after `limits: null`. */}}
{{- if and (eq $key "backup") (not (hasKey . "limits")) }}
{{- $_ := set . "limits" (deepCopy $defaults.backup.resources.limits) }}
{{- end }}
{{- include "zk-entrypoint.alignResources" (dict "resources" . "defaults" (get $defaults $key).resources) }}
{{- end }}
{{- end }}
{{- end }}

{{- /* Removes the null keys of a map and of the maps in it, and the null items of their lists. `rollingUpdate: null` stays,
       because it tells Helm to delete the field that the API server has added to the update strategy. */}}
{{- define "zk-entrypoint.removeNulls" -}}
{{- range $key, $value := . }}
{{- if kindIs "map" $value }}
{{- include "zk-entrypoint.removeNulls" $value }}
{{- else if kindIs "slice" $value }}
{{- $_ := set $ $key (without $value nil) }}
{{- else if and (kindIs "invalid" $value) (ne $key "rollingUpdate") }}
{{- $_ := unset $ $key }}
{{- end }}
{{- end }}
{{- end }}

{{- /* Adds the missing defaults, except those that the objects can do without, which `null` removes. Arguments: values,
       defaults, prefix. */}}
{{- define "zk-entrypoint.fillDefaults" -}}
{{- $removable := `^(resources|backup\.resources|\w+Probe|\w+SecurityContext|updateStrategy|podAntiAffinityPreset|topologySpreadConstraints|pdb\.create|networkPolicy\.(enabled|allowExternal\w*))$` }}
{{- range $key, $default := .defaults }}
{{- $path := print $.prefix $key }}
{{- if hasKey $.values $key }}
{{- if and (kindIs "map" $default) (kindIs "map" (get $.values $key)) (ne $key "resources") (not (regexMatch $removable $path)) }}
{{- include "zk-entrypoint.fillDefaults" (dict "values" (get $.values $key) "defaults" $default "prefix" (print $path ".")) }}
{{- end }}
{{- else if not (regexMatch $removable $path) }}
{{- $_ := set $.values $key $default }}
{{- else if kindIs "map" $default }}
{{- $_ := set $.values $key dict }}
{{- end }}
{{- end }}
{{- end }}

{{- /* Converts a Kubernetes quantity to a number. Returns 0 for any other input. */}}
{{- define "zk-entrypoint.quantity" -}}
{{- $units := dict "" 1 "m" 1e-3 "k" 1e3 "M" 1e6 "G" 1e9 "T" 1e12 "P" 1e15 "Ki" 0x1p10 "Mi" 0x1p20 "Gi" 0x1p30 "Ti" 0x1p40 "Pi" 0x1p50 }}
{{- $number := regexFind `^[0-9.]+([eE][+-]?[0-9]+)?` (toString .) }}
{{- mulf $number (get $units (trimPrefix $number (toString .)) | default 0) }}
{{- end }}

{{- /* Lists the resources whose request is above their limit, separated by spaces. */}}
{{- define "zk-entrypoint.listExcessRequests" -}}
{{- range $name, $request := .requests }}
{{- $limit := include "zk-entrypoint.quantity" (get ($.limits | default dict) $name) | float64 }}
{{- if and $limit (gt (include "zk-entrypoint.quantity" $request | float64) $limit) }}{{ $name }} {{ end }}
{{- end }}
{{- end }}

{{- /* Where a request is above its limit, the one that has its default follows the other. Arguments: resources, defaults. */}}
{{- define "zk-entrypoint.alignResources" -}}
{{- range $name := include "zk-entrypoint.listExcessRequests" .resources | splitList " " | compact }}
{{- $request := get $.resources.requests $name }}
{{- $limit := get $.resources.limits $name }}
{{- if eq (toString $limit) (dig "limits" $name "" $.defaults | toString) }}
{{- $_ := set $.resources.limits $name $request }}
{{- else if eq (toString $request) (dig "requests" $name "" $.defaults | toString) }}
{{- $_ := set $.resources.requests $name $limit }}
{{- end }}
{{- end }}
{{- end }}
