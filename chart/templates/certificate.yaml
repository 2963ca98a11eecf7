{{- $_ := include "zk-entrypoint.prepareValues" . }}
{{- $values := .Values.tls.certManager }}
{{- if $values.enabled }}
{{- $name := include "zookeeper.fullname" . }}
{{- $selfSigned := print $name "-self-signed" }}
{{- $keep := include "zk-entrypoint.keepAnnotations" . | fromYaml }}
{{- $server := dict "root" . "issuerRef" $values.issuerRef "commonName" (include "zk-entrypoint.commonName" .) }}
{{- $_ := set $server "dnsNames" (include "zk-entrypoint.serverNames" . | fromYamlArray) }}
{{- $clientsIssuer := $values.issuerRef }}
{{- $certificates := list }}
{{- $authorities := list }}

{{- if not $values.createIssuers }}
{{- $certificates = append $certificates (set $server "name" (print $name "-tls")) }}
{{- else }}
{{- range $side, $dnsNames := dict "client" $server.dnsNames "quorum" (list (print "*." (include "zk-entrypoint.domain" .))) }}
{{- $arguments := dict "root" $ "side" $side }}
{{- $ca := include "zk-entrypoint.privateCa" $arguments | fromJson }}
{{- $authority := print $name (eq $side "client" | ternary "-clients-ca" "-quorum-ca") }}
{{- if $ca.isUsed }}
{{- $suffixes := list $ca.new }}
{{- if ne $ca.stage "done" }}
{{- /* In the stage `create`, the new CA is left out, because it must first be given the key of the cross-signed one. */}}
{{- $suffixes = concat (list $ca.old) (compact (list $ca.cross (ne $ca.stage "create" | ternary $ca.new ""))) }}
{{- end }}
{{- range $suffix := $suffixes }}
{{- $isCross := hasSuffix "-cross" $suffix }}
{{- $generation := trimSuffix "-cross" $suffix }}
{{- $authorities = append $authorities (dict
  "name" (print $authority $suffix) "issuer" (ternary (print $authority $ca.old) $selfSigned $isCross)
  "commonName" (print (trunc (int (sub 64 (len $generation))) $authority) $generation)) }}
{{- /* Pods still mount an outgoing Secret while the next stage rolls out, so its Certificate is kept. */}}
{{- $certificates = append $certificates (dict
  "root" $ "name" (include "zk-entrypoint.tlsSecret" (dict "root" $ "side" $side "suffix" $suffix))
  "issuerRef" (dict "name" (print $authority $suffix)) "commonName" $server.commonName "dnsNames" $dnsNames
  "annotations" (eq $ca.stage "done" | ternary (dict) $keep)) }}
{{- end }}
{{- if eq $side "client" }}
{{- $clientsIssuer = dict "name" (print $authority (has $ca.stage (list "create" "trust") | ternary $ca.old $ca.new)) }}
{{- end }}
{{- else if include "zk-entrypoint.usesCertManager" $arguments }}
{{- $certificates = append $certificates (set $server "name" (include "zk-entrypoint.tlsSecret" $arguments)) }}
{{- end }}
{{- end }}
{{- end }}
{{- range $values.clients }}
{{- $certificates = append $certificates (dict "root" $ "name" (print $name "-client-" .) "issuerRef" $clientsIssuer "commonName" .) }}
{{- end }}

{{- if $authorities }}
---
{{ include "zk-entrypoint.issuer" (dict "root" . "name" $selfSigned "wave" -3 "spec" (dict "selfSigned" dict)) }}
{{- end }}
{{- $annotations := merge (include "zk-entrypoint.syncWave" (dict "root" . "wave" -2) | fromYaml) $keep }}
{{- range $authorities }}
---
# A private CA. It outlasts the release, because cert-manager can be set to delete a Secret with its Certificate.
{{ include "zk-entrypoint.certificateHead" (dict "root" $ "name" .name "annotations" $annotations) }}
  issuerRef: { name: {{ .issuer }} }
  isCA: true
  commonName: {{ .commonName }}
  # It lasts 20 years. A renewal keeps the key, so that copies of ca.crt stay valid.
  duration: 175200h
  privateKey: { algorithm: ECDSA, size: 256, rotationPolicy: Never }
---
{{ include "zk-entrypoint.issuer" (dict "root" $ "name" .name "wave" -1 "spec" (dict "ca" (dict "secretName" .name))) }}
{{- end }}
{{- range $certificates }}
---
{{ include "zk-entrypoint.certificate" . }}
{{- end }}
{{- end }}
