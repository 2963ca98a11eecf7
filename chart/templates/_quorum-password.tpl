{{- /* The password for SASL between the members, which the safety check creates (src/controller/checks/password.ts). */}}

{{- define "zk-entrypoint.quorumSecretName" -}}
{{ include "zookeeper.fullname" . }}-quorum-password
{{- end }}

{{- /* Returns `true` unless the values configure the members' logins, forbid passwords, or list members of another release. */}}
{{- define "zk-entrypoint.readsQuorumSecret" -}}
{{- $auth := .Values.auth }}
{{- $own := `auth\.login\.config|quorum\.auth\.|fips-mode *= *true|ZK_(QUORUM_(USER|PASSWORD|LOGIN)|KERBEROS_|ENSEMBLE)|ZOO\w*_(\w*AUTH|SERVERS)|ZOO_FIPS_MODE\W+value\W+(?i:yes|true|1)` }}
{{- $hasOwn := regexMatch $own (toJson (pick .Values "jvmFlags" "extraConfig" "extraEnvVars")) }}
{{- if and $auth.quorum.generatePassword (not (or $auth.quorum.enabled $auth.kerberos.existingSecret $hasOwn)) }}true{{ end }}
{{- end }}

{{- define "zk-entrypoint.quorumSecretEnv" -}}
{{- if include "zk-entrypoint.readsQuorumSecret" . }}
{{- range $key := list "user" "password" }}
- name: ZK_QUORUM_{{ upper $key }}
  valueFrom: { secretKeyRef: { name: {{ include "zk-entrypoint.quorumSecretName" $ }}, key: {{ $key }}, optional: true } }
{{- end }}
- name: QUORUM_LOGIN_SOURCE
  value: {{ .Release.Namespace }}/{{ include "zk-entrypoint.quorumSecretName" . }}
{{- end }}
{{- end }}
