{{- $_ := include "zk-entrypoint.prepareValues" . }}
{{- $values := .Values }}
{{- if or $values.upgradeCheck.enabled (and $values.managedUpgrades.enabled $values.managedUpgrades.check) }}
{{- $name := include "zookeeper.fullname" . }}
{{- $labels := include "zk-entrypoint.jobLabels" (dict "root" . "component" "check") | fromYaml }}
{{- $_ := set $labels "zk-upgrade-of" $name }}
{{- /* It follows the safety check, whose messages name the values. */}}
{{- $hook := include "zk-entrypoint.hookAnnotations" (dict "hook" "pre-upgrade" "weight" 1000) | fromYaml }}
{{- $prerequisite := dict "root" . "name" (printf "%s-check" $name) "labels" $labels "annotations" (merge (dict "helm.sh/hook-weight" "-1") $hook) }}
# The new settings. The check runs before the members' ConfigMaps are updated.
apiVersion: v1
kind: ConfigMap
metadata:
  {{- include "zk-entrypoint.metadata" $prerequisite | trim | nindent 2 }}
data:
  {{- include "zk-entrypoint.settings" . | nindent 2 }}
{{- if $values.networkPolicy.enabled }}
---
{{ include "zk-entrypoint.jobNetworkPolicy" $prerequisite }}
{{- end }}
{{- /* Observers need their own check only if their memory limit can differ. */}}
{{- $checks := list (dict "set" $name "ordinal" 0 "resources" $values.resources) }}
{{- if and $values.observers.replicaCount $values.observers.resources }}
{{- $checks = append $checks (dict "set" (printf "%s-observer" $name) "ordinal" 100 "resources" $values.observers.resources) }}
{{- end }}
{{- range $checks }}
---
# Checks the new settings with the new image before any member is replaced. A failed Job is kept, because its log has the reason.
apiVersion: batch/v1
kind: Job
metadata:
  {{- include "zk-entrypoint.metadata" (dict "root" $ "name" (printf "%s-check" .set) "labels" $labels "annotations" (merge (include "zk-entrypoint.hookLogAnnotations" $ | fromYaml) $hook)) | trim | nindent 2 }}
spec:
  backoffLimit: 0
  # Argo CD would wait forever for a pod that cannot start. Helm waits for five minutes.
  activeDeadlineSeconds: 270
  template:
    {{- $spec := include "zk-entrypoint.checkPodSpec" (merge (dict "root" $) .) }}
    {{- /* An annotation can make a webhook inject files that the settings refer to. */}}
    {{- include "zk-entrypoint.upgradePod" (dict "root" $ "labels" $labels "spec" $spec "copiesAnnotations" true) | nindent 4 }}
{{- end }}
{{- end }}

{{- /* A stand-in for a member. Arguments: root, set, ordinal, resources (those of the member). */}}
{{- define "zk-entrypoint.checkPodSpec" }}
{{- $root := .root }}
{{- $values := $root.Values }}
{{- $pod := printf "%s-%d" .set .ordinal }}
{{- /* A ServiceAccount that the chart creates does not exist yet in the upgrade that enables it, or before Argo CD's first sync. */}}
{{- $serviceAccount := include "zk-entrypoint.serviceAccountName" $root }}
{{- if and (include "zk-entrypoint.createsServiceAccount" $root) (not (lookup "v1" "ServiceAccount" $root.Release.Namespace $serviceAccount)) }}
{{- $serviceAccount = "" }}
{{- end }}
{{- $env := list (dict "name" "POD_NAME" "value" $pod) }}
{{- range include "zk-entrypoint.env" (dict "root" $root "withSettings" false) | fromYamlArray }}
{{- if ne .name "POD_NAME" }}
{{- $env = append $env . }}
{{- end }}
{{- end }}
{{- /* Empty directories replace the members' PVCs. */}}
{{- $emptyDir := include "zk-entrypoint.emptyDir" $root | fromJson }}
{{- $volumes := append (include "zk-entrypoint.volumes" $root | fromYamlArray) (dict "name" "data" "emptyDir" $emptyDir) }}
{{- if $values.persistence.dataLogDir.enabled }}
{{- $volumes = append $volumes (dict "name" "data-log" "emptyDir" $emptyDir) }}
{{- end }}
{{- /* cert-manager issues a Secret only after the upgrade that adds its Certificate. The check decides whether that is early enough. */}}
{{- $issuedSides := list }}
{{- range $volume := $volumes }}
{{- $side := get (dict "tls-client" "client" "tls-quorum" "quorum") $volume.name }}
{{- if and $side (not (has $side $issuedSides)) (include "zk-entrypoint.usesCertManager" (dict "root" $root "side" $side)) }}
{{- range $volume.projected.sources }}
{{- if and .secret (ne .secret.name (get $values.tls $side).passwordsSecretName) }}
{{- $_ := set .secret "optional" true }}
{{- end }}
{{- end }}
{{- $issuedSides = append $issuedSides $side }}
{{- end }}
{{- end }}
{{- with $issuedSides }}
{{- $env = append $env (dict "name" "UPGRADE_ISSUES_CERTIFICATES" "value" (join "," .)) }}
{{- end }}
{{- $limits := (include "zk-entrypoint.resources" (dict "root" $root "resources" .resources) | fromYaml).limits | default dict }}
# The pod has the host name of the first member, but no DNS record.
hostname: {{ $pod }}
subdomain: {{ include "zk-entrypoint.headlessServiceName" $root }}
automountServiceAccountToken: {{ include "zk-entrypoint.mountsToken" $root }}
{{- with $serviceAccount }}
serviceAccountName: {{ . }}
{{- end }}
{{- with $values.initContainers }}
initContainers:
  {{- include "zk-entrypoint.renderValue" (dict "root" $root "value" .) | nindent 2 }}
{{- end }}
containers:
  - name: check
    command: [zk-entrypoint, check, --before-rollout, {{ $limits.memory | default 0 | toJson | trimAll "\"" | print "--memory-limit=" | quote }}]
    env:
      {{- include "zk-entrypoint.uniqueBy" (dict "key" "name" "items" $env) | nindent 6 }}
    envFrom:
      - configMapRef: { name: {{ include "zookeeper.fullname" $root }}-check }
    {{- with include "zk-entrypoint.envFrom" $root | trim }}
      {{- . | nindent 6 }}
    {{- end }}
    volumeMounts:
      {{- include "zk-entrypoint.uniqueBy" (dict "key" "mountPath" "items" (include "zk-entrypoint.mounts" $root | fromYamlArray)) | nindent 6 }}
volumes:
  {{- include "zk-entrypoint.uniqueBy" (dict "key" "name" "items" $volumes) | nindent 2 }}
{{- end }}
