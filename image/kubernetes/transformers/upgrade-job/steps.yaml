# A replacement fails on a missing field, so this copies the members' whole pod, and then restores what is the Job's own.
# A placeholder of the component holds that meanwhile.
apiVersion: builtin
kind: ReplacementTransformer
metadata: { name: copy-pod }
replacements:
  - source: { kind: Job, name: zk-upgrade, fieldPath: spec.template }
    targets:
      - { select: { kind: PodTemplate, name: zk-0 }, fieldPaths: [template], options: { create: true } }
  - source: { kind: StatefulSet, name: zk, fieldPath: spec.template.spec }
    targets:
      - { select: { kind: Job, name: zk-upgrade }, fieldPaths: [spec.template.spec] }
  - source: { kind: PodTemplate, name: zk-0, fieldPath: template.spec.containers }
    targets:
      - { select: { kind: Job, name: zk-upgrade }, fieldPaths: [spec.template.spec.containers] }
---
apiVersion: builtin
kind: PatchTransformer
metadata: { name: trim-pod }
target: { kind: Job, name: zk-upgrade }
patch: |
  apiVersion: batch/v1
  kind: Job
  metadata: { name: zk-upgrade }
  spec:
    template:
      spec:
        restartPolicy: Never
        serviceAccountName: zk-upgrade
        automountServiceAccountToken: true
        affinity: { podAffinity: null, podAntiAffinity: null }
        initContainers: null
        readinessGates: null
        topologySpreadConstraints: null
        volumes: null
---
# kustomize would name the pods zk-0-SUFFIX. This step leaves only their ordinals, and the next adds the StatefulSet's name.
apiVersion: builtin
kind: PatchTransformer
metadata: { name: reset-pod-names }
target: { kind: Role, name: zk-upgrade }
patch: |
  - { op: replace, path: /rules/2/resourceNames/0, value: "0" }
  - { op: replace, path: /rules/2/resourceNames/1, value: "1" }
  - { op: replace, path: /rules/2/resourceNames/2, value: "2" }
  - { op: replace, path: /rules/2/resourceNames/3, value: "3" }
  - { op: replace, path: /rules/2/resourceNames/4, value: "4" }
  - { op: replace, path: /rules/2/resourceNames/5, value: "5" }
  - { op: replace, path: /rules/2/resourceNames/6, value: "6" }
  - { op: replace, path: /rules/3/resourceNames/0, value: "0" }
  - { op: replace, path: /rules/3/resourceNames/1, value: "1" }
  - { op: replace, path: /rules/3/resourceNames/2, value: "2" }
  - { op: replace, path: /rules/3/resourceNames/3, value: "3" }
  - { op: replace, path: /rules/3/resourceNames/4, value: "4" }
  - { op: replace, path: /rules/3/resourceNames/5, value: "5" }
  - { op: replace, path: /rules/3/resourceNames/6, value: "6" }
---
apiVersion: builtin
kind: ReplacementTransformer
metadata: { name: set-pod-names }
replacements:
  - source: { kind: StatefulSet, name: zk, fieldPath: metadata.name }
    targets:
      - select: { kind: Role, name: zk-upgrade }
        options: { delimiter: "-", index: -1 }
        fieldPaths:
          - rules.2.resourceNames.0
          - rules.2.resourceNames.1
          - rules.2.resourceNames.2
          - rules.2.resourceNames.3
          - rules.2.resourceNames.4
          - rules.2.resourceNames.5
          - rules.2.resourceNames.6
          - rules.3.resourceNames.0
          - rules.3.resourceNames.1
          - rules.3.resourceNames.2
          - rules.3.resourceNames.3
          - rules.3.resourceNames.4
          - rules.3.resourceNames.5
          - rules.3.resourceNames.6
