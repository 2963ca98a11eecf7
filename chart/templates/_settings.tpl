{{- /* The value of ZK_ENSEMBLE, which lists every member. It replaces ZK_REPLICAS when there are observers. */}}
{{- define "zk-entrypoint.ensemble" -}}
{{- $name := include "zookeeper.fullname" . }}
{{- $members := list }}
{{- range until (int .Values.replicaCount) }}
{{- $members = append $members (printf "%s-%d" $name .) }}
{{- end }}
{{- $ports := printf "%d:%d" (int .Values.containerPorts.follower) (int .Values.containerPorts.election) }}
{{- range until (int .Values.observers.replicaCount) }}
{{- $members = append $members (printf "%s-observer-%d:%s:observer" $name (add 100 .) $ports) }}
{{- end }}
{{- join ";" $members }}
{{- end }}

{{- /* Returns `true` if tls.client or tls.quorum uses a Java key store. Java key stores are configured directly in zoo.cfg,
       and PEM files through the TLS variables of zk-entrypoint. */}}
{{- define "zk-entrypoint.isJavaStore" -}}
{{- if and .enabled (regexMatch "[.](jks|p12)$" .existingSecretKeystoreKey) }}true{{ end }}
{{- end }}

{{- /* The zoo.cfg lines for the key store and trust store of client or quorum TLS. Arguments: prefix, tls, directory. */}}
{{- define "zk-entrypoint.keyStoreConfig" -}}
{{- $passwords := printf "%s/passwords" .directory }}
{{- range $store, $file := dict "keyStore" .tls.existingSecretKeystoreKey "trustStore" (.tls.existingSecretTruststoreKey | default "ca.crt") }}
{{ $.prefix }}.{{ $store }}.location={{ $.directory }}/{{ $file }}
{{- if not (regexMatch "[.](pem|jks|p12)$" $file) }}
{{ $.prefix }}.{{ $store }}.type=PEM
{{- end }}
{{- if $.tls.passwordsSecretName }}
{{ $.prefix }}.{{ $store }}.passwordPath={{ $passwords }}/{{ lower $store }}-password
{{- end }}
{{- end }}
{{- end }}

{{- /* The additional zoo.cfg lines that do not come from a Secret. */}}
{{- define "zk-entrypoint.extraConfig" -}}
{{- $tls := .Values.tls }}
{{- if include "zk-entrypoint.isJavaStore" $tls.client }}
secureClientPort={{ int .Values.containerPorts.tls }}
serverCnxnFactory=org.apache.zookeeper.server.NettyServerCnxnFactory
ssl.clientAuth={{ $tls.client.auth }}
{{- include "zk-entrypoint.keyStoreConfig" (dict "prefix" "ssl" "tls" $tls.client "directory" "/etc/zookeeper-tls/client") }}
{{- end }}
{{- if include "zk-entrypoint.isJavaStore" $tls.quorum }}
{{- if ne $tls.quorum.mode "accept" }}
sslQuorum=true
{{- end }}
{{- if ne $tls.quorum.mode "tls" }}
portUnification=true
{{- end }}
{{- /* Turn off host name verification on the member that accepts a quorum connection, because that member knows only the
       peer's IP address. The connecting member still verifies the host name. */}}
ssl.quorum.clientHostnameVerification=false
{{- include "zk-entrypoint.keyStoreConfig" (dict "prefix" "ssl.quorum" "tls" $tls.quorum "directory" "/etc/zookeeper-tls/quorum") }}
{{- end }}
{{- with .Values.extraConfig }}
{{ . }}
{{- end }}
{{- end }}

{{- /* Returns `true` if the plaintext client port is unreachable from outside the pod. */}}
{{- define "zk-entrypoint.isPlaintextPortClosed" -}}
{{- if and .Values.service.disableBaseClientPort (not (include "zk-entrypoint.isJavaStore" .Values.tls.client)) }}true{{ end }}
{{- end }}

