{{- /* The warnings with which the notes begin, one per line: values that read as a restriction but do not act as one, and load
       balancers that admit everyone. `check --manifest` judges the rendered objects, in which an ignored value leaves no trace. */}}
{{- define "zk-entrypoint.accessWarnings" -}}
{{- $values := .Values }}
{{- $service := $values.service }}
{{- $tls := $values.tls.client }}
{{- $policy := $values.networkPolicy }}
{{- $needsLogin := and $values.auth.client.enabled $values.auth.client.required }}
{{- $needsCertificate := and $tls.enabled (eq $tls.auth "need") }}
{{- $isAuthenticated := or $needsLogin (and $needsCertificate $service.disableBaseClientPort) }}
{{- $memberType := include "zk-entrypoint.memberServiceType" . }}
{{- $restrictions := include "zk-entrypoint.listRestrictingAnnotations" (merge (dict) $service.annotations $values.commonAnnotations) | fromJsonArray }}
{{- $memberRestrictions := include "zk-entrypoint.listRestrictingAnnotations" (merge (dict) $service.perMember.annotations $values.commonAnnotations) | fromJsonArray }}
{{- $memberRanges := include "zk-entrypoint.memberSourceRanges" . | fromJsonArray }}

{{- if and (eq $service.type "LoadBalancer") (not (or $isAuthenticated $restrictions (include "zk-entrypoint.limitsSources" $service.loadBalancerSourceRanges))) }}
the load balancer {{ include "zookeeper.fullname" . }} has neither source ranges nor authentication, so anyone who reaches it can read and write. See "Clients outside the cluster" in the chart's README.
{{- end }}
{{- if eq $memberType "LoadBalancer" }}
{{- if not (or $isAuthenticated $memberRestrictions (include "zk-entrypoint.limitsSources" $memberRanges)) }}
the per-member load balancers have neither source ranges nor authentication, so anyone who reaches them can read and write. See "Clients outside the cluster" in the chart's README.
{{- end }}
{{- range $restrictions }}
{{- if not (has . $memberRestrictions) }}
the annotation {{ . }} does not apply to the per-member load balancers, so they may be public. Add it to service.perMember.annotations.
{{- end }}
{{- end }}
{{- end }}
{{- $reliesOnRanges := or
  (and (eq $service.type "LoadBalancer") (include "zk-entrypoint.hasOnlyRanges" (dict "ranges" $service.loadBalancerSourceRanges "restrictions" $restrictions)))
  (and (eq $memberType "LoadBalancer") (include "zk-entrypoint.hasOnlyRanges" (dict "ranges" $memberRanges "restrictions" $memberRestrictions))) }}
{{- if and $reliesOnRanges (not $isAuthenticated) }}
only source ranges protect a load balancer, and some clouds ignore them. Check that other addresses cannot connect, or require authentication. See "Clients outside the cluster" in the chart's README.
{{- end }}
{{- if and $service.perMember.internal (ne $memberType "ClusterIP") (not (or $isAuthenticated $memberRestrictions)) }}
service.perMember.internal does not keep the per-member Services inside the cluster, because service.perMember.enabled gives them the type {{ $memberType }}.
{{- end }}

{{- $types := list $service.type $memberType }}
{{- if and $memberRanges (has "NodePort" $types) }}
loadBalancerSourceRanges does not apply to a Service of the type NodePort, which admits anyone who reaches a node.
{{- else if and $service.loadBalancerSourceRanges (not (has "LoadBalancer" $types)) }}
service.loadBalancerSourceRanges has no effect, because no Service has the type LoadBalancer.
{{- else if and $service.perMember.loadBalancerSourceRanges (ne $memberType "LoadBalancer") }}
service.perMember.loadBalancerSourceRanges has no effect, because there are no per-member load balancers.
{{- end }}

{{- if and (ne $tls.auth "none") (not $tls.enabled) }}
tls.client.auth has no effect without tls.client.enabled, so clients need no certificate.
{{- else if and $needsCertificate (not $service.disableBaseClientPort) }}
tls.client.auth is need, but the plaintext port {{ int $service.ports.client }} admits clients without a certificate. Set service.disableBaseClientPort=true.
{{- else if and $service.disableBaseClientPort (not $policy.enabled) (not (include "zk-entrypoint.isPlaintextPortClosed" .)) (not (include "zk-entrypoint.closesPlaintextPortByVariable" .)) }}
with Java key stores and no NetworkPolicy, service.disableBaseClientPort leaves the plaintext port open on the pods. Set ZK_CLIENT_TLS=tls in extraEnvVars.
{{- end }}
{{- if and (has (toString $values.allowAnonymousLogin | lower) (list "false" "no")) (not $isAuthenticated) }}
allowAnonymousLogin has no effect, so anonymous clients are admitted. Set auth.client.enabled and auth.client.required.
{{- else if and $values.auth.client.enabled (not $isAuthenticated) }}
auth.client.required is false, so anonymous clients can read and write every znode that no ACL protects, and a new ensemble has no ACLs. Set it to true once all clients authenticate.
{{- end }}

