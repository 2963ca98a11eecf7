# A new ensemble for production, on a cluster that has cert-manager. See docs/install.md.

# The release zk gets the pods zk-0, zk-1 and zk-2.
fullnameOverride: "{{ .Release.Name }}"

# An upgrade replaces a pod only while the other members have a quorum.
managedUpgrades: { enabled: true }
serviceAccount: { create: true }

# A verified backup every night, on a PVC of its own.
backup: { enabled: true }

service:
  # One address for each member, so that sessions survive the loss of a node.
  perMember: { internal: true }
  # Closes the plaintext port.
  disableBaseClientPort: true

tls:
  quorum: { enabled: true }
  # Every client must present a certificate.
  client: { enabled: true, auth: need }
  certManager:
    enabled: true
    # One private CA for the members, and another for the clients.
    createIssuers: true
    commonName: "{{ .Release.Name }}"
    # The application NAME gets the Secret <release>-client-NAME, and the subject CN=NAME.
    clients: []
