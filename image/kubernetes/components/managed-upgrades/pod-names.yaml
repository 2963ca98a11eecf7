# These placeholders do not appear in kustomize's output. They make it apply a namePrefix to the pod names in the Role.
# Their kind is not Pod, because the backup components have placeholders of that kind with the same names.
---
apiVersion: v1
kind: PodTemplate
metadata: { name: zk-0, annotations: { config.kubernetes.io/local-config: "true" } }
---
apiVersion: v1
kind: PodTemplate
metadata: { name: zk-1, annotations: { config.kubernetes.io/local-config: "true" } }
---
apiVersion: v1
kind: PodTemplate
metadata: { name: zk-2, annotations: { config.kubernetes.io/local-config: "true" } }
---
apiVersion: v1
kind: PodTemplate
metadata: { name: zk-3, annotations: { config.kubernetes.io/local-config: "true" } }
---
apiVersion: v1
kind: PodTemplate
metadata: { name: zk-4, annotations: { config.kubernetes.io/local-config: "true" } }
---
apiVersion: v1
kind: PodTemplate
metadata: { name: zk-5, annotations: { config.kubernetes.io/local-config: "true" } }
---
apiVersion: v1
kind: PodTemplate
metadata: { name: zk-6, annotations: { config.kubernetes.io/local-config: "true" } }
