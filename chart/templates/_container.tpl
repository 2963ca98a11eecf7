{{- /* The next four helpers list a member's environment variables, volume mounts and volumes. Entries from the values come
       after the chart's defaults, so they take precedence in zk-entrypoint.uniqueBy. The arguments of the first
       are root and withSettings. */}}
{{- define "zk-entrypoint.env" -}}
- name: POD_NAME
  valueFrom: { fieldRef: { fieldPath: metadata.name } }
- name: POD_UID
  valueFrom: { fieldRef: { fieldPath: metadata.uid } }
{{- $root := .root }}
{{- include "zk-entrypoint.quorumSecretEnv" $root }}
{{- /* The controller records this, if there is one. Members without persistence lose their data on purpose. */}}
{{- if $root.Values.persistence.enabled }}
- name: ENSEMBLE_HAS_SERVED
  valueFrom: { configMapKeyRef: { name: {{ include "zookeeper.fullname" $root }}-rollout, key: has-served, optional: true } }
{{- end }}
{{- $extraEnv := include "zk-entrypoint.renderValue" (dict "root" $root "value" $root.Values.extraEnvVars) | fromYamlArray }}
{{- if .withSettings }}
{{- include "zk-entrypoint.settingsEnv" $root }}
{{- /* An entry can extend the setting that it replaces, as in JVMFLAGS="$(JVMFLAGS) -Da=b". */}}
{{- $settings := include "zk-entrypoint.settings" $root | fromYaml }}
{{- range $extraEnv }}
{{- if and (hasKey $settings .name) (kindIs "string" .value) }}
{{- $_ := set . "value" (replace (printf "$(%s)" .name) (get $settings .name | replace "$" "$$") .value) }}
{{- end }}
{{- end }}
{{- end }}
{{- $userConfigReference := "" }}
{{- with $root.Values.existingSecret }}
- name: SECRET_CONFIG
  valueFrom: { secretKeyRef: { name: {{ . }}, key: extra-config } }
{{- range $extraEnv }}
{{- if eq .name "ZK_EXTRA_CONFIG" }}
{{- $userConfigReference = "$(GIVEN_CONFIG)\n" }}
{{- $_ := set . "name" "GIVEN_CONFIG" }}
{{- end }}
{{- end }}
{{- end }}
{{- with $extraEnv }}
{{ toYaml . }}
{{- end }}
{{- if $root.Values.existingSecret }}
- name: ZK_EXTRA_CONFIG
  value: {{ printf "%s\n%s$(SECRET_CONFIG)" (include "zk-entrypoint.extraConfig" $root | trim) $userConfigReference | trim | quote }}
{{- end }}
{{- end }}

{{- define "zk-entrypoint.envFrom" -}}
{{- with .Values.extraEnvVarsCM }}
- configMapRef: { name: {{ tpl . $ }} }
{{- end }}
{{- with .Values.extraEnvVarsSecret }}
- secretRef: { name: {{ tpl . $ }} }
{{- end }}
{{- end }}

{{- define "zk-entrypoint.mounts" -}}
- { name: data, mountPath: /var/lib/zookeeper }
{{- if .Values.persistence.dataLogDir.enabled }}
- { name: data-log, mountPath: {{ include "zk-entrypoint.dataLogDir" . }} }
{{- end }}
- { name: conf, mountPath: /opt/zookeeper/conf }
- { name: log, mountPath: /var/log/zookeeper }
- { name: tmp, mountPath: /tmp }
{{- range $mounts := list "zk-entrypoint.tlsMounts" "zk-entrypoint.authMounts" }}
{{- with include $mounts $ | trim }}
{{- . | nindent 0 }}
{{- end }}
{{- end }}
{{- with .Values.extraVolumeMounts }}
{{- include "zk-entrypoint.renderValue" (dict "root" $ "value" .) | nindent 0 }}
{{- end }}
{{- end }}

{{- /* The `emptyDir` field of a volume for logs or temporary files, as JSON. */}}
{{- define "zk-entrypoint.emptyDir" -}}
{{- with .Values.emptyDirSizeLimit }}{{ dict "sizeLimit" . | toJson }}{{ else }}{}{{ end }}
{{- end }}

{{- define "zk-entrypoint.volumes" -}}
- name: conf
  emptyDir: { sizeLimit: 1Mi }
- name: log
  emptyDir: {{ include "zk-entrypoint.emptyDir" . }}
- name: tmp
  emptyDir: {{ include "zk-entrypoint.emptyDir" . }}
{{- if not .Values.persistence.enabled }}
- name: data
  emptyDir: {}
{{- else if .Values.persistence.existingClaim }}
- name: data
  persistentVolumeClaim: { claimName: {{ tpl .Values.persistence.existingClaim . }} }
{{- end }}
{{- range $volumes := list "zk-entrypoint.tlsVolumes" "zk-entrypoint.authVolumes" }}
{{- with include $volumes $ | trim }}
{{- . | nindent 0 }}
{{- end }}
{{- end }}
{{- with .Values.extraVolumes }}
{{- include "zk-entrypoint.renderValue" (dict "root" $ "value" .) | nindent 0 }}
{{- end }}
{{- end }}

{{- /* Converts a heap size or a Kubernetes quantity to mebibytes. Returns 0 for any other input. */}}
{{- define "zk-entrypoint.mebibytes" -}}
{{- $units := dict "" 1048576.0 "k" 1024.0 "m" 1048576.0 "g" 1073741824.0 "ki" 1024.0 "mi" 1048576.0 "gi" 1073741824.0 }}
{{- $text := toString . | lower }}
{{- if regexMatch "^[0-9]+(k|m|g|ki|mi|gi)?$" $text }}
{{- divf (mulf (regexFind "^[0-9]+" $text) (get $units (regexFind "[a-z]*$" $text))) 1048576.0 | ceil | int64 }}
{{- else }}0{{ end }}
{{- end }}

{{- /* Resource requests and limits. If the heap plus the JVM's non-heap overhead exceeds the default memory limit (1Gi), the
       limit is raised. So is a default limit below the request, and a default request above the limit is lowered.
       Arguments: root, resources. */}}
{{- define "zk-entrypoint.resources" -}}
{{- $resources := deepCopy (.resources | default (dict)) }}
{{- $heap := include "zk-entrypoint.mebibytes" .root.Values.heapSize | int64 }}
{{- $requiredMemory := add $heap (div $heap 4) 256 }}
{{- $defaults := (.root.Files.Get "files/defaults.json" | fromJson).resources }}
{{- if and (eq (toString (dig "limits" "memory" "" $resources)) "1Gi") (gt $heap 0) (gt $requiredMemory 1024) }}
{{- $_ := set $defaults.limits "memory" (printf "%dMi" $requiredMemory) }}
{{- $_ := set $resources.limits "memory" (printf "%dMi" $requiredMemory) }}
{{- if eq (toString (dig "requests" "memory" "" $resources)) "1Gi" }}
{{- $_ := set $resources.requests "memory" (printf "%dMi" $requiredMemory) }}
{{- end }}
{{- end }}
{{- include "zk-entrypoint.alignResources" (dict "resources" $resources "defaults" $defaults) }}
{{- toYaml $resources }}
{{- end }}
