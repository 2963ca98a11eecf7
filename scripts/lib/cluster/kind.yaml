# A kind cluster with the nodes that the cluster tests expect.
apiVersion: kind.x-k8s.io/v1alpha4
kind: Cluster
nodes:
  - { role: control-plane, image: &image "kindest/node:v1.34.3" }
  - { role: worker, image: *image }
  - { role: worker, image: *image }
  - { role: worker, image: *image }
  - { role: worker, image: *image }
