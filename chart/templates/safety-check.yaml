{{- /* The Job that compares the running ensemble with the declaration. Its permissions are hooks too, because it needs them before
       Helm applies anything. It follows the hooks of a parent chart, which may create its pull Secret. */}}
{{- $_ := include "zk-entrypoint.prepareValues" . }}
{{- if .Values.safetyCheck.enabled }}
{{- $set := include "zookeeper.fullname" . }}
{{- $text := include "zk-entrypoint.declaration" . }}
{{- $declaration := fromJson $text }}
{{- /* A refusal leaves the release in pending-rollback, which is worth the risk only if the rollback can delete data or replace a
       CA. Helm runs the hooks of the revision that it restores, so the first generation needs the check too. */}}
{{- $checksRollback := or $declaration.deletesScaledClaims $declaration.caSteps }}
{{- $secrets := prepend (include "zk-entrypoint.caSecrets" . | fromJsonArray) $declaration.password.secret }}
{{- $rules := list
  (dict "apiGroups" (list "") "resources" (list "services") "verbs" (list "list"))
  (dict "apiGroups" (list "networking.k8s.io") "resources" (list "networkpolicies") "verbs" (list "list"))
  (dict "apiGroups" (list "") "resources" (list "configmaps") "resourceNames" (list (print $set "-config") (print $set "-rollout")) "verbs" (list "list"))
  (dict "apiGroups" (list "") "resources" (list "secrets") "resourceNames" $secrets "verbs" (list "list"))
  (and $declaration.password.isGenerated (dict "apiGroups" (list "") "resources" (list "secrets") "verbs" (list "create"))) }}
{{- /* The kubelet expands $(NAME) and $$ in a value. */}}
{{- $env := list (dict "name" "UPGRADE_DECLARATION" "value" (replace "$" "$$" $text)) }}
{{- $job := dict "root" . "account" (print $set "-upgrade") "component" "upgrade" "weight" 999 "deadline" 270 "env" $env }}
{{- $hook := dict "hook" (print "pre-install,pre-upgrade" (empty $checksRollback | ternary "" ",pre-rollback")) "weight" -4 }}
{{ include "zk-entrypoint.upgradeAccount" (dict
  "root" . "name" $job.account "rules" (compact $rules) "labels" (include "zk-entrypoint.jobLabels" $job | fromYaml)
  "annotations" (include "zk-entrypoint.hookAnnotations" $hook | fromYaml)) }}
---
{{ include "zk-entrypoint.upgradeJob" (mergeOverwrite (dict "name" (print $set "-prepare") "step" "compare" "hook" "pre-install,pre-upgrade") $job) }}
{{- if $checksRollback }}
---
{{ include "zk-entrypoint.upgradeJob" (mergeOverwrite (dict "name" (print $set "-rollback") "step" "compare-rollback" "hook" "pre-rollback") $job) }}
{{- end }}
{{- end }}
