# The label zk-ensemble names the StatefulSet, also after a namePrefix or nameSuffix has renamed it.
nameReference:
  - kind: StatefulSet
    fieldSpecs:
      - { kind: StatefulSet, path: spec/template/metadata/labels/zk-ensemble }
      - { kind: Service, path: spec/selector/zk-ensemble }
      - { kind: PodDisruptionBudget, path: spec/selector/matchLabels/zk-ensemble }
      - { kind: NetworkPolicy, path: spec/podSelector/matchLabels/zk-ensemble }
      - { kind: NetworkPolicy, path: spec/ingress/from/podSelector/matchLabels/zk-ensemble }
