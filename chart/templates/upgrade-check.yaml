{{- $_ := include "zk-entrypoint.applyBitnamiValues" . }}
{{- $values := .Values }}
{{- $managed := $values.managedUpgrades | default dict }}
{{- /* `helm upgrade --reuse-values` from an earlier chart version does not add the defaults of these values. */}}
{{- if or ($values.upgradeCheck).enabled (and $managed.enabled (ne (toString $managed.check) "false")) }}
{{- $name := include "zookeeper.fullname" . }}
{{- /* A ServiceAccount that the chart creates does not exist yet in the upgrade that enables it, or before Argo CD's first sync. */}}
{{- $serviceAccount := include "zk-entrypoint.serviceAccountName" . }}
{{- if and (or $values.serviceAccount.create $values.rbac.create) (not (lookup "v1" "ServiceAccount" .Release.Namespace $serviceAccount)) }}
{{- $serviceAccount = "" }}
{{- end }}
{{- $labels := include "zk-entrypoint.hookLabels" (dict "root" . "component" "check") | fromYaml }}
{{- $env := list }}
{{- range include "zk-entrypoint.env" (dict "root" . "withSettings" false) | fromYamlArray }}
{{- /* Each Job sets POD_NAME below. */}}
{{- if ne .name "POD_NAME" }}
{{- $env = append $env . }}
{{- end }}
{{- end }}
{{- $hook := dict "helm.sh/hook" (ternary "pre-upgrade,pre-rollback" "pre-upgrade" (not (empty $managed.enabled))) "helm.sh/hook-delete-policy" "before-hook-creation,hook-succeeded" }}
# The new settings. The check runs before the members' ConfigMaps are updated.
apiVersion: v1
kind: ConfigMap
metadata:
  {{- include "zk-entrypoint.metadata" (dict "root" . "name" (printf "%s-check" $name) "labels" $labels "annotations" (merge (dict "helm.sh/hook-weight" "-1") $hook)) | trim | nindent 2 }}
data:
  {{- include "zk-entrypoint.settings" . | nindent 2 }}
{{- /* Empty directories replace the members' PVCs. */}}
{{- $volumes := append (include "zk-entrypoint.volumes" . | fromYamlArray) (dict "name" "data" "emptyDir" dict) }}
{{- if $values.persistence.dataLogDir.enabled }}
{{- $volumes = append $volumes (dict "name" "data-log" "emptyDir" dict) }}
{{- end }}
{{- /* Observers need their own check only if their memory limit can differ. */}}
{{- $checks := list (dict "set" $name "ordinal" 0 "resources" $values.resources) }}
{{- if and $values.observers.replicaCount $values.observers.resources }}
{{- $checks = append $checks (dict "set" (printf "%s-observer" $name) "ordinal" 100 "resources" $values.observers.resources) }}
{{- end }}
{{- range $checks }}
{{- $pod := printf "%s-%d" .set .ordinal }}
---
# Checks the new settings with the new image before any member is replaced. A failed Job is kept, because its log has the reason.
apiVersion: batch/v1
kind: Job
metadata:
  {{- include "zk-entrypoint.metadata" (dict "root" $ "name" (printf "%s-check" .set) "labels" $labels "annotations" (merge (dict "helm.sh/hook-output-log-policy" "hook-failed") $hook)) | trim | nindent 2 }}
spec:
  backoffLimit: 0
  # Argo CD would wait forever for a pod that cannot start. Helm waits for five minutes.
  activeDeadlineSeconds: 270
  template:
    {{- include "zk-entrypoint.hookPod" (dict "root" $ "labels" $labels) | trim | nindent 4 }}
      # The pod has the host name of the first member, but no DNS record.
      hostname: {{ $pod }}
      subdomain: {{ include "zk-entrypoint.headlessServiceName" $ }}
      automountServiceAccountToken: {{ $values.automountServiceAccountToken }}
      {{- with $serviceAccount }}
      serviceAccountName: {{ . }}
      {{- end }}
      {{- with $values.initContainers }}
      initContainers:
        {{- include "zk-entrypoint.renderValue" (dict "root" $ "value" .) | nindent 8 }}
      {{- end }}
      containers:
        - name: check
          image: {{ include "zk-entrypoint.image" $ }}
          imagePullPolicy: {{ $values.image.pullPolicy }}
          command: [zk-entrypoint, check, --before-rollout]
          terminationMessagePolicy: FallbackToLogsOnError
          env:
            - { name: POD_NAME, value: {{ $pod }} }
            {{- include "zk-entrypoint.uniqueBy" (dict "key" "name" "items" $env) | nindent 12 }}
          envFrom:
            - configMapRef: { name: {{ $name }}-check }
          {{- with include "zk-entrypoint.envFrom" $ | trim }}
            {{- . | nindent 12 }}
          {{- end }}
          {{- with include "zk-entrypoint.resources" (dict "root" $ "resources" .resources) | fromYaml }}
          resources:
            {{- toYaml . | nindent 12 }}
          {{- end }}
          {{- if $values.containerSecurityContext.enabled }}
          securityContext:
            {{- include "zk-entrypoint.securityContext" (dict "root" $ "context" $values.containerSecurityContext) | nindent 12 }}
          {{- end }}
          volumeMounts:
            {{- include "zk-entrypoint.uniqueBy" (dict "key" "mountPath" "items" (include "zk-entrypoint.mounts" $ | fromYamlArray)) | nindent 12 }}
      volumes:
        {{- include "zk-entrypoint.uniqueBy" (dict "key" "name" "items" $volumes) | nindent 8 }}
{{- end }}
{{- end }}
