nameReference:
  - kind: Pod
    fieldSpecs:
      - { kind: Role, path: rules/resourceNames }
      - { kind: CronJob, path: spec/jobTemplate/spec/template/spec/containers/args }
      - { kind: Job, path: spec/template/spec/containers/args }
