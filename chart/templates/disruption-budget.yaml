{{- $_ := include "zk-entrypoint.prepareValues" . }}
{{- if .Values.pdb.create }}
{{- range $component, $replicas := dict "zookeeper" .Values.replicaCount "observer" .Values.observers.replicaCount }}
{{- if $replicas }}
---
# Limits evictions, so that a node drain does not break the quorum.
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  {{- $name := include "zookeeper.fullname" $ }}
  {{- include "zk-entrypoint.metadata" (dict "root" $ "component" $component "name" (ternary $name (printf "%s-observer" $name) (eq $component "zookeeper"))) | trim | nindent 2 }}
spec:
  {{- if and $.Values.pdb.minAvailable (eq $component "zookeeper") }}
  minAvailable: {{ $.Values.pdb.minAvailable }}
  {{- else }}
  maxUnavailable: {{ $.Values.pdb.maxUnavailable | default 1 }}
  {{- end }}
  {{- with $.Values.pdb.unhealthyPodEvictionPolicy }}
  unhealthyPodEvictionPolicy: {{ . }}
  {{- end }}
  selector:
    matchLabels:
      {{- include "zk-entrypoint.selectorLabels" (dict "root" $ "component" $component) | nindent 6 }}
{{- end }}
{{- end }}
{{- end }}
