{{- /* The controller of managedUpgrades. Arguments: root, checksum (that of the StatefulSets). */}}
{{- define "zk-entrypoint.controller" -}}
{{- $set := include "zookeeper.fullname" .root }}
{{- $name := printf "%s-rollout" $set }}
{{- $labels := include "zk-entrypoint.jobLabels" (dict "root" .root "component" "rollout") | fromYaml }}
{{- $rules := list
  (dict "apiGroups" (list "") "resources" (list "pods") "resourceNames" (include "zk-entrypoint.memberPods" .root | fromJsonArray) "verbs" (list "delete"))
  (dict "apiGroups" (list "") "resources" (list "configmaps") "resourceNames" (list $name) "verbs" (list "list" "patch"))
  (dict "apiGroups" (list "apps") "resources" (list "deployments") "resourceNames" (list $name) "verbs" (list "list")) }}
{{- include "zk-entrypoint.upgradeAccount" (dict "root" .root "name" $name "labels" $labels "rules" $rules) }}
{{- $_ := set $labels "zk-upgrade-of" $set }}
{{- $metadata := include "zk-entrypoint.metadata" (dict "root" .root "name" $name "labels" $labels) | trim }}
---
# The controller records here what it has rolled out, or why it could not.
apiVersion: v1
kind: ConfigMap
metadata:
  {{- $metadata | nindent 2 }}
---
# Replaces the outdated pods, one at a time while the others have a quorum.
apiVersion: apps/v1
kind: Deployment
metadata:
  {{- $metadata | nindent 2 }}
spec:
  replicas: 1
  # With a rolling update, a rollback would find the previous pod still Ready.
  strategy: { type: Recreate }
  progressDeadlineSeconds: {{ include "zk-entrypoint.rollOutSeconds" .root }}
  selector:
    matchLabels:
      {{- toYaml $labels | nindent 6 }}
  template:
    {{- include "zk-entrypoint.upgradePod" (dict "root" .root "labels" $labels "spec" (include "zk-entrypoint.controllerPodSpec" .)) | nindent 4 }}
---
{{- /* Helm waits for the controller before it runs the hooks of a parent chart. */}}
{{ include "zk-entrypoint.upgradeJob" (dict
  "root" .root "name" (print $set "-upgrade") "account" $name "component" "rollout" "step" "wait-for-controller"
  "hook" "post-install,post-upgrade" "weight" -999 "deadline" (add 60 (include "zk-entrypoint.rollOutSeconds" .root))) }}
{{- end }}

{{- define "zk-entrypoint.controllerPodSpec" }}
{{- $values := .root.Values }}
{{- $set := include "zookeeper.fullname" .root }}
serviceAccountName: {{ $set }}-rollout
restartPolicy: Always
# Recreate would otherwise wait forever for a pod on a dead node. Two copies at once are safe.
terminationGracePeriodSeconds: 0
containers:
  - name: controller
    image: {{ include "zk-entrypoint.upgradeImage" .root }}
    command: [zk-entrypoint, controller, {{ quote $set }}, --timeout={{ $values.managedUpgrades.timeout }}, --observers={{ int $values.observers.replicaCount }}]
    env:
      - { name: UPGRADE_CHECKSUM, value: {{ quote .checksum }} }
    # Unlike a readiness probe, this one costs nothing once it has passed.
    startupProbe:
      exec: { command: [test, -e, /dev/shm/ready] }
      periodSeconds: 3
      timeoutSeconds: 10
      failureThreshold: 100000000
{{- end }}
