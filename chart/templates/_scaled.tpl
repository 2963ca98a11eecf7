{{- /* Refuses an upgrade that would undo `kubectl zk scale` by deleting the pods of members. That command leaves .spec.replicas
       without an owner, so that Helm can change it again, and server-side apply then reports no conflict.
       Arguments: root, component, name, replicas. */}}
{{- define "zk-entrypoint.checkScaledReplicas" -}}
{{- if .root.Release.IsUpgrade }}
{{- with lookup "apps/v1" "StatefulSet" .root.Release.Namespace .name }}
{{- $isApplied := false }}
{{- $hasOwner := false }}
{{- range .metadata.managedFields }}
{{- $isApplied = or $isApplied (and (eq .manager "helm") (eq .operation "Apply")) }}
{{- $hasOwner = or $hasOwner (hasKey (dig "fieldsV1" "f:spec" dict .) "f:replicas") }}
{{- end }}
{{- if and $isApplied (not $hasOwner) (gt (int .spec.replicas) (int $.replicas)) }}
{{- $value := ternary "observers.replicaCount" "replicaCount" (eq $.component "observer") }}
{{- fail (printf "kubectl zk scale has set .spec.replicas of %s to %d, and %s=%d would delete the pods of members: add --set %s=%d, or first run kubectl zk scale %d %s" $.name (int .spec.replicas) $value (int $.replicas) $value (int .spec.replicas) (int $.replicas) $.name) }}
{{- end }}
{{- end }}
{{- end }}
{{- end }}

{{- /* Refuses a scale-down that the pods show to be unsafe. The prepare Job asks the members themselves, but Helm can skip it. */}}
{{- define "zk-entrypoint.checkScaleDown" -}}
{{- $name := include "zookeeper.fullname" . }}
{{- $wanted := int .Values.replicaCount }}
{{- $policy := .Values.networkPolicy }}
{{- if .Release.IsUpgrade }}
{{- /* The pods outlive a StatefulSet that was deleted with --cascade=orphan. */}}
{{- $set := lookup "apps/v1" "StatefulSet" .Release.Namespace $name }}
{{- $limit := int (dig "spec" "replicas" 9 $set) }}
{{- $voters := $wanted }}
{{- $isStatic := eq .Values.membership "static" }}
{{- $reason := "" }}
{{- $hasStaticList := gt (include "zk-entrypoint.staticListSize" . | int) $wanted }}
{{- if $hasStaticList }}
{{- $reason = "they may still have a static server list" }}
{{- end }}
{{- $account := include "zk-entrypoint.serviceAccountName" . | default "default" }}
{{- $readyLeaving := 0 }}
{{- range untilStep $wanted $limit 1 }}
{{- $pod := lookup "v1" "Pod" $.Release.Namespace (printf "%s-%d" $name .) }}
{{- if and $pod (not $pod.metadata.deletionTimestamp) }}
{{- $voters = add1 . }}
{{- if include "zk-entrypoint.isReady" $pod }}
{{- $readyLeaving = add1 $readyLeaving }}
{{- end }}
{{- $isStatic = or $isStatic (include "zk-entrypoint.hasStaticMembership" $pod) }}
{{- if not $pod.spec.automountServiceAccountToken }}
{{- $reason = printf "%s was created without access to the Kubernetes API" $pod.metadata.name }}
{{- else if ne ($pod.spec.serviceAccountName | default "default") $account }}
{{- $reason = printf "this upgrade changes the ServiceAccount, so %s loses its access to the Kubernetes API" $pod.metadata.name }}
{{- else if and $policy.enabled (not $policy.allowExternalEgress) (not $policy.extraEgress) }}
{{- $reason = "networkPolicy.allowExternalEgress: false blocks the Kubernetes API" }}
{{- end }}
{{- end }}
{{- end }}
{{- /* A voter also counts while its pod is being replaced. */}}
{{- if and $set $readyLeaving }}
{{- $voters = $limit }}
{{- end }}
{{- if and $wanted (lt $wanted $voters) }}
{{- $deletesHalf := le (mul 2 $wanted) $voters }}
{{- /* Members leave a static list by restarting one at a time, which needs one voter to spare. */}}
{{- $cannotSwitch := and $hasStaticList $readyLeaving (ne .Values.membership "static") (le (mul 2 (sub $wanted 1)) $voters) }}
{{- if and $isStatic (or $deletesHalf $cannotSwitch (and $readyLeaving (gt (sub $voters $wanted) 1))) }}
{{- fail (printf "a static server list cannot change from %d to %d voters in a rolling restart: set %smembership=dynamic in an upgrade of its own, and then run kubectl zk scale %d %s -n %s%s" $voters $wanted (include "zk-entrypoint.valuePrefix" .) $wanted $name .Release.Namespace (ternary ". Or keep membership=static, and remove one voter per upgrade" "" (gt $wanted 1))) }}
{{- else if or $cannotSwitch (and $deletesHalf $reason) }}
{{- $recreate := ternary (printf "upgrade with replicaCount=%d to create the StatefulSet, and then " $voters) "" (empty $set) }}
{{- fail (printf "replicaCount=%d would end the quorum, because the other voters cannot leave the ensemble by themselves (%s): first %srun kubectl zk scale %d %s -n %s" $wanted $reason $recreate $wanted $name .Release.Namespace) }}
{{- end }}
{{- $unready := list }}
{{- range until $wanted }}
{{- $pod := printf "%s-%d" $name . }}
{{- if not (include "zk-entrypoint.isReady" (lookup "v1" "Pod" $.Release.Namespace $pod)) }}
{{- $unready = append $unready $pod }}
{{- end }}
{{- end }}
{{- /* Voters that cannot leave still count after their pods are gone. */}}
{{- $counted := ternary $wanted $voters (empty (or $isStatic $reason)) }}
{{- $ready := sub $wanted (len $unready) }}
{{- $hasTooFew := le (mul 2 $ready) $counted }}
{{- $advice := printf "First run kubectl zk status %s -n %s, and follow its advice" $name .Release.Namespace }}
{{- if and $hasTooFew $readyLeaving }}
{{- fail (printf "replicaCount=%d would end the quorum, because too few of the remaining voters are Ready. Not Ready: %s. %s" $wanted (join ", " $unready) $advice) }}
{{- end }}
{{- /* With ruok, a pod is Ready even without a quorum. */}}
{{- $mayLackQuorum := and (eq .Values.readiness "ruok") (le (mul 2 (add $ready $readyLeaving)) $voters) }}
{{- if and (or $hasTooFew $mayLackQuorum) (include "zk-entrypoint.deletesScaledClaims" .) }}
{{- fail (printf "too few voters are Ready, so replicaCount=%d would delete PVCs that may have the only copies of some writes. %s, or set %spersistentVolumeClaimRetentionPolicy.whenScaled=Retain" $wanted $advice (include "zk-entrypoint.valuePrefix" .)) }}
{{- end }}
{{- end }}
{{- end }}
{{- end }}

