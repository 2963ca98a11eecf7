{{- /* Guards that compare the values with the StatefulSets in the cluster. Helm applies a StatefulSet after most other objects, so
       an upgrade that the API server rejects has already changed those. Without cluster access, the guards find nothing. */}}

{{- /* Returns `true` if `lookup` works. Argo CD renders every sync as an installation, but without a cluster. A real list is not
       empty even if it has no items. */}}
{{- define "zk-entrypoint.seesCluster" -}}
{{- if or (and .Values.listObjects (lookup "v1" "Service" .Release.Namespace "")) (lookup "v1" "ConfigMap" .Release.Namespace "kube-root-ca.crt") }}true{{ end }}
{{- end }}

{{- /* The values that the immutable fields of a live StatefulSet require, as YAML by path, where the given values differ. Labels
       and annotations may have further keys, which post-renderers add. Arguments: root, live. */}}
{{- define "zk-entrypoint.findImmutableValues" -}}
{{- $values := .root.Values }}
{{- $persistence := $values.persistence }}
{{- $spec := .live.spec }}
{{- $kept := dict }}
{{- if ne $values.podManagementPolicy ($spec.podManagementPolicy | default "OrderedReady") }}
{{- $_ := set $kept "podManagementPolicy" ($spec.podManagementPolicy | default "OrderedReady") }}
{{- end }}
{{- $liveName := dig "selector" "matchLabels" "app.kubernetes.io/name" "" $spec }}
{{- if and $liveName (ne $liveName ($values.nameOverride | default .root.Chart.Name)) }}
{{- $_ := set $kept "nameOverride" $liveName }}
{{- end }}
{{- $claims := dict }}
{{- range $spec.volumeClaimTemplates }}
{{- $_ := set $claims .metadata.name . }}
{{- end }}
{{- $hasClaims := and $persistence.enabled (not $persistence.existingClaim) }}
{{- if and $claims.data (not $persistence.enabled) }}
{{- $_ := set $kept "persistence.enabled" true }}
{{- else if and $claims.data $persistence.existingClaim }}
{{- $_ := set $kept "persistence.existingClaim" "" }}
{{- else if and $hasClaims (not $claims.data) }}
{{- range $spec.template.spec.volumes }}
{{- if and (eq .name "data") .persistentVolumeClaim }}
{{- $_ := set $kept "persistence.existingClaim" .persistentVolumeClaim.claimName }}
{{- else if eq .name "data" }}
{{- $_ := set $kept "persistence.enabled" false }}
{{- end }}
{{- end }}
{{- else if and $hasClaims (ne $persistence.dataLogDir.enabled (hasKey $claims "data-log")) }}
{{- $_ := set $kept "persistence.dataLogDir.enabled" (hasKey $claims "data-log") }}
{{- end }}
{{- $dataClass := $persistence.storageClass | default $values.global.defaultStorageClass | default $values.global.storageClass }}
{{- range $name, $path := ternary (dict "data" "persistence" "data-log" "persistence.dataLogDir") dict $hasClaims }}
{{- $given := eq $name "data" | ternary $persistence $persistence.dataLogDir }}
{{- with get $claims $name }}
{{- $size := .spec.resources.requests.storage }}
{{- if ne (include "zk-entrypoint.quantity" $size | float64 | ceil) (include "zk-entrypoint.quantity" $given.size | float64 | ceil) }}
{{- $_ := set $kept (print $path ".size") $size }}
{{- end }}
{{- $class := hasKey .spec "storageClassName" | ternary (.spec.storageClassName | default "-") "" }}
{{- if ne $class ($given.storageClass | default $dataClass | default "") }}
{{- $_ := set $kept (print $path ".storageClass") $class }}
{{- end }}
{{- if ne (toJson (.spec.selector | default dict)) (toJson $given.selector) }}
{{- $_ := set $kept (print $path ".selector") (.spec.selector | default dict) }}
{{- end }}
{{- if ne (toJson .spec.accessModes) (toJson $persistence.accessModes) }}
{{- $_ := set $kept "persistence.accessModes" .spec.accessModes }}
{{- end }}
{{- $metadata := .metadata }}
{{- range $field := list "labels" "annotations" }}
{{- $entries := get $metadata $field | default dict }}
{{- range $key, $value := get $persistence $field }}
{{- if or (not (hasKey $entries $key)) (ne (get $entries $key) $value) }}
{{- $_ := set $kept (print "persistence." $field) $entries }}
{{- end }}
{{- end }}
{{- end }}
{{- end }}
{{- end }}
{{- toYaml $kept }}
{{- end }}

