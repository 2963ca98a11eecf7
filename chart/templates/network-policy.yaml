{{- $_ := include "zk-entrypoint.prepareValues" . }}
{{- if .Values.networkPolicy.enabled }}
{{- $release := include "zk-entrypoint.releaseLabels" . }}
{{- $namespaceOnly := include "zk-entrypoint.namespaceOnlyPorts" . | splitList " " | compact }}
{{- $ports := list (and (not .Values.service.disableBaseClientPort) "client") (and .Values.tls.client.enabled "tls") | compact }}
# Members may connect to all ports of other members. Other pods may connect only to the client, health and metrics ports.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  {{- include "zk-entrypoint.metadata" (dict "root" . "name" (include "zookeeper.fullname" .)) | trim | nindent 2 }}
spec:
  podSelector:
    matchLabels:
      {{- $release | nindent 6 }}
  policyTypes: [Ingress, Egress]
  ingress:
    - from:
        - podSelector:
            matchLabels:
              {{- $release | nindent 14 }}
        - podSelector:
            matchLabels:
              {{- include "zk-entrypoint.sanityLabels" . | nindent 14 }}
    - ports:
        - { port: health }
        {{- range .Values.metrics.ports }}
        - { port: metrics-{{ int . }} }
        {{- end }}
      {{- if kindIs "slice" .Values.networkPolicy.healthFrom }}
      from:
        # The check before an upgrade asks the members. The controller and the other Jobs use exec.
        - podSelector:
            matchLabels:
              {{- include "zk-entrypoint.jobLabels" (dict "root" . "component" "check") | nindent 14 }}
        {{- with .Values.networkPolicy.healthFrom }}
        {{- include "zk-entrypoint.renderValue" (dict "root" $ "value" .) | nindent 8 }}
        {{- end }}
      {{- end }}
    {{- range $namespaceOnly }}
    {{- $ports = without $ports . }}
    - ports:
        - { port: {{ . }} }
      from:
        - podSelector: {}
    {{- end }}
    {{- if $ports }}
    - ports:
        {{- range $ports }}
        - { port: {{ . }} }
        {{- end }}
      {{- if not .Values.networkPolicy.allowExternal }}
      from:
        - podSelector:
            matchLabels:
              {{ include "zookeeper.fullname" . }}-client: "true"
        {{- if or .Values.networkPolicy.ingressNSMatchLabels .Values.networkPolicy.ingressNSPodMatchLabels }}
        - namespaceSelector:
            matchLabels:
              {{- toYaml .Values.networkPolicy.ingressNSMatchLabels | nindent 14 }}
          {{- with .Values.networkPolicy.ingressNSPodMatchLabels }}
          podSelector:
            matchLabels:
              {{- toYaml . | nindent 14 }}
          {{- end }}
        {{- end }}
      {{- end }}
    {{- end }}
    {{- with .Values.networkPolicy.extraIngress }}
    {{- include "zk-entrypoint.renderValue" (dict "root" $ "value" .) | nindent 4 }}
    {{- end }}
  egress:
    {{- if .Values.networkPolicy.allowExternalEgress }}
    - {}
    {{- else }}
    - to:
        - podSelector:
            matchLabels:
              {{- $release | nindent 14 }}
    - ports:
        - { port: 53, protocol: UDP }
        - { port: 53, protocol: TCP }
    {{- with .Values.networkPolicy.extraEgress }}
    {{- include "zk-entrypoint.renderValue" (dict "root" $ "value" .) | nindent 4 }}
    {{- end }}
    {{- end }}
---
{{- $labels := include "zk-entrypoint.sanityLabels" . | fromYaml }}
{{ include "zk-entrypoint.jobNetworkPolicy" (dict "root" . "name" (printf "%s-sanity" (include "zookeeper.fullname" .)) "labels" $labels) }}
{{- end }}
