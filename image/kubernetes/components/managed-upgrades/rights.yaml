apiVersion: v1
kind: ServiceAccount
metadata:
  name: zk-upgrade
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: zk-upgrade
# For observers, or more than seven members, add their pods to both lists.
rules:
  - { apiGroups: [apps], resources: [statefulsets], verbs: [list] }
  - { apiGroups: [""], resources: [pods, events], verbs: [list] }
  - apiGroups: [""]
    resources: [pods]
    resourceNames: [zk-0, zk-1, zk-2, zk-3, zk-4, zk-5, zk-6]
    verbs: [delete]
  # A WebSocket needs get, and in newer versions of Kubernetes also create.
  - apiGroups: [""]
    resources: [pods/exec]
    resourceNames: [zk-0, zk-1, zk-2, zk-3, zk-4, zk-5, zk-6]
    verbs: [create, get]
  - { apiGroups: [batch], resources: [jobs], resourceNames: [zk-upgrade], verbs: [patch] }
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: zk-upgrade
roleRef: { apiGroup: rbac.authorization.k8s.io, kind: Role, name: zk-upgrade }
subjects:
  - { kind: ServiceAccount, name: zk-upgrade }
