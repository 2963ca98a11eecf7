{{- /* The StatefulSets of the voters and the observers. Arguments: root, checksum (for managedUpgrades). */}}
{{- define "zk-entrypoint.statefulSets" -}}
{{- $values := .root.Values }}
{{- $name := include "zookeeper.fullname" .root }}
{{- include "zk-entrypoint.statefulSet" (dict
  "root" .root "checksum" .checksum "component" "zookeeper" "name" $name
  "replicas" $values.replicaCount "firstOrdinal" 0 "resources" $values.resources) }}
{{- if $values.observers.replicaCount }}
---
{{ include "zk-entrypoint.statefulSet" (dict
  "root" .root "checksum" .checksum "component" "observer" "name" (printf "%s-observer" $name)
  "replicas" $values.observers.replicaCount "firstOrdinal" 100 "resources" ($values.observers.resources | default $values.resources)) }}
{{- end }}
{{- end }}

{{- /* One of them. Arguments: root, checksum, component, name, replicas, firstOrdinal, resources. */}}
{{- define "zk-entrypoint.statefulSet" -}}
{{- $root := .root }}
{{- $values := $root.Values }}
{{- $strategy := include "zk-entrypoint.updateStrategy" $root | fromJson }}
{{- $annotations := include "zk-entrypoint.renderValue" (dict "root" $root "value" $values.statefulsetAnnotations) | fromYaml }}
{{- $_ := set $annotations "zk-entrypoint/immutable-values" (include "zk-entrypoint.immutableValues" $root) }}
{{- range $side, $step := include "zk-entrypoint.caSteps" $root | fromJson }}
{{- $_ := set $annotations (printf "zk-entrypoint/%s-ca-step" $side) $step }}
{{- end }}
{{- with (include "zk-entrypoint.expansion" $root | fromJson).sizes }}
{{- $_ := set $annotations "zk-entrypoint/expand-to" (toJson .) }}
{{- end }}
{{- if $values.managedUpgrades.enabled }}
{{- $strategy = dict "type" "OnDelete" }}
{{- $_ := set $annotations "zk-entrypoint/checksum" .checksum }}
{{- end }}
{{- $selector := include "zk-entrypoint.selectorLabels" (dict "root" $root "component" .component) }}
{{- $evaluated := dict }}
{{- range $key := list "podLabels" "podAnnotations" "commonLabels" "commonAnnotations" "affinity" "nodeSelector" }}
{{- $_ := set $evaluated $key (include "zk-entrypoint.renderValue" (dict "root" $root "value" (index $values $key)) | fromYaml) }}
{{- end }}
apiVersion: apps/v1
kind: StatefulSet
metadata:
  {{- include "zk-entrypoint.metadata" (dict "root" $root "name" .name "component" .component "annotations" $annotations) | trim | nindent 2 }}
