{{- /* Fails on problems that the JSON schema cannot express: values that conflict, have no effect or would lose data. */}}
{{- define "zk-entrypoint.validateValues" -}}
{{- $values := .Values }}
{{- $problems := include "zk-entrypoint.prepareValues" . | trim | splitList "\n" | compact }}
{{- $backup := $values.backup }}
{{- if not $values.enabled }}
{{- $problems = append $problems "enabled is false, which has an effect only in a parent chart with `condition: zookeeper.enabled`" }}
{{- end }}
{{- $problems = concat $problems (include "zk-entrypoint.describeUnknownKeys" . | splitList "\n" | compact) }}
{{- if include "zk-entrypoint.isOtherImage" . }}
{{- $problems = append $problems (printf "image.repository is %s, but this chart needs a zk-entrypoint image: remove image.registry, image.repository and image.tag, or point them to a zk-entrypoint image" $values.image.repository) }}
{{- end }}
{{- $hasBackupJobs := or $backup.enabled $values.restore.from }}
{{- $resources := dict "managedUpgrades.resources" (and (or $values.managedUpgrades.enabled $values.safetyCheck.enabled $values.upgradeCheck.enabled) $values.managedUpgrades.resources) "backup.resources" (and $hasBackupJobs $backup.resources) }}
{{- range $path, $given := dict "resources" $values.resources "observers.resources" (and $values.observers.replicaCount $values.observers.resources) }}
{{- $_ := set $resources $path (include "zk-entrypoint.resources" (dict "root" $ "resources" $given) | fromYaml) }}
{{- end }}
{{- range $path, $each := $resources }}
{{- range $name := include "zk-entrypoint.listExcessRequests" ($each | default dict) | splitList " " | compact }}
{{- $problems = append $problems (printf "%s.requests.%s is %v, which is above the limit of %v, so Kubernetes would reject the pods: lower it, or raise %s.limits.%s" $path $name (get $each.requests $name) (get $each.limits $name) $path $name) }}
{{- end }}
{{- end }}
{{- range $values.extraEnvVars }}
{{- if regexMatch "^BITNAMI_" .name }}
{{- $problems = append $problems (printf "extraEnvVars sets %s, which zk-entrypoint ignores: use the equivalent chart value or ZK_ variable (see `zk-entrypoint settings`)" .name) }}
{{- end }}
{{- end }}
{{- if and $values.persistence.existingClaim (gt (add $values.replicaCount $values.observers.replicaCount) 1) }}
{{- $problems = append $problems "persistence.existingClaim supports only one member, because servers that share a volume corrupt its data: remove it, or set replicaCount: 1 without observers" }}
{{- end }}
{{- if and (include "zk-entrypoint.expansion" . | fromJson).sizes (or (not $values.managedUpgrades.enabled) $values.persistence.existingClaim) }}
{{- $problems = append $problems "persistence.expandTo and persistence.dataLogDir.expandTo require managedUpgrades.enabled, and do not apply to persistence.existingClaim: remove them, and patch the PVCs yourself (docs/operations.md#expand-a-volume)" }}
{{- end }}
{{- if and $values.persistence.dataLogDir.enabled (or (not $values.persistence.enabled) $values.persistence.existingClaim) }}
{{- $problems = append $problems "persistence.dataLogDir.enabled requires persistence.enabled and cannot be combined with persistence.existingClaim" }}
{{- end }}
{{- if not (or $values.persistence.dataLogDir.enabled $values.extraVolumeMounts (hasPrefix "/var/lib/zookeeper/" (include "zk-entrypoint.dataLogDir" . | trim))) }}
{{- $problems = append $problems (printf "dataLogDir is %s, which is not on a mounted volume: set persistence.dataLogDir.enabled: true, or remove dataLogDir" $values.dataLogDir) }}
{{- end }}
{{- $problems = concat $problems (include "zk-entrypoint.describeDigestProblems" . | splitList "\n" | compact) }}
{{- if gt (len (compact (list $backup.remote $backup.save $backup.existingClaim))) 1 }}
{{- $problems = append $problems "backup.remote, backup.save and backup.existingClaim are mutually exclusive: set only one" }}
{{- end }}
{{- if and $backup.enabled (not $backup.save) (lt (int $backup.keep) 1) }}
{{- $problems = append $problems "backup.keep is 0, which would delete every archive: set it to at least 1" }}
{{- end }}
{{- if and $values.restore.at (not $values.restore.from) }}
{{- $problems = append $problems "restore.at has no effect without restore.from" }}
{{- end }}
{{- /* Every pod reads restore.at, whatever its revision. zk-entrypoint accepts several formats, which all match this pattern. */}}
{{- if and $values.restore.at (not (regexMatch `(?i)\d:\d\d[\d:.,]*(\s*[ap]m)?(\s+\d{4})?\s*(z|utc|gmt|[+-]\d\d)` $values.restore.at)) }}
{{- $problems = append $problems (printf "restore.at is %s, which is not a time with a time zone: use RFC 3339, for example 2026-01-31T03:00:00Z" $values.restore.at) }}
{{- end }}
{{- if ne (empty $backup.save) (empty $backup.load) }}
{{- $problems = append $problems "backup.save and backup.load must be set together: backup.save stores the archive, and backup.load reads it back" }}
{{- end }}
{{- if and $values.markDeadPods (eq (include "zk-entrypoint.serviceAccountName" .) "default") }}
{{- $problems = append $problems "markDeadPods would let every pod with the ServiceAccount default change the members' status and labels: remove serviceAccount.name, or name an account that only the members use" }}
{{- end }}
{{- if and $values.pdb.minAvailable $values.pdb.maxUnavailable }}
{{- $problems = append $problems "pdb.minAvailable and pdb.maxUnavailable are mutually exclusive: set only one" }}
{{- end }}
{{- if and (eq $values.podManagementPolicy "OrderedReady") (eq $values.readiness "serving") (gt (int $values.replicaCount) 1) }}
{{- $problems = append $problems "podManagementPolicy is OrderedReady, so with readiness: serving the first pod would wait forever for a quorum: set readiness: ruok" }}
{{- end }}
{{- $serviceMonitor := $values.metrics.serviceMonitor }}
{{- if and $values.metrics.prometheusRule.enabled (not $values.metrics.podMonitor.enabled) (not $serviceMonitor.enabled) }}
{{- $problems = append $problems "metrics.prometheusRule.enabled requires metrics.podMonitor.enabled or metrics.serviceMonitor.enabled, because the alerts select the job label that the monitor sets" }}
{{- end }}
{{- if $serviceMonitor.enabled }}
{{- if $values.metrics.podMonitor.enabled }}
{{- $problems = append $problems "metrics.serviceMonitor.enabled and metrics.podMonitor.enabled would scrape every member twice: set only one" }}
{{- end }}
{{- range $key, $value := $serviceMonitor }}
{{- if and $value (not (hasKey $values.metrics.podMonitor $key)) (ne (print $key "=" $value) "scheme=http") }}
{{- $problems = append $problems (printf "metrics.serviceMonitor.%s is not supported: the keys are %s" $key (keys $values.metrics.podMonitor | sortAlpha | join ", ")) }}
{{- end }}
{{- end }}
{{- end }}
{{- range $side := list "client" "quorum" }}
{{- $tls := index $values.tls $side }}
{{- if and $tls.enabled (not $tls.existingSecret) (not $values.tls.certManager.enabled) }}
{{- $problems = append $problems (printf "tls.%s.enabled requires tls.%s.existingSecret or tls.certManager.enabled" $side $side) }}
{{- end }}
{{- if and $tls.enabled (regexMatch "[.](jks|p12)$" $tls.existingSecretTruststoreKey) (not (include "zk-entrypoint.isJavaStore" $tls)) }}
{{- $problems = append $problems (printf "tls.%s.existingSecretTruststoreKey is %s, which requires a .jks or .p12 key store: provide the CA certificates as PEM, or set tls.%s.existingSecretKeystoreKey" $side $tls.existingSecretTruststoreKey $side) }}
{{- end }}
{{- if and $tls.trustBundle.configMapName (or (not $tls.enabled) (include "zk-entrypoint.isJavaStore" $tls)) }}
{{- $problems = append $problems (printf "tls.%s.trustBundle.configMapName has no effect: tls.%s is not enabled with PEM" $side $side) }}
{{- else if and $tls.trustBundle.configMapName $values.tls.trustBundle.configMapName }}
{{- $problems = append $problems (printf "tls.%s.trustBundle.configMapName and tls.trustBundle.configMapName are both set: give each side its own bundle, and clear tls.trustBundle.configMapName" $side) }}
{{- end }}
{{- if and $tls.existingSecret (not $tls.enabled) }}
{{- $problems = append $problems (printf "tls.%s.existingSecret has no effect without tls.%s.enabled" $side $side) }}
{{- end }}
{{- end }}
{{- $problems = concat $problems (include "zk-entrypoint.describeCertManagerProblems" . | splitList "\n" | compact) }}
{{- if and (ne $values.tls.quorum.mode "tls") (not $values.tls.quorum.enabled) }}
{{- $problems = append $problems "tls.quorum.mode has no effect without tls.quorum.enabled" }}
{{- end }}
{{- $clientTls := $values.tls.client }}
{{- $quorumTls := $values.tls.quorum }}
{{- $isClientPem := and $clientTls.enabled (not (include "zk-entrypoint.isJavaStore" $clientTls)) }}
{{- $isQuorumPem := and $quorumTls.enabled (not (include "zk-entrypoint.isJavaStore" $quorumTls)) }}
{{- if and $isClientPem $isQuorumPem $clientTls.passwordsSecretName $quorumTls.passwordsSecretName (ne $clientTls.passwordsSecretName $quorumTls.passwordsSecretName) }}
{{- $problems = append $problems "tls.client.passwordsSecretName and tls.quorum.passwordsSecretName differ, but only one password for PEM keys is supported: encrypt both keys with the same password, and use one Secret" }}
{{- end }}
{{- if and $values.tls.trustBundle.configMapName (not (or $isClientPem $isQuorumPem)) }}
{{- $problems = append $problems "tls.trustBundle.configMapName has no effect: neither tls.client nor tls.quorum is enabled with PEM" }}
{{- end }}
{{- $auth := $values.auth }}
{{- if and $auth.client.enabled (not $auth.client.existingSecret) (not $auth.kerberos.existingSecret) }}
{{- $problems = append $problems "auth.client.enabled requires auth.client.existingSecret or auth.kerberos.existingSecret" }}
{{- end }}
{{- if and (eq $values.membership "dynamic") $auth.kerberos.existingSecret }}
{{- if and $auth.client.enabled $auth.client.required (not $auth.client.existingSecret) }}
{{- $problems = append $problems "auth.client.required with Kerberos does not work with membership: dynamic, because zk-entrypoint cannot authenticate with Kerberos to reconfigure the ensemble: set membership: static, or auth.client.required: false" }}
{{- end }}
{{- if and $auth.quorum.enabled (not $auth.quorum.user) }}
{{- $problems = append $problems "auth.quorum.enabled with Kerberos does not work with membership: dynamic, because running members would reject every new member: set membership: static, or auth.quorum.user" }}
{{- end }}
{{- end }}
{{- if and $auth.client.existingSecret (not $auth.client.enabled) }}
{{- $problems = append $problems "auth.client.existingSecret has no effect without auth.client.enabled" }}
{{- end }}
{{- if and $auth.quorum.enabled (not $auth.quorum.user) (not $auth.kerberos.existingSecret) }}
{{- $problems = append $problems "auth.quorum.enabled requires auth.quorum.user or auth.kerberos.existingSecret" }}
{{- end }}
{{- if and $auth.quorum.user (not $auth.quorum.existingSecret) }}
{{- $problems = append $problems "auth.quorum.user requires auth.quorum.existingSecret with its password" }}
{{- end }}
{{- if and (or $auth.quorum.user $auth.quorum.existingSecret) (not $auth.quorum.enabled) }}
{{- $problems = append $problems "auth.quorum.user and auth.quorum.existingSecret have no effect without auth.quorum.enabled" }}
{{- end }}
{{- if and (ne $auth.quorum.mode "require") (not $auth.quorum.enabled) }}
{{- $problems = append $problems "auth.quorum.mode has no effect without auth.quorum.enabled" }}
{{- end }}
{{- if and $auth.kerberos.existingSecret (not $auth.client.enabled) (not $auth.quorum.enabled) }}
{{- $problems = append $problems "auth.kerberos.existingSecret has no effect: neither auth.client nor auth.quorum is enabled" }}
{{- end }}
{{- if and (ne $auth.peers.mode "need") (not $auth.peers.existingSecret) }}
{{- $problems = append $problems "auth.peers.mode has no effect without auth.peers.existingSecret" }}
{{- end }}
{{- if and $auth.superUser (not $auth.client.enabled) }}
{{- $problems = append $problems "auth.superUser has no effect without auth.client.enabled" }}
{{- end }}
{{- if and $values.service.disableBaseClientPort (not $values.tls.client.enabled) }}
{{- $problems = append $problems "service.disableBaseClientPort closes the only client port: set tls.client.enabled" }}
{{- end }}
{{- if and (or $values.networkPolicy.ingressNSMatchLabels $values.networkPolicy.ingressNSPodMatchLabels) (or (not $values.networkPolicy.enabled) $values.networkPolicy.allowExternal) }}
{{- $problems = append $problems "networkPolicy.ingressNSMatchLabels and ingressNSPodMatchLabels have no effect without networkPolicy.allowExternal: false" }}
{{- end }}
{{- if and $values.networkPolicy.extraEgress (or (not $values.networkPolicy.enabled) $values.networkPolicy.allowExternalEgress) }}
{{- $problems = append $problems "networkPolicy.extraEgress has no effect without networkPolicy.allowExternalEgress: false" }}
{{- end }}
{{- with include "zk-entrypoint.findBitnamiStatefulSet" . | fromJson }}
{{- $problems = append $problems (include "zk-entrypoint.describeSwitch" (dict "root" $ "live" . "hasProblems" $problems)) }}
{{- end }}
{{- $problems = compact $problems }}
{{- if $problems }}
{{- fail (printf "\n- %s" (join "\n- " $problems)) }}
{{- end }}
{{- end }}

