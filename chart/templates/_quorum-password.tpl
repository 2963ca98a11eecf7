{{- /* The password that a new ensemble gets for SASL between its members. The pods always refer to its Secret, but as optional.
       So every rendering has the same pod template, and an ensemble that began without the Secret stays without it. */}}

{{- define "zk-entrypoint.quorumSecretName" -}}
{{ include "zookeeper.fullname" . }}-quorum-password
{{- end }}

{{- /* Returns `true` unless the values configure the members' logins, forbid passwords, or list members of another release. */}}
{{- define "zk-entrypoint.readsQuorumSecret" -}}
{{- $auth := .Values.auth }}
{{- $own := `auth\.login\.config|quorum\.auth\.|fips-mode *= *true|ZK_(QUORUM_(USER|PASSWORD|LOGIN)|KERBEROS_|ENSEMBLE)|ZOO\w*_(\w*AUTH|SERVERS)` }}
{{- $hasOwn := regexMatch $own (toJson (pick .Values "jvmFlags" "extraConfig" "extraEnvVars")) }}
{{- if and $auth.quorum.generatePassword (not (or $auth.quorum.enabled $auth.kerberos.existingSecret $hasOwn)) }}true{{ end }}
{{- end }}

{{- /* Returns `true` if a new ensemble gets the Secret. Certificates make it unnecessary, and unknown variables could conflict. */}}
{{- define "zk-entrypoint.wantsQuorumSecret" -}}
{{- with .Values }}
{{- if and (include "zk-entrypoint.readsQuorumSecret" $) (not (or .tls.quorum.enabled .extraEnvVarsCM .extraEnvVarsSecret)) }}true{{ end }}
{{- end }}
{{- end }}

{{- /* Returns `true` if this rendering creates the Secret. That needs proof that no member runs without it. */}}
{{- define "zk-entrypoint.createsQuorumSecret" -}}
{{- $name := include "zookeeper.fullname" . }}
{{- $namespace := .Release.Namespace }}
{{- if and (include "zk-entrypoint.wantsQuorumSecret" .) (include "zk-entrypoint.seesCluster" .) (not (lookup "apps/v1" "StatefulSet" $namespace $name)) }}
{{- $found := lookup "v1" "Secret" $namespace (include "zk-entrypoint.quorumSecretName" .) }}
{{- $found = or $found (lookup "apps/v1" "StatefulSet" $namespace (print $name "-observer")) }}
{{- /* An upgrade can be rolled back to a chart without the password. */}}
{{- $found = or $found (and .Release.IsUpgrade (lookup "v1" "PersistentVolumeClaim" $namespace (printf "data-%s-0" $name))) }}
{{- range until (int .Values.replicaCount) }}
{{- $found = or $found (lookup "v1" "Pod" $namespace (printf "%s-%d" $name .)) }}
{{- end }}
{{- if not $found }}true{{ end }}
{{- end }}
{{- end }}

{{- define "zk-entrypoint.quorumSecretEnv" -}}
{{- if include "zk-entrypoint.readsQuorumSecret" . }}
{{- range $key := list "user" "password" }}
- name: ZK_QUORUM_{{ upper $key }}
  valueFrom: { secretKeyRef: { name: {{ include "zk-entrypoint.quorumSecretName" $ }}, key: {{ $key }}, optional: true } }
{{- end }}
{{- end }}
{{- end }}

{{- /* Describes an upgrade that drops or adds the password, after which a restarted member could not join the others. */}}
{{- define "zk-entrypoint.describeQuorumSecretChange" -}}
{{- $secret := include "zk-entrypoint.quorumSecretName" . }}
{{- $path := printf "%sauth.quorum" (include "zk-entrypoint.valuePrefix" .) }}
{{- $quorum := .Values.auth.quorum }}
{{- $reads := include "zk-entrypoint.readsQuorumSecret" . }}
{{- $takesOver := and (eq $quorum.existingSecret $secret) (eq $quorum.user "zk") (ne $quorum.mode "accept") }}
{{- with lookup "apps/v1" "StatefulSet" .Release.Namespace (include "zookeeper.fullname" .) }}
{{- $pod := .spec.template.spec }}
{{- $voters := and .spec.replicas (max .spec.replicas $.Values.replicaCount) }}
{{- $hasPeers := or (gt (int $voters) 1) $.Values.observers.replicaCount }}
{{- $drops := and (not $reads) (not $takesOver) (contains (quote $secret) (toJson (first $pod.containers).env)) }}
{{- $adds := and $reads (not (contains (quote $secret) (toJson $pod))) }}
{{- if and $hasPeers (or $drops $adds) (lookup "v1" "Secret" $.Release.Namespace $secret) }}
{{- if $adds -}}
the StatefulSet does not use the password in the Secret {{ $secret }}, so a member that reads it could not rejoin.
  To keep the members' settings, pass --reuse-values or your values files. To undo a failed upgrade, run helm rollback.
  Delete that Secret only if no member uses it.
{{- else -}}
the members log in to each other with the password in the Secret {{ $secret }}, so a member with these values could not rejoin.
  To keep that password, set {{ $path }} to { enabled: true, user: zk, existingSecret: {{ $secret }}, mode: require }.
  To change or remove it, see docs/authentication.md#the-members-password.
{{- end }}
{{- end }}
{{- end }}
{{- end }}