{{- /* The TLS variables, which point to the mounted Secrets and the trust bundle. */}}
{{- define "zk-entrypoint.tlsSettings" -}}
{{- $settings := dict }}
{{- range $side := list "client" "quorum" }}
{{- $tls := index $.Values.tls $side }}
{{- if and $tls.enabled (not (include "zk-entrypoint.isJavaStore" $tls)) }}
{{- $directory := printf "/etc/zookeeper-tls/%s" $side }}
{{- $_ := set $settings (printf "ZK_%s_TLS_DIR" (upper $side)) $directory }}
{{- if $tls.passwordsSecretName }}
{{- $_ := set $settings "ZK_TLS_KEY_PASSWORD_FILE" (printf "%s/passwords/keystore-password" $directory) }}
{{- end }}
{{- with $.Values.tls.trustBundle }}
{{- if .configMapName }}
{{- $_ := set $settings "ZK_TLS_CA" (printf "/etc/zookeeper-tls/trust/%s" .key) }}
{{- end }}
{{- end }}
{{- end }}
{{- end }}
{{- if $settings.ZK_CLIENT_TLS_DIR }}
{{- $_ := set $settings "ZK_CLIENT_TLS" (ternary "tls" "both" .Values.service.disableBaseClientPort) }}
{{- $_ := set $settings "ZK_CLIENT_CERTIFICATES" .Values.tls.client.auth }}
{{- $_ := set $settings "ZK_SECURE_CLIENT_PORT" (toString (int .Values.containerPorts.tls)) }}
{{- end }}
{{- if $settings.ZK_QUORUM_TLS_DIR }}
{{- $_ := set $settings "ZK_QUORUM_TLS" .Values.tls.quorum.mode }}
{{- end }}
{{- toYaml $settings }}
{{- end }}

{{- /* The authentication variables, which point to the mounted Secrets. */}}
{{- define "zk-entrypoint.authSettings" -}}
{{- $auth := .Values.auth }}
{{- $settings := dict }}
{{- if $auth.kerberos.existingSecret }}
{{- $_ := set $settings "ZK_KERBEROS_KEYTAB" "/etc/zookeeper-auth/kerberos/zookeeper.keytab" }}
{{- $_ := set $settings "ZK_KERBEROS_PRINCIPAL" $auth.kerberos.principal }}
{{- if $auth.kerberos.configMapName }}
{{- $_ := set $settings "ZK_KERBEROS_CONF" "/etc/zookeeper-auth/kerberos/krb5.conf" }}
{{- end }}
{{- if not $auth.client.enabled }}
{{- $_ := set $settings "ZK_CLIENT_LOGIN" "off" }}
{{- end }}
{{- if not $auth.quorum.enabled }}
{{- $_ := set $settings "ZK_QUORUM_LOGIN" "off" }}
{{- end }}
{{- end }}
{{- if $auth.client.enabled }}
{{- if $auth.client.existingSecret }}
{{- $_ := set $settings "ZK_CLIENT_USERS_FILE" "/etc/zookeeper-auth/client/users" }}
{{- end }}
{{- $_ := set $settings "ZK_CLIENT_LOGIN" (ternary "require" "accept" $auth.client.required) }}
{{- end }}
{{- if $auth.quorum.enabled }}
{{- if $auth.quorum.user }}
{{- $_ := set $settings "ZK_QUORUM_USER" $auth.quorum.user }}
{{- $_ := set $settings "ZK_QUORUM_PASSWORD_FILE" "/etc/zookeeper-auth/quorum/password" }}
{{- if $auth.quorum.existingSecretUsersKey }}
{{- $_ := set $settings "ZK_QUORUM_USERS_FILE" "/etc/zookeeper-auth/quorum/users" }}
{{- end }}
{{- end }}
{{- $_ := set $settings "ZK_QUORUM_LOGIN" $auth.quorum.mode }}
{{- end }}
{{- if $auth.peers.existingSecret }}
{{- $_ := set $settings "ZK_PEER_KEY_FILE" "/etc/zookeeper-auth/peers/key" }}
{{- if ne $auth.peers.mode "need" }}
{{- $_ := set $settings "ZK_PEER_AUTH" $auth.peers.mode }}
{{- end }}
{{- end }}
{{- with $auth.superUser }}
{{- $_ := set $settings "ZK_SUPER_USER" . }}
{{- end }}
{{- toYaml $settings }}
{{- end }}

