# Values of the Bitnami chart that have a different name in this chart, or no equivalent. The schema accepts them so
# that a copied values file works. `npm run docs` generates a table in chart/README.md from this file.
#
# `path`: the Bitnami value. With `key`, only that key under it is checked.
# `was`: the Bitnami default, which is accepted and ignored. `any` accepts every value.
# `is`: the value of this chart to which the Bitnami value is copied.
# `use`: the replacement that the error suggests when the value is rejected.
- { path: image.debug, use: "`logLevel: DEBUG`" }
- { path: preAllocSize, was: 65536, use: "`extraConfig: preAllocSize=…`" }
- { path: snapCount, was: 100000, use: "`extraConfig: snapCount=…`" }
- { path: zooServers, use: "`replicaCount`, or `ZK_ENSEMBLE` in `extraEnvVars` for a custom server list" }
- { path: configuration, use: "`extraConfig`, for zoo.cfg keys without a chart value" }
- { path: config, use: "`extraConfig`, for zoo.cfg keys without a chart value" }
- { path: existingConfigmap, use: "`extraConfig`, for zoo.cfg keys without a chart value" }
- { path: command, was: [/scripts/setup.sh], use: "none: the pod runs `zk-entrypoint start`" }
- { path: args, use: "none: the pod runs `zk-entrypoint start`" }
- { path: usePasswordFiles, was: true, use: "none: passwords are always files" }
- {
    path: containerPorts.adminServer,
    was: 8080,
    use: "`ZK_ADMIN_PORT` in `extraEnvVars` (the AdminServer is disabled by default)",
  }
- { path: containerPort, was: 2181, use: "`containerPorts.client`" }
- { path: tlsContainerPort, was: 3181, use: "`containerPorts.tls`" }
- { path: followerContainerPort, was: 2888, use: "`containerPorts.follower`" }
- { path: electionContainerPort, was: 3888, use: "`containerPorts.election`" }
- { path: containerPorts.metrics, was: 9141, use: "`metrics.ports`, in addition to `containerPorts.health`" }
- { path: livenessProbe.probeCommandTimeout, was: any, use: "none: the probes use HTTP" }
- { path: readinessProbe.probeCommandTimeout, was: any, use: "none: the probes use HTTP" }
- { path: livenessProbe.useAdmin, use: "none: zk-entrypoint serves the probes" }
- { path: readinessProbe.useAdmin, use: "none: zk-entrypoint serves the probes" }
- { path: customLivenessProbe, use: "`livenessProbe`" }
- { path: customReadinessProbe, use: "`readinessProbe`" }
- { path: customStartupProbe, use: "`startupProbe`" }
- { path: lifecycleHooks, use: "none: to delay shutdown, set `stopDelay`" }
- { path: resourcesPreset, was: micro, use: "`resources`" }
- { path: podAffinityPreset, use: "`affinity`" }
- { path: nodeAffinityPreset, key: type, use: "`affinity`" }
- {
    path: enableServiceLinks,
    was: true,
    use: "none: always false, because service links can set ZK_ variables",
  }
- { path: kubeVersion, use: "none: Helm gets the version from the cluster" }
- { path: namespaceOverride, use: "`helm --namespace`" }
- { path: diagnosticMode, key: enabled, use: "`kubectl debug`" }
- { path: auth.enabled, use: "`auth.client.enabled`" }
- { path: auth.clientUser, use: "the first entry in the Secret `auth.client.existingSecret`" }
- { path: auth.clientPassword, use: "the first entry in the Secret `auth.client.existingSecret`" }
- { path: auth.serverUsers, use: "entries in the Secret `auth.client.existingSecret`" }
- { path: auth.serverPasswords, use: "entries in the Secret `auth.client.existingSecret`" }
- { path: auth.existingSecret, use: "`auth.client.existingSecret`" }
- { path: auth.client.clientUser, use: "the first entry in the Secret `auth.client.existingSecret`" }
- { path: auth.client.clientPassword, use: "the first entry in the Secret `auth.client.existingSecret`" }
- { path: auth.client.serverUsers, use: "entries in the Secret `auth.client.existingSecret`" }
- { path: auth.client.serverPasswords, use: "entries in the Secret `auth.client.existingSecret`" }
- { path: auth.quorum.learnerUser, use: "`auth.quorum.user`" }
- { path: auth.quorum.learnerPassword, use: "the Secret `auth.quorum.existingSecret`" }
- {
    path: auth.quorum.serverUsers,
    use: "`auth.quorum.user`, plus `auth.quorum.existingSecretUsersKey` during a password rotation",
  }
