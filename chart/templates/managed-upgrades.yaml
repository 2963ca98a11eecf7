{{- /* The hooks of managedUpgrades, which only check and wait. The controller is in _controller.tpl. */}}
{{- $_ := include "zk-entrypoint.prepareValues" . }}
{{- $values := .Values }}
{{- if $values.managedUpgrades.enabled }}
{{- $set := include "zookeeper.fullname" . }}
{{- $deletion := dict "helm.sh/hook-delete-policy" "before-hook-creation,hook-succeeded" }}
{{- /* A check can leave the release in pending-rollback, which is worth the risk only if the rollback can delete data or
       replace a CA. Helm runs the hooks of the revision that it restores, so the first generation needs the check too. */}}
{{- $deletesClaims := include "zk-entrypoint.deletesScaledClaims" . }}
{{- $caSteps := list }}
{{- range $side := list "client" "quorum" }}
{{- $ca := include "zk-entrypoint.privateCa" (dict "root" $ "side" $side) | fromJson }}
{{- if $ca.isUsed }}
{{- $caSteps = append $caSteps (printf "%s=%d" $side (int $ca.step)) }}
{{- end }}
{{- end }}
{{- $checksRollback := or $deletesClaims $caSteps }}

{{- /* The permissions of the checks are hooks too, because the first upgrade needs them before Helm applies anything. */}}
{{- $account := printf "%s-upgrade" $set }}
{{- $labels := include "zk-entrypoint.jobLabels" (dict "root" . "component" "upgrade") | fromYaml }}
{{- $preflight := printf "%s-preflight" $set }}
{{- $mayStop := dict "apiGroups" (list "") "resources" (list "pods") "resourceNames" (list $preflight) "verbs" (list "patch") }}
{{- /* With a cluster, the templates decide about the password themselves. */}}
{{- $wantsSecret := and (not (include "zk-entrypoint.seesCluster" .)) (include "zk-entrypoint.wantsQuorumSecret" .) }}
{{- $mayCreate := and $wantsSecret (dict "apiGroups" (list "") "resources" (list "secrets") "verbs" (list "create")) }}
{{- $hook := merge (dict "helm.sh/hook" (ternary "pre-upgrade" "pre-upgrade,pre-rollback" (empty $checksRollback)) "helm.sh/hook-weight" "-4") $deletion }}
{{ include "zk-entrypoint.upgradeAccount" (dict "root" . "name" $account "labels" $labels "annotations" $hook "rules" (compact (list $mayStop $mayCreate))) }}
{{- $_ := merge $deletion (include "zk-entrypoint.hookLogAnnotations" . | fromYaml) }}
{{- /* `kubectl zk status` finds the checks by this label. */}}
{{- $_ := set $labels "zk-upgrade-of" $set }}

{{- /* The check follows the hooks of a parent chart, and the wait precedes them. */}}
{{- $size := list $set (printf "--replicas=%d" (int $values.replicaCount)) (printf "--observers=%d" (int $values.observers.replicaCount)) }}
{{- /* Argo CD also runs this Job before the first sync. */}}
{{- $prepareEnv := list
  (and (not $values.allowSecurityDowngrade) (dict "name" "UPGRADE_PROTECTIONS" "value" (include "zk-entrypoint.protections" . | default "none")))
  (and $wantsSecret (dict "name" "UPGRADE_QUORUM_SECRET" "value" (include "zk-entrypoint.quorumSecretName" .))) }}
{{- $jobs := list
  (dict "name" (printf "%s-prepare" $set) "account" $account "labels" $labels "deadline" 270
    "args" (prepend $size "check-size")
    "env" (compact $prepareEnv)
    "hook" (dict "helm.sh/hook" "pre-upgrade" "helm.sh/hook-weight" "999"))
  (dict "name" (printf "%s-upgrade" $set) "account" (printf "%s-rollout" $set) "deadline" (add 60 (include "zk-entrypoint.rollOutSeconds" .))
    "labels" (include "zk-entrypoint.jobLabels" (dict "root" . "component" "rollout") | fromYaml)
    "args" (list "wait-for-controller" $set)
    "hook" (dict "helm.sh/hook" "post-install,post-upgrade" "helm.sh/hook-weight" "-999")) }}
{{- if $checksRollback }}
{{- /* If the PVCs stay, any number of voters is allowed. The largest one says that to every image. */}}
{{- $checkedSize := empty $deletesClaims | ternary (list $set "--replicas=255") $size }}
{{- $env := list (dict "name" "UPGRADE_RELEASE" "value" .Release.Name) (and $caSteps (dict "name" "UPGRADE_CA_STEPS" "value" (join "," $caSteps))) }}
{{- $jobs = append $jobs
  (dict "name" (printf "%s-rollback" $set) "account" $account "labels" $labels "deadline" 270
    "args" (prepend $checkedSize "check-rollback")
    "env" (compact $env)
    "hook" (dict "helm.sh/hook" "pre-rollback" "helm.sh/hook-weight" "999")) }}
{{- end }}

