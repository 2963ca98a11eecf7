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
{{- $stages := include "zk-entrypoint.caStages" $key | splitList " " }}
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

{{- /* The stages of clientsCa or quorumCa, in order. */}}
{{- define "zk-entrypoint.caStages" -}}
{{ if eq . "clientsCa" }}create {{ end }}trust issue done
{{- end }}

{{- /* The StatefulSets' annotations that record how far each CA has come, as YAML. */}}
{{- define "zk-entrypoint.caStepAnnotations" -}}
{{- range $side := list "client" "quorum" }}
{{- $ca := include "zk-entrypoint.privateCa" (dict "root" $ "side" $side) | fromJson }}
{{- if $ca.isUsed }}
zk-entrypoint/{{ $side }}-ca-step: {{ int $ca.step | quote }}
{{- end }}
{{- end }}
{{- end }}

{{- /* Prints the values of a step, for --set. Arguments: root, key, step. */}}
{{- define "zk-entrypoint.describeCaStep" -}}
{{- $stages := include "zk-entrypoint.caStages" .key | splitList " " }}
{{- $position := add .step (len $stages) -1 }}
{{- $path := printf "%stls.certManager.%s" (include "zk-entrypoint.valuePrefix" .root) .key -}}
{{ $path }}.generation={{ add1 (div $position (len $stages)) }},{{ $path }}.stage={{ index $stages (mod $position (len $stages)) }}
{{- end }}

{{- /* The P-256 public key of ca.crt in a Secret's data, in hex. Unlike the certificate, it outlasts a renewal of the CA. */}}
{{- define "zk-entrypoint.caPublicKey" -}}
{{ regexReplaceAll `-----[A-Z ]+-----|\s` (get . "ca.crt" | b64dec) "" | b64dec | printf "%x" | regexFind "2a8648ce3d030107034200.{130}" }}
{{- end }}

{{- /* Returns `true` if most voters already mount the Secrets of the wanted stage, as they do after the controller has refused a
       change that skipped one. Arguments: root, side. */}}
{{- define "zk-entrypoint.runsCaStage" -}}
{{- $secretName := `"name":"[^"]*"` }}
{{- $volume := print "tls-" .side }}
{{- $wanted := list }}
{{- range include "zk-entrypoint.tlsVolumes" .root | fromYamlArray }}
{{- if eq .name $volume }}
{{- $wanted = regexFindAll $secretName (toJson .projected.sources) -1 }}
{{- end }}
{{- end }}
{{- $count := 0 }}
{{- range until (int .root.Values.replicaCount) }}
{{- range dig "spec" "volumes" list (lookup "v1" "Pod" $.root.Release.Namespace (printf "%s-%d" (include "zookeeper.fullname" $.root) .)) }}
{{- if and (eq .name $volume) (deepEqual $wanted (regexFindAll $secretName (toJson (.projected).sources) -1)) }}
{{- $count = add1 $count }}
{{- end }}
{{- end }}
{{- end }}
{{- if gt (mul 2 $count) (int .root.Values.replicaCount) }}true{{ end }}
{{- end }}

{{- /* Describes the problems of one side's replacement, one per line. Arguments: root, side. */}}
{{- define "zk-entrypoint.describeCaProblems" -}}
{{- $root := .root }}
{{- $ca := include "zk-entrypoint.privateCa" . | fromJson }}
{{- $path := print "tls.certManager." $ca.key }}
{{- $name := include "zookeeper.fullname" $root }}
{{- $namespace := $root.Release.Namespace }}
{{- $isReplacing := ne $ca.stage "done" }}
{{- if and $isReplacing (not $ca.isUsed) }}
{{ $path }}.stage has no effect, because the chart does not create this CA: see docs/security.md#replace-a-ca-of-your-own
{{- else if and $isReplacing (not $ca.new) }}
{{ $path }}.stage is {{ $ca.stage }}, but there is no earlier CA to replace: raise {{ $path }}.generation
{{- else if and $isReplacing $root.Values.tls.trustBundle.configMapName }}
tls.trustBundle would keep the members from trusting only the new CA: clear tls.trustBundle.configMapName first. If the bundle has other CAs, move their clients to certificates from the chart before that
{{- else if and $isReplacing (get $root.Values.tls .side).trustBundle.configMapName }}
tls.{{ .side }}.trustBundle would keep the members from trusting only the new CA: clear tls.{{ .side }}.trustBundle.configMapName first. If the bundle has other CAs, move their clients to certificates from the chart before that
{{- else if $ca.isUsed }}
{{- $step := int $ca.step }}
{{- $annotation := printf "zk-entrypoint/%s-ca-step" .side }}
{{- range $set := list $name (and $root.Values.observers.replicaCount (print $name "-observer")) | compact }}
{{- with lookup "apps/v1" "StatefulSet" $namespace $set }}
{{- $liveStep := dig "metadata" "annotations" $annotation "0" . | atoi }}
{{- $live := include "zk-entrypoint.describeCaStep" (dict "root" $root "key" $ca.key "step" $liveStep) }}
{{- $isRolledOut := ge (int (dig "status" "updatedReplicas" 0 .)) (int .spec.replicas) }}
{{- if or (gt $step (add1 $liveStep)) (lt $step (sub $liveStep 1)) }}
{{- if not (include "zk-entrypoint.runsCaStage" $) }}
{{- $next := dict "root" $root "key" $ca.key "step" (gt $step $liveStep | ternary 1 -1 | add $liveStep) }}
{{ $path }} would skip a stage, which locks out clients or members. {{ $set }} has {{ $live }}. Keep that, or set {{ include "zk-entrypoint.describeCaStep" $next }} first
{{- end }}
{{- else if and (lt $step $liveStep) $isReplacing (hasSuffix "=done" $live) (not (lookup "v1" "Secret" $namespace (print $name (eq $.side "client" | ternary "-clients-ca" "-quorum-ca") $ca.old))) }}
{{ $path }} cannot go back, because the previous CA has been deleted, and cert-manager would create another. Keep {{ $live }}, or first restore that CA: see docs/security.md#save-and-restore-the-cas
{{- else if and (gt $step $liveStep) (not $isRolledOut) (not (hasSuffix "=done" $live)) }}
not every pod of {{ $set }} has the previous stage of {{ $path }} yet: repeat the upgrade with {{ $live }}, and let it finish
{{- end }}
{{- end }}
{{- end }}
{{- if $ca.cross }}
{{- $authority := print $name "-clients-ca" }}
{{- $read := dict }}
{{- range $role, $secret := dict "old" (print $authority $ca.old) "cross" (print $authority $ca.cross) "new" (print $authority $ca.new) "served" (print $name "-server-tls" $ca.served) }}
{{- $_ := set $read $role ((lookup "v1" "Secret" $namespace $secret).data | default dict) }}
{{- end }}
{{- if eq $ca.stage "create" }}
{{- if and $read.served (ne (include "zk-entrypoint.caPublicKey" $read.served) (include "zk-entrypoint.caPublicKey" $read.old)) }}
the Secret {{ $authority }}{{ $ca.old }} no longer has the CA that the applications trust, so it cannot vouch for a new one: see docs/security.md#save-and-restore-the-cas
{{- end }}
{{- else if and $read.cross (ne (get $read.cross "tls.key") (get $read.new "tls.key")) }}
the Secret {{ $authority }}{{ $ca.new }} must have the key of {{ $authority }}{{ $ca.cross }}. If applications already have certificates from it, go on to the stage done. Otherwise, delete it if it exists, and copy the key as in docs/security.md#replace-the-clients-ca
{{- end }}
{{- end }}
{{- end }}
{{- end }}
