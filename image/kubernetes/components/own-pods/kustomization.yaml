# Limits the Services, the PodDisruptionBudget and the NetworkPolicy to the pods of this ensemble. Without it, they also
# select the pods of a Helm release or of another overlay in the namespace. List it after network-policy.
#
# The base cannot do this itself, because the pods of earlier versions lack the label, and would drop out of the Services
# during an upgrade.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
patches:
  - target: { kind: Service, name: zk-(headless|client) }
    patch: |
      - { op: add, path: /spec/selector/zk-ensemble, value: zk }
  - target: { kind: PodDisruptionBudget, name: zk }
    patch: |
      - { op: add, path: /spec/selector/matchLabels/zk-ensemble, value: zk }
  - target: { kind: NetworkPolicy, name: zk }
    patch: |
      - { op: add, path: /spec/podSelector/matchLabels/zk-ensemble, value: zk }
      - { op: add, path: /spec/ingress/0/from/0/podSelector/matchLabels/zk-ensemble, value: zk }