{{- /* The values that end up in immutable fields, as JSON by path. Each StatefulSet records them in an annotation, because its
       fields alone do not tell a changed value from the work of a post-renderer or an admission policy. */}}
{{- define "zk-entrypoint.immutableValues" -}}
{{- $values := .Values }}
{{- $persistence := $values.persistence }}
{{- $all := dict "podManagementPolicy" $values.podManagementPolicy "nameOverride" ($values.nameOverride | default .Chart.Name) }}
{{- if and $persistence.enabled (not $persistence.existingClaim) }}
{{- $dataClass := $persistence.storageClass | default $values.global.defaultStorageClass | default $values.global.storageClass }}
{{- range $path, $claim := dict "persistence" $persistence "persistence.dataLogDir" $persistence.dataLogDir }}
{{- if $claim.enabled }}
{{- range $key, $value := merge (pick $claim "size" "storageClass" "selector" "accessModes" "labels" "annotations") (dict "storageClass" $dataClass) }}
{{- if $value }}
{{- $_ := set $all (print $path "." $key) $value }}
{{- end }}
{{- end }}
{{- end }}
{{- end }}
{{- end }}
{{- toJson $all }}
{{- end }}

{{- /* Like findImmutableValues, but without the fields that something other than this chart has set. Arguments: root, live. */}}
{{- define "zk-entrypoint.findChangedImmutableValues" -}}
{{- $kept := include "zk-entrypoint.findImmutableValues" . | fromYaml }}
{{- $patchable := omit $kept "persistence.enabled" "persistence.existingClaim" "persistence.dataLogDir.enabled" }}
{{- with dig "metadata" "annotations" "zk-entrypoint/immutable-values" "" .live }}
{{- $before := fromJson . }}
{{- $now := include "zk-entrypoint.immutableValues" $.root | fromJson }}
{{- range $path, $_ := $patchable }}
{{- if deepEqual (get $before $path) (get $now $path) }}
{{- $_ := unset $kept $path }}
{{- end }}
{{- end }}
{{- /* Only the record shows that a label or annotation which the values no longer have came from them. */}}
{{- $claim := first ($.live.spec.volumeClaimTemplates | default list) | default dict }}
{{- range $field := list "labels" "annotations" }}
{{- $path := print "persistence." $field }}
{{- range $key, $_ := get $before $path | default dict }}
{{- if and (hasKey (dig "metadata" $field dict $claim) $key) (not (hasKey (get $.root.Values.persistence $field) $key)) }}
{{- $_ := set $kept $path (get $before $path) }}
{{- end }}
{{- end }}
{{- end }}
{{- else }}
{{- /* Another chart, such as Bitnami's, kept no record. Users set the size in values, and may patch the other fields. */}}
{{- $defaults := .root.Files.Get "files/defaults.json" | fromJson }}
{{- range $path, $_ := $patchable }}
{{- $default := include "zk-entrypoint.valueAt" (dict "in" $defaults "path" $path) }}
{{- $hasDefault := eq $default (include "zk-entrypoint.valueAt" (dict "in" $.root.Values "path" $path)) }}
{{- if and $hasDefault (not (hasSuffix ".size" $path)) }}
{{- $_ := unset $kept $path }}
{{- end }}
{{- end }}
{{- end }}
{{- toYaml $kept }}
{{- end }}

