nameReference:
  - kind: PodTemplate
    fieldSpecs:
      - { kind: Role, path: rules/resourceNames }
  - kind: Job
    fieldSpecs:
      - { kind: Role, path: rules/resourceNames }
  - kind: StatefulSet
    fieldSpecs:
      # For the Role of leave-by-itself.
      - { kind: Role, path: rules/resourceNames }
      - { kind: Job, path: spec/template/spec/containers/args }
      - { kind: Job, path: spec/template/metadata/labels/zk-upgrade-of }
      - { kind: Job, path: metadata/labels/zk-upgrade-of }