{{- /* The volume mounts for authentication. */}}
{{- define "zk-entrypoint.authMounts" -}}
{{- $auth := .Values.auth }}
{{- if and $auth.client.enabled $auth.client.existingSecret }}
- { name: auth-client, mountPath: /etc/zookeeper-auth/client, readOnly: true }
{{- end }}
{{- if and $auth.quorum.enabled $auth.quorum.user }}
- { name: auth-quorum, mountPath: /etc/zookeeper-auth/quorum, readOnly: true }
{{- end }}
{{- if $auth.peers.existingSecret }}
- { name: auth-peers, mountPath: /etc/zookeeper-auth/peers, readOnly: true }
{{- end }}
{{- if $auth.kerberos.existingSecret }}
- { name: auth-kerberos, mountPath: /etc/zookeeper-auth/kerberos, readOnly: true }
{{- end }}
{{- end }}

{{- /* The volumes for authentication. Mode 288 is 0440 in octal, which lets the pod's fsGroup read the files. */}}
{{- define "zk-entrypoint.authVolumes" -}}
{{- with .Values.auth }}
{{- if and .client.enabled .client.existingSecret }}
- name: auth-client
  secret:
    secretName: {{ .client.existingSecret }}
    defaultMode: 288
    items:
      - { key: {{ .client.existingSecretUsersKey }}, path: users }
{{- end }}
{{- if and .quorum.enabled .quorum.user }}
- name: auth-quorum
  secret:
    secretName: {{ .quorum.existingSecret }}
    defaultMode: 288
    items:
      - { key: {{ .quorum.existingSecretPasswordKey }}, path: password }
      {{- if .quorum.existingSecretUsersKey }}
      - { key: {{ .quorum.existingSecretUsersKey }}, path: users }
      {{- end }}
{{- end }}
{{- if .peers.existingSecret }}
- name: auth-peers
  secret:
    secretName: {{ .peers.existingSecret }}
    defaultMode: 288
    items:
      - { key: {{ .peers.existingSecretKey }}, path: key }
{{- end }}
{{- if .kerberos.existingSecret }}
- name: auth-kerberos
  projected:
    defaultMode: 288
    sources:
      - secret:
          name: {{ .kerberos.existingSecret }}
          items:
            - { key: {{ .kerberos.existingSecretKeytabKey }}, path: zookeeper.keytab }
      {{- with .kerberos.configMapName }}
      - configMap:
          name: {{ . }}
          items:
            - { key: krb5.conf, path: krb5.conf }
      {{- end }}
{{- end }}
{{- end }}
{{- end }}

{{- /* The volume mounts for client and quorum TLS. */}}
{{- define "zk-entrypoint.tlsMounts" -}}
{{- range $side := list "client" "quorum" }}
{{- if (index $.Values.tls $side).enabled }}
- { name: tls-{{ $side }}, mountPath: /etc/zookeeper-tls/{{ $side }}, readOnly: true }
{{- end }}
{{- end }}
{{- if .Values.tls.trustBundle.configMapName }}
- { name: tls-trust, mountPath: /etc/zookeeper-tls/trust, readOnly: true }
{{- end }}
{{- end }}

{{- /* The volumes for TLS. They map the Secret keys to the file names that zk-entrypoint expects. */}}
{{- define "zk-entrypoint.tlsVolumes" -}}
{{- range $side := list "client" "quorum" }}
{{- $tls := index $.Values.tls $side }}
{{- if $tls.enabled }}
{{- $store := $tls.existingSecretKeystoreKey }}
{{- $trust := $tls.existingSecretTruststoreKey }}
{{- $bundle := $tls.trustBundle.configMapName }}
{{- $ca := include "zk-entrypoint.privateCa" (dict "root" $ "side" $side) | fromJson }}
{{- $trustsTwo := hasKey $ca "trusted" }}
{{- /* An image that cannot read ca.d then finds no CA at all, and fails the check before the upgrade. */}}
{{- $caPath := ternary "ca.d/own.crt" "ca.crt" $trustsTwo }}
- name: tls-{{ $side }}
  projected:
    # 288 is 0440 in octal, which lets the pod's fsGroup read the files.
    defaultMode: 288
    sources:
      - secret:
          name: {{ include "zk-entrypoint.tlsSecret" (dict "root" $ "side" $side) }}
          {{- if and (or $store $trust $bundle $trustsTwo) (not (include "zk-entrypoint.isJavaStore" $tls)) }}
          items:
            {{- if $store }}
            - { key: {{ $store }}, path: credentialbundle.pem }
            {{- else }}
            - { key: tls.crt, path: tls.crt }
            - { key: tls.key, path: tls.key }
            {{- end }}
            {{- if not $bundle }}
            - { key: {{ $trust | default "ca.crt" }}, path: {{ $caPath }} }
            {{- end }}
          {{- end }}
      {{- with $bundle }}
      - configMap:
          name: {{ quote . }}
          items:
            - { key: {{ quote $tls.trustBundle.key }}, path: {{ $caPath }} }
      {{- end }}
      {{- if $trustsTwo }}
      - secret:
          name: {{ include "zk-entrypoint.tlsSecret" (dict "root" $ "side" $side "suffix" $ca.trusted) }}
          items:
            - { key: ca.crt, path: ca.d/other.crt }
      {{- end }}
      {{- with $tls.passwordsSecretName }}
      - secret:
          name: {{ . }}
          items:
            - { key: keystore-password, path: passwords/keystore-password }
            {{- if include "zk-entrypoint.isJavaStore" $tls }}
            - { key: truststore-password, path: passwords/truststore-password }
            {{- end }}
      {{- end }}
{{- end }}
{{- end }}
{{- with .Values.tls.trustBundle.configMapName }}
- name: tls-trust
  configMap: { name: {{ . }} }
{{- end }}
{{- end }}

