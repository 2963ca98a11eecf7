# Add this to your overlay to set the Issuer and the subject, and to insert the namespace into the DNS names. SelfSigned
# issuers and many others need a common name. It has no default, because the policy of an existing issuer may deny it.
#
#   patches:
#     - target: { kind: Certificate, name: zk }
#       patch: |
#         - { op: replace, path: /spec/issuerRef, value: { kind: ClusterIssuer, name: my-issuer } }
#         - { op: add, path: /spec/commonName, value: zk-client }
#         # Only if the issuer requires RSA:
#         - { op: replace, path: /spec/privateKey, value: { algorithm: RSA, size: 2048, rotationPolicy: Always } }
#   replacements:
#     - source: { kind: Service, name: zk-headless, fieldPath: metadata.namespace }
#       targets:
#         - select: { kind: Certificate, name: zk }
#           fieldPaths: [spec.dnsNames.0]
#           options: { delimiter: ".", index: 2 }
#         - select: { kind: Certificate, name: zk }
#           fieldPaths: [spec.dnsNames.2, spec.dnsNames.3, spec.dnsNames.4]
#           options: { delimiter: ".", index: 1 }
apiVersion: cert-manager.io/v1
kind: Certificate
metadata:
  name: zk
spec:
  secretName: zk-tls
  issuerRef: { kind: Issuer, name: zk-issuer }
  # Every renewal generates a new ECDSA key. Other key algorithms work too.
  privateKey: { algorithm: ECDSA, size: 256, rotationPolicy: Always }
  # Each member acts as both TLS server and TLS client.
  usages: [digital signature, server auth, client auth]
  dnsNames:
    # The names of the individual pods.
    - "*.zk-headless.default.svc.cluster.local"
    # The names of the client Service.
    - zk-client
    - zk-client.default
    - zk-client.default.svc
    - zk-client.default.svc.cluster.local
