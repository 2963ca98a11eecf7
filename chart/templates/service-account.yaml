{{- $_ := include "zk-entrypoint.prepareValues" . }}
{{- if include "zk-entrypoint.createsServiceAccount" . }}
apiVersion: v1
kind: ServiceAccount
metadata:
  {{- include "zk-entrypoint.metadata" (dict "root" . "name" (include "zk-entrypoint.serviceAccountName" .) "annotations" .Values.serviceAccount.annotations) | trim | nindent 2 }}
automountServiceAccountToken: {{ .Values.automountServiceAccountToken }}
{{- end }}
{{- if include "zk-entrypoint.leavesByItself" . }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  {{- include "zk-entrypoint.metadata" (dict "root" . "name" (include "zookeeper.fullname" .)) | trim | nindent 2 }}
rules:
  - apiGroups: [apps]
    resources: [statefulsets]
    resourceNames:
      - {{ include "zookeeper.fullname" . }}
      {{- /* Also without observers, because the last ones must see that their StatefulSet is gone. */}}
      - {{ include "zookeeper.fullname" . }}-observer
    verbs: [get]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  {{- include "zk-entrypoint.metadata" (dict "root" . "name" (include "zookeeper.fullname" .)) | trim | nindent 2 }}
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: {{ include "zookeeper.fullname" . }}
subjects:
  - kind: ServiceAccount
    name: {{ include "zk-entrypoint.serviceAccountName" . }}
{{- end }}
{{- if .Values.markDeadPods }}
{{- $name := printf "%s-mark-dead-pods" (include "zookeeper.fullname" .) }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  {{- include "zk-entrypoint.metadata" (dict "root" . "name" $name) | trim | nindent 2 }}
rules:
  - { apiGroups: [""], resources: [pods/status], resourceNames: {{ include "zk-entrypoint.memberPods" . }}, verbs: [get, patch] }
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  {{- include "zk-entrypoint.metadata" (dict "root" . "name" $name) | trim | nindent 2 }}
roleRef: { apiGroup: rbac.authorization.k8s.io, kind: Role, name: {{ $name }} }
subjects:
  - { kind: ServiceAccount, name: {{ include "zk-entrypoint.serviceAccountName" . }} }
{{- end }}
