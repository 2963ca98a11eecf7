# Without this policy, any pod that reaches the quorum and election ports could become a voter. Policies add up, so this one
# also admits what your own policies deny. The component network-policy is stricter.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: zk
spec:
  podSelector:
    matchLabels:
      app.kubernetes.io/name: zookeeper
      zk-ensemble: zk
  policyTypes: [Ingress]
  ingress:
    # Members use these connections for leader election, replication and status requests.
    - from:
        - podSelector:
            matchLabels:
              app.kubernetes.io/name: zookeeper
    # The plaintext port needs no credentials by default, so it admits only this namespace.
    - from:
        - podSelector: {}
      ports:
        - { port: client }
    - ports:
        # This port exists only with TLS. A port name that no pod defines has no effect.
        - { port: client-tls }
        - { port: health }
        # These ports are in use only if ZK_METRICS_PORTS lists them.
        - { port: 9141 }
        - { port: 7000 }