{{- /* Describes the images that have an invalid digest, or that would get one, one per line. */}}
{{- define "zk-entrypoint.describeDigestProblems" -}}
{{- $values := .Values }}
{{- $image := include "zk-entrypoint.image" . }}
{{- $hasBackupJobs := or $values.backup.enabled $values.restore.from }}
{{- if include "zk-entrypoint.hasInvalidDigest" $image }}
image.repository, image.tag and image.digest make {{ $image }}, which is not a valid image: remove the digest from the first two, and set image.digest
{{- end }}
{{- if and $hasBackupJobs (contains "@" $image) (not $values.backup.image) }}
{{- $cause := ternary "image.tag has a digest" "image.repository and image.tag form a digest" (contains "@" (toString $values.image.tag)) }}
{{ ternary $cause "image.digest is set" (empty $values.image.digest) }}, so the image of the backup job cannot be derived from it: set backup.image
{{- end }}
{{- range $key, $isUsed := dict "backup" $hasBackupJobs "managedUpgrades" (or $values.managedUpgrades.enabled $values.safetyCheck.enabled) }}
{{- $given := (get $values $key).image }}
{{- if and $isUsed (include "zk-entrypoint.hasInvalidDigest" $given) }}
{{ $key }}.image is {{ $given }}, which is not a valid image: set {{ $key }}.image to NAME@sha256:HASH or NAME:TAG@sha256:HASH
{{- end }}
{{- end }}
{{- end }}

