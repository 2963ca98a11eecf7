{{- $_ := include "zk-entrypoint.applyBitnamiValues" . }}
{{- with .Values.tls.certManager }}
{{- if .enabled }}
{{- $name := include "zookeeper.fullname" $ }}
{{- $namespace := $.Release.Namespace }}
apiVersion: cert-manager.io/v1
kind: Certificate
metadata:
  {{- include "zk-entrypoint.metadata" (dict "root" $ "name" (printf "%s-tls" $name)) | trim | nindent 2 }}
spec:
  secretName: {{ $name }}-tls
  issuerRef:
    {{- toYaml .issuerRef | nindent 4 }}
  {{- with .duration }}
  duration: {{ . }}
  {{- end }}
  {{- with .renewBefore }}
  renewBefore: {{ . }}
  {{- end }}
  # Every renewal generates a new ECDSA key. Other key algorithms work too.
  privateKey: { algorithm: ECDSA, size: 256, rotationPolicy: Always }
  # Each member acts as both TLS server and TLS client.
  usages: [digital signature, server auth, client auth]
  dnsNames:
    - "*.{{ include "zk-entrypoint.domain" $ }}"
    {{- $services := list $name }}
    {{- if include "zk-entrypoint.hasInternalMemberServices" $ }}
    {{- /* With spare names, a new member need not wait until the certificate is issued again. */}}
    {{- range until (int (max 9 $.Values.replicaCount)) }}
    {{- $services = append $services (printf "%s-%d" $name .) }}
    {{- end }}
    {{- end }}
    {{- range $services }}
    - {{ . }}
    - {{ . }}.{{ $namespace }}
    - {{ . }}.{{ $namespace }}.svc
    - {{ . }}.{{ $namespace }}.svc.{{ $.Values.clusterDomain }}
    {{- end }}
    {{- with .extraDnsNames }}
    {{- toYaml . | nindent 4 }}
    {{- end }}
{{- end }}
{{- end }}
