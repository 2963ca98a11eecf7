{{- /* Helpers for upgradeCheck and managedUpgrades. */}}

{{- /* Returns `true` if the members may read their StatefulSet, so that they leave the ensemble when they are scaled away. */}}
{{- define "zk-entrypoint.leavesByItself" -}}
{{- if or .Values.rbac.create (.Values.managedUpgrades).enabled }}true{{ end }}
{{- end }}

{{- /* Returns `true` if the new settings are checked before an upgrade. */}}
{{- define "zk-entrypoint.checksUpgrades" -}}
{{- if or .Values.upgradeCheck.enabled (and .Values.managedUpgrades.enabled .Values.managedUpgrades.check) }}true{{ end }}
{{- end }}

{{- /* The pod template of a step of an upgrade. Arguments: root, labels, spec. */}}
{{- define "zk-entrypoint.upgradePod" -}}
{{- include "zk-entrypoint.jobPod" (dict "root" .root "labels" .labels "spec" .spec "overrides" .root.Values.upgradeCheck "copiesMetadata" true) | trim }}
{{- end }}

{{- /* The spec of a Job that runs `zk-entrypoint upgrade-step`. Arguments: root, labels, account, args, env, deadline. */}}
{{- define "zk-entrypoint.upgradeJobSpec" -}}
{{- $container := dict "name" "upgrade" "command" (list "zk-entrypoint" "upgrade-step") "args" .args }}
{{- with .root.Values.managedUpgrades.image }}
{{- $_ := set $container "image" . }}
{{- end }}
{{- with .env }}
{{- $_ := set $container "env" . }}
{{- end }}
backoffLimit: 0
# A pod that is evicted or deleted is replaced, and the new one continues. It exits with 130 after SIGTERM.
podFailurePolicy:
  rules:
    - { action: Ignore, onPodConditions: [{ type: DisruptionTarget, status: "True" }] }
    - { action: Ignore, onExitCodes: { containerName: upgrade, operator: In, values: [130] } }
# A Job whose pod cannot start would otherwise never end.
activeDeadlineSeconds: {{ .deadline }}
template:
  {{- include "zk-entrypoint.upgradePod" (dict "root" .root "labels" .labels "spec" (toYaml (dict "serviceAccountName" .account "containers" (list $container)))) | nindent 2 }}
{{- end }}

{{- /* A ServiceAccount for upgrade Jobs, with its permissions. Arguments: root, name, labels, annotations, rule (a further one). */}}
{{- define "zk-entrypoint.upgradeAccount" -}}
{{- $metadata := include "zk-entrypoint.metadata" (omit . "rule") | trim }}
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
  - { apiGroups: [batch], resources: [jobs], verbs: [list] }
  - { apiGroups: [""], resources: [pods, events], verbs: [list] }
  # A WebSocket needs get, and in newer versions of Kubernetes also create.
  - { apiGroups: [""], resources: [pods/exec], resourceNames: {{ include "zk-entrypoint.upgradedPods" .root }}, verbs: [create, get] }
  - {{ toJson .rule }}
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
# The Jobs connect to the API server, whose address the chart cannot know. Nothing connects to the Jobs.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  {{- $metadata | nindent 2 }}
spec:
  podSelector:
    matchLabels:
      {{- toYaml .labels | nindent 6 }}
  policyTypes: [Ingress, Egress]
  egress: [{}]
{{- end }}
{{- end }}

{{- /* The pods that an upgrade may enter, as a JSON list. Those that a scale-down removes can still be running. */}}
{{- define "zk-entrypoint.upgradedPods" -}}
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
