{{- /* Helpers for safetyCheck, upgradeCheck and managedUpgrades. */}}

{{- /* Returns `true` if the members may read their StatefulSet, so that they leave the ensemble when they are scaled away. */}}
{{- define "zk-entrypoint.leavesByItself" -}}
{{- if or .Values.rbac.create .Values.managedUpgrades.enabled }}true{{ end }}
{{- end }}

{{- /* The annotations of a hook. Arguments: hook, weight. */}}
{{- define "zk-entrypoint.hookAnnotations" -}}
helm.sh/hook: {{ .hook }}
helm.sh/hook-weight: {{ quote .weight }}
helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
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
  {{- range concat .rules (include "zk-entrypoint.expansion" .root | fromJson).rules }}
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

{{- /* A Job that runs `upgrade-step` as a hook. Arguments: root, name, account, component, hook, weight, deadline, step, env. */}}
{{- define "zk-entrypoint.upgradeJob" -}}
{{- $set := include "zookeeper.fullname" .root }}
{{- $labels := include "zk-entrypoint.jobLabels" . | fromYaml }}
{{- /* `kubectl zk status` finds the Jobs by this label. On the pod of the waiting Job, it would match the controller's selector. */}}
{{- $jobLabels := merge (dict "zk-upgrade-of" $set) $labels }}
{{- $container := dict "name" "upgrade" "image" (include "zk-entrypoint.upgradeImage" .root) "command" (list "zk-entrypoint" "upgrade-step" .step $set) }}
{{- $spec := dict "serviceAccountName" .account "containers" (list (merge $container (pick . "env"))) }}
{{- $annotations := merge (include "zk-entrypoint.hookAnnotations" . | fromYaml) (include "zk-entrypoint.hookLogAnnotations" .root | fromYaml) -}}
apiVersion: batch/v1
kind: Job
metadata:
  {{- include "zk-entrypoint.metadata" (dict "root" .root "name" .name "labels" $jobLabels "annotations" $annotations) | trim | nindent 2 }}
spec:
  # A failed Job is kept for a day, because its log has the reason.
  ttlSecondsAfterFinished: 86400
  backoffLimit: 2
  # A new pod continues after an eviction or SIGTERM (130), and after a reboot of the node (137, 255).
  podFailurePolicy:
    rules:
      - { action: Ignore, onPodConditions: [{ type: DisruptionTarget, status: "True" }] }
      - { action: Ignore, onExitCodes: { operator: In, values: [130] } }
      - { action: FailJob, onExitCodes: { operator: NotIn, values: [137, 255] } }
  # A Job whose pod cannot start would otherwise never end.
  activeDeadlineSeconds: {{ .deadline }}
  template:
    {{- include "zk-entrypoint.upgradePod" (dict "root" .root "labels" (eq .component "rollout" | ternary $labels $jobLabels) "spec" (toYaml $spec)) | nindent 4 }}
{{- end }}
