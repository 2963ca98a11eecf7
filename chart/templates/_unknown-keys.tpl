{{- /* Describes the keys in .Values that this chart does not have, one per line. A parent chart may keep values of its own among
       those of this chart, so in a dependency only the evident misspellings count. */}}
{{- define "zk-entrypoint.describeUnknownKeys" -}}
{{- $arguments := dict "values" .Values "known" (.Files.Get "files/keys.json" | fromJson) "prefix" "" }}
{{- if .Chart.IsRoot }}
{{- include "zk-entrypoint.listUnknownKeys" $arguments }}
{{- else }}
{{- $foreign := list }}
{{- range .Files.Get "files/other-names.yaml" | fromYamlArray }}
{{- $foreign = append $foreign .path }}
{{- end }}
{{- $chart := dict "root" . "defaults" (.Files.Get "files/defaults.json" | fromJson) "foreign" $foreign }}
{{- include "zk-entrypoint.listMisspelledKeys" (set (set $arguments "chart" $chart) "meantPrefix" "") }}
{{- end }}
{{- end }}

{{- /* Arguments: values, known (the keys of this chart at that level), prefix. */}}
{{- define "zk-entrypoint.listUnknownKeys" -}}
{{- range $key, $value := .values }}
{{- if not (hasKey $.known $key) }}
{{ $.prefix }}{{ $key }} is not a value of this chart
{{- else if kindIs "map" (get $.known $key) }}
{{- include "zk-entrypoint.listUnknownKeys" (dict "values" $value "known" (get $.known $key) "prefix" (print $.prefix $key ".")) }}
{{- end }}
{{- end }}
{{- end }}

{{- /* A key is misspelled if it resembles a value of this chart that still has its default, and asks for something else. Arguments:
       - values, known, prefix: as above
       - meantPrefix: the prefix with its misspellings corrected
       - chart: root, defaults, and foreign (the paths of Bitnami's values) */}}
{{- define "zk-entrypoint.listMisspelledKeys" -}}
{{- $root := .chart.root }}
{{- range $key, $value := .values }}
{{- $name := $key }}
{{- if not (hasKey $.known $key) }}
{{- $name = get (dict "replicas" "replicaCount" "tls.enabled" "client.enabled") (print $.meantPrefix $key) }}
{{- range $candidate := keys $.known | sortAlpha }}
{{- if and (not $name) (not (has (print $.meantPrefix $candidate) $.chart.foreign)) (include "zk-entrypoint.isSimilarKey" (list $key $candidate)) }}
{{- $name = $candidate }}
{{- end }}
{{- end }}
{{- end }}
{{- $path := print $.prefix $key }}
{{- $meant := print $.meantPrefix $name }}
{{- if has $path $root.Values.parentKeys }}
{{- else if kindIs "map" (get $.known $name) }}
{{- if kindIs "map" $value }}
{{- include "zk-entrypoint.listMisspelledKeys" (dict "values" $value "known" (get $.known $name) "prefix" (print $path ".") "meantPrefix" (print $meant ".") "chart" $.chart) }}
{{- end }}
{{- else if and $name (ne $path $meant) }}
{{- $default := (include "zk-entrypoint.valueAt" (dict "in" $.chart.defaults "path" $meant) | fromJson).value }}
{{- $actual := (include "zk-entrypoint.valueAt" (dict "in" $root.Values "path" $meant) | fromJson).value }}
{{- if and (eq (toJson $actual) (toJson $default)) (ne (toJson $value) (toJson $default)) (or $value $default) }}
{{- $parent := include "zk-entrypoint.valuePrefix" $root }}
{{ $parent }}{{ $path }} is not a value of this chart: did you mean {{ $parent }}{{ $meant }}? If the parent chart uses this key itself, add {{ $path }} to the list {{ $parent }}parentKeys
{{- end }}
{{- end }}
{{- end }}
{{- end }}

{{- /* Returns `true` if two keys differ in at most one letter, or in the order of two adjacent letters. Case, separators and the
       suffix "Name" do not count. Argument: a list of both keys. */}}
{{- define "zk-entrypoint.isSimilarKey" -}}
{{- $words := list }}
{{- range . }}
{{- $words = append $words (regexReplaceAll `[-_]|\Bname$` (lower .) "") }}
{{- end }}
{{- $a := first $words }}
{{- $b := last $words }}
{{- /* Remove what both have in common at the start and at the end. */}}
{{- range $end := list 1 -1 }}
{{- range until (len $a) }}
{{- $letter := trunc $end $a }}
{{- if and $a (eq $letter (trunc $end $b)) }}
{{- $a = eq $end 1 | ternary (trimPrefix $letter $a) (trimSuffix $letter $a) }}
{{- $b = eq $end 1 | ternary (trimPrefix $letter $b) (trimSuffix $letter $b) }}
{{- end }}
{{- end }}
{{- end }}
{{- $isSwap := and (eq (len $a) 2) (eq $b (print (trunc -1 $a) (trunc 1 $a))) }}
{{- if or $isSwap (le (max (len $a) (len $b)) 1) }}true{{ end }}
{{- end }}