- { path: auth.quorum.serverPasswords, use: "the Secret `auth.quorum.existingSecret`" }
- { path: service.port, was: 2181, is: service.ports.client }
- { path: service.tlsClientPort, was: 3181, is: service.ports.tls }
- { path: service.followerPort, was: 2888, use: "`containerPorts.follower`" }
- { path: service.electionPort, was: 3888, use: "`containerPorts.election`" }
- {
    path: service.ports.follower,
    was: 2888,
    use: "`containerPorts.follower`: members use the headless Service",
  }
- {
    path: service.ports.election,
    was: 3888,
    use: "`containerPorts.election`: members use the headless Service",
  }
- { path: service.nodePorts.clientTls, is: service.nodePorts.tls }
- { path: service.sessionAffinityConfig, use: "only `service.sessionAffinity`" }
- { path: service.extraPorts, use: "your own Service in `extraDeploy`" }
- {
    path: service.publishNotReadyAddresses,
    was: true,
    use: "none: always true on the headless Service, so that members can find each other",
  }
- {
    path: service.headless.publishNotReadyAddresses,
    was: true,
    use: "none: always true, so that members can find each other",
  }
- { path: service.headless.servicenameOverride, use: "none: the name is always `<fullname>-headless`" }
- { path: service.tls, key: client_enable, use: "`tls.client`" }
- { path: serviceAccount.automountServiceAccountToken, was: any, use: "`automountServiceAccountToken`" }
- { path: persistence.accessMode, was: ReadWriteOnce, use: "`persistence.accessModes`" }
- {
    path: persistence.dataLogDir.existingClaim,
    use: "none: the StatefulSet uses the PVC named `data-log-<fullname>-0`",
  }
- { path: volumePermissions, key: enabled, use: "`podSecurityContext.fsGroup`" }
- { path: metrics.containerPort, was: 9141, use: "`metrics.ports`, in addition to `containerPorts.health`" }
- { path: metrics.service, was: any, use: "`metrics.serviceMonitor`, or `metrics.enabled`" }
- { path: metrics.prometheusRule.selector, use: "`metrics.prometheusRule.additionalLabels`" }
- { path: tls.client.autoGenerated, use: "`tls.certManager`" }
- {
    path: tls.client.keystorePath,
    was: any,
    use: "`tls.client.existingSecretKeystoreKey` (the mount path is fixed)",
  }
- {
    path: tls.client.truststorePath,
    was: any,
    use: "`tls.client.existingSecretTruststoreKey` (the mount path is fixed)",
  }
- {
    path: tls.client.passwordsSecretKeystoreKey,
    was: keystore-password,
    use: "the key `keystore-password` of `tls.client.passwordsSecretName`",
  }
- {
    path: tls.client.passwordsSecretTruststoreKey,
    was: truststore-password,
    use: "the key `truststore-password` of `tls.client.passwordsSecretName`",
  }
- { path: tls.client.keystorePassword, use: "`tls.client.passwordsSecretName`" }
- { path: tls.client.truststorePassword, use: "`tls.client.passwordsSecretName`" }
- { path: tls.quorum.autoGenerated, use: "`tls.certManager`" }
- {
    path: tls.quorum.keystorePath,
    was: any,
    use: "`tls.quorum.existingSecretKeystoreKey` (the mount path is fixed)",
  }
- {
    path: tls.quorum.truststorePath,
    was: any,
    use: "`tls.quorum.existingSecretTruststoreKey` (the mount path is fixed)",
  }
- {
    path: tls.quorum.passwordsSecretKeystoreKey,
    was: keystore-password,
    use: "the key `keystore-password` of `tls.quorum.passwordsSecretName`",
  }
- {
    path: tls.quorum.passwordsSecretTruststoreKey,
    was: truststore-password,
    use: "the key `truststore-password` of `tls.quorum.passwordsSecretName`",
  }
- { path: tls.quorum.keystorePassword, use: "`tls.quorum.passwordsSecretName`" }
- { path: tls.quorum.truststorePassword, use: "`tls.quorum.passwordsSecretName`" }
- { path: tls.quorum.auth, was: any, use: "none: quorum TLS is always mutual" }
- { path: tls.resourcesPreset, was: any, use: "none: there is no init container for certificates" }
- { path: tls.resources, was: any, use: "none: there is no init container for certificates" }
- {
    path: allowAnonymousLogin,
    was: any,
    use: "`auth.client.enabled`, which by default rejects unauthenticated clients",
  }
- { path: podDisruptionBudget.maxUnavailable, is: pdb.maxUnavailable }
- { path: securityContext.enabled, was: true, is: podSecurityContext.enabled }
- { path: securityContext.fsGroup, is: podSecurityContext.fsGroup }
- { path: securityContext.runAsUser, is: podSecurityContext.runAsUser }
- { path: rollingUpdatePartition, use: "`updateStrategy.rollingUpdate.partition`" }
