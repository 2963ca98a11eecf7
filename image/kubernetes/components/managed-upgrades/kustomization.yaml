# Lets the Job zk-upgrade replace the outdated pods, one at a time while the others have a quorum. Add leave-by-itself too,
# because kubectl cannot run a Job before a scale-down. See "Change the ensemble" in docs/kustomize.md.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
resources:
  - job.yaml
  - rights.yaml
  - pod-names.yaml
configurations:
  - name-references.yaml
patches:
  - target: { kind: StatefulSet, name: zk }
    patch: |
      - { op: replace, path: /spec/updateStrategy, value: { type: OnDelete } }
replacements:
  - source: { kind: StatefulSet, name: zk, fieldPath: "spec.template.spec.containers.[name=zookeeper].image" }
    targets:
      - select: { kind: Job, name: zk-upgrade }
        fieldPaths: [spec.template.spec.containers.0.image]
