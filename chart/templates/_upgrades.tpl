{{- /* Helpers for upgradeCheck and managedUpgrades. */}}

{{- /* Returns `true` if the members may read their StatefulSet, so that they leave the ensemble when they are scaled away. */}}
{{- define "zk-entrypoint.leavesByItself" -}}
{{- if or .Values.rbac.create (.Values.managedUpgrades).enabled }}true{{ end }}
{{- end }}

{{- /* Returns `true` if the new settings are checked before an upgrade. */}}
{{- define "zk-entrypoint.checksUpgrades" -}}
{{- if or .Values.upgradeCheck.enabled (and .Values.managedUpgrades.enabled .Values.managedUpgrades.check) }}true{{ end }}
{{- end }}

{{- /* Makes Helm print the log of a failed hook. Flux's helm-controller sets no HookOutputFunc, and would crash instead. */}}
{{- define "zk-entrypoint.hookLogAnnotations" -}}
{{- if not (.Capabilities.APIVersions.Has "helm.toolkit.fluxcd.io/v2") -}}
helm.sh/hook-output-log-policy: hook-failed
{{- end }}
{{- end }}

{{- /* The pod template of a step of an upgrade. Arguments: root, labels, spec, and optionally copiesAnnotations. */}}
{{- define "zk-entrypoint.upgradePod" -}}
{{- include "zk-entrypoint.jobPod" (dict "root" .root "labels" .labels "spec" .spec "overrides" .root.Values.upgradeCheck "copiesAnnotations" .copiesAnnotations) | trim }}
{{- end }}

{{- /* The image that runs the controller and `zk-entrypoint upgrade-step`. */}}
{{- define "zk-entrypoint.upgradeImage" -}}
{{ .Values.managedUpgrades.image | default (include "zk-entrypoint.image" .) }}
{{- end }}

{{- /* How many seconds the replacement of all pods may take. */}}
{{- define "zk-entrypoint.rollOutSeconds" -}}
{{- $timeout := .Values.managedUpgrades.timeout }}
{{- $seconds := mul (regexFind "[0-9]+" $timeout) (get (dict "s" 1 "m" 60 "h" 3600) (trunc -1 $timeout)) }}
{{- add 270 (mul $seconds (add 1 .Values.replicaCount .Values.observers.replicaCount)) }}
{{- end }}

{{- /* A ServiceAccount for `upgrade-step`, with its permissions. Arguments: root, name, labels, annotations, rules (further ones). */}}
{{- define "zk-entrypoint.upgradeAccount" -}}
{{- $metadata := include "zk-entrypoint.metadata" . | trim }}
apiVersion: v1
kind: ServiceAccount
metadata:
  {{- $metadata | nindent 2 }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  {{- $metadata | nindent 2 }}
rules:
  - { apiGroups: [apps], resources: [statefulsets], verbs: [list] }
  - { apiGroups: [""], resources: [pods, events], verbs: [list] }
  # A WebSocket needs get, and in newer versions of Kubernetes also create.
  - { apiGroups: [""], resources: [pods/exec], resourceNames: {{ include "zk-entrypoint.memberPods" .root }}, verbs: [create, get] }
  {{- range .rules }}
  - {{ toJson . }}
  {{- end }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  {{- $metadata | nindent 2 }}
roleRef: { apiGroup: rbac.authorization.k8s.io, kind: Role, name: {{ .name }} }
subjects:
  - { kind: ServiceAccount, name: {{ .name }} }
{{- if .root.Values.networkPolicy.enabled }}
---
{{ include "zk-entrypoint.jobNetworkPolicy" . }}
{{- end }}
{{- end }}

{{- /* The names of the members' pods for a Role, as a JSON list. Those that a scale-down removes can still be running. */}}
{{- define "zk-entrypoint.memberPods" -}}
{{- $set := include "zookeeper.fullname" . }}
{{- $pods := list }}
{{- range until (int (max 9 .Values.replicaCount)) }}
{{- $pods = append $pods (printf "%s-%d" $set .) }}
{{- end }}
{{- range until (int (max 9 .Values.observers.replicaCount)) }}
{{- $pods = append $pods (printf "%s-observer-%d" $set (add 100 .)) }}
{{- end }}
{{- toJson $pods }}
{{- end }}

{{- /* Refuses to turn managedUpgrades off while pods are outdated, because a rolling update would replace them without a check.
       Arguments: root, name. */}}
{{- define "zk-entrypoint.checkUnfinishedUpgrade" -}}
{{- if .root.Release.IsUpgrade }}
{{- with lookup "apps/v1" "StatefulSet" .root.Release.Namespace .name }}
{{- $outdated := sub (int (dig "status" "replicas" 0 .)) (int (dig "status" "updatedReplicas" 0 .)) }}
{{- if and (dig "metadata" "annotations" "zk-entrypoint/managed-upgrades" "" .) (gt $outdated 0) }}
{{- fail (printf "the last managed upgrade of %s is not complete, and without managedUpgrades.enabled Kubernetes would replace its outdated pods without checking the quorum: complete or roll back that upgrade first, or add --set updateStrategy.type=OnDelete" $.name) }}
{{- end }}
{{- end }}
{{- end }}
{{- end }}
