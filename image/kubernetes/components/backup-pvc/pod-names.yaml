# These placeholder objects do not appear in kustomize's output. They exist so that kustomize applies a namePrefix to
# the pod names in the Role and the jobs.
---
{
  apiVersion: v1,
  kind: Pod,
  metadata: { name: zk-0, annotations: { config.kubernetes.io/local-config: "true" } },
}
---
{
  apiVersion: v1,
  kind: Pod,
  metadata: { name: zk-1, annotations: { config.kubernetes.io/local-config: "true" } },
}
---
{
  apiVersion: v1,
  kind: Pod,
  metadata: { name: zk-2, annotations: { config.kubernetes.io/local-config: "true" } },
}
---
{
  apiVersion: v1,
  kind: Pod,
  metadata: { name: zk-3, annotations: { config.kubernetes.io/local-config: "true" } },
}
---
{
  apiVersion: v1,
  kind: Pod,
  metadata: { name: zk-4, annotations: { config.kubernetes.io/local-config: "true" } },
}
