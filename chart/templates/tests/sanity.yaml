{{- $_ := include "zk-entrypoint.prepareValues" . }}
{{- if include "zk-entrypoint.hasTest" . }}
{{- $labels := include "zk-entrypoint.jobLabels" (dict "root" . "component" "sanity") | fromYaml }}
{{- $pod := include "zk-entrypoint.jobPod" (dict "root" . "labels" $labels "overrides" .Values.upgradeCheck "spec" (include "zk-entrypoint.sanityPodSpec" .)) | fromYaml }}
{{- $hook := dict "helm.sh/hook" "test" "helm.sh/hook-delete-policy" "before-hook-creation" }}
{{- /* Vault's injector would deny this pod, which has no token. */}}
{{- $_ := set $hook "vault.hashicorp.com/agent-inject" "false" }}
# The `helm test` pod writes to one member and reads from all others. Its labels keep the Services from selecting it.
apiVersion: v1
kind: Pod
metadata:
  {{- include "zk-entrypoint.metadata" (dict "root" . "name" (printf "%s-sanity" (include "zookeeper.fullname" .)) "labels" $pod.metadata.labels "annotations" (merge $hook $pod.metadata.annotations)) | trim | nindent 2 }}
spec:
  {{- toYaml $pod.spec | nindent 2 }}
{{- end }}

{{- /* Returns `true` unless the test is turned off or cannot connect. It can use neither Kerberos nor Java key stores, and has no
       password if the user's own settings require SASL. */}}
{{- define "zk-entrypoint.hasTest" -}}
{{- $values := .Values }}
{{- $own := list $values.extraConfig $values.jvmFlags }}
{{- range $values.extraEnvVars }}
{{- $own = append $own (print .name "=" .value) }}
{{- end }}
{{- $own = regexReplaceAll `(?m)^\s*#.*` (join "\n" $own) "" }}
{{- $needsSasl := or
  (and $values.auth.client.enabled $values.auth.client.required)
  (regexMatch `(?i)sessionRequireClientSASLAuth\s*=\s*true` $own)
  (and (regexMatch `(?i)enforce\.auth\.enabled\s*=\s*true` $own) (not (contains "x509" $own)))
  (and (regexMatch `(?m)^ZK_(CLIENT_USERS|KERBEROS_KEYTAB)` $own) (not (regexMatch `ZK_CLIENT_LOGIN=(accept|off)` $own))) }}
{{- $needsKeyStore := and (include "zk-entrypoint.isJavaStore" $values.tls.client) (include "zk-entrypoint.closesPlaintextPortByVariable" .) }}
{{- if and $values.sanity.enabled (not $needsKeyStore) (or (not $needsSasl) $values.auth.client.existingSecret) }}true{{ end }}
{{- end }}

{{- define "zk-entrypoint.sanityPodSpec" }}
{{- $name := include "zookeeper.fullname" . }}
{{- $mounts := printf "%s\n%s" (include "zk-entrypoint.tlsMounts" . | trim) (include "zk-entrypoint.authMounts" . | trim) | trim }}
activeDeadlineSeconds: 270
automountServiceAccountToken: false
{{- with include "zk-entrypoint.serviceAccountName" . }}
serviceAccountName: {{ . }}
{{- end }}
containers:
  - name: sanity
    command: [zk-entrypoint, sanity{{ with .Values.sanity.path }}, {{ print "--path=" . | replace "$" "$$" | quote }}{{ end }}]
    env:
      # The test uses the identity of the first member to derive the server list, but must not look for it on loopback.
      - { name: SANITY_REMOTE, value: "true" }
      - { name: POD_NAME, value: {{ $name }}-0 }
      - { name: ZK_DOMAIN, value: {{ include "zk-entrypoint.domain" . }} }
      # Clear the server-only settings, which refer to the members' mounted files and memory limit.
      - { name: ZK_EXTRA_CONFIG, value: "" }
      - { name: JVMFLAGS, value: "" }
      - { name: ZK_HEAP_SIZE, value: "" }
    envFrom:
      - configMapRef: { name: {{ $name }}-config }
    {{- with $mounts }}
    # The test presents the members' certificate and authenticates as the first client user.
    volumeMounts:
      {{- . | nindent 6 }}
volumes:
  {{- printf "%s\n%s" (include "zk-entrypoint.tlsVolumes" $ | trim) (include "zk-entrypoint.authVolumes" $ | trim) | trim | nindent 2 }}
    {{- end }}
{{- end }}