{{- define "zk-entrypoint.dataLogDir" -}}
{{ .Values.dataLogDir | default "/var/lib/zookeeper/log" }}
{{- end }}

{{- /* The environment variables of all members, as YAML. Unset values are omitted, so that the defaults of zk-entrypoint
       apply. */}}
{{- define "zk-entrypoint.settings" -}}
{{- $values := .Values }}
{{- $settings := dict "ZK_READINESS" $values.readiness "ZK_MEMBERSHIP" $values.membership }}
{{- if $values.observers.replicaCount }}
{{- $_ := set $settings "ZK_ENSEMBLE" (include "zk-entrypoint.ensemble" .) }}
{{- else }}
{{- $_ := set $settings "ZK_REPLICAS" (toString (int $values.replicaCount)) }}
{{- end }}
{{- range $variable, $number := dict
  "ZK_TICK_TIME" $values.tickTime "ZK_INIT_LIMIT" $values.initLimit "ZK_SYNC_LIMIT" $values.syncLimit
  "ZK_MAX_CLIENT_CNXNS" $values.maxClientCnxns "ZK_MIN_SESSION_TIMEOUT" $values.minSessionTimeout
  "ZK_MAX_SESSION_TIMEOUT" $values.maxSessionTimeout "ZK_SNAP_RETAIN_COUNT" $values.autopurge.snapRetainCount
  "ZK_PURGE_INTERVAL" $values.autopurge.purgeInterval }}
{{- if not (kindIs "invalid" $number) }}
{{- $_ := set $settings $variable (toString (int64 $number)) }}
{{- end }}
{{- end }}
{{- range $variable, $valueAndDefault := dict
  "ZK_MYID_OFFSET" (list $values.minServerId 1)
  "ZK_CLIENT_PORT" (list $values.containerPorts.client 2181)
  "ZK_SERVER_PORT" (list $values.containerPorts.follower 2888)
  "ZK_ELECTION_PORT" (list $values.containerPorts.election 3888)
  "ZK_HEALTH_PORT" (list $values.containerPorts.health 8090) }}
{{- if ne (int (first $valueAndDefault)) (last $valueAndDefault) }}
{{- $_ := set $settings $variable (toString (int (first $valueAndDefault))) }}
{{- end }}
{{- end }}
{{- if eq (toString $values.extension) "false" }}
{{- $_ := set $settings "ZK_EXTENSION" "false" }}
{{- end }}
{{- range $variable, $text := dict
  "JVMFLAGS" $values.jvmFlags "ZK_4LW_WHITELIST" $values.fourlwCommandsWhitelist "ZK_LOG_LEVEL" $values.logLevel
  "ZK_DATA_LOG_DIR" $values.dataLogDir "ZK_STOP_DELAY" $values.stopDelay }}
{{- with $text }}
{{- $_ := set $settings $variable . }}
{{- end }}
{{- end }}
{{- if ne $values.logFormat "text" }}
{{- $_ := set $settings "ZK_LOG_FORMAT" $values.logFormat }}
{{- end }}
{{- if $values.metrics.ports }}
{{- $ports := list }}
{{- range $values.metrics.ports }}
{{- $ports = append $ports (toString (int .)) }}
{{- end }}
{{- $_ := set $settings "ZK_METRICS_PORTS" (join "," $ports) }}
{{- end }}
{{- if ($values.backup).enabled }}
{{- $_ := set $settings "ZK_BACKUP_SCHEDULED" "true" }}
{{- end }}
{{- if ($values.restore).from }}
{{- $_ := set $settings "ZK_RESTORE_FROM" "upload" }}
{{- with $values.restore.at }}
{{- $_ := set $settings "ZK_RESTORE_AT" . }}
{{- end }}
{{- end }}
{{- if $values.markDeadPods }}
{{- $_ := set $settings "ZK_MARK_DEAD_PODS" "true" }}
{{- end }}
{{- if $values.listenOnAllIPs }}
{{- $_ := set $settings "ZK_QUORUM_LISTEN_ON_ALL_IPS" "true" }}
{{- end }}
{{- if $values.heapSize }}
{{- $_ := set $settings "ZK_HEAP_SIZE" (regexReplaceAll "^[0-9]+$" (toString $values.heapSize) "${0}m") }}
{{- end }}
{{- $settings = merge $settings (include "zk-entrypoint.tlsSettings" . | fromYaml) (include "zk-entrypoint.authSettings" . | fromYaml) }}
{{- if not $values.existingSecret }}
{{- with include "zk-entrypoint.extraConfig" . | trim }}
{{- $_ := set $settings "ZK_EXTRA_CONFIG" (printf "%s\n" .) }}
{{- end }}
{{- end }}
{{- toYaml $settings }}
{{- end }}

