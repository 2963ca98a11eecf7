{{- /* Returns `true` if the chart's Certificate serves a side (`client` or `quorum`). Arguments: root, side. */}}
{{- define "zk-entrypoint.usesCertManager" -}}
{{- $tls := get .root.Values.tls .side }}
{{- if and .root.Values.tls.certManager.enabled $tls.enabled (not $tls.existingSecret) }}true{{ end }}
{{- end }}

{{- /* The name of the Secret for client or quorum TLS. The private CAs never write to <fullname>-tls, which running members may
       use for both sides. Arguments: root, side, and optionally the suffix of a CA other than the one that the members present. */}}
{{- define "zk-entrypoint.tlsSecret" -}}
{{- $suffix := "tls" }}
{{- if .root.Values.tls.certManager.createIssuers }}
{{- $generation := hasKey . "suffix" | ternary .suffix (include "zk-entrypoint.privateCa" . | fromJson).served }}
{{- $suffix = print (eq .side "quorum" | ternary "quorum-tls" "server-tls") $generation }}
{{- end }}
{{- (get .root.Values.tls .side).existingSecret | default (printf "%s-%s" (include "zookeeper.fullname" .root) $suffix) }}
{{- end }}

{{- /* The common name of the members' certificates. Without createIssuers it has no default, because the policy of an issuer
       that accepts a Certificate without one may deny it. */}}
{{- define "zk-entrypoint.commonName" -}}
{{- with .Values.tls.certManager }}
{{- if .commonName }}{{ tpl .commonName $ }}{{ else if .createIssuers }}{{ include "zookeeper.fullname" $ }}{{ end }}
{{- end }}
{{- end }}

{{- /* The names by which clients reach the members, as a YAML list. */}}
{{- define "zk-entrypoint.serverNames" -}}
{{- $name := include "zookeeper.fullname" . }}
{{- $services := list $name }}
{{- if include "zk-entrypoint.hasInternalMemberServices" . }}
{{- /* With spare names, a new member need not wait until the certificate is issued again. */}}
{{- range until (int (max 9 .Values.replicaCount)) }}
{{- $services = append $services (printf "%s-%d" $name .) }}
{{- end }}
{{- end }}
{{- $names := list (print "*." (include "zk-entrypoint.domain" .)) }}
{{- range $services }}
{{- $host := print . "." $.Release.Namespace }}
{{- $names = concat $names (list . $host (print $host ".svc") (print $host ".svc." $.Values.clusterDomain)) }}
{{- end }}
{{- concat $names .Values.tls.certManager.extraDnsNames | uniq | toYaml }}
{{- end }}

{{- /* The start of a Certificate whose Secret has the same name. Arguments: root, name, and optionally annotations. */}}
{{- define "zk-entrypoint.certificateHead" -}}
apiVersion: cert-manager.io/v1
kind: Certificate
metadata:
  {{- include "zk-entrypoint.metadata" . | trim | nindent 2 }}
spec:
  secretName: {{ .name }}
  {{- if .root.Values.tls.certManager.createIssuers }}
  {{- /* With the labels of the release, Argo CD could take the Secret for its own, and prune it. */}}
  secretTemplate:
    labels: { zk-certificate-of: {{ include "zookeeper.fullname" .root | quote }} }
  {{- end }}
{{- end }}

{{- /* The Certificate of the members if it has DNS names, and otherwise that of an application. Arguments: root, name, issuerRef,
       commonName, dnsNames. */}}
{{- define "zk-entrypoint.certificate" -}}
{{- $values := .root.Values.tls.certManager }}
{{- $isRsa := eq $values.privateKey.algorithm "RSA" }}
{{- include "zk-entrypoint.certificateHead" . }}
  issuerRef:
    {{- toYaml .issuerRef | nindent 4 }}
  {{- with .commonName }}
  commonName: {{ quote . }}
  {{- end }}
  {{- range $key := list "subject" "duration" "renewBefore" }}
  {{- with get $values $key }}
  {{ $key }}: {{ toJson . }}
  {{- end }}
  {{- end }}
  privateKey:
    algorithm: {{ $values.privateKey.algorithm }}
    size: {{ $values.privateKey.size | default (ternary 2048 256 $isRsa) | int }}
    rotationPolicy: Always
  {{- if .dnsNames }}
  # Each member acts as both TLS server and TLS client.
  usages: [digital signature{{ if $isRsa }}, key encipherment{{ end }}, server auth, client auth]
  dnsNames:
    {{- toYaml .dnsNames | nindent 4 }}
  {{- else }}
    # ZooKeeper's Java client needs a PKCS#8 key and the certificate in one file.
    encoding: PKCS8
  additionalOutputFormats: [{ type: CombinedPEM }]
  usages: [digital signature, client auth]
  {{- with $values.keystores }}
  keystores: {{ toJson . }}
  {{- end }}
  {{- end }}
{{- end }}