{{- /* Returns `true` if an image has a digest that no container runtime accepts. `$` and `<` mark placeholders of deployment tools. */}}
{{- define "zk-entrypoint.hasInvalidDigest" -}}
{{- $valid := `^([^@]*/)?[^@/:]+(:\w[\w.-]*)?@(sha256:[0-9a-f]{64}|sha384:[0-9a-f]{96}|sha512:[0-9a-f]{128})$` }}
{{- if and (regexMatch `@|(^|[:/])sha\d+:` .) (not (regexMatch `[$<]` .)) (not (regexMatch $valid .)) }}true{{ end }}
{{- end }}

{{- /* Returns `true` for Bitnami's image, and for other projects' images on Docker Hub. Any other name, including a plain
       `zookeeper`, may be that of a user's own build. */}}
{{- define "zk-entrypoint.isOtherImage" -}}
{{- $hub := `((index\.|registry-1\.)?docker\.io/)` }}
{{- $pattern := printf `^(%[1]s?((signoz|pravega|wurstmeister|debezium|31z4|library)/|confluentinc/cp-)|%[1]s)zookeeper[:@]` $hub }}
{{- if or (contains "bitnami" (lower .Values.image.repository)) (regexMatch $pattern (include "zk-entrypoint.image" .)) }}true{{ end }}
{{- end }}
