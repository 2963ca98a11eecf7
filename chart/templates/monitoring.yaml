{{- $_ := include "zk-entrypoint.prepareValues" . }}
{{- $name := include "zookeeper.fullname" . }}
{{- range $kind, $_ := dict "PodMonitor" .Values.metrics.podMonitor "ServiceMonitor" .Values.metrics.serviceMonitor }}
{{- if .enabled }}
apiVersion: monitoring.coreos.com/v1
kind: {{ $kind }}
metadata:
  {{- include "zk-entrypoint.metadata" (dict "root" $ "name" $name "namespace" .namespace "labels" .additionalLabels) | trim | nindent 2 }}
spec:
  namespaceSelector:
    matchNames: [{{ $.Release.Namespace }}]
  selector:
    matchLabels:
      {{- include "zk-entrypoint.releaseLabels" $ | nindent 6 }}
  {{- /* Only the headless Service has the port `health`, and it also lists the members that are not ready. */}}
  {{ eq $kind "PodMonitor" | ternary "podMetricsEndpoints" "endpoints" }}:
    - port: health
      path: /metrics
      {{- with .interval }}
      interval: {{ . }}
      {{- end }}
      {{- with .scrapeTimeout }}
      scrapeTimeout: {{ . }}
      {{- end }}
      {{- if .honorLabels }}
      honorLabels: true
      {{- end }}
      relabelings:
        # The alerts select this job label.
        - { targetLabel: job, replacement: {{ $name }} }
        {{- with .relabelings }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
      {{- with .metricRelabelings }}
      metricRelabelings:
        {{- toYaml . | nindent 8 }}
      {{- end }}
{{- end }}
{{- end }}
{{- with .Values.metrics.prometheusRule }}
{{- if .enabled }}
---
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  {{- include "zk-entrypoint.metadata" (dict "root" $ "name" $name "namespace" .namespace "labels" .additionalLabels) | trim | nindent 2 }}
spec:
  groups:
    - name: {{ $name }}
      rules:
        {{- include "zk-entrypoint.alerts" $ | nindent 8 }}
        {{- with .rules }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
{{- end }}
{{- end }}
{{- with .Values.metrics.dashboard }}
{{- if .enabled }}
---
apiVersion: v1
kind: ConfigMap
metadata:
  {{- $labels := .labels | default (dict "grafana_dashboard" "1") }}
  {{- include "zk-entrypoint.metadata" (dict "root" $ "name" (printf "%s-dashboard" $name) "namespace" .namespace "labels" $labels "annotations" .annotations) | trim | nindent 2 }}
data:
  zk-entrypoint.json: {{ $.Files.Get "files/dashboard.json" | trim | quote }}
{{- end }}
{{- end }}
