{{- /* The alert rules, adapted to the release. */}}
{{- define "zk-entrypoint.alerts" -}}
{{- $rules := .Files.Get "files/alerts.yaml" }}
{{- /* A backup may be late by one interval of the schedule, but by no more than a day. */}}
{{- $interval := include "zk-entrypoint.longestIntervalHours" .Values.backup.schedule | int }}
{{- $maxAge := add $interval (min $interval 24) }}
{{- $rules = replace "> 48 * 3600" (printf "> %d * 3600" $maxAge) $rules }}
{{- $rules = replace "[7d]" (printf "[%dd]" (add 5 (max 2 (div $maxAge 24)))) $rules }}
{{- /* A certificate that cert-manager renews late is overdue only after that time. */}}
{{- with and .Values.tls.certManager.enabled .Values.tls.certManager.renewBefore }}
{{- $lifetime := "zk_entrypoint_certificate_lifetime_seconds{MEMBERS} / 4" }}
{{- $rules = replace $lifetime (printf "clamp_max(%s, %d * 3600 * 3 / 4)" $lifetime (trimSuffix "h" . | atoi)) $rules }}
{{- end }}
{{- $members := printf "namespace=\"%s\",job=\"%s\"" .Release.Namespace (include "zookeeper.fullname" .) }}
{{- $runbook := printf "runbook_url: %s#" (.Values.metrics.prometheusRule.runbookUrl | default "docs/runbook.md") }}
{{- $rules | replace "MEMBERS" $members | replace "runbook_url: docs/runbook.md#" $runbook }}
{{- end }}

{{- /* An upper bound for the hours between two runs of a cron schedule. The coarsest field that skips a value decides. */}}
{{- define "zk-entrypoint.longestIntervalHours" -}}
{{- $fields := regexFindAll `\S+` (regexReplaceAll `^\s*(cron_)?tz=\S+` (lower .) "") -1 }}
{{- if eq (len $fields) 5 }}
{{- $hours := include "zk-entrypoint.longestCronGap" (dict "field" (index $fields 1) "first" 0 "count" 24) | int }}
{{- $days := include "zk-entrypoint.longestCronGap" (dict "field" (index $fields 2) "first" 1 "count" 31) | int }}
{{- $months := include "zk-entrypoint.longestCronGap" (dict "field" (index $fields 3) "first" 1 "count" 12 "names" "jan feb mar apr may jun jul aug sep oct nov dec") | int }}
{{- $weekdays := include "zk-entrypoint.longestCronGap" (dict "field" (index $fields 4) "first" 0 "count" 7 "names" "sun mon tue wed thu fri sat") | int }}
{{- if gt $months 1 }}{{ mul $months 31 24 }}
{{- else if gt (max $days $weekdays) 1 }}{{ mul (max $days $weekdays) 24 }}
{{- else }}{{ $hours }}
{{- end }}
{{- else if has "@every" $fields }}
{{- $start := toDate "2006" "2000" }}
{{- div (sub (dateModify (last $fields) $start).Unix $start.Unix | add 3599) 3600 | max 1 }}
{{- else }}
{{- get (dict "@hourly" 1 "@weekly" 168 "@monthly" 744 "@yearly" 8784 "@annually" 8784) (join "" $fields) | default 24 }}
{{- end }}
{{- end }}

{{- /* The longest distance between two values of a cron field. Arguments: field, first, count (of possible values), names. */}}
{{- define "zk-entrypoint.longestCronGap" -}}
{{- $last := add .first .count -1 }}
{{- $field := regexReplaceAll `[*?]` .field (printf "%d-%d" .first $last) }}
{{- range $index, $name := .names | default "" | splitList " " | compact }}
{{- $field = replace $name (add $.first $index | toString) $field }}
{{- end }}
{{- $selected := list }}
{{- range splitList "," $field }}
{{- $from := regexFind `^\d+` . | atoi }}
{{- $step := regexFind `/\d+` . | trimPrefix "/" | atoi }}
{{- $to := regexFind `-\d+` . | trimPrefix "-" | atoi | default (ternary $last $from (gt $step 0)) }}
{{- $selected = concat $selected (untilStep $from (min $to $last | add1 | int) (max $step 1 | int)) }}
{{- end }}
{{- $longest := 1 }}
{{- range $from := $selected }}
{{- $gap := $.count }}
{{- range without $selected $from }}
{{- $gap = min $gap (mod (sub (add . $.count) $from) $.count) }}
{{- end }}
{{- $longest = max $longest $gap }}
{{- end }}
{{- $longest }}
{{- end }}
