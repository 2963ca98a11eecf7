{{- $_ := include "zk-entrypoint.applyBitnamiValues" . }}
{{- $values := .Values }}
{{- /* `helm upgrade --reuse-values` from an earlier chart version does not add the default of upgradeCheck. */}}
{{- if ($values.upgradeCheck).enabled }}
{{- $name := include "zookeeper.fullname" . }}
{{- $evaluated := dict }}
{{- range $key := list "podAnnotations" "commonLabels" "nodeSelector" }}
{{- $_ := set $evaluated $key (include "zk-entrypoint.renderValue" (dict "root" $ "value" (index $values $key)) | fromYaml) }}
{{- end }}
{{- $labels := merge (dict "app.kubernetes.io/component" "check" "app.kubernetes.io/name" (printf "%s-check" ($values.nameOverride | default .Chart.Name))) (include "zk-entrypoint.releaseLabels" . | fromYaml) }}
{{- /* The hook runs before the ConfigMap is updated, so it needs the new values of the settings that members read from there. */}}
{{- $settings := include "zk-entrypoint.settings" . | fromYaml }}
{{- $env := list }}
{{- range include "zk-entrypoint.env" (dict "root" . "withSettings" true) | fromYamlArray }}
{{- if eq .name "POD_NAME" }}
{{- /* Each Job sets it below. */}}
{{- else if ne (dig "valueFrom" "configMapKeyRef" "name" "" .) (printf "%s-config" $name) }}
{{- $env = append $env . }}
{{- else if hasKey $settings .valueFrom.configMapKeyRef.key }}
{{- $env = append $env (dict "name" .name "value" (get $settings .valueFrom.configMapKeyRef.key)) }}
{{- end }}
{{- end }}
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
  {{- $hook := dict "helm.sh/hook" "pre-upgrade" "helm.sh/hook-delete-policy" "before-hook-creation,hook-succeeded" "helm.sh/hook-output-log-policy" "hook-failed" }}
  {{- include "zk-entrypoint.metadata" (dict "root" $ "name" (printf "%s-check" .set) "labels" $labels "annotations" $hook) | trim | nindent 2 }}
spec:
  backoffLimit: 0
  # Argo CD would wait forever for a pod that cannot start. Helm waits for five minutes.
  activeDeadlineSeconds: 270
  template:
    metadata:
      {{- with $evaluated.podAnnotations }}
      annotations:
        {{- toYaml . | nindent 8 }}
      {{- end }}
      # No Service selects these labels.
      labels:
        {{- toYaml (merge (dict) $labels $evaluated.commonLabels) | nindent 8 }}
    spec:
      restartPolicy: Never
      # The pod has the host name of the first member, but no DNS record.
      hostname: {{ $pod }}
      subdomain: {{ include "zk-entrypoint.headlessServiceName" $ }}
      enableServiceLinks: false
      automountServiceAccountToken: {{ $values.automountServiceAccountToken }}
      {{- /* A ServiceAccount that the chart creates may not exist yet. */}}
      {{- if and $values.serviceAccount.name (not (or $values.serviceAccount.create $values.rbac.create)) }}
      serviceAccountName: {{ $values.serviceAccount.name }}
      {{- end }}
      {{- with include "zk-entrypoint.pullSecrets" $ | trim }}
      {{- . | nindent 6 }}
      {{- end }}
      {{- if $values.podSecurityContext.enabled }}
      securityContext:
        {{- include "zk-entrypoint.securityContext" (dict "root" $ "context" $values.podSecurityContext) | nindent 8 }}
      {{- end }}
      {{- with $evaluated.nodeSelector }}
      nodeSelector:
        {{- toYaml . | nindent 8 }}
      {{- end }}
      {{- range $key := list "tolerations" "initContainers" }}
      {{- with index $values $key }}
      {{ $key }}:
        {{- include "zk-entrypoint.renderValue" (dict "root" $ "value" .) | nindent 8 }}
      {{- end }}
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
          {{- with include "zk-entrypoint.envFrom" $ | trim }}
          envFrom:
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
