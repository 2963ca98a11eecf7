{{- /* Applies the defaults and the Bitnami values to .Values, so every template must include it first. It prints one error line
       for each unsupported value. The work takes longer than any template, so the result is kept in the chart's context. */}}
{{- define "zk-entrypoint.prepareValues" -}}
{{- if not (hasKey . "unsupportedValues") }}
{{- include "zk-entrypoint.applyDefaults" . }}
{{- $_ := set . "unsupportedValues" (include "zk-entrypoint.applyBitnamiValues" .) }}
{{- end }}
{{- .unsupportedValues }}
{{- end }}

{{- /* Handles the Bitnami values in files/other-names.yaml. It copies renamed values into .Values, and prints one error line
       for each unsupported value. */}}
{{- define "zk-entrypoint.applyBitnamiValues" -}}
{{- range $row := .Files.Get "files/other-names.yaml" | fromYamlArray }}
{{- $path := ternary (printf "%s.%s" .path (.key | default "")) .path (hasKey . "key") }}
{{- $found := include "zk-entrypoint.valueAt" (dict "in" $.Values "path" $path) | fromJson }}
{{- $isSet := or (not (empty $found.value)) (and (hasKey . "is") (kindIs "bool" $found.value)) }}
{{- if and $isSet (ne (toString .was) "any") (ne (toJson $found.value) (toJson .was)) }}
{{- if hasKey . "is" }}
{{- $parent := $.Values }}
{{- range initial (splitList "." .is) }}
{{- $parent = get $parent . }}
{{- end }}
{{- $_ := set $parent (last (splitList "." .is)) $found.value }}
{{- else }}
{{ $path }} is a Bitnami value that this chart does not support. Replacement: {{ .use | replace "`" "" }}
{{- end }}
{{- end }}
{{- end }}
{{- end }}

{{- /* Looks up a dotted path and returns the result as JSON, {"value": …}. The value is empty if the path does not exist.
       Arguments: in, path. */}}
{{- define "zk-entrypoint.valueAt" -}}
{{- $current := .in }}
{{- range splitList "." .path }}
{{- $current = get (ternary $current (dict) (kindIs "map" $current)) . }}
{{- end }}
{{- dict "value" $current | toJson }}
{{- end }}

{{- /* Removes list items with a duplicate key, which server-side apply rejects. The last item wins. Arguments: key, items. */}}
{{- define "zk-entrypoint.uniqueBy" -}}
{{- $kept := list }}
{{- $seen := list }}
{{- range $item := reverse .items }}
{{- $name := get $item $.key }}
{{- if not (has $name $seen) }}
{{- $seen = append $seen $name }}
{{- $kept = prepend $kept $item }}
{{- end }}
{{- end }}
{{- toYaml $kept }}
{{- end }}
