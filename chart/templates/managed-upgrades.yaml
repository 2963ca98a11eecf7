{{- $_ := include "zk-entrypoint.applyBitnamiValues" . }}
{{- $values := .Values }}
{{- if ($values.managedUpgrades).enabled }}
{{- /* `helm upgrade --reuse-values` from an earlier chart version does not add the other defaults. */}}
{{- $managed := $values.managedUpgrades }}
{{- $resources := hasKey $managed "resources" | ternary $managed.resources (dict "requests" (dict "cpu" "100m" "memory" "128Mi") "limits" (dict "cpu" "1" "memory" "256Mi")) }}
{{- $set := include "zookeeper.fullname" . }}
{{- $name := printf "%s-upgrade" $set }}
{{- $labels := include "zk-entrypoint.hookLabels" (dict "root" . "component" "upgrade") | fromYaml }}
{{- $deletion := dict "helm.sh/hook-delete-policy" "before-hook-creation,hook-succeeded" }}
{{- /* As hooks, the permissions exist only during an upgrade, including the one that enables this value. Helm deletes them after
       each phase, and Argo CD after the whole sync. */}}
{{- $hook := merge (dict "helm.sh/hook" "pre-upgrade,pre-rollback,post-upgrade,post-rollback" "argocd.argoproj.io/hook" "PreSync" "helm.sh/hook-weight" "-1") $deletion }}
{{- $metadata := include "zk-entrypoint.metadata" (dict "root" . "name" $name "labels" $labels "annotations" $hook) | trim }}
{{- /* The pods that a scale-down removes can still be running, and a rollback uses the Role of the earlier revision. */}}
{{- $pods := list }}
{{- range until (int (max 9 $values.replicaCount)) }}
{{- $pods = append $pods (printf "%s-%d" $set .) }}
{{- end }}
{{- range until (int (max 9 $values.observers.replicaCount)) }}
{{- $pods = append $pods (printf "%s-observer-%d" $set (add 100 .)) }}
{{- end }}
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
  - { apiGroups: [""], resources: [pods], verbs: [list] }
  - { apiGroups: [""], resources: [pods], resourceNames: {{ toJson $pods }}, verbs: [delete] }
  # A WebSocket needs get, and in newer versions of Kubernetes also create.
  - { apiGroups: [""], resources: [pods/exec], resourceNames: {{ toJson $pods }}, verbs: [create, get] }
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  {{- $metadata | nindent 2 }}
roleRef: { apiGroup: rbac.authorization.k8s.io, kind: Role, name: {{ $name }} }
subjects:
  - { kind: ServiceAccount, name: {{ $name }} }
{{- if $values.networkPolicy.enabled }}
---
# The Jobs connect to the API server, whose address the chart cannot know. Nothing connects to the Jobs.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  {{- $metadata | nindent 2 }}
spec:
  podSelector:
    matchLabels:
      {{- toYaml $labels | nindent 6 }}
  policyTypes: [Ingress, Egress]
  egress: [{}]
{{- end }}
{{- /* The first Job follows the check and any hooks of a parent chart. Argo CD must run the second in the same phase and wave as the
       StatefulSets, because anything later waits until they are healthy, and the upgrade may be what repairs them. */}}
{{- $jobs := list
  (dict "name" (printf "%s-prepare" $set)
    "args" (list "prepare" $set (printf "--replicas=%d" (int $values.replicaCount)) (printf "--observers=%d" (int $values.observers.replicaCount)))
    "hook" (dict "helm.sh/hook" "pre-upgrade,pre-rollback" "helm.sh/hook-weight" "999"))
  (dict "name" $name "labels" (dict "zk-upgrade-of" $set)
    "args" (list "roll-out" $set (printf "--timeout=%s" ($managed.timeout | default "10m")))
    "hook" (dict "helm.sh/hook" "post-upgrade,post-rollback" "argocd.argoproj.io/hook" "Sync")) }}
{{- range $jobs }}
---
apiVersion: batch/v1
kind: Job
metadata:
  {{- include "zk-entrypoint.metadata" (dict "root" $ "name" .name "labels" $labels "annotations" (merge .hook $deletion (dict "helm.sh/hook-output-log-policy" "hook-failed"))) | trim | nindent 2 }}
spec:
  backoffLimit: 0
  # A pod that is evicted or deleted is replaced, and the new one continues. It exits with 130 after SIGTERM.
  podFailurePolicy:
    rules:
      - { action: Ignore, onPodConditions: [{ type: DisruptionTarget, status: "True" }] }
      - { action: Ignore, onExitCodes: { containerName: upgrade, operator: In, values: [130] } }
  {{- if ne .name $name }}
  # Argo CD would wait forever for a pod that cannot start.
  activeDeadlineSeconds: 270
  {{- end }}
  # A failed Job is kept for a day, because its log has the reason.
  ttlSecondsAfterFinished: 86400
  template:
    {{- include "zk-entrypoint.hookPod" (dict "root" $ "labels" (merge (dict) (.labels | default dict) $labels)) | trim | nindent 4 }}
      serviceAccountName: {{ $name }}
      containers:
        - name: upgrade
          image: {{ $managed.image | default (include "zk-entrypoint.image" $) }}
          imagePullPolicy: {{ $values.image.pullPolicy }}
          command: [zk-entrypoint, upgrade-step]
          args: {{ toJson .args }}
          terminationMessagePolicy: FallbackToLogsOnError
          {{- with $resources }}
          resources:
            {{- toYaml . | nindent 12 }}
          {{- end }}
          {{- if $values.containerSecurityContext.enabled }}
          securityContext:
            {{- include "zk-entrypoint.securityContext" (dict "root" $ "context" $values.containerSecurityContext) | nindent 12 }}
          {{- end }}
{{- end }}
{{- end }}