{{- /* Explains how to change the immutable fields of a StatefulSet of this chart, if the values do. Arguments: root, name. */}}
{{- define "zk-entrypoint.describeImmutableChange" -}}
{{- $namespace := .root.Release.Namespace }}
{{- with lookup "apps/v1" "StatefulSet" $namespace .name }}
{{- with include "zk-entrypoint.findChangedImmutableValues" (dict "root" $.root "live" .) | fromYaml }}
{{- $paths := keys . | sortAlpha | join ", " -}}
{{ $paths }} would change immutable fields of the StatefulSet {{ $.name }}. To leave them as they are, pass --reuse-values or your values files, or set:
{{- range $path, $value := . }}
    {{ include "zk-entrypoint.valuePrefix" $.root }}{{ $path }}: {{ toJson $value }}
{{- end }}
{{- if regexMatch `\.(enabled|existingClaim)` $paths }}
  The members' data would not move to the other volumes. To change them, take a backup, and restore it into a new release (docs/backup.md).
{{- else }}
  To change them:
  1. Delete only the StatefulSet. Its pods keep running.
       kubectl -n {{ $namespace }} delete statefulset {{ $.name }} --cascade=orphan
  2. Run this upgrade again.
{{- if contains "persistence" $paths }}
  3. The existing PVCs do not change. Expand them, or replace them one at a time ("Expand a volume" and "Move to another StorageClass" in docs/operations.md).
{{- end }}
{{- if contains "nameOverride" $paths }}
  Then delete the old pods one at a time ("Change selectors or PVC templates" in docs/migration.md).
{{- end }}
{{- end }}
{{- end }}
{{- end }}
{{- end }}

{{- /* The voters' StatefulSet, as a JSON list. If none has that name, the list has those with the release's labels instead. */}}
{{- define "zk-entrypoint.findStatefulSets" -}}
{{- $candidates := list (lookup "apps/v1" "StatefulSet" .Release.Namespace (include "zookeeper.fullname" .)) | compact }}
{{- if and (not $candidates) .Release.IsUpgrade .Values.listObjects }}
{{- $labels := include "zk-entrypoint.releaseLabels" . | fromYaml }}
{{- range (lookup "apps/v1" "StatefulSet" .Release.Namespace "").items }}
{{- $live := pick (.metadata.labels | default dict) "app.kubernetes.io/name" "app.kubernetes.io/instance" }}
{{- /* nameOverride may have changed too. But in a parent chart, another name can belong to a second ensemble. */}}
{{- if or (deepEqual $labels $live) (and $.Chart.IsRoot (eq (get $live "app.kubernetes.io/instance") $.Release.Name)) }}
{{- $candidates = append $candidates . }}
{{- end }}
{{- end }}
{{- end }}
{{- toJson $candidates }}
{{- end }}

{{- /* Describes an upgrade that would replace the StatefulSet with one of another name, as after a forgotten --reuse-values. */}}
{{- define "zk-entrypoint.describeRename" -}}
{{- $name := include "zookeeper.fullname" . }}
{{- range include "zk-entrypoint.findStatefulSets" . | fromJsonArray }}
{{- $old := .metadata.name }}
{{- $hasClaims := or .spec.volumeClaimTemplates (and $.Values.persistence.enabled (not $.Values.persistence.existingClaim)) }}
{{- if and (ne $old $name) $hasClaims (eq (dig "metadata" "labels" "app.kubernetes.io/component" "" .) "zookeeper") -}}
this upgrade would rename the StatefulSet {{ $old }} to {{ $name }}, so the members would not keep their PVCs.
  To keep the name, pass --reuse-values or your values files, and set {{ include "zk-entrypoint.valuePrefix" $ }}fullnameOverride={{ $old }}.
  To rename it anyway, first run: kubectl -n {{ $.Release.Namespace }} delete statefulset {{ $old }}
{{- end }}
{{- end }}
{{- end }}
