# Tightens the base's NetworkPolicy. Members may connect to all ports of other members. Pods with the label
# zk-client: "true" may connect to the client ports, and pods with the label zk-scrape: "true" to the health port and the ports in
# ZK_METRICS_PORTS. The network plugin must enforce NetworkPolicies.
# To use it, add `components: [../../components/network-policy]` to an overlay.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
patches:
  - path: network-policy.yaml