{{- /* Returns `true` if a scale-down deletes the PVCs of the removed pods. */}}
{{- define "zk-entrypoint.deletesScaledClaims" -}}
{{- $retention := .Values.persistentVolumeClaimRetentionPolicy }}
{{- if and ($retention).enabled (eq ($retention).whenScaled "Delete") }}true{{ end }}
{{- end }}

{{- /* Returns the number of voters if the members have a static server list. After a restore, or a switch from static membership or
       Bitnami's chart, they keep one until a member joins or leaves. The pods do not show this, so an annotation records it. */}}
{{- define "zk-entrypoint.staticListSize" -}}
{{- $name := include "zookeeper.fullname" . }}
{{- $set := lookup "apps/v1" "StatefulSet" .Release.Namespace $name }}
{{- $replicas := int (dig "spec" "replicas" 0 $set) }}
{{- $recorded := int (dig "metadata" "annotations" "zk-entrypoint/static-list-size" 0 $set) }}
{{- if not $set }}
{{- if (.Values.restore).from }}{{ int .Values.replicaCount }}{{ end }}
{{- else if or (include "zk-entrypoint.hasStaticMembership" $set.spec.template) (include "zk-entrypoint.findBitnamiStatefulSet" . | fromJson) }}
{{- $replicas | default (int .Values.replicaCount) }}
{{- else if $recorded }}
{{- $hasShrunk := and $replicas (lt $replicas $recorded) }}
{{- $hasGrown := gt (int (dig "status" "readyReplicas" 0 $set)) $recorded }}
{{- if not (or $hasShrunk $hasGrown) }}{{ $recorded }}{{ end }}
{{- end }}
{{- end }}

{{- /* Returns `true` if a pod or a pod template has membership=static. */}}
{{- define "zk-entrypoint.hasStaticMembership" -}}
{{- if contains `"name":"ZK_MEMBERSHIP","value":"static"` (toJson .spec.containers) }}true{{ end }}
{{- end }}

{{- /* Returns `true` if a pod from `lookup` is Ready and not terminating. */}}
{{- define "zk-entrypoint.isReady" -}}
{{- range dig "status" "conditions" list . }}
{{- if and (eq .type "Ready") (eq .status "True") (not $.metadata.deletionTimestamp) }}true{{ end }}
{{- end }}
{{- end }}