{{- /* The annotation for an early sync wave. Argo CD fails a sync when it sees an Issuer whose CA does not exist yet. A wave that
       the user has given the whole release takes precedence, because it could be earlier still. Arguments: root, wave. */}}
{{- define "zk-entrypoint.syncWave" -}}
{{- if not (hasKey .root.Values.commonAnnotations "argocd.argoproj.io/sync-wave") -}}
argocd.argoproj.io/sync-wave: {{ quote .wave }}
{{- end }}
{{- end }}

{{- /* An Issuer. Arguments: root, name, wave, spec. */}}
{{- define "zk-entrypoint.issuer" -}}
apiVersion: cert-manager.io/v1
kind: Issuer
metadata:
  {{- include "zk-entrypoint.metadata" (set . "annotations" (include "zk-entrypoint.syncWave" . | fromYaml)) | trim | nindent 2 }}
spec: {{ toJson .spec }}
{{- end }}

{{- /* Describes the problems of tls.certManager, one per line. */}}
{{- define "zk-entrypoint.describeCertManagerProblems" -}}
{{- $values := .Values.tls.certManager }}
{{- $servesClients := include "zk-entrypoint.usesCertManager" (dict "root" . "side" "client") }}
{{- if and $values.clients (not $servesClients) }}
tls.certManager.clients requires tls.certManager.enabled and tls.client.enabled, without tls.client.existingSecret
{{- end }}
{{- range $side := list "client" "quorum" }}
{{- include "zk-entrypoint.describeCaProblems" (dict "root" $ "side" $side) }}
{{- end }}
{{- if $values.enabled }}
{{- if not (or $values.issuerRef.name (and $values.createIssuers (not $values.issuerRef))) }}
tls.certManager.issuerRef.name is not set: set it to the name of your Issuer or ClusterIssuer, or use only tls.certManager.createIssuers
{{- end }}
{{- if not (or $servesClients (include "zk-entrypoint.usesCertManager" (dict "root" . "side" "quorum"))) }}
tls.certManager.enabled has no effect: neither tls.client nor tls.quorum uses its certificate
{{- end }}
{{- /* Helm knows the kinds of an API only if it has asked a cluster. */}}
{{- $apis := .Capabilities.APIVersions }}
{{- if and $values.createIssuers ($apis.Has "apps/v1/StatefulSet") (not ($apis.Has "cert-manager.io/v1")) }}
cert-manager is not installed in this cluster, and tls.certManager needs it: install it, or see docs/install.md#without-cert-manager
{{- end }}
{{- $commonName := include "zk-entrypoint.commonName" . }}
{{- if gt (len $commonName) 64 }}
tls.certManager.commonName has {{ len $commonName }} bytes, but a certificate allows at most 64
{{- end }}
{{- if has $commonName $values.clients }}
tls.certManager.clients includes {{ $commonName }}, so ACLs could not tell that application from the members: choose another name, or set tls.certManager.commonName
{{- end }}
{{- /* cert-manager's webhook refuses these (ValidateDuration), but only after Helm has applied the other objects. */}}
{{- $lifetime := $values.duration | default "2160h" }}
{{- $hours := trimSuffix "h" $lifetime | atoi }}
{{- $renewalHours := trimSuffix "h" $values.renewBefore | atoi }}
{{- if or (lt $hours 1) (gt $hours 2562047) }}
tls.certManager.duration is {{ $lifetime }}, but cert-manager accepts only 1h to 2562047h
{{- else if and $values.renewBefore (or (lt $renewalHours 1) (ge $renewalHours $hours)) }}
tls.certManager.renewBefore is {{ $values.renewBefore }}, but must be at least 1h, and less than the lifetime of {{ $lifetime }}: change it, or tls.certManager.duration
{{- end }}
{{- with $values.privateKey }}
{{- if and .size (ne (eq .algorithm "RSA") (ge (int .size) 2048)) }}
tls.certManager.privateKey.size is {{ int .size }}, which does not fit the algorithm {{ .algorithm }}
{{- end }}
{{- end }}
{{- end }}
{{- end }}