{{- /* These variables apply only at bootstrap. All revisions share them, so that changing them restarts no pod. */}}
{{- define "zk-entrypoint.bootstrapVariables" -}}
ZK_RESTORE_FROM ZK_RESTORE_AT{{ if eq .Values.membership "dynamic" }} ZK_REPLICAS ZK_ENSEMBLE{{ end }}
{{- end }}

{{- /* `env` would take precedence over extraEnvVarsCM and extraEnvVarsSecret. If one of them is set, the settings therefore go
       through `envFrom`, ahead of those two. This helper returns the data of the ConfigMaps for that, by name. */}}
{{- define "zk-entrypoint.settingsConfigMaps" -}}
{{- if or .Values.extraEnvVarsCM .Values.extraEnvVarsSecret }}
{{- $settings := include "zk-entrypoint.settings" . | fromYaml }}
{{- /* The server list is always included, because old pods still need it during a switch to static membership. */}}
{{- $bootstrap := pick $settings "ZK_RESTORE_FROM" "ZK_RESTORE_AT" "ZK_REPLICAS" "ZK_ENSEMBLE" }}
{{- range $name := include "zk-entrypoint.bootstrapVariables" . | splitList " " }}
{{- $_ := unset $settings $name }}
{{- end }}
{{- $name := include "zookeeper.fullname" . }}
{{- dict (printf "%s-bootstrap" $name) $bootstrap (printf "%s-config-%.10s" $name (toJson $settings | sha256sum)) $settings | toYaml }}
{{- end }}
{{- end }}

{{- /* The settings as `env` entries. They are part of the pod template, so that a pod keeps the settings of its revision. Unlike
       a ConfigMap per revision, they leave nothing behind. */}}
{{- define "zk-entrypoint.settingsEnv" -}}
{{- $env := dict }}
{{- range $name, $value := include "zk-entrypoint.settings" . | fromYaml }}
{{- /* The kubelet expands $(NAME) and $$ in a value. */}}
{{- $_ := set $env $name (dict "name" $name "value" (replace "$" "$$" $value)) }}
{{- end }}
{{- range $name := include "zk-entrypoint.bootstrapVariables" . | splitList " " }}
{{- $source := dict "name" (printf "%s-config" (include "zookeeper.fullname" $)) "key" $name "optional" true }}
{{- $_ := set $env $name (dict "name" $name "valueFrom" (dict "configMapKeyRef" $source)) }}
{{- end }}
{{- range $env }}
- {{ toJson . }}
{{- end }}
{{- end }}
