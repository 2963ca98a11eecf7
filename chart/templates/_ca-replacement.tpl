{{- /* The replacement of a private CA (docs/security.md#rotate-the-ca). Each generation has its own subject, Issuer and members'
       Secret. A stage only chooses which Secrets the members mount, and which Issuer the applications have, so it can be applied
       again, and a renewal changes nobody's trust.

       cert-manager puts exactly one CA into an application's ca.crt and trust stores. So during the replacement, the members show
       clients a chain that is valid under either CA: the old CA cross-signs the subject and the key of the new one. */}}

{{- /* Describes the private CA of a side as JSON. Arguments: root, side.
         key, stage      the key of its values, and the stage
         step            the number of stages since the first generation
         isUsed          whether the chart creates this CA
         new, old, cross the suffixes of the objects' names
         served, trusted the suffixes of the Secret that the members present, and of another whose CA they also trust */}}
{{- define "zk-entrypoint.privateCa" -}}
{{- $values := .root.Values.tls.certManager }}
{{- $isClient := eq .side "client" }}
{{- $key := ternary "clientsCa" "quorumCa" $isClient }}
{{- $generation := int (get $values $key).generation }}
{{- $stage := (get $values $key).stage }}
{{- $stages := list (and $isClient "create") "trust" "issue" "done" | compact }}
{{- $new := gt $generation 1 | ternary (printf "-%d" $generation) "" }}
{{- $old := gt $generation 2 | ternary (printf "-%d" (sub $generation 1)) "" }}
{{- $ca := dict "key" $key "stage" $stage "new" $new "old" $old "served" $new }}
{{- range $index, $_ := $stages }}
{{- if eq . $stage }}
{{- $_ := set $ca "step" (add1 (add $index (mul (sub $generation 2) (len $stages)))) }}
{{- end }}
{{- end }}
{{- if and $values.createIssuers (include "zk-entrypoint.usesCertManager" .) (not (and $isClient $values.issuerRef)) }}
{{- $_ := set $ca "isUsed" true }}
{{- if eq $stage "done" }}
{{- else if $isClient }}
{{- $_ := set $ca "cross" (print $new "-cross") }}
{{- $_ := set $ca "served" (eq $stage "create" | ternary $old $ca.cross) }}
{{- if ne $stage "create" }}
{{- $_ := set $ca "trusted" $new }}
{{- end }}
{{- else }}
{{- $_ := set $ca "served" (eq $stage "trust" | ternary $old $new) }}
{{- $_ := set $ca "trusted" (eq $stage "trust" | ternary $new $old) }}
{{- end }}
{{- else }}
{{- $_ := set $ca "served" "" }}
{{- end }}
{{- toJson $ca }}
{{- end }}

{{- /* The step of each private CA, as JSON by side. */}}
{{- define "zk-entrypoint.caSteps" -}}
{{- $steps := dict }}
{{- range $side := list "client" "quorum" }}
{{- $ca := include "zk-entrypoint.privateCa" (dict "root" $ "side" $side) | fromJson }}
{{- if $ca.isUsed }}
{{- $_ := set $steps $side (int $ca.step | toString) }}
{{- end }}
{{- end }}
{{- toJson $steps }}
{{- end }}

{{- /* The Secrets that the safety check reads during a replacement (src/controller/checks/authorities.ts), as a JSON list. */}}
{{- define "zk-entrypoint.caSecrets" -}}
{{- $name := include "zookeeper.fullname" . }}
{{- $secrets := list }}
{{- range $side, $authority := dict "client" "-clients-ca" "quorum" "-quorum-ca" }}
{{- $ca := include "zk-entrypoint.privateCa" (dict "root" $ "side" $side) | fromJson }}
{{- if ne $ca.stage "done" }}
{{- $secrets = append $secrets (print $name $authority $ca.old) }}
{{- end }}
{{- if $ca.cross }}
{{- $secrets = concat $secrets (list (print $name $authority $ca.new) (print $name $authority $ca.cross) (print $name "-server-tls" $ca.old)) }}
{{- end }}
{{- end }}
{{- toJson $secrets }}
{{- end }}

{{- /* Describes the problems of one side's replacement, one per line. Arguments: root, side. */}}
{{- define "zk-entrypoint.describeCaProblems" -}}
{{- $root := .root }}
{{- $ca := include "zk-entrypoint.privateCa" . | fromJson }}
{{- $path := print "tls.certManager." $ca.key }}
{{- $isReplacing := ne $ca.stage "done" }}
{{- if and $isReplacing (not $ca.isUsed) }}
{{ $path }}.stage has no effect, because the chart does not create this CA: see docs/security.md#replace-a-ca-of-your-own
{{- else if and $isReplacing (not $ca.new) }}
{{ $path }}.stage is {{ $ca.stage }}, but there is no earlier CA to replace: raise {{ $path }}.generation
{{- else if and $isReplacing $root.Values.tls.trustBundle.configMapName }}
tls.trustBundle would keep the members from trusting only the new CA: clear tls.trustBundle.configMapName first. If the bundle has other CAs, move their clients to certificates from the chart before that
{{- else if and $isReplacing (get $root.Values.tls .side).trustBundle.configMapName }}
tls.{{ .side }}.trustBundle would keep the members from trusting only the new CA: clear tls.{{ .side }}.trustBundle.configMapName first. If the bundle has other CAs, move their clients to certificates from the chart before that
{{- end }}
{{- end }}
