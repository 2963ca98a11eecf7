{{- $_ := include "zk-entrypoint.applyBitnamiValues" . }}
{{- $values := .Values }}
{{- if ($values.managedUpgrades).enabled }}
{{- include "zk-entrypoint.checkScaleDown" . }}
{{- $set := include "zookeeper.fullname" . }}
{{- /* `kubectl zk status` finds the steps of an upgrade by this label. */}}
{{- $step := dict "zk-upgrade-of" $set }}
{{- $timeout := $values.managedUpgrades.timeout }}
{{- $seconds := mul (regexFind "[0-9]+" $timeout) (get (dict "s" 1 "m" 60 "h" 3600) (trunc -1 $timeout)) }}
{{- $deadline := add 270 (mul $seconds (add 1 $values.replicaCount $values.observers.replicaCount)) }}
{{- $rollOut := list "roll-out" $set (printf "--timeout=%s" $timeout) }}

{{- /* The roll-out is no hook, so it begins when the StatefulSets change, whatever Helm skips or waits for. Its names differ from
       those of the hooks, which a rollback to an earlier chart version deletes. */}}
{{- $account := printf "%s-rollout" $set }}
{{- $labels := include "zk-entrypoint.jobLabels" (dict "root" . "component" "rollout") | fromYaml }}
{{- $mayDelete := dict "apiGroups" (list "") "resources" (list "pods") "resourceNames" (include "zk-entrypoint.upgradedPods" . | fromJsonArray) "verbs" (list "delete") }}
{{ include "zk-entrypoint.upgradeAccount" (dict "root" . "name" $account "labels" $labels "rule" $mayDelete) }}
{{- $_ := merge $labels $step }}
{{- $spec := include "zk-entrypoint.upgradeJobSpec" (dict "root" . "labels" $labels "account" $account "args" $rollOut "deadline" $deadline) | trim }}
{{- /* Jobs are immutable, and a repeated upgrade must run a new one. */}}
{{- $job := printf "%s-%s" $account (print .Release.Revision $spec (include (print .Template.BasePath "/stateful-set.yaml") .) | sha256sum | trunc 8) }}
{{- $annotations := dict "argocd.argoproj.io/sync-options" "Force=true,Replace=true" "helm.toolkit.fluxcd.io/driftDetection" "disabled" }}
---
# Replaces the outdated pods, one at a time while the others have a quorum. Argo CD creates it again in each sync.
apiVersion: batch/v1
kind: Job
metadata:
  {{- include "zk-entrypoint.metadata" (dict "root" . "name" $job "labels" $labels "annotations" $annotations) | trim | nindent 2 }}
spec:
  {{- /* Argo CD always renders the first revision, and would report the deleted Job as drift. */}}
  {{- if gt .Release.Revision 1 }}
  # Helm never deletes the Job of a failed upgrade.
  ttlSecondsAfterFinished: 86400
  {{- end }}
  {{- $spec | nindent 2 }}

{{- $deletion := dict "helm.sh/hook-delete-policy" "before-hook-creation,hook-succeeded" }}
{{- /* Argo CD has no cluster access and no rollback, and would take this hook and the Job for duplicates. */}}
{{- $canRollBack := lookup "v1" "ConfigMap" .Release.Namespace "kube-root-ca.crt" }}
{{- if $canRollBack }}
---
# A failed upgrade can leave the Job above in place, so a rollback to this revision deletes it first. A hook that fails would
# leave the release in pending-rollback, so this one runs no pod.
{{- /* Without a namespace, a post-renderer does not see a duplicate. */}}
apiVersion: batch/v1
kind: Job
metadata:
  {{- $hook := merge (dict "helm.sh/hook" "pre-rollback" "helm.sh/hook-weight" "1000") $deletion }}
  {{- omit (include "zk-entrypoint.metadata" (dict "root" . "name" $job "labels" $labels "annotations" $hook) | fromYaml) "namespace" | toYaml | nindent 2 }}
spec:
  completions: 0
  {{- $spec | nindent 2 }}
{{- end }}

{{- /* A check can leave the release in pending-rollback, which is worth the risk only if the rollback can delete data. */}}
{{- $checksRollback := and $canRollBack (include "zk-entrypoint.deletesScaledClaims" .) }}

{{- /* The hooks only check and wait. Their permissions are hooks too, because the first upgrade needs them before Helm applies anything. */}}
{{- $account = printf "%s-upgrade" $set }}
{{- $labels = include "zk-entrypoint.jobLabels" (dict "root" . "component" "upgrade") | fromYaml }}
{{- $preflight := printf "%s-preflight" $set }}
{{- $mayStop := dict "apiGroups" (list "") "resources" (list "pods") "resourceNames" (list $preflight) "verbs" (list "patch") }}
{{- $hook := merge (dict "helm.sh/hook" "pre-upgrade" "helm.sh/hook-weight" "-3") $deletion }}
{{- if $checksRollback }}
{{- $_ := set $hook "helm.sh/hook" "pre-upgrade,pre-rollback" }}
{{- end }}
---
{{ include "zk-entrypoint.upgradeAccount" (dict "root" . "name" $account "labels" $labels "annotations" $hook "rule" $mayStop) }}
{{- $_ := set $deletion "helm.sh/hook-output-log-policy" "hook-failed" }}

