# Each Service selects the pod with its own name, also after a namePrefix has renamed both.
nameReference:
  - kind: Service
    fieldSpecs:
      - { kind: Service, path: spec/selector/statefulset.kubernetes.io\/pod-name }
