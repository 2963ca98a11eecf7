{{- $_ := include "zk-entrypoint.applyBitnamiValues" . }}
{{- $values := .Values.tls.certManager }}
{{- if $values.enabled }}
{{- $name := include "zookeeper.fullname" . }}
{{- $server := dict "root" . "issuerRef" $values.issuerRef "commonName" (include "zk-entrypoint.commonName" .) }}
{{- $_ := set $server "dnsNames" (include "zk-entrypoint.serverNames" . | fromYamlArray) }}
{{- $certificates := list }}
{{- $authorities := list }}

{{- if not $values.createIssuers }}
{{- $certificates = append $certificates (set $server "name" (print $name "-tls")) }}
{{- else }}
{{- $client := dict "root" . "side" "client" }}
{{- if include "zk-entrypoint.usesCertManager" $client }}
{{- if not $values.issuerRef }}
{{- $authorities = append $authorities (print $name "-clients-ca") }}
{{- $_ := set $server "issuerRef" (dict "name" (last $authorities)) }}
{{- end }}
{{- $certificates = append $certificates (set $server "name" (include "zk-entrypoint.tlsSecret" $client)) }}
{{- end }}
{{- $quorum := dict "root" . "side" "quorum" }}
{{- if include "zk-entrypoint.usesCertManager" $quorum }}
{{- $authorities = append $authorities (print $name "-quorum-ca") }}
{{- $certificates = append $certificates (dict
  "root" . "name" (include "zk-entrypoint.tlsSecret" $quorum) "issuerRef" (dict "name" (last $authorities))
  "commonName" $server.commonName "dnsNames" (list (print "*." (include "zk-entrypoint.domain" .)))) }}
{{- end }}
{{- end }}
{{- range $values.clients }}
{{- $certificates = append $certificates (dict "root" $ "name" (print $name "-client-" .) "issuerRef" $server.issuerRef "commonName" .) }}
{{- end }}

{{- if $authorities }}
---
{{ include "zk-entrypoint.issuer" (dict "root" . "name" (print $name "-self-signed") "wave" -3 "spec" (dict "selfSigned" dict)) }}
{{- end }}
{{- $annotations := merge (include "zk-entrypoint.keepAnnotations" . | fromYaml) (include "zk-entrypoint.syncWave" (dict "root" . "wave" -2) | fromYaml) }}
{{- range $authorities }}
---
# A private CA. It outlasts the release, because cert-manager can be set to delete a Secret with its Certificate.
{{ include "zk-entrypoint.certificateHead" (dict "root" $ "name" . "annotations" $annotations) }}
  issuerRef: { name: {{ $name }}-self-signed }
  isCA: true
  commonName: {{ . }}
  # It lasts 20 years. A renewal keeps the key, so that copies of ca.crt stay valid.
  duration: 175200h
  privateKey: { algorithm: ECDSA, size: 256, rotationPolicy: Never }
---
{{ include "zk-entrypoint.issuer" (dict "root" $ "name" . "wave" -1 "spec" (dict "ca" (dict "secretName" .))) }}
{{- end }}
{{- range $certificates }}
---
{{ include "zk-entrypoint.certificate" . }}
{{- end }}
{{- end }}