spec:
  serviceName: {{ include "zk-entrypoint.headlessServiceName" $root }}
  replicas: {{ int .replicas }}
  podManagementPolicy: {{ $values.podManagementPolicy }}
  {{- with $strategy }}
  updateStrategy:
    {{- toYaml . | nindent 4 }}
  {{- end }}
  {{- with int $values.minReadySeconds }}
  minReadySeconds: {{ . }}
  {{- end }}
  {{- if not (kindIs "invalid" $values.revisionHistoryLimit) }}
  revisionHistoryLimit: {{ int $values.revisionHistoryLimit }}
  {{- end }}
  {{- if .firstOrdinal }}
  ordinals:
    start: {{ .firstOrdinal }}
  {{- end }}
  {{- with $values.persistentVolumeClaimRetentionPolicy }}
  {{- if .enabled }}
  persistentVolumeClaimRetentionPolicy:
    whenScaled: {{ .whenScaled }}
    whenDeleted: {{ .whenDeleted }}
  {{- end }}
  {{- end }}
  selector:
    matchLabels:
      {{- $selector | nindent 6 }}
  template:
    metadata:
      {{- $annotations := merge (dict) $evaluated.podAnnotations $evaluated.commonAnnotations }}
      {{- if or $annotations $values.metrics.enabled }}
      annotations:
        {{- if $values.metrics.enabled }}
        prometheus.io/scrape: "true"
        prometheus.io/port: {{ $values.containerPorts.health | quote }}
        prometheus.io/path: /metrics
        {{- end }}
        {{- with $annotations }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
      {{- end }}
      labels:
        {{- toYaml (merge (fromYaml $selector) $evaluated.podLabels $evaluated.commonLabels) | nindent 8 }}
    spec:
      # Service links could set ZK_ variables unintentionally.
      enableServiceLinks: false
      automountServiceAccountToken: {{ include "zk-entrypoint.mountsToken" $root }}
      {{- with include "zk-entrypoint.serviceAccountName" $root }}
      serviceAccountName: {{ . }}
      {{- /* A revision without an account must remove this alias too, or the API server restores the name from it. */}}
      serviceAccount: {{ . }}
      {{- end }}
      {{- with include "zk-entrypoint.pullSecrets" (dict "root" $root "account" (include "zk-entrypoint.serviceAccountName" $root)) | trim }}
      {{- . | nindent 6 }}
      {{- end }}
      terminationGracePeriodSeconds: {{ int $values.terminationGracePeriodSeconds }}
      {{- if $values.podSecurityContext.enabled }}
      securityContext:
        {{- include "zk-entrypoint.securityContext" (dict "root" $root "context" $values.podSecurityContext) | nindent 8 }}
      {{- end }}
      {{- with $evaluated.affinity }}
      affinity:
        {{- toYaml . | nindent 8 }}
      {{- else }}
      {{- if eq $values.podAntiAffinityPreset "hard" }}
      affinity:
        podAntiAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            - topologyKey: kubernetes.io/hostname
              labelSelector:
                matchLabels:
                  {{- $selector | nindent 18 }}
      {{- else if eq $values.podAntiAffinityPreset "soft" }}
      affinity:
        podAntiAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
            - weight: 1
              podAffinityTerm:
                topologyKey: kubernetes.io/hostname
                labelSelector:
                  matchLabels:
                    {{- $selector | nindent 20 }}
      {{- end }}
      {{- end }}
      {{- with $values.topologySpreadConstraints }}
      topologySpreadConstraints:
        {{- range . }}
        - {{ tpl (toYaml .) $root | nindent 10 | trim }}
          {{- if not .labelSelector }}
          labelSelector:
            matchLabels:
              {{- $selector | nindent 14 }}
          {{- end }}
        {{- end }}
      {{- end }}
      {{- with $evaluated.nodeSelector }}
      nodeSelector:
        {{- toYaml . | nindent 8 }}
      {{- end }}
      {{- range $key := list "tolerations" "hostAliases" "initContainers" }}
      {{- with index $values $key }}
      {{ $key }}:
        {{- include "zk-entrypoint.renderValue" (dict "root" $root "value" .) | nindent 8 }}
      {{- end }}
      {{- end }}
      {{- range $key := list "priorityClassName" "runtimeClassName" "schedulerName" "dnsPolicy" }}
      {{- with index $values $key }}
      {{ $key }}: {{ . }}
      {{- end }}
      {{- end }}
      {{- with $values.dnsConfig }}
      dnsConfig:
        {{- toYaml . | nindent 8 }}
      {{- end }}
      containers:
        - name: zookeeper
          image: {{ include "zk-entrypoint.image" $root }}
          imagePullPolicy: {{ $values.image.pullPolicy }}
          command: [zk-entrypoint, start]
          {{- $configMaps := include "zk-entrypoint.settingsConfigMaps" $root | fromYaml }}
          {{- $env := include "zk-entrypoint.env" (dict "root" $root "withSettings" (empty $configMaps)) | fromYamlArray }}
          env:
            {{- include "zk-entrypoint.uniqueBy" (dict "key" "name" "items" $env) | nindent 12 }}
          {{- with include "zk-entrypoint.envFrom" $root | trim }}
          envFrom:
            {{- range $name, $_ := $configMaps }}
            - configMapRef: { name: {{ $name }} }
            {{- end }}
            {{- . | nindent 12 }}
          {{- end }}
          ports:
            {{- if not (include "zk-entrypoint.isPlaintextPortClosed" $root) }}
            - { name: client, containerPort: {{ int $values.containerPorts.client }} }
            {{- end }}
            {{- if $values.tls.client.enabled }}
            - { name: tls, containerPort: {{ int $values.containerPorts.tls }} }
            {{- end }}
            - { name: server, containerPort: {{ int $values.containerPorts.follower }} }
            - { name: election, containerPort: {{ int $values.containerPorts.election }} }
            - { name: health, containerPort: {{ int $values.containerPorts.health }} }
            {{- range $values.metrics.ports }}
            - { name: metrics-{{ int . }}, containerPort: {{ int . }} }
            {{- end }}
          {{- range $probe, $path := dict "startupProbe" "/startupz" "livenessProbe" "/livez" "readinessProbe" "/readyz" }}
          {{- with index $values $probe }}
          {{- if .enabled }}
          {{ $probe }}:
            httpGet: { path: {{ $path }}, port: {{ int $values.containerPorts.health }} }
            {{- toYaml (merge (dict "timeoutSeconds" (max 3 (.timeoutSeconds | default 3))) (omit . "enabled" "probeCommandTimeout" "useAdmin")) | nindent 12 }}
          {{- end }}
          {{- end }}
          {{- end }}
          {{- with include "zk-entrypoint.resources" (dict "root" $root "resources" .resources) | fromYaml }}
          resources:
            {{- toYaml . | nindent 12 }}
          {{- end }}
          resizePolicy:
            - { resourceName: cpu, restartPolicy: NotRequired }
            - { resourceName: memory, restartPolicy: RestartContainer }
          {{- if $values.containerSecurityContext.enabled }}
          securityContext:
            {{- include "zk-entrypoint.securityContext" (dict "root" $root "context" $values.containerSecurityContext) | nindent 12 }}
          {{- end }}
          volumeMounts:
            {{- include "zk-entrypoint.uniqueBy" (dict "key" "mountPath" "items" (include "zk-entrypoint.mounts" $root | fromYamlArray)) | nindent 12 }}
        {{- with $values.sidecars }}
        {{- include "zk-entrypoint.renderValue" (dict "root" $root "value" .) | nindent 8 }}
        {{- end }}
      volumes:
        {{- include "zk-entrypoint.uniqueBy" (dict "key" "name" "items" (include "zk-entrypoint.volumes" $root | fromYamlArray)) | nindent 8 }}
  {{- $persistence := $values.persistence }}
  {{- if and $persistence.enabled (not $persistence.existingClaim) }}
  {{- $class := $persistence.storageClass | default $values.global.defaultStorageClass | default $values.global.storageClass }}
  volumeClaimTemplates:
    # The API server adds apiVersion and kind. Without them here, GitOps tools would report a permanent diff.
    {{- range $name, $claim := dict "data" $persistence "data-log" $persistence.dataLogDir }}
    {{- if .enabled }}
    - apiVersion: v1
      kind: PersistentVolumeClaim
      metadata:
        name: {{ $name }}
        {{- range $field := list "labels" "annotations" }}
        {{- with get $persistence $field }}
        {{ $field }}:
          {{- toYaml . | nindent 10 }}
        {{- end }}
        {{- end }}
      spec:
        accessModes:
          {{- toYaml $persistence.accessModes | nindent 10 }}
        {{- with include "zk-entrypoint.storageClass" (.storageClass | default $class) | trim }}
        {{- . | nindent 8 }}
        {{- end }}
        resources:
          requests:
            storage: {{ .size }}
        {{- with .selector }}
        selector:
          {{- toYaml . | nindent 10 }}
        {{- end }}
    {{- end }}
    {{- end }}
  {{- end }}
{{- end }}

{{- /* The value updateStrategy, which may also be only a type, as JSON. */}}
{{- define "zk-entrypoint.updateStrategy" -}}
{{- kindIs "string" .Values.updateStrategy | ternary (dict "type" .Values.updateStrategy) .Values.updateStrategy | toJson }}
{{- end }}
