apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: zk
spec:
  $patch: replace
  podSelector:
    matchLabels:
      app.kubernetes.io/name: zookeeper
  policyTypes: [Ingress]
  ingress:
    # Members use these connections for leader election, replication and status requests.
    - from:
        - podSelector:
            matchLabels:
              app.kubernetes.io/name: zookeeper
    - from:
        - podSelector:
            matchLabels:
              zk-client: "true"
      ports:
        - { port: client }
        # This port exists only with the tls component. A port name that no pod defines has no effect.
        - { port: client-tls }
    # Probes need no rule, because NetworkPolicies always allow traffic from the pod's node.
    - from:
        - podSelector:
            matchLabels:
              zk-scrape: "true"
      ports:
        - { port: health }
        # These ports are in use only if ZK_METRICS_PORTS lists them.
        - { port: 9141 }
        - { port: 7000 }