{{- if and (not $policy.enabled) (has (toString $policy.allowExternal) (list "false" "namespace")) }}
networkPolicy.allowExternal has no effect without networkPolicy.enabled, so every pod can connect.
{{- end }}
{{- if and (not $policy.enabled) (eq (toString $policy.allowExternalEgress) "false") }}
networkPolicy.allowExternalEgress has no effect without networkPolicy.enabled.
{{- end }}
{{- if and (not $policy.enabled) (kindIs "slice" $policy.healthFrom) }}
networkPolicy.healthFrom has no effect without networkPolicy.enabled, so every pod can reach the health port.
{{- end }}
{{- if and $policy.ingressNSPodMatchLabels (not $policy.ingressNSMatchLabels) }}
networkPolicy.ingressNSPodMatchLabels admits pods with these labels from every namespace. Also set networkPolicy.ingressNSMatchLabels.
{{- end }}

{{- with $values.tls.certManager }}
{{- if and .enabled .createIssuers $values.tls.quorum.enabled $tls.enabled $values.tls.trustBundle.configMapName }}
tls.trustBundle applies to members and clients alike, so a client's certificate passes as a member's. Use tls.client.trustBundle or tls.quorum.trustBundle.
{{- else if and .clients (not .createIssuers) (include "zk-entrypoint.usesCertManager" (dict "root" $ "side" "quorum")) }}
one issuer signs for members and clients, so a client's certificate passes as a member's. See docs/security.md#your-own-issuer.
{{- end }}
{{- if and .clients (not $needsCertificate) (not $needsLogin) }}
tls.certManager.clients keeps nobody out, because tls.client.auth is {{ $tls.auth }}. Set it to need.
{{- end }}
{{- end }}
{{- end }}

{{- /* Returns `true` if a list of source ranges excludes some addresses. */}}
{{- define "zk-entrypoint.limitsSources" -}}
{{- if and . (not (regexMatch `/0\b` (join "," .))) }}true{{ end }}
{{- end }}

{{- /* Returns `true` if a load balancer has source ranges, and is not internal. Arguments: ranges, restrictions. */}}
{{- define "zk-entrypoint.hasOnlyRanges" -}}
{{- $isInternal := false }}
{{- range .restrictions }}
{{- $isInternal = or $isInternal (not (hasSuffix "-ranges" .)) }}
{{- end }}
{{- if and (or .restrictions (include "zk-entrypoint.limitsSources" .ranges)) (not $isInternal) }}true{{ end }}
{{- end }}

{{- /* The keys of the annotations that make a load balancer internal or limit its sources, as a JSON list. */}}
{{- define "zk-entrypoint.listRestrictingAnnotations" -}}
{{- $keys := list }}
{{- range $key, $value := . }}
{{- $text := print $key "=" $value | lower }}
{{- $isInternal := regexMatch `(internal|private|disable-public)[^/=]*=(true|0\.0\.0\.0/0)$|(type|scheme|network)=(internal|intranet|private)$|internal-subnetid=.` $text }}
{{- $hasRanges := and (regexMatch `(source-ranges|allowed-ip-ranges)=.` $text) (include "zk-entrypoint.limitsSources" (list $value)) }}
{{- if or $isInternal $hasRanges }}
{{- $keys = append $keys $key }}
{{- end }}
{{- end }}
{{- toJson $keys }}
{{- end }}

{{- /* Returns `true` if extraEnvVars binds the plaintext port to loopback, as is needed with Java key stores. */}}
{{- define "zk-entrypoint.closesPlaintextPortByVariable" -}}
{{- if has (dict "name" "ZK_CLIENT_TLS" "value" "tls") .Values.extraEnvVars }}true{{ end }}
{{- end }}

{{- /* Whom the NetworkPolicy admits to each client port, as JSON: `everyone`, the release's `namespace`, or `labeled` pods. */}}
{{- define "zk-entrypoint.clientSources" -}}
{{- $values := .Values }}
{{- $types := list $values.service.type (include "zk-entrypoint.memberServiceType" .) }}
{{- $isExposed := or (has "LoadBalancer" $types) (has "NodePort" $types) }}
{{- $needsLogin := and $values.auth.client.enabled $values.auth.client.required }}
{{- $sources := dict }}
{{- range $port := list (and (not $values.service.disableBaseClientPort) "client") (and $values.tls.client.enabled "tls") | compact }}
{{- $needsCredentials := or $needsLogin (and (eq $port "tls") (eq $values.tls.client.auth "need")) }}
{{- $choices := dict "true" "everyone" "namespace" "namespace" "auto" (or $isExposed $needsCredentials | ternary "everyone" "namespace") }}
{{- $_ := set $sources $port (get $choices (toString $values.networkPolicy.allowExternal) | default "labeled") }}
{{- end }}
{{- toJson $sources }}
{{- end }}