{{- if include "zk-entrypoint.checksUpgrades" . }}
{{- $spec := include "zk-entrypoint.preflightPodSpec" (dict "root" . "account" $account) }}
{{- $pod := include "zk-entrypoint.upgradePod" (dict "root" . "labels" $labels "spec" $spec) | fromYaml }}
{{- $hook := merge (dict "helm.sh/hook" "pre-upgrade" "helm.sh/hook-weight" "-2") $deletion $pod.metadata.annotations }}
---
# Reports why the new image cannot start, which the Jobs cannot do themselves. It can end early only because its name is known.
apiVersion: v1
kind: Pod
metadata:
  {{- include "zk-entrypoint.metadata" (dict "root" . "name" $preflight "labels" $pod.metadata.labels "annotations" $hook) | trim | nindent 2 }}
spec:
  {{- toYaml $pod.spec | nindent 2 }}
{{- /* A pod's deadline counts only from its start on a node, so a Job first proves that such a pod can be scheduled. */}}
{{- $standIn := fromYaml $spec }}
{{- range $standIn.containers }}
{{- $_ := mergeOverwrite (unset . "args") (pick (first $standIn.containers) "image" "imagePullPolicy") (dict "command" (list "true")) }}
{{- end }}
{{- $jobs = append $jobs (dict "name" $preflight "labels" $labels "deadline" 270 "spec" $standIn "hook" (dict "helm.sh/hook" "pre-upgrade" "helm.sh/hook-weight" "-3")) }}
{{- end }}

{{- range $jobs }}
{{- $container := dict "name" "upgrade" "image" (include "zk-entrypoint.upgradeImage" $) }}
{{- $container = merge $container (dict "command" (concat (list "zk-entrypoint" "upgrade-step") (.args | default list))) (pick . "env") }}
{{- $spec := .spec | default (dict "serviceAccountName" .account "containers" (list $container)) }}
{{- /* The waiting Job needs the label too, but on its pod it would match the controller's selector. */}}
{{- $jobLabels := merge (dict "zk-upgrade-of" $set) .labels }}
---
apiVersion: batch/v1
kind: Job
metadata:
  {{- include "zk-entrypoint.metadata" (dict "root" $ "name" .name "labels" $jobLabels "annotations" (merge .hook $deletion)) | trim | nindent 2 }}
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
    {{- include "zk-entrypoint.upgradePod" (dict "root" $ "labels" .labels "spec" (toYaml $spec)) | nindent 4 }}
{{- end }}
{{- end }}

{{- /* One container starts the new image, and the other watches it from the image that a member runs. Together, they also need
       as much room as the controller and the Job that waits for it. Arguments: root, account. */}}
{{- define "zk-entrypoint.preflightPodSpec" }}
{{- $set := include "zookeeper.fullname" .root }}
{{- $image := "" }}
{{- $imageId := "" }}
{{- range until (int .root.Values.replicaCount) }}
{{- if not $image }}
{{- $pod := lookup "v1" "Pod" $.root.Release.Namespace (printf "%s-%d" $set .) }}
{{- range dig "status" "containerStatuses" list $pod }}
{{- if and .ready (eq .name "zookeeper") }}
{{- $imageId = .imageID | default "" }}
{{- range $pod.spec.containers }}
{{- $image = ternary .image $image (eq .name "zookeeper") }}
{{- end }}
{{- end }}
{{- end }}
{{- end }}
{{- end }}
{{- /* A policy that has just begun to require digests would deny the members' tag. */}}
{{- if and (contains "@" (include "zk-entrypoint.image" .root)) (not (contains "@" $image)) }}
{{- $name := regexReplaceAll `:[^:/]*$` $image "" }}
{{- $image = ternary $imageId "" (hasPrefix (print $name "@") $imageId) }}
{{- end }}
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
    image: {{ $image | default (include "zk-entrypoint.image" .root) }}
    imagePullPolicy: IfNotPresent
    command: [zk-entrypoint, upgrade-step, watch-image, {{ quote $set }}]
  - name: new-image
    command: [zk-entrypoint, --version]
{{- end }}
