{{- /* The IP family fields of a Service, if the values set them. */}}
{{- define "zk-entrypoint.ipFamilies" -}}
{{- with .Values.service.ipFamilyPolicy }}
  ipFamilyPolicy: {{ . }}
{{- end }}
{{- with .Values.service.ipFamilies }}
  ipFamilies: {{ toJson . }}
{{- end }}
{{- end }}

{{- /* The client ports of a Service. Arguments: root, type, nodePorts. */}}
{{- define "zk-entrypoint.clientPorts" -}}
{{- $service := .root.Values.service }}
{{- /* Kubernetes keeps a node port that it has allocated, unless the field is cleared. */}}
{{- $clearsNodePorts := and (eq .type "LoadBalancer") (not $service.allocateLoadBalancerNodePorts) }}
{{- if not $service.disableBaseClientPort }}
- name: client
  port: {{ int $service.ports.client }}
  targetPort: client
  {{- if or .nodePorts.client $clearsNodePorts }}
  nodePort: {{ int .nodePorts.client }}
  {{- end }}
{{- end }}
{{- if .root.Values.tls.client.enabled }}
- name: tls
  port: {{ int $service.ports.tls }}
  targetPort: tls
  {{- if or .nodePorts.tls $clearsNodePorts }}
  nodePort: {{ int .nodePorts.tls }}
  {{- end }}
{{- end }}
{{- end }}

{{- /* The type of the per-member Services, or nothing if there are none. */}}
{{- define "zk-entrypoint.memberServiceType" -}}
{{- with .Values.service.perMember }}
{{- if .enabled }}{{ .type }}{{ else if .internal }}ClusterIP{{ end }}
{{- end }}
{{- end }}

{{- /* The source ranges of the per-member load balancers, as a JSON list. Inherited ones would override those in an annotation. */}}
{{- define "zk-entrypoint.memberSourceRanges" -}}
{{- with .Values.service }}
{{- $hasAnnotation := regexMatch "source-ranges|allowed-ip-ranges" (keys .perMember.annotations | join " ") }}
{{- .perMember.loadBalancerSourceRanges | default (ternary list .loadBalancerSourceRanges $hasAnnotation) | toJson }}
{{- end }}
{{- end }}

{{- /* Returns `true` if clients in the cluster use the per-member Services. */}}
{{- define "zk-entrypoint.hasInternalMemberServices" -}}
{{- if or .Values.service.perMember.internal (eq (include "zk-entrypoint.memberServiceType" .) "ClusterIP") }}true{{ end }}
{{- end }}

{{- /* The connection string for clients in the cluster. It has the TLS port if the plaintext port is closed. A parent chart calls
       `include "zookeeper.connectionString" .Subcharts.zookeeper`. */}}
{{- define "zookeeper.connectionString" -}}
{{- $_ := include "zk-entrypoint.prepareValues" . }}
{{- include "zk-entrypoint.clientAddresses" (dict "root" . "port" (ternary "tls" "client" .Values.service.disableBaseClientPort)) }}
{{- end }}

{{- /* The same with the TLS port. */}}
{{- define "zookeeper.tlsConnectionString" -}}
{{- $_ := include "zk-entrypoint.prepareValues" . }}
{{- include "zk-entrypoint.clientAddresses" (dict "root" . "port" "tls") }}
{{- end }}

{{- /* Lists the per-member Services, or else the client Service. Arguments: root, port (a key of service.ports). */}}
{{- define "zk-entrypoint.clientAddresses" -}}
{{- $values := .root.Values }}
{{- $name := include "zookeeper.fullname" .root }}
{{- $suffix := printf "%s.svc.%s:%d" .root.Release.Namespace $values.clusterDomain (int (get $values.service.ports .port)) }}
{{- if include "zk-entrypoint.hasInternalMemberServices" .root }}
{{- range until (int $values.replicaCount) }}{{ if . }},{{ end }}{{ $name }}-{{ . }}.{{ $suffix }}{{ end }}
{{- else }}
{{- $name }}.{{ $suffix }}
{{- end }}
{{- end }}
