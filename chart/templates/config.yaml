# The members read only the server list and the restore settings from here, and have the rest in their pod template. The rest
# is for `helm test`, and for the pods of earlier chart versions, which still read it during an upgrade.
apiVersion: v1
kind: ConfigMap
metadata:
  {{- include "zk-entrypoint.metadata" (dict "root" . "name" (printf "%s-config" (include "zookeeper.fullname" .))) | trim | nindent 2 }}
data:
  {{- include "zk-entrypoint.settings" . | nindent 2 }}
