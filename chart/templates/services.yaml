{{- $_ := include "zk-entrypoint.prepareValues" . }}
{{- $selector := include "zk-entrypoint.releaseLabels" . }}
# Publishes each pod's DNS name before the pod is ready, because members must find each other to become ready.
apiVersion: v1
kind: Service
metadata:
  {{- include "zk-entrypoint.metadata" (dict "root" . "name" (include "zk-entrypoint.headlessServiceName" .) "annotations" .Values.service.headless.annotations) | trim | nindent 2 }}
spec:
  clusterIP: None
  {{- include "zk-entrypoint.ipFamilies" . }}
  publishNotReadyAddresses: true
  selector:
    {{- $selector | nindent 4 }}
  ports:
    {{- if not (include "zk-entrypoint.isPlaintextPortClosed" .) }}
    - { name: client, port: {{ int .Values.containerPorts.client }}, targetPort: client }
    {{- end }}
    {{- if .Values.tls.client.enabled }}
    - { name: tls, port: {{ int .Values.containerPorts.tls }}, targetPort: tls }
    {{- end }}
    - { name: server, port: {{ int .Values.containerPorts.follower }}, targetPort: server }
    - { name: election, port: {{ int .Values.containerPorts.election }}, targetPort: election }
    # Members request each other's /status before they start ZooKeeper.
    - { name: health, port: {{ int .Values.containerPorts.health }}, targetPort: health }
---
# The client Service.
apiVersion: v1
kind: Service
metadata:
  {{- $labels := include "zk-entrypoint.renderValue" (dict "root" . "value" .Values.service.labels) | fromYaml }}
  {{- include "zk-entrypoint.metadata" (dict "root" . "name" (include "zookeeper.fullname" .) "labels" $labels "annotations" .Values.service.annotations) | trim | nindent 2 }}
spec:
  {{- with .Values.service }}
  {{- if ne .type "ClusterIP" }}
  type: {{ .type }}
  {{- end }}
  {{- include "zk-entrypoint.ipFamilies" $ }}
  {{- range $key := list "clusterIP" "trafficDistribution" "sessionAffinity" }}
  {{- with index $.Values.service $key }}
  {{ $key }}: {{ . }}
  {{- end }}
  {{- end }}
  {{- /* The API server rejects these fields for other Service types. */}}
  {{- if and .externalTrafficPolicy (ne .type "ClusterIP") }}
  externalTrafficPolicy: {{ .externalTrafficPolicy }}
  {{- end }}
  {{- if and .loadBalancerIP (eq .type "LoadBalancer") }}
  loadBalancerIP: {{ .loadBalancerIP }}
  {{- end }}
  {{- if and .loadBalancerClass (eq .type "LoadBalancer") }}
  loadBalancerClass: {{ .loadBalancerClass }}
  {{- end }}
  {{- if and (not .allocateLoadBalancerNodePorts) (eq .type "LoadBalancer") }}
  allocateLoadBalancerNodePorts: false
  {{- end }}
  {{- with ternary .loadBalancerSourceRanges (list) (eq .type "LoadBalancer") }}
  loadBalancerSourceRanges:
    {{- toYaml . | nindent 4 }}
  {{- end }}
  selector:
    {{- $selector | nindent 4 }}
  ports:
    {{- include "zk-entrypoint.clientPorts" (dict "root" $ "type" .type "nodePorts" (ternary (dict) .nodePorts (eq .type "ClusterIP"))) | trim | nindent 4 }}
  {{- end }}
{{- $type := include "zk-entrypoint.memberServiceType" . }}
{{- if $type }}
{{- range $ordinal := until (int $.Values.replicaCount) }}
{{- $member := printf "%s-%d" (include "zookeeper.fullname" $) $ordinal }}
{{- $root := merge (dict "member" $member) $ }}
---
# Gives one member an address that outlasts its pod.
apiVersion: v1
kind: Service
metadata:
  {{- $annotations := include "zk-entrypoint.renderValue" (dict "root" $root "value" $.Values.service.perMember.annotations) | fromYaml }}
  {{- include "zk-entrypoint.metadata" (dict "root" $ "name" $member "annotations" $annotations) | trim | nindent 2 }}
spec:
  type: {{ $type }}
  {{- if and $.Values.service.loadBalancerClass (eq $type "LoadBalancer") }}
  loadBalancerClass: {{ $.Values.service.loadBalancerClass }}
  {{- end }}
  {{- if and (not $.Values.service.allocateLoadBalancerNodePorts) (eq $type "LoadBalancer") }}
  allocateLoadBalancerNodePorts: false
  {{- end }}
  {{- with and (eq $type "LoadBalancer") (include "zk-entrypoint.memberSourceRanges" $ | fromJsonArray) }}
  loadBalancerSourceRanges:
    {{- toYaml . | nindent 4 }}
  {{- end }}
  {{- /* Clients of a node port may use any node, which an inherited `Local` would end. */}}
  {{- $inheritedPolicy := and (eq $type "LoadBalancer") $.Values.service.externalTrafficPolicy }}
  {{- with and (ne $type "ClusterIP") ($.Values.service.perMember.externalTrafficPolicy | default $inheritedPolicy) }}
  externalTrafficPolicy: {{ . }}
  {{- end }}
  {{- include "zk-entrypoint.ipFamilies" $ }}
  selector:
    {{- $selector | nindent 4 }}
    statefulset.kubernetes.io/pod-name: {{ $member }}
  ports:
    {{- include "zk-entrypoint.clientPorts" (dict "root" $ "type" $type "nodePorts" (dict)) | trim | nindent 4 }}
{{- end }}
{{- end }}
