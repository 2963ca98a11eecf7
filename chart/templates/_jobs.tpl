{{- /* The pods of all Jobs and of `helm test`. */}}

{{- /* The name label differs from the members', so no Service of the chart selects the pod. Arguments: root, component. */}}
{{- define "zk-entrypoint.jobLabels" -}}
app.kubernetes.io/name: {{ .root.Values.nameOverride | default .root.Chart.Name }}-{{ .component }}
app.kubernetes.io/instance: {{ .root.Release.Name }}
app.kubernetes.io/component: {{ .component }}
{{- end }}

{{- /* Gives pods their egress even in a namespace that denies it by default. Arguments: root, name, labels, annotations. */}}
{{- define "zk-entrypoint.jobNetworkPolicy" -}}
# The chart cannot know the addresses that these pods need, such as the API server's. Nothing connects to them.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  {{- include "zk-entrypoint.metadata" . | trim | nindent 2 }}
spec:
  podSelector:
    matchLabels:
      {{- toYaml .labels | nindent 6 }}
  policyTypes: [Ingress, Egress]
  egress: [{}]
{{- end }}

{{- /* A pod template that runs where the members run, with their pull Secrets, security context and priority. It does not get
       their podLabels, because a user's Service, budget or anti-affinity would then take the pod for a member. Arguments:
       - root, labels
       - spec: the rest of the pod, as YAML. Its fields, and those of its containers, take precedence.
       - overrides: values with the keys podLabels and podAnnotations
       - copiesOverrides: whether those are plain text, and not templates
       - copiesAnnotations: whether the pod also gets the annotations of the members' pods */}}
{{- define "zk-entrypoint.jobPod" -}}
{{- $root := .root }}
{{- $values := $root.Values }}
{{- $own := fromYaml .spec }}
{{- with $own.Error }}
{{- fail (printf "the values for a Job's pod are not valid YAML: %s" .) }}
{{- end }}
{{- $members := dict }}
{{- range $key := list "podAnnotations" "commonAnnotations" "commonLabels" "nodeSelector" "affinity" }}
{{- $_ := set $members $key (include "zk-entrypoint.renderValue" (dict "root" $root "value" (index $values $key)) | fromYaml) }}
{{- end }}
{{- /* An injected sidecar would keep the pod running. */}}
{{- $metadata := dict
  "podLabels" (dict "sidecar.istio.io/inject" "false" "kuma.io/sidecar-injection" "disabled")
  "podAnnotations" (dict
    "linkerd.io/inject" "disabled" "consul.hashicorp.com/connect-inject" "false" "dapr.io/enabled" "false"
    "sidecar.opentelemetry.io/inject" "false" "vault.hashicorp.com/agent-pre-populate-only" "true") }}
{{- range $key := keys $metadata }}
{{- $overrides := get $.overrides $key }}
{{- if not $.copiesOverrides }}
{{- $overrides = include "zk-entrypoint.renderValue" (dict "root" $root "value" $overrides) | fromYaml }}
{{- end }}
{{- $_ := set $metadata $key (merge (dict) $overrides (get $metadata $key)) }}
{{- end }}
{{- if .copiesAnnotations }}
{{- $_ := merge $metadata.podAnnotations $members.podAnnotations $members.commonAnnotations }}
{{- end }}

{{- $pullSecrets := include "zk-entrypoint.pullSecrets" (dict "root" $root "account" $own.serviceAccountName) | fromYaml }}
{{- $spec := merge (dict "restartPolicy" "Never" "enableServiceLinks" false) $pullSecrets }}
{{- if $values.podSecurityContext.enabled }}
{{- $_ := set $spec "securityContext" (include "zk-entrypoint.securityContext" (dict "root" $root "context" $values.podSecurityContext) | fromYaml) }}
{{- end }}
{{- with $members.nodeSelector }}
{{- $_ := set $spec "nodeSelector" . }}
{{- end }}
{{- with $values.tolerations }}
{{- $_ := set $spec "tolerations" (include "zk-entrypoint.renderValue" (dict "root" $root "value" .) | fromYamlArray) }}
{{- end }}
{{- range $key := list "priorityClassName" "schedulerName" "runtimeClassName" }}
{{- with index $values $key }}
{{- $_ := set $spec $key . }}
{{- end }}
{{- end }}
{{- range $key, $value := $own }}
{{- $_ := set $spec $key $value }}
{{- end }}
{{- /* The members' anti-affinity would keep the pod off every node that has one. */}}
{{- with merge (dict) ($own.affinity | default dict) (ternary dict (pick $members.affinity "nodeAffinity") (hasKey $own "nodeSelector")) }}
{{- $_ := set $spec "affinity" . }}
{{- end }}

{{- $defaults := dict "image" (include "zk-entrypoint.image" $root) "imagePullPolicy" $values.image.pullPolicy "terminationMessagePolicy" "FallbackToLogsOnError" }}
{{- $_ := set $defaults "resources" $values.managedUpgrades.resources }}
{{- if $values.containerSecurityContext.enabled }}
{{- $_ := set $defaults "securityContext" (include "zk-entrypoint.securityContext" (dict "root" $root "context" $values.containerSecurityContext) | fromYaml) }}
{{- end }}
{{- range $container := $spec.containers }}
{{- range $key, $value := $defaults }}
{{- if and $value (not (hasKey $container $key)) }}
{{- $_ := set $container $key $value }}
{{- end }}
{{- end }}
{{- $_ := mergeOverwrite $container $values.jobContainers }}
{{- end }}
metadata:
  annotations:
    {{- toYaml $metadata.podAnnotations | nindent 4 }}
  labels:
    {{- toYaml (merge (dict) .labels $metadata.podLabels $members.commonLabels) | nindent 4 }}
spec:
  {{- toYaml $spec | nindent 2 }}
{{- end }}
