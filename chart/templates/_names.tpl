{{- /* The name of the StatefulSet and the client Service, and the prefix of all other names. It is never truncated, because a
       changed name would orphan the PVCs. This helper's name starts with "zookeeper." because parent charts call it. The other
       helpers start with "zk-entrypoint.", because helper names are global in a release and could collide with other charts. */}}
{{- define "zookeeper.fullname" -}}
{{- $chart := .Values.nameOverride | default .Chart.Name }}
{{- $defaultName := ternary .Release.Name (printf "%s-%s" .Release.Name $chart) (contains $chart .Release.Name) }}
{{- $name := .Values.fullnameOverride | default $defaultName }}
{{- if contains "{{" $name }}
{{- $name = tpl $name . }}
{{- end }}
{{- if gt (len $name) 43 }}
{{- fail (printf "the name %s has %d characters, but the maximum is 43: set fullnameOverride to a shorter name" $name (len $name)) }}
{{- end }}
{{- $name }}
{{- end }}

{{- define "zk-entrypoint.headlessServiceName" -}}
{{ include "zookeeper.fullname" . }}-headless
{{- end }}

{{- /* The DNS domain of the pods, which is appended to each pod name. */}}
{{- define "zk-entrypoint.domain" -}}
{{ include "zk-entrypoint.headlessServiceName" . }}.{{ .Release.Namespace }}.svc.{{ .Values.clusterDomain }}
{{- end }}

{{- /* The labels that select all members of a release. They must never change, because selectors are immutable. */}}
{{- define "zk-entrypoint.releaseLabels" -}}
app.kubernetes.io/name: {{ .Values.nameOverride | default .Chart.Name }}
app.kubernetes.io/instance: {{ .Release.Name }}
{{- end }}

{{- /* The selector labels of one StatefulSet. Arguments: root, component (`zookeeper` or `observer`). */}}
{{- define "zk-entrypoint.selectorLabels" -}}
{{ include "zk-entrypoint.releaseLabels" .root }}
app.kubernetes.io/component: {{ .component }}
{{- end }}

{{- /* Converts a value to YAML and evaluates it as a template. Arguments: root, value. */}}
{{- define "zk-entrypoint.renderValue" -}}
{{- $text := ternary .value (toYaml .value) (kindIs "string" .value) }}
{{- tpl $text .root }}
{{- end }}

{{- /* The annotations of an object that must stay when the chart no longer renders it. Each tool reads only its own. */}}
{{- define "zk-entrypoint.keepAnnotations" -}}
helm.sh/resource-policy: keep
argocd.argoproj.io/sync-options: Prune=false,Delete=false
argocd.argoproj.io/compare-options: IgnoreExtraneous
kustomize.toolkit.fluxcd.io/prune: disabled
{{- end }}

{{- /* The metadata of an object. Required arguments: root, name. Optional: namespace, labels, annotations, component. */}}
{{- define "zk-entrypoint.metadata" -}}
{{- $root := .root }}
{{- $common := include "zk-entrypoint.renderValue" (dict "root" $root "value" $root.Values.commonLabels) | fromYaml }}
{{- $annotations := include "zk-entrypoint.renderValue" (dict "root" $root "value" $root.Values.commonAnnotations) | fromYaml }}
name: {{ .name }}
namespace: {{ .namespace | default $root.Release.Namespace }}
labels:
  {{- $chartLabels := include "zk-entrypoint.selectorLabels" (dict "root" $root "component" (.component | default "zookeeper")) | fromYaml }}
  {{- $_ := set $chartLabels "app.kubernetes.io/managed-by" $root.Release.Service }}
  {{- $_ := set $chartLabels "app.kubernetes.io/version" $root.Chart.AppVersion }}
  {{- $_ := set $chartLabels "helm.sh/chart" (printf "%s-%s" $root.Chart.Name $root.Chart.Version | replace "+" "_") }}
  {{- toYaml (merge (dict) (.labels | default dict) $chartLabels $common) | nindent 2 }}
{{- with merge (dict) (.annotations | default dict) $annotations }}
annotations:
  {{- toYaml . | nindent 2 }}
{{- end }}
{{- end }}

