{{- $_ := include "zk-entrypoint.prepareValues" . }}
{{- if .Values.networkPolicy.enabled }}
{{- $annotations := dict "zk-entrypoint/allow-external" (toString .Values.networkPolicy.allowExternal) }}
# Members may connect to all ports of other members. Other pods may connect only to the client, health and metrics ports.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  {{- include "zk-entrypoint.metadata" (dict "root" . "name" (include "zookeeper.fullname" .) "annotations" $annotations) | trim | nindent 2 }}
spec:
  podSelector:
    matchLabels:
      {{- include "zk-entrypoint.releaseLabels" . | nindent 6 }}
  policyTypes: [Ingress, Egress]
  ingress:
    {{- include "zk-entrypoint.ingressRules" . | nindent 4 }}
  egress:
    {{- if .Values.networkPolicy.allowExternalEgress }}
    - {}
    {{- else }}
    - to:
        - podSelector:
            matchLabels:
              {{- include "zk-entrypoint.releaseLabels" . | nindent 14 }}
    - ports:
        - { port: 53, protocol: UDP }
        - { port: 53, protocol: TCP }
    {{- with .Values.networkPolicy.extraEgress }}
    {{- include "zk-entrypoint.renderValue" (dict "root" $ "value" .) | nindent 4 }}
    {{- end }}
    {{- end }}
---
{{- $labels := include "zk-entrypoint.jobLabels" (dict "root" . "component" "sanity") | fromYaml }}
{{ include "zk-entrypoint.jobNetworkPolicy" (dict "root" . "name" (printf "%s-sanity" (include "zookeeper.fullname" .)) "labels" $labels) }}
{{- end }}

{{- define "zk-entrypoint.ingressRules" -}}
{{- $policy := .Values.networkPolicy -}}
- from:
    - podSelector:
        matchLabels:
          {{- include "zk-entrypoint.releaseLabels" . | nindent 10 }}
    - podSelector:
        matchLabels:
          {{- include "zk-entrypoint.jobLabels" (dict "root" . "component" "sanity") | nindent 10 }}
- ports:
    - { port: health }
    {{- range .Values.metrics.ports }}
    - { port: metrics-{{ int . }} }
    {{- end }}
  {{- if kindIs "slice" $policy.healthFrom }}
  from:
    # The check before an upgrade asks the members. The controller and the other Jobs use exec.
    - podSelector:
        matchLabels:
          {{- include "zk-entrypoint.jobLabels" (dict "root" . "component" "check") | nindent 10 }}
    {{- with $policy.healthFrom }}
    {{- include "zk-entrypoint.renderValue" (dict "root" $ "value" .) | nindent 4 }}
    {{- end }}
  {{- end }}
{{- range $port, $source := include "zk-entrypoint.clientSources" . | fromJson }}
- ports:
    - { port: {{ $port }} }
  {{- if eq $source "namespace" }}
  from:
    - podSelector: {}
  {{- else if eq $source "labeled" }}
  from:
    - podSelector:
        matchLabels:
          {{ include "zookeeper.fullname" $ }}-client: "true"
    {{- if or $policy.ingressNSMatchLabels $policy.ingressNSPodMatchLabels }}
    - namespaceSelector:
        matchLabels:
          {{- toYaml $policy.ingressNSMatchLabels | nindent 10 }}
      {{- with $policy.ingressNSPodMatchLabels }}
      podSelector:
        matchLabels:
          {{- toYaml . | nindent 10 }}
      {{- end }}
    {{- end }}
  {{- end }}
{{- end }}
{{- with $policy.extraIngress }}
{{- include "zk-entrypoint.renderValue" (dict "root" $ "value" .) | nindent 0 }}
{{- end }}
{{- end }}