{{- $runningImage := "" }}
{{- if and .Release.IsUpgrade (include "zk-entrypoint.checksUpgrades" .) }}
{{- range until (int $values.replicaCount) }}
{{- if not $runningImage }}
{{- $pod := lookup "v1" "Pod" $.Release.Namespace (printf "%s-%d" $set .) }}
{{- range dig "status" "containerStatuses" list $pod }}
{{- if and .ready (eq .name "zookeeper") }}
{{- range $pod.spec.containers }}
{{- $runningImage = ternary .image $runningImage (eq .name "zookeeper") }}
{{- end }}
{{- end }}
{{- end }}
{{- end }}
{{- end }}
{{- end }}
{{- if $runningImage }}
{{- $spec := include "zk-entrypoint.preflightPodSpec" (dict "root" . "account" $account "image" $runningImage) }}
{{- $pod := include "zk-entrypoint.upgradePod" (dict "root" . "labels" (merge (dict) $labels $step) "spec" $spec) | fromYaml }}
{{- $hook := merge (dict "helm.sh/hook" "pre-upgrade" "helm.sh/hook-weight" "-2") $deletion $pod.metadata.annotations }}
---
# Reports why the Jobs could not start, which they cannot do themselves. It is no Job, so Helm prints why the API server rejects it.
apiVersion: v1
kind: Pod
metadata:
  {{- include "zk-entrypoint.metadata" (dict "root" . "name" $preflight "labels" $pod.metadata.labels "annotations" $hook) | trim | nindent 2 }}
spec:
  {{- toYaml $pod.spec | nindent 2 }}
{{- end }}

{{- /* An earlier image ignores UPGRADE_STEP, and runs the step in the arguments, as its own chart did. The check follows
       the hooks of a parent chart, and the wait precedes them. */}}
{{- $prepare := dict "name" (printf "%s-prepare" $set) "account" $account "labels" (merge (dict) $labels $step) "deadline" 270
    "args" (list "prepare" $set (printf "--replicas=%d" (int $values.replicaCount)) (printf "--observers=%d" (int $values.observers.replicaCount)))
    "env" (list (dict "name" "UPGRADE_STEP" "value" "check"))
    "hook" (dict "helm.sh/hook" "pre-upgrade" "helm.sh/hook-weight" "999") }}
{{- $jobs := list $prepare
  (dict "name" (printf "%s-upgrade" $set) "account" (printf "%s-rollout" $set) "deadline" (add 60 $deadline) "args" $rollOut
    "labels" (include "zk-entrypoint.jobLabels" (dict "root" . "component" "rollout") | fromYaml)
    "env" (list (dict "name" "UPGRADE_STEP" "value" "wait") (dict "name" "UPGRADE_JOB" "value" $job))
    "hook" (dict "helm.sh/hook" "post-install,post-upgrade" "helm.sh/hook-weight" "-999")) }}
{{- if $checksRollback }}
{{- $env := list (dict "name" "UPGRADE_STEP" "value" "check-rollback") (dict "name" "UPGRADE_RELEASE" "value" .Release.Name) }}
{{- $jobs = append $jobs (merge (dict "name" (printf "%s-rollback" $set) "env" $env "hook" (dict "helm.sh/hook" "pre-rollback")) $prepare) }}
{{- end }}
{{- range $jobs }}
---
apiVersion: batch/v1
kind: Job
metadata:
  {{- include "zk-entrypoint.metadata" (dict "root" $ "name" .name "labels" .labels "annotations" (merge .hook $deletion)) | trim | nindent 2 }}
spec:
  # A failed Job is kept for a day, because its log has the reason.
  ttlSecondsAfterFinished: 86400
  {{- include "zk-entrypoint.upgradeJobSpec" (merge (dict "root" $) .) | trim | nindent 2 }}
{{- end }}
{{- end }}

{{- /* One container starts the new image, and the other watches it from the image that a member runs. Together, they also need
       as much room as the two Jobs that run later. Arguments: root, account, image. */}}
{{- define "zk-entrypoint.preflightPodSpec" }}
serviceAccountName: {{ .account }}
activeDeadlineSeconds: 270
# The members' nodes have their image, even if the registry no longer does.
affinity:
  podAffinity:
    preferredDuringSchedulingIgnoredDuringExecution:
      - weight: 100
        podAffinityTerm:
          topologyKey: kubernetes.io/hostname
          labelSelector:
            matchLabels:
              {{- include "zk-entrypoint.releaseLabels" .root | nindent 14 }}
containers:
  - name: watch
    image: {{ .image }}
    imagePullPolicy: IfNotPresent
    # An earlier image does not have this step.
    command: [sh, -c, 'zk-entrypoint upgrade-step watch-image "$0"; [ $? != 69 ]', {{ include "zookeeper.fullname" .root }}]
  - name: new-image
    command: [zk-entrypoint, --version]
{{- end }}