{{- define "zk-entrypoint.image" -}}
{{- $registry := .Values.global.imageRegistry | default .Values.image.registry }}
{{- $name := ternary .Values.image.repository (printf "%s/%s" $registry .Values.image.repository) (empty $registry) }}
{{- if .Values.image.digest }}
{{- printf "%s@%s" $name .Values.image.digest }}
{{- else }}
{{- printf "%s:%s" $name (.Values.image.tag | default .Chart.AppVersion) }}
{{- end }}
{{- end }}

{{- /* The imagePullSecrets of a pod. A ServiceAccount that the chart creates lacks those that are attached to `default` or to the
       members' account, so its pods name them. Arguments: root, account (that of the pod). */}}
{{- define "zk-entrypoint.pullSecrets" -}}
{{- $root := .root }}
{{- $secrets := concat ($root.Values.global.imagePullSecrets | default list) $root.Values.image.pullSecrets }}
{{- $members := include "zk-entrypoint.serviceAccountName" $root | default "default" }}
{{- $sources := list (and (include "zk-entrypoint.createsServiceAccount" $root) "default") $members | compact | uniq }}
{{- /* Kubernetes adds the Secrets of a pod's own account only if the pod names none. */}}
{{- range and .account (not $secrets) $sources | default list }}
{{- if or $secrets (ne . $.account) }}
{{- $secrets = concat $secrets ((lookup "v1" "ServiceAccount" $root.Release.Namespace .).imagePullSecrets | default list) }}
{{- end }}
{{- end }}
{{- $names := list }}
{{- range $secrets }}
{{- $names = append $names (ternary . (get (ternary (dict) . (kindIs "string" .)) "name") (kindIs "string" .)) }}
{{- end }}
{{- with uniq $names }}
imagePullSecrets:
  {{- range . }}
  - name: {{ . }}
  {{- end }}
{{- end }}
{{- end }}

{{- /* Returns `true` if the chart creates the members' ServiceAccount. */}}
{{- define "zk-entrypoint.createsServiceAccount" -}}
{{- with .Values }}
{{- if or .serviceAccount.create .rbac.create (and (or .managedUpgrades.enabled .markDeadPods) (not .serviceAccount.name)) }}true{{ end }}
{{- end }}
{{- end }}

{{- define "zk-entrypoint.serviceAccountName" -}}
{{- if include "zk-entrypoint.createsServiceAccount" . }}
{{- .Values.serviceAccount.name | default (include "zookeeper.fullname" .) }}
{{- else }}
{{- .Values.serviceAccount.name }}
{{- end }}
{{- end }}

{{- /* Whether the members get a ServiceAccount token: `true` or `false`. */}}
{{- define "zk-entrypoint.mountsToken" -}}
{{ or .Values.automountServiceAccountToken .Values.markDeadPods (eq (include "zk-entrypoint.leavesByItself" .) "true") }}
{{- end }}

{{- /* Returns `true` if OpenShift assigns the user and group IDs. */}}
{{- define "zk-entrypoint.platformAssignsIds" -}}
{{- $mode := dig "compatibility" "openshift" "adaptSecurityContext" "auto" .Values.global }}
{{- $isOpenShift := .Capabilities.APIVersions.Has "security.openshift.io/v1" }}
{{- if or (eq $mode "force") (and (eq $mode "auto") $isOpenShift) }}true{{ end }}
{{- end }}

{{- /* A security context without the `enabled` key, and without IDs if the platform assigns them. Arguments: root, context. */}}
{{- define "zk-entrypoint.securityContext" -}}
{{- $context := omit .context "enabled" }}
{{- if include "zk-entrypoint.platformAssignsIds" .root }}
{{- $context = omit $context "runAsUser" "runAsGroup" "fsGroup" }}
{{- end }}
{{- toYaml $context }}
{{- end }}

{{- /* The storageClassName field, if a class is set. `-` stands for the empty class name. */}}
{{- define "zk-entrypoint.storageClass" -}}
{{- with . }}
storageClassName: {{ ternary "\"\"" . (eq . "-") }}
{{- end }}
{{- end }}

{{- /* What precedes the name of a value in `--set`, if this chart is a dependency. The path is like `a/charts/b/templates`. */}}
{{- define "zk-entrypoint.valuePrefix" -}}
{{- range dir .Template.BasePath | splitList "/charts/" | rest }}{{ . }}.{{ end }}
{{- end }}
