# Gives each member a Service with the name of its pod, so that clients can connect to zk-0:2181,zk-1:2181,zk-2:2181. Unlike
# a pod, a Service keeps its IP address. List this component after tls, whose Certificate it extends.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
resources:
  - services.yaml
configurations:
  - name-references.yaml
patches:
  - target: { kind: Certificate, name: zk }
    patch: |
      - { op: add, path: /spec/dnsNames/-, value: zk-0 }
      - { op: add, path: /spec/dnsNames/-, value: zk-1 }
      - { op: add, path: /spec/dnsNames/-, value: zk-2 }
      - { op: add, path: /spec/dnsNames/-, value: zk-3 }
      - { op: add, path: /spec/dnsNames/-, value: zk-4 }
