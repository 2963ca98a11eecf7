import type { CodeDefinitions } from './definition.ts';

/** Codes about SASL authentication and TLS. */
export const securityCodes = {
  'ZK-ACCESS-001': {
    severity: 'warning',
    strict: 'never',
    title: 'A setting that restricts access has no effect',
    cause:
      'A setting asks for authentication, but the port does not. For example, client certificates are required while TLS is off, or the flag that requires SASL is in a variable that is not read.',
    fix: 'Complete or remove the setting that the message names. `zk-entrypoint check` shows whom each port admits.',
  },
  'ZK-ACCESS-002': {
    severity: 'warning',
    strict: 'never',
    title: "Bitnami's image gave more protection with these variables",
    cause:
      "With `ZOO_ENABLE_AUTH`, Bitnami's image restricts the ACLs of `/`, `/zookeeper` and `/zookeeper/quota` on a new volume. zk-entrypoint changes no ACL, so with `ZK_CLIENT_LOGIN=accept`, anyone can write to a new ensemble. That image also refuses to start with more passwords than users, or with neither authentication nor `ALLOW_ANONYMOUS_LOGIN=yes`.",
    fix: "Follow the message, and see docs/migration.md#bitnami. The check does not read the ACLs. If they are set, as on a volume from Bitnami's image, you can ignore a warning about them.",
  },
  'ZK-ACCESS-003': {
    severity: 'warning',
    strict: 'never',
    title: 'A TLS port admits nobody',
    cause:
      '`ssl.clientAuth` or `ssl.quorum.clientAuth` has a value on which every handshake fails, or clients must use a scheme that is not available to them, such as `x509` with `ssl.clientAuth=none`.',
    fix: 'Use `need`, `want` or `none`, and correct `enforce.auth.schemes`.',
  },
  'ZK-LOGIN-001': {
    severity: 'error',
    title: 'The authentication settings are inconsistent',
    cause:
      'The SASL settings conflict with each other, with `ZK_EXTRA_CONFIG` or with the JVM flags. For example, `ZK_QUORUM_LOGIN=require` is set without a user or keytab, or `ZK_QUORUM_PASSWORD` is weak. Another example is Kerberos authentication between members together with `ZK_MEMBERSHIP=dynamic`.',
    fix: 'Change the setting that the message names. docs/authentication.md describes the supported combinations.',
  },
  'ZK-LOGIN-003': {
    severity: 'error',
    title: 'A step was skipped while enabling or disabling quorum authentication',
    cause:
      'In a running ensemble, `ZK_QUORUM_LOGIN` must go through its values one step at a time, because two members can connect only if they are at most one step apart. To enable authentication, the steps are `off`, `accept`, `both` and `require`. To disable it, the order is reversed. Either this member has skipped a step, or it has taken a step before enough of the other voters have taken the previous one. Members that restart with the new value would be unable to connect to those that still have the old value, and the ensemble would lose quorum.',
    fix: 'Change `ZK_QUORUM_LOGIN` one step at a time, with a complete rolling update after each step. If the change was not intended, for example after a reinstall, use your previous value. If the message names the Secret with the password that the chart has generated, create that Secret again with the command in the message. If this member was merely down while the others went through the steps, it does not have to repeat them. It starts as soon as enough voters are running to form a quorum with it, and all of them have a value that is compatible with its own.',
  },
  'ZK-LOGIN-004': {
    severity: 'error',
    title: 'The Kerberos keytab or krb5.conf cannot be used',
    cause:
      "The Kerberos keytab or krb5.conf is missing or unreadable, or the keytab has no key for this member's principal.",
    fix: "Mount the files at `ZK_KERBEROS_KEYTAB` and `ZK_KERBEROS_CONF`. Check with `klist -k` that the keytab contains `ZK_KERBEROS_PRINCIPAL`, with `_HOST` replaced by this member's hostname.",
  },
  'ZK-LOGIN-005': {
    severity: 'warning',
    title: 'A secret file is world-readable',
    cause:
      'Every user in the container can read a private key, keytab or password file. Kubernetes mounts Secrets with mode 0644 by default.',
    fix: "Mount the Secret with `defaultMode: 0440` and set `fsGroup` in the pod's security context. In Docker, run `chmod o-r` on the host file.",
  },
  'ZK-LOGIN-006': {
    severity: 'warning',
    title: 'Client authentication is not actually enforced',
    cause:
      'The configuration appears to require client authentication, but any client can still connect. `enforce.auth.schemes` has no effect without `enforce.auth.enabled=true`. Enforcing the scheme `digest` or `ip` rejects no client, because `digest` accepts any password and every client has an IP address.',
    fix: 'Set `ZK_CLIENT_USERS_FILE`, which enforces SASL. Alternatively, enforce the scheme `sasl` or `x509` with `enforce.auth.enabled=true`.',
  },
  'ZK-LOGIN-007': {
    severity: 'error',
    title: 'The JAAS file uses a Kafka login module',
    cause:
      'The `Server` section of the JAAS file names a class from `org.apache.kafka`, such as `PlainLoginModule`. The image does not contain Kafka, so ZooKeeper would exit at startup.',
    fix: 'Replace the class with `org.apache.zookeeper.server.auth.DigestLoginModule`, which reads the same `user_` options.',
  },
  'ZK-LOGIN-008': {
    severity: 'warning',
    strict: 'never',
    title: "The other members reject this member's SASL credentials",
    cause:
      'This member cannot join a quorum, because the other members reject its SASL password or Kerberos identity. Usually the password was changed in the Secret, and this member has restarted with the new password while the others still use the previous one.',
    fix: "If the password was changed, put the previous one back in the Secret, and restart this member. To change the password safely, follow the steps in docs/authentication.md#rotate-a-password. If the members use Kerberos, check this member's principal and keytab.",
  },
  'ZK-LOGIN-009': {
    severity: 'warning',
    strict: 'never',
    title: 'A password file has changed while the server runs',
    cause:
      'A file with SASL passwords has changed, but ZooKeeper reads passwords only at startup, so the server still uses the previous ones. This is a risk if the file is `ZK_QUORUM_PASSWORD_FILE`, which holds the password with which this member logs in to the others. After a restart, this member would send the new password, and members that know only the previous one would reject it.',
    fix: 'If `ZK_QUORUM_PASSWORD_FILE` has changed, and you are not following the steps in docs/authentication.md#rotate-a-password, put the previous password back before any member restarts. In all other cases, restart the members one at a time to apply the change.',
  },
  'ZK-LOGIN-010': {
    severity: 'error',
    title: 'The JAAS file is invalid',
    cause:
      'Java cannot parse the JAAS file, or it lacks a section for authentication between members. ZooKeeper would exit, often with the misleading error "No JAAS configuration section named \'Server\' was found".',
    fix: 'Put values in double quotes, and a semicolon after the last option of each module and after each closing brace. Start comments with `//`. Save the file as UTF-8 without a byte order mark.',
  },
  'ZK-LOGIN-011': {
    severity: 'warning',
    strict: 'never',
    title: "The server's SASL login is likely to fail",
    cause:
      'The JAAS file starts with a byte order mark, or names a keytab or login module that is missing. Another cause is Kerberos without a krb5.conf, which the image does not contain.',
    fix: 'Correct or mount the file that the message names.',
  },
  'ZK-LOGIN-012': {
    severity: 'warning',
    strict: 'never',
    title: 'No client can be the super user',
    cause:
      'ZooKeeper compares the name of the super user with the whole name of a client. With Kerberos, that includes the host and the realm, unless `kerberos.removeHostFromPrincipal` or `kerberos.removeRealmFromPrincipal` is `true`. With passwords, the JAAS file must list the user.',
    fix: 'Correct `ZK_SUPER_USER`. Do not change those two keys instead, because existing ACLs depend on them.',
  },
  'ZK-LOGIN-013': {
    severity: 'warning',
    strict: 'never',
    title: 'zk-entrypoint cannot log in to change the membership',
    cause:
      'With `ZK_MEMBERSHIP=dynamic`, zk-entrypoint adds and removes members as a client of its own server. Your zoo.cfg keys or JVM flags require a login, but it takes credentials only from its own variables. The ensemble serves, but cannot be scaled.',
    fix: 'Move the users from your JAAS file to `ZK_CLIENT_USERS_FILE`, remove the flag for that file, and set `ZK_CLIENT_LOGIN=require`. Alternatively, set `ZK_MEMBERSHIP=static`.',
  },
  'ZK-LOGIN-014': {
    severity: 'warning',
    strict: 'never',
    title: 'The server rejects the request to add this member',
    cause:
      'This new member serves clients, but is not part of the ensemble, because its server rejects the request to add it. Usually the server requires a login that zk-entrypoint does not have (`ZK-LOGIN-013`).',
    fix: 'Run `zk-entrypoint check` in this member, and correct the settings that it names. The member keeps trying.',
  },
  'ZK-TLS-002': {
    severity: 'error',
    title: 'A key store or trust store cannot be used',
    cause:
      'A key store or trust store that TLS needs is not configured, is missing, or cannot be used. For example, it has an unknown type, does not open with the password, or lacks a key or a certificate that is marked as trusted. ZooKeeper might still start, but every TLS handshake would fail.',
    fix: 'Mount the store and correct its `location`, `type` and `password` keys, such as `ssl.keyStore.location`, in `ZK_EXTRA_CONFIG`. Alternatively, mount PEM files and set `ZK_TLS_DIR`.',
  },
  'ZK-TLS-003': {
    severity: 'error',
    title: 'The certificate has expired or is not yet valid',
    cause:
      'The certificate in a key store is outside its validity period, so clients and members would reject it during the TLS handshake.',
    fix: "Renew the certificate, as docs/troubleshooting.md#a-certificate-has-expired describes. If it is not yet valid, check the node's clock.",
  },
  'ZK-TLS-005': {
    severity: 'error',
    title: "The quorum certificate does not match this member's name",
    cause:
      "Hostname verification between members would fail, because the certificate's subject alternative names (SANs) are incomplete. Either the member's IP address or its DNS name from the server list is missing. The other members verify the IP address when they accept a connection from this member.",
    fix: "Reissue the certificate with the member's DNS name, or with a wildcard for the headless Service. If only the IP address is missing, either include it in the certificate, or turn off the check of incoming connections by adding `ssl.quorum.clientHostnameVerification=false` to `ZK_EXTRA_CONFIG` on all members (ZooKeeper 3.9.4 or later).",
  },
  'ZK-TLS-008': {
    severity: 'warning',
    strict: 'always',
    title: 'A certificate expires soon',
    cause:
      'A certificate in a key store expires within 14 days, or an issuer certificate in its chain has expired. For a short-lived certificate (less than 42 days), the warning appears only in the last third of its lifetime.',
    fix: 'Renew the certificate. With cert-manager, check the status of the Certificate. Certificates in `ZK_TLS_DIR` are reloaded automatically. If you mount your own key stores instead, do a rolling restart after the renewal.',
  },
  'ZK-TLS-011': {
    severity: 'warning',
    strict: 'never',
    title: 'ZooKeeper has not loaded the renewed certificate',
    cause:
      "The certificate on disk differs from the one that the server presents. Kubernetes updates a Secret by replacing a symbolic link, which ZooKeeper's own certificate reloading does not detect.",
    fix: 'Restart the members one at a time. To rotate certificates without restarts, use `ZK_TLS_DIR` instead of your own key stores.',
  },
  'ZK-TLS-014': {
    severity: 'warning',
    title: 'Other members or clients would reject this certificate',
    cause:
      'The TLS handshake with this member would fail for one of three reasons. The CA that issued its certificate is not in the quorum trust store, the certificate lacks a required key usage, or Java does not accept the certificate. A member also reports this for a day after a renewal has changed the CA that clients must trust.',
    fix: 'Add the CA to the trust store, or reissue the certificate as the message describes. This check assumes that all members use the same trust store. If the other members have their own trust stores, and those contain the CA, a warning about the CA is harmless. In that case, add this code to `ZK_IGNORE_FINDINGS`.',
  },
  'ZK-TLS-015': {
    severity: 'error',
    title: 'A file in the certificate directory cannot be used',
    cause:
      'The file tls.crt, tls.key or ca.crt in the certificate directory is missing or corrupt. Other causes are an encrypted key without a configured password, a key that does not match the certificate, a certificate from an untrusted CA, and one that Java would reject.',
    fix: 'The message names the faulty file. Correct it in the Secret that is mounted at `ZK_TLS_DIR`. For an encrypted key, set `ZK_TLS_KEY_PASSWORD_FILE`. For a separate CA bundle, set `ZK_TLS_CA`.',
  },
  'ZK-TLS-016': {
    severity: 'error',
    title: 'The TLS settings are inconsistent',
    cause:
      'With these settings, TLS would fail or the server would use plaintext. Usually two TLS settings conflict: for example, `ZK_QUORUM_TLS=tls` is set without a certificate directory. A TLS setting can also conflict with `ZK_EXTRA_CONFIG` or with the ZooKeeper version. Another cause is a ZooKeeper installation without the netty-codec jar.',
    fix: 'Change the setting that the message names, or add the netty-codec jar to the ZooKeeper installation if it is missing. docs/security.md describes the supported combinations.',
  },
  'ZK-TLS-017': {
    severity: 'error',
    title: 'A step was skipped while enabling or disabling quorum TLS',
    cause:
      'In a running ensemble, `ZK_QUORUM_TLS` must go through its values one step at a time, because two members can connect only if they are at most one step apart. To enable TLS, the steps are `plain`, `accept`, `both` and `tls`. To disable it, the order is reversed. Either this member has skipped a step, or it has taken a step before enough of the other voters have taken the previous one. Members that restart with the new value would be unable to connect to those that still have the old value, and the ensemble would lose quorum.',
    fix: 'Change `ZK_QUORUM_TLS` one step at a time, with a complete rolling update after each step. If the change was not intended, for example after a reinstall, use your previous value. If this member was merely down while the others went through the steps, it does not have to repeat them. It starts as soon as enough voters are running to form a quorum with it, and all of them have a value that is compatible with its own.',
  },
  'ZK-TLS-019': {
    severity: 'warning',
    title: 'Private keys or passwords would be written to disk',
    cause:
      'zk-entrypoint writes key stores and the JAAS file to `ZK_TLS_WORK_DIR`, and that directory is not on an in-memory file system.',
    fix: 'Remove `ZK_TLS_WORK_DIR` to use /dev/shm, or mount an `emptyDir` with `medium: Memory` (in Docker, a tmpfs) at that path.',
  },
  'ZK-TLS-020': {
    severity: 'warning',
    strict: 'never',
    title: 'The renewed certificates are invalid and were not loaded',
    cause:
      'The mounted certificate files changed while the server was running, and the new files have an error. The server keeps using the last valid certificates, but it would fail to start after a restart.',
    fix: 'Correct the Secret before the pod restarts or the old certificates expire. The files are checked again when they change.',
  },
  'ZK-TLS-021': {
    severity: 'warning',
    title: 'The plaintext client port bypasses mTLS',
    cause:
      'The TLS port requires client certificates, but the plaintext client port is also open to the network, so clients can connect without a certificate.',
    fix: 'Set `ZK_CLIENT_TLS=tls`, which binds the plaintext port to loopback. While clients still migrate to TLS, set `ZK_CLIENT_TLS=both`. The warning then remains, but never prevents a start.',
  },
  'ZK-TLS-022': {
    severity: 'warning',
    title: 'The TLS client port listens only on loopback',
    cause:
      '`ZK_CLIENT_ADDRESS` is a loopback address, and it applies to the TLS client port as well as the plaintext one. Clients outside the pod therefore cannot reach the TLS port.',
    fix: 'Remove `ZK_CLIENT_ADDRESS`. To bind only the plaintext port to loopback, set `ZK_CLIENT_TLS=tls`.',
  },
  'ZK-TLS-023': {
    severity: 'warning',
    strict: 'never',
    title: 'The members reject a certificate',
    cause:
      "This member cannot join a quorum, because the TLS handshake with another member fails. The message says whether the other member rejects this member's certificate, or the other way round. The rejected certificate has expired, does not include the host name of its member, or comes from a CA that the other side does not trust. With TLS 1.2, which ZooKeeper 3.8 uses by default, a member whose own certificate is rejected may log only a broken pipe or `handshake_failure`.",
    fix: 'Renew an expired certificate. Otherwise, correct the certificate or the CA bundle that was changed last. docs/security.md describes the renewal, and how to change the CA.',
  },
} satisfies CodeDefinitions;
