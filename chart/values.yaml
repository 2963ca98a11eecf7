# `npm run docs` generates values.schema.json, files/defaults.json, files/keys.json and the reference in chart/README.md. A
# line that starts with ## is a section heading, the comment above a value is its description, and a "schema" comment
# adds JSON Schema constraints.

## Names and labels

# Whether a parent chart installs this chart, through `condition: zookeeper.enabled` in its dependencies.
enabled: true
# Keys that a parent chart keeps among this chart's values for its own use, and that would be refused as misspellings, such
# as `[replicas, tls.enabled]`.
# schema: {items: {type: string}}
parentKeys: []
# Values shared by all charts of a release. This chart reads `imageRegistry`, `imagePullSecrets`, `defaultStorageClass`
# (or `storageClass`) and `compatibility.openshift.adaptSecurityContext` (`auto`, `force` or `disabled`), and ignores
# other keys.
# schema: {type: object, properties: {imageRegistry: {type: string}, imagePullSecrets: {type: array}, defaultStorageClass: {type: string}, storageClass: {type: string}, compatibility: {type: object, properties: {openshift: {type: object, properties: {adaptSecurityContext: {enum: [auto, force, disabled]}}}}}}}
global: {}
# Replaces the chart name `zookeeper` in object names.
nameOverride: ""
# The name of the StatefulSet and of the client Service, evaluated as a template. The default is `<release>-zookeeper`.
fullnameOverride: ""
# The DNS domain of the cluster.
clusterDomain: cluster.local
# Labels to add to every object, including the pods of the controller and the Jobs. For a label that a Service or a
# PodDisruptionBudget of your own selects, use `podLabels`.
# schema: {type: object, additionalProperties: {type: string}}
commonLabels: {}
# Annotations to add to every object.
# schema: {type: object, additionalProperties: {type: string}}
commonAnnotations: {}
# Additional objects to deploy, evaluated as templates.
# schema: {items: {type: [object, string]}}
extraDeploy: []
# Whether Helm may list the StatefulSets and ConfigMaps of the namespace, to notice Bitnami's chart under another name, and the
# ConfigMaps of earlier revisions. Set it to false if Helm's role has only `get`.
listObjects: true
# Confirms an upgrade that drops TLS, SASL or a limit on who may connect. Without it, `safetyCheck` refuses such an upgrade.
allowSecurityDowngrade: false

## Image

image:
  # The image registry. `global.imageRegistry` overrides it.
  registry: ""
  # The repository of the zk-entrypoint image, which `scripts/build-image` builds.
  # schema: {minLength: 1}
  repository: zk-entrypoint
  # The image tag. If empty, it is the ZooKeeper version, which `scripts/build-image` uses as the tag. A released chart
  # defaults to the image of the same release.
  tag: ""
  # The image digest (`sha256:…`). It overrides the tag. With a digest here or in the tag, backups need `backup.image`.
  # schema: {pattern: "^(sha256:[0-9a-f]{64})?$"}
  digest: ""
  # The image pull policy.
  # schema: {enum: [Always, IfNotPresent, Never]}
  pullPolicy: IfNotPresent
  # The names of image pull Secrets, in addition to `global.imagePullSecrets`.
  # schema: {items: {type: [string, object]}}
  pullSecrets: []

## Members

# How the server list is managed. With `dynamic`, ZooKeeper's dynamic reconfiguration manages it, and changing
# `replicaCount` restarts no member. With `static`, it is rendered from the settings at every startup, and you must add
# or remove one voter at a time.
# schema: {enum: [dynamic, static]}
membership: dynamic
# The number of voting members. Lower it only with `managedUpgrades.enabled`, or after `kubectl zk scale`. See "Scale" in
# docs/operations.md.
# schema: {minimum: 1, maximum: 99}
replicaCount: 3
observers:
  # The number of observers (non-voting members), which run in a separate StatefulSet. Their server IDs start at 100 +
  # `minServerId`.
  # schema: {minimum: 0, maximum: 99}
  replicaCount: 0
  # Resource requests and limits of the observers. The default is `resources`.
  # schema: {type: object}
  resources: {}
# The server ID (`myid`) of the first member. The other members are numbered consecutively. Never change it once volumes
# exist.
# schema: {minimum: 1, maximum: 99}
minServerId: 1
# The pod management policy of the StatefulSet. `OrderedReady` requires `readiness: ruok`.
# schema: {enum: [Parallel, OrderedReady]}
podManagementPolicy: Parallel
# The update strategy of the StatefulSet. `managedUpgrades.enabled` replaces it with `OnDelete`.
# schema: {type: [object, string]}
updateStrategy:
  type: RollingUpdate
# How many seconds a new pod must be ready before a rolling update replaces the next one. With a DNS cache on each node,
# such as NodeLocal DNSCache, set it to the cache's TTL.
# schema: {minimum: 0}
minReadySeconds: 0
# How many old revisions of the StatefulSet are kept. The default is 10.
# schema: {type: [integer, "null"], minimum: 0}
revisionHistoryLimit: null
# Annotations for the StatefulSets only, evaluated as templates.
# schema: {type: object, additionalProperties: {type: string}}
statefulsetAnnotations: {}
safetyCheck:
  # Whether a Job compares each installation and upgrade with the running ensemble, and refuses one that would do harm. It also
  # creates the members' password. Turn it off if the deployer may not create Roles. See "The safety check" in docs/operations.md.
  enabled: true
managedUpgrades:
  # Whether a controller replaces the pods one at a time while the others have a quorum. Members that are scaled away leave, as
  # with `rbac.create`. Turn it off if the deployer may not create Roles. See "Change the ensemble" in docs/operations.md.
  enabled: true
  # Whether the settings are checked first, as with `upgradeCheck.enabled`. Turn it off for an upgrade, or a first sync of
  # Argo CD, that creates a Secret which the members mount.
  check: true
  # How long each pod may take to rejoin. Helm's `--timeout` (5m by default) must cover all pods.
  # schema: {pattern: "^[1-9][0-9]*(s|m|h)$"}
  timeout: 10m
  # The full name of the image of the controller and of `safetyCheck`. The default is `image`. Set it if that image is older
  # than the chart.
  image: ""
  # Requests and limits of the controller, of the Jobs of an upgrade and of `helm test`.
  # schema: {type: object}
  resources:
    requests: { cpu: 100m, memory: 128Mi }
    limits: { cpu: "1", memory: 256Mi }
upgradeCheck:
  # Runs `zk-entrypoint check` with the new image and settings before each upgrade, so that a mistake stops no member. The
  # Job is a `pre-upgrade` hook, which Argo CD runs as `PreSync`.
  enabled: false
  # Labels for the pods of this Job, of `safetyCheck`, of `managedUpgrades` and of `helm test`, which do not get the members' `podLabels`. They
  # override the labels with which the chart turns off the sidecar of a service mesh.
  # schema: {type: object, additionalProperties: {type: string}}
  podLabels: {}
  # Annotations for those pods. Only the pod of this Job also gets the members' `podAnnotations`, which these override.
  # schema: {type: object, additionalProperties: {type: string}}
  podAnnotations: {}
sanity:
  # Whether `helm test` runs `zk-entrypoint sanity`. The chart omits the test if the values show that it cannot connect, as
  # with mandatory Kerberos.
  enabled: true
  # The znode that the test writes. The default is `/hello`. If an ACL forbids that one, the test only checks that each member
  # can commit.
  # schema: {pattern: "^(/.*)?$"}
  path: ""
# Fields that an admission policy may require of every container of the controller, the Jobs and `helm test`:
# `livenessProbe`, `readinessProbe` and `imagePullPolicy`. See "Quotas and admission policies" in docs/install.md.
# schema: {type: object, additionalProperties: false, properties: {livenessProbe: {type: object}, readinessProbe: {type: object}, imagePullPolicy: {enum: [Always, IfNotPresent, Never]}}}
jobContainers: {}

## ZooKeeper

# The JVM heap size, as a number of megabytes, a size (`512m`, `2G`) or a percentage of the memory limit (`60%`). The
# default is half of the memory limit, at most 2G. The default memory request and limit in `resources` are raised
# if the heap does not fit.
# schema: {type: [integer, string], minimum: 32, pattern: '^\s*([0-9]+(%|[kmgtKMGT][iI]?)?)?\s*$'}
heapSize: ""
# Additional JVM flags. They take precedence over all other flags.
jvmFlags: ""
# The length of a tick, ZooKeeper's basic time unit, in milliseconds. The default is 2000.
# schema: {type: [integer, "null"], minimum: 1}
tickTime: null
# How many ticks a follower may take to connect to the leader and synchronize. By default, it is 10 and grows with the data.
# schema: {type: [integer, "null"], minimum: 1}
initLimit: null
# How many ticks a follower may lag behind the leader. The default is 5.
# schema: {type: [integer, "null"], minimum: 1}
syncLimit: null
# The maximum number of connections from one client address. The default is 60, and 0 means unlimited.
# schema: {type: [integer, "null"], minimum: 0}
maxClientCnxns: null
# The minimum session timeout in milliseconds. The default is 2 ticks.
# schema: {type: [integer, "null"], minimum: 1}
minSessionTimeout: null
# The maximum session timeout in milliseconds. The default is 20 ticks.
# schema: {type: [integer, "null"], minimum: 1}
maxSessionTimeout: null
# Comma-separated four-letter commands to allow in addition to `ruok`, `srvr`, `mntr`, `conf` and `hash`.
fourlwCommandsWhitelist: ""
# Binds the quorum and election ports to all addresses, for a service mesh that forwards connections to localhost.
listenOnAllIPs: false
# Runs ZooKeeper with the Java extension, which shortens leader changes and restarts (ZK_EXTENSION).
extension: true
autopurge:
  # How many snapshots autopurge keeps. The default is 3.
  # schema: {type: [integer, "null"], minimum: 3}
  snapRetainCount: null
  # The interval between purges in hours. The default is 24. With 0, old files are purged only when the volume is nearly full.
  # schema: {type: [integer, "null"], minimum: 0}
  purgeInterval: null
# The log level. The default is `INFO`.
# schema: {enum: ["", ALL, TRACE, DEBUG, INFO, WARN, ERROR, "OFF"]}
logLevel: ""
# The log format: `text`, or `json` for one JSON object per line.
# schema: {enum: [text, json]}
logFormat: text
# The transaction log directory. The default is `/var/lib/zookeeper/log`. Never change it once the members have data.
# schema: {pattern: "^(/.*)?$"}
dataLogDir: ""
# Additional zoo.cfg lines, for keys that have no chart value, such as `preAllocSize=65536`.
extraConfig: ""
# A Secret whose key `extra-config` contains additional zoo.cfg lines, such as passwords. Restart the pods after you
# change it.
existingSecret: ""
# When a member is ready: when it serves clients as part of a quorum (`serving`), or as soon as ZooKeeper responds to
# `ruok` (`ruok`).
# schema: {enum: [serving, ruok]}
readiness: serving
# How long a terminating pod reports not ready before its JVM receives SIGTERM, such as `5s`. Use it for load balancers
# that need more than the 2 s that every pod waits. Raise `terminationGracePeriodSeconds` by the same amount.
# schema: {pattern: "^([0-9]+(ms|s|m)?)?$"}
stopDelay: ""
# Additional environment variables, evaluated as templates. `zk-entrypoint settings` lists the ZK_ variables.
# schema: {items: {type: object, required: [name]}}
extraEnvVars: []
# A ConfigMap with environment variables, which override the chart's settings. Restart the pods after you change it.
extraEnvVarsCM: ""
# A Secret with environment variables, which override the chart's settings. Restart the pods after you change it.
extraEnvVarsSecret: ""

## Pods

# The container ports of each member.
containerPorts:
  # The plaintext client port.
  # schema: {minimum: 1, maximum: 65535}
  client: 2181
  # The TLS client port, used if `tls.client.enabled` is true.
  # schema: {minimum: 1, maximum: 65535}
  tls: 3181
  # The quorum port, on which followers connect to the leader.
  # schema: {minimum: 1, maximum: 65535}
  follower: 2888
  # The leader election port.
  # schema: {minimum: 1, maximum: 65535}
  election: 3888
  # The HTTP port for probes, metrics, and the status requests that members send each other before startup.
  # schema: {minimum: 1, maximum: 65535}
  health: 8090
# Resource requests and limits. The default heap size is derived from the memory limit. If a request is above its
# limit, the one that has its default follows the other.
# schema: {type: object}
resources:
  requests: { cpu: 500m, memory: 1Gi }
  limits: { cpu: "2", memory: 1Gi }
# The startup probe, which requests `/startupz`. It allows several minutes, because loading a large snapshot is slow.
# For all three probes, a `timeoutSeconds` below 3 is raised to 3.
# schema: {type: object, additionalProperties: false, properties: &probe {enabled: {type: boolean}, initialDelaySeconds: {type: integer, minimum: 0}, periodSeconds: {type: integer, minimum: 1}, timeoutSeconds: {type: integer, minimum: 1}, failureThreshold: {type: integer, minimum: 1}, successThreshold: {type: integer, minimum: 1}}}
startupProbe: { enabled: true, periodSeconds: 2, timeoutSeconds: 3, failureThreshold: 300 }
# The liveness probe, which requests `/livez`. It never depends on the quorum.
# schema: {type: object, additionalProperties: false, properties: *probe}
livenessProbe: { enabled: true, periodSeconds: 10, timeoutSeconds: 3, failureThreshold: 6 }
# The readiness probe, which requests `/readyz`. `readiness` defines when a member is ready.
# schema: {type: object, additionalProperties: false, properties: *probe}
readinessProbe: { enabled: true, periodSeconds: 5, timeoutSeconds: 3 }
# The pod security context. Set `enabled: false` to omit it. For OpenShift, see
# `global.compatibility.openshift.adaptSecurityContext`.
# schema: {type: object}
podSecurityContext:
  enabled: true
  runAsNonRoot: true
  runAsUser: 1000
  runAsGroup: 1000
  fsGroup: 1000
  fsGroupChangePolicy: OnRootMismatch
  seccompProfile:
    type: RuntimeDefault
# The container security context. Set `enabled: false` to omit it.
# schema: {type: object}
containerSecurityContext:
  enabled: true
  allowPrivilegeEscalation: false
  readOnlyRootFilesystem: true
  capabilities:
    drop: [ALL]
# Labels for the members' pods, and for no other pod of the release.
# schema: {type: object, additionalProperties: {type: string}}
podLabels: {}
# Annotations for the pods.
# schema: {type: object, additionalProperties: {type: string}}
podAnnotations: {}
# Whether running each member on a different node is required (`hard`), preferred (`soft`, for clusters with fewer nodes
# than members) or not requested (empty). `affinity` overrides it.
# schema: {enum: ["", soft, hard]}
podAntiAffinityPreset: hard
# The affinity of the pods. It replaces `podAntiAffinityPreset`.
# schema: {type: object}
affinity: {}
# Topology spread constraints. A constraint without a `labelSelector` selects the pods of its StatefulSet.
# schema: {type: [array, object], maxProperties: 0, items: {type: object}}
topologySpreadConstraints:
  - maxSkew: 1
    topologyKey: topology.kubernetes.io/zone
    whenUnsatisfiable: ScheduleAnyway
# The node selector of the pods.
# schema: {type: object, additionalProperties: {type: string}}
nodeSelector: {}
# The tolerations of the pods.
# schema: {items: {type: object}}
tolerations: []
# The PriorityClass of the pods.
priorityClassName: ""
# The RuntimeClass of the pods.
runtimeClassName: ""
# The scheduler of the pods.
schedulerName: ""
# The termination grace period. It must exceed ZK_STOP_WAIT (5 s) + `stopDelay` + ZK_STOP_TIMEOUT (20 s) + 2 s.
# schema: {minimum: 0}
terminationGracePeriodSeconds: 30
# Additional entries for `/etc/hosts` in the pods.
# schema: {items: {type: object}}
hostAliases: []
# The DNS policy of the pods.
# schema: {enum: ["", ClusterFirst, ClusterFirstWithHostNet, Default, None]}
dnsPolicy: ""
# The DNS configuration of the pods.
# schema: {type: object}
dnsConfig: {}
# The size limit of the chart's `emptyDir` volumes for logs and temporary files, in all pods. Kubernetes evicts a pod that
# exceeds it, so leave room for any heap dump or archive that you write there.
# schema: {pattern: "^([1-9][0-9.]*[kMGT]|[1-9][0-9.]*[KMGT]i)?$"}
emptyDirSizeLimit: ""
# Additional volumes.
# schema: {items: {type: object, required: [name]}}
extraVolumes: []
# Additional volume mounts of the ZooKeeper container.
# schema: {items: {type: object, required: [name, mountPath]}}
extraVolumeMounts: []
# Init containers to add to the pods.
# schema: {items: {type: object, required: [name]}}
initContainers: []
# Sidecar containers to add to the pods.
# schema: {items: {type: object, required: [name]}}
sidecars: []
serviceAccount:
  # Whether to create a ServiceAccount. `rbac.create` also creates one, and so do `managedUpgrades.enabled` and `markDeadPods`
  # unless `name` is set. Members call the API server only with those values.
  create: false
  # The name of the ServiceAccount to create or use. The default is `<fullname>` if the chart creates it, and `default`
  # otherwise.
  name: ""
  # Annotations for the ServiceAccount that the chart creates.
  # schema: {type: object, additionalProperties: {type: string}}
  annotations: {}
# Whether to mount the ServiceAccount token.
automountServiceAccountToken: false
rbac:
  # Allows the pods to `get` their own StatefulSet, and mounts the ServiceAccount token. A pod that a scale-down removes
  # then leaves the ensemble automatically.
  create: false
# Lets the leader mark the pod of a member on a dead node as not ready, so that the client Service drops it after about 4 s
# instead of 50 s. Installing it needs more rights than a namespace administrator has. See "Marking dead pods" in
# docs/security.md.
markDeadPods: false
pdb:
  # Whether to create a PodDisruptionBudget, which keeps a node drain from breaking the quorum.
  create: true
  # How many members may be evicted at the same time. The default is 1, unless `minAvailable` is set.
  # schema: {type: [integer, string]}
  maxUnavailable: ""
  # How many voting members must stay available during evictions.
  # schema: {type: [integer, string]}
  minAvailable: ""
  # When a member that is not ready may be evicted. By default, only while the budget is met without it. `AlwaysAllow`
  # keeps a broken member from blocking a drain, but also evicts members that are syncing or electing a leader.
  # schema: {enum: ["", IfHealthyBudget, AlwaysAllow]}
  unhealthyPodEvictionPolicy: ""

## Volumes

persistence:
  # Whether to store the data on PVCs. If false, the data is in an emptyDir and is lost when the pod is deleted.
  enabled: true
  # An existing PVC to use, evaluated as a template. It requires an ensemble of one member.
  existingClaim: ""
  # The StorageClass of the PVCs. `-` means none. The default is the global one, or else the cluster's. To change it later, see
  # "Move to another StorageClass" in docs/operations.md.
  storageClass: ""
  # The access modes of the PVCs.
  # schema: {items: {enum: [ReadWriteOnce, ReadWriteOncePod, ReadWriteMany]}, minItems: 1}
  accessModes: [ReadWriteOnce]
  # The size with which each data PVC is created. Kubernetes does not let it change, so grow the PVCs with `expandTo`.
  # schema: {pattern: "^[0-9.]+[kKMGTPEi]*$"}
  size: 20Gi
  # The size to which the controller of `managedUpgrades` grows the data PVCs, including those of later members.
  # schema: {pattern: "^([0-9]+([.][0-9]+)?(k|[MGTPE]|[KMGTPE]i))?$"}
  expandTo: ""
  # Annotations for the PVCs.
  # schema: {type: object, additionalProperties: {type: string}}
  annotations: {}
  # Labels for the PVCs.
  # schema: {type: object, additionalProperties: {type: string}}
  labels: {}
  # A label selector for the PersistentVolumes that the data PVCs may bind to.
  # schema: {type: object}
  selector: {}
  dataLogDir:
    # Whether to create a separate PVC for the transaction log, mounted at `dataLogDir`. Enable it only for members that
    # have no data yet.
    enabled: false
    # The size with which each transaction log PVC is created.
    # schema: {pattern: "^[0-9.]+[kKMGTPEi]*$"}
    size: 8Gi
    # The size to which the controller grows the transaction log PVCs.
    # schema: {pattern: "^([0-9]+([.][0-9]+)?(k|[MGTPE]|[KMGTPE]i))?$"}
    expandTo: ""
    # The StorageClass of the transaction log PVCs. The default is that of the data PVCs.
    storageClass: ""
    # A label selector for the PersistentVolumes that the transaction log PVCs may bind to.
    # schema: {type: object}
    selector: {}
persistentVolumeClaimRetentionPolicy:
  # Whether to set a PVC retention policy on the StatefulSet. If false, PVCs are always kept.
  enabled: false
  # What happens to the PVCs of a member that a scale-down removes. With a static server list, `Delete` prevents a later
  # scale-up from reusing a stale volume.
  # schema: {enum: [Retain, Delete]}
  whenScaled: Retain
  # What happens to the PVCs when the release is uninstalled. `Delete` destroys the data.
  # schema: {enum: [Retain, Delete]}
  whenDeleted: Retain

## Backup

backup:
  # Whether to take verified backups on a schedule. The alert ZooKeeperBackupOld then also fires if there is no backup.
  # See docs/backup.md.
  enabled: false
  # The schedule, in cron format. The limit of the alert ZooKeeperBackupOld follows it.
  schedule: "17 3 * * *"
  # The time zone of the schedule, such as `Europe/Berlin`. The default is that of the kube-controller-manager.
  timeZone: ""
  # Whether to pause the schedule. The alert ZooKeeperBackupOld still fires.
  suspend: false
  # The image of the backup and restore jobs. It needs kubectl and sh, and rclone for `remote`. The default is `image`
  # with the tag suffix `-backup`.
  image: ""
  # How many archives are kept, in `remote` or on the PVC.
  # schema: {minimum: 0}
  keep: 7
  # The rclone directory for the archives, such as `store:bucket/zk`. By default, archives are stored on a PVC that
  # `helm uninstall` keeps.
  # schema: {pattern: "^$|^/|:"}
  remote: ""
  # The size of the PVC.
  # schema: {pattern: "^[0-9.]+[kKMGTPEi]*$"}
  size: 20Gi
  # The StorageClass of the PVC. `-` means none. The default is the global one, or else the cluster's.
  storageClass: ""
  # An existing PVC to use instead of creating one.
  existingClaim: ""
  # A custom command that stores standard input as the archive `$FILE`. It needs `load`, and `keep` does not apply.
  save: ""
  # A custom command that writes the archive `$FILE` to standard output.
  load: ""
  # Environment variables of the jobs, evaluated as templates.
  # schema: {items: {type: object, required: [name]}}
  extraEnvVars: []
  # A Secret with environment variables of the jobs, such as rclone's configuration.
  extraEnvVarsSecret: ""
  # Volumes of the jobs.
  # schema: {items: {type: object, required: [name]}}
  extraVolumes: []
  # Volume mounts of the jobs.
  # schema: {items: {type: object, required: [name, mountPath]}}
  extraVolumeMounts: []
  # Requests and limits of the jobs. The default memory limit is 1Gi, or 2Gi with `save`, or the request if that is higher.
  # `limits.cpu: null` removes the CPU limit.
  # schema: {type: object}
  resources:
    requests: { cpu: 100m, memory: 128Mi }
    limits: { cpu: "1" }
  # Labels of the job pods.
  # schema: {type: object, additionalProperties: {type: string}}
  podLabels: {}
  # Annotations of the job pods.
  # schema: {type: object, additionalProperties: {type: string}}
  podAnnotations: {}
  # The node selector of the job pods. The default is the members' node selector and node affinity.
  # schema: {type: object, additionalProperties: {type: string}}
  nodeSelector: {}
  # Tolerations of the jobs. The default is `tolerations`.
  # schema: {items: {type: object}}
  tolerations: []
  # Egress rules in the NetworkPolicy of the jobs, which need DNS, the API server and the storage. The default allows
  # all egress.
  # schema: {items: {type: object}}
  egress: []
  serviceAccount:
    # Annotations of the jobs' ServiceAccount, such as `eks.amazonaws.com/role-arn`.
    # schema: {type: object, additionalProperties: {type: string}}
    annotations: {}

restore:
  # Bootstraps a new ensemble from this archive: `latest` or a name in the storage of `backup`, or a path such as
  # `store:bucket/zk/latest`. It has no effect on an ensemble that exists.
  from: ""
  # The point in time to restore, in RFC 3339 format. The default is the end of the archive.
  at: ""

## Network

service:
  # The type of the client Service.
  # schema: {enum: [ClusterIP, NodePort, LoadBalancer]}
  type: ClusterIP
  ports:
    # The plaintext port of the client Service.
    # schema: {minimum: 1, maximum: 65535}
    client: 2181
    # The TLS port of the client Service.
    # schema: {minimum: 1, maximum: 65535}
    tls: 3181
  nodePorts:
    # The node port for plaintext clients.
    # schema: {type: [integer, string, "null"], minimum: 1, maximum: 65535, maxLength: 0}
    client: null
    # The node port for TLS clients.
    # schema: {type: [integer, string, "null"], minimum: 1, maximum: 65535, maxLength: 0}
    tls: null
  # Closes the plaintext client port, so that clients must use TLS (`tls.client`). With `.jks` or `.p12` key stores, the
  # port stays open to other members.
  disableBaseClientPort: false
  # The cluster IP of the client Service.
  clusterIP: ""
  # The IP address of the load balancer.
  loadBalancerIP: ""
  # The load balancer implementation of the client Service and the per-member Services.
  loadBalancerClass: ""
  # The CIDR ranges that may connect to the load balancers, including those of `perMember`. Some clouds ignore them.
  # schema: {items: {type: string}}
  loadBalancerSourceRanges: []
  # Whether the load balancers, including those of `perMember`, also get node ports, to which source ranges do not apply.
  # Turn it off only if your load balancer sends traffic directly to pods.
  allocateLoadBalancerNodePorts: true
  # The external traffic policy of a NodePort or LoadBalancer Service. `Local` preserves client source addresses.
  # schema: {enum: ["", Cluster, Local]}
  externalTrafficPolicy: ""
  # The traffic distribution of the client Service. `PreferSameZone` or `PreferClose` routes clients to a member in
  # their zone, if there is one.
  trafficDistribution: ""
  # The IP families of all Services, such as `[IPv6]` or `[IPv4, IPv6]`. The default is that of the cluster.
  # schema: {items: {enum: [IPv4, IPv6]}, maxItems: 2}
  ipFamilies: []
  # The IP family policy of all Services (single-stack or dual-stack).
  # schema: {enum: ["", SingleStack, PreferDualStack, RequireDualStack]}
  ipFamilyPolicy: ""
  # The session affinity of the client Service. `ClientIP` routes a client to the same member each time.
  # schema: {enum: ["", None, ClientIP]}
  sessionAffinity: ""
  # Labels for the client Service, evaluated as templates.
  # schema: {type: object, additionalProperties: {type: string}}
  labels: {}
  # Annotations for the client Service.
  # schema: {type: object, additionalProperties: {type: string}}
  annotations: {}
  headless:
    # Annotations for the headless Service.
    # schema: {type: object, additionalProperties: {type: string}}
    annotations: {}
  perMember:
    # Recommended. Creates a ClusterIP Service for each voting member, so that clients can connect to
    # `zk-0:3181,zk-1:3181,zk-2:3181`. See "Connection strings" in docs/clients.md.
    internal: false
    # Creates these Services with the given `type`, which by default exposes each member outside the cluster.
    enabled: false
    # The type of the per-member Services, if `enabled` is true.
    # schema: {enum: [LoadBalancer, NodePort, ClusterIP]}
    type: LoadBalancer
    # The CIDR ranges that may connect to the per-member load balancers. The default is `service.loadBalancerSourceRanges`,
    # unless `annotations` has source ranges.
    # schema: {items: {type: string}}
    loadBalancerSourceRanges: []
    # The external traffic policy of the per-member Services. For load balancers, the default is
    # `service.externalTrafficPolicy`.
    # schema: {enum: ["", Cluster, Local]}
    externalTrafficPolicy: ""
    # Annotations for the per-member Services, evaluated as templates in which `{{ .member }}` is the pod name. Example:
    # `external-dns.alpha.kubernetes.io/hostname: "{{ .member }}.example.org"`. They do not inherit `service.annotations`.
    # schema: {type: object, additionalProperties: {type: string}}
    annotations: {}
networkPolicy:
  # Whether to create a NetworkPolicy, which allows only members to connect to the quorum and election ports.
  enabled: true
  # Who may connect to the client ports: everyone (`true`), the release's namespace (`namespace`), or pods with the label
  # `<fullname>-client: "true"` and those that `ingressNSMatchLabels` and `ingressNSPodMatchLabels` select (`false`). With `auto`, a
  # port admits everyone if it needs credentials, or if a Service is a LoadBalancer or NodePort, and otherwise only the namespace.
  # schema: {type: [boolean, string], enum: [true, false, auto, namespace]}
  allowExternal: auto
  # Whether to allow all egress. If false, members may connect only to DNS and to each other.
  allowExternalEgress: true
  # Labels of the namespaces whose pods may connect as clients. It requires `allowExternal: false`.
  # schema: {type: object, additionalProperties: {type: string}}
  ingressNSMatchLabels: {}
  # Labels that the client pods in those namespaces must have. Without `ingressNSMatchLabels`, they match in every namespace.
  # schema: {type: object, additionalProperties: {type: string}}
  ingressNSPodMatchLabels: {}
  # Who may reach the health port and `metrics.ports`, as the `from` list of a NetworkPolicy. The members and the chart's own
  # pods always may, so `[]` admits only those. By default, everyone may.
  # schema: {type: [array, "null"], items: {type: object}}
  healthFrom: null
  # Additional ingress rules. They can only admit more sources.
  # schema: {items: {type: object}}
  extraIngress: []
  # Additional egress rules. They require `allowExternalEgress: false`. With `rbac.create`, `markDeadPods` or managed
  # upgrades, one must allow the Kubernetes API.
  # schema: {items: {type: object}}
  extraEgress: []

## Metrics

metrics:
  # Whether to add `prometheus.io/scrape` annotations to the pods, for annotation-based discovery. `/metrics` is served
  # either way.
  enabled: false
  # Additional ports that serve only `/metrics`, such as `[9141]` or `[7000]`. Use them if Prometheus still scrapes the
  # exporter or metrics provider port of a previous image.
  # schema: {maxItems: 8, uniqueItems: true, items: {type: integer, minimum: 1024, maximum: 65535}}
  ports: []
  podMonitor:
    # Whether to create a PodMonitor for the Prometheus Operator.
    enabled: false
    # The namespace of the PodMonitor. The default is the release namespace.
    namespace: ""
    # The scrape interval, such as `30s`.
    # schema: {pattern: "^([0-9]+(ms|s|m))?$"}
    interval: ""
    # The scrape timeout, such as `10s`.
    # schema: {pattern: "^([0-9]+(ms|s|m))?$"}
    scrapeTimeout: ""
    # Labels for the PodMonitor, to match the `podMonitorSelector` of Prometheus.
    # schema: {type: object, additionalProperties: {type: string}}
    additionalLabels: {}
    # Relabeling rules for the scrape targets.
    # schema: {items: {type: object}}
    relabelings: []
    # Relabeling rules for the scraped metrics.
    # schema: {items: {type: object}}
    metricRelabelings: []
    # Whether the labels of a metric take precedence over target labels with the same name.
    honorLabels: false
  # A ServiceMonitor to create instead of the PodMonitor. It has the same keys as `metrics.podMonitor`.
  # schema: {type: object, properties: {enabled: {type: boolean}, additionalLabels: {type: object, additionalProperties: {type: string}}, relabelings: {type: array}, metricRelabelings: {type: array}}}
  serviceMonitor:
    enabled: false
  dashboard:
    # Whether to create a ConfigMap with the Grafana dashboard.
    enabled: false
    # The namespace of the ConfigMap. The default is the release namespace.
    namespace: ""
    # The labels by which Grafana's sidecar finds the ConfigMap. The default is `grafana_dashboard: "1"`.
    # schema: {type: object, additionalProperties: {type: string}}
    labels: {}
    # Annotations for the ConfigMap, such as the name of a Grafana folder.
    # schema: {type: object, additionalProperties: {type: string}}
    annotations: {}
  prometheusRule:
    # Whether to create a PrometheusRule with the alerts in docs/runbook.md. It requires one of the two monitors.
    enabled: false
    # The namespace of the PrometheusRule. The default is the release namespace.
    namespace: ""
    # Labels for the PrometheusRule, to match the `ruleSelector` of Prometheus.
    # schema: {type: object, additionalProperties: {type: string}}
    additionalLabels: {}
    # The URL of docs/runbook.md or of your copy. Each alert's `runbook_url` is this URL plus an anchor. The released
    # chart defaults to the runbook of its version.
    # schema: {pattern: '^(docs/runbook\.md|https?://[^\s#{}]+)$'}
    runbookUrl: docs/runbook.md
    # Additional alerting or recording rules.
    # schema: {items: {type: object}}
    rules: []

## TLS

tls:
  client:
    # Whether to open a TLS port for clients. The plaintext port stays open unless `service.disableBaseClientPort` is
    # true.
    enabled: false
    # Whether client certificates are ignored (`none`), optional (`want`) or required (`need`).
    # schema: {enum: [none, want, need]}
    auth: none
    # A Secret with `tls.crt`, `tls.key` and `ca.crt`. The default is the Secret of `tls.certManager`.
    existingSecret: ""
    # The Secret key of a single file that contains both the private key and the certificates: a `.pem` bundle, or a
    # `.jks` or `.p12` key store. Restart the members after you renew a `.jks` or `.p12` key store.
    # schema: {pattern: "^(.*[.](pem|jks|p12))?$"}
    existingSecretKeystoreKey: ""
    # The Secret key of the CA certificates, if it is not `ca.crt`. The file must be PEM, unless the key store is also a
    # `.jks` or `.p12` file.
    existingSecretTruststoreKey: ""
    # A Secret with the private key password in `keystore-password` and, for a `.jks` or `.p12` key store, the trust
    # store password in `truststore-password`.
    passwordsSecretName: ""
    trustBundle:
      # A ConfigMap with the CA certificates that are trusted for clients. It replaces those in the Secret, for example while
      # you replace the CA of your own issuer.
      configMapName: ""
      # The ConfigMap key that contains the CA certificates.
      # schema: {minLength: 1}
      key: ca.crt
  quorum:
    # Whether to use TLS between members. To enable it on a running ensemble, roll out each value of `mode` in order.
    enabled: false
    # The migration step. Members connect in plaintext and also accept TLS (`accept`), connect with TLS and also accept
    # plaintext (`both`), or use only TLS (`tls`).
    # schema: {enum: [accept, both, tls]}
    mode: tls
    # Like `tls.client.existingSecret`, for quorum TLS.
    existingSecret: ""
    # Like `tls.client.existingSecretKeystoreKey`, for quorum TLS.
    # schema: {pattern: "^(.*[.](pem|jks|p12))?$"}
    existingSecretKeystoreKey: ""
    # Like `tls.client.existingSecretTruststoreKey`, for quorum TLS.
    existingSecretTruststoreKey: ""
    # Like `tls.client.passwordsSecretName`, for quorum TLS.
    passwordsSecretName: ""
    trustBundle:
      # Like `tls.client.trustBundle.configMapName`, for quorum TLS.
      configMapName: ""
      # Like `tls.client.trustBundle.key`, for quorum TLS.
      # schema: {minLength: 1}
      key: ca.crt
  trustBundle:
    # One ConfigMap with the trusted CA certificates for both client and quorum TLS, so a client's certificate passes as a
    # member's. Prefer `tls.client.trustBundle` and `tls.quorum.trustBundle`.
    configMapName: ""
    # The ConfigMap key that contains the CA certificates.
    # schema: {minLength: 1}
    key: ca.crt
  certManager:
    # Whether cert-manager issues the certificates for which no `existingSecret` is set.
    enabled: false
    # Whether to create one private CA for the members and another for the clients. They last 20 years, and `helm uninstall`
    # keeps them.
    createIssuers: false
    clientsCa:
      # The number of the clients' private CA. Raise it by one to replace the CA, and go through each `stage`
      # (docs/security.md#replace-the-clients-ca).
      # schema: {minimum: 1}
      generation: 1
      # How far this generation has replaced the previous one: `create`, `trust`, `issue` or `done`, in that order.
      # schema: {enum: [create, trust, issue, done]}
      stage: done
    quorumCa:
      # Like `tls.certManager.clientsCa.generation`, for the members' private CA.
      # schema: {minimum: 1}
      generation: 1
      # How far this generation has replaced the previous one: `trust`, `issue` or `done`, in that order.
      # schema: {enum: [trust, issue, done]}
      stage: done
    # Your own issuer. With `createIssuers`, it replaces only the clients' CA. Set `name`, and also `kind` and `group` if it is
    # not an Issuer in the release namespace.
    # schema: {type: object, additionalProperties: false, properties: {name: {type: string}, kind: {type: string}, group: {type: string}}}
    issuerRef: {}
    # The names of applications. Each gets the Secret `<fullname>-client-<name>`, with its name as the common name. Removing a
    # name does not revoke its certificate.
    # schema: {uniqueItems: true, items: {type: string, maxLength: 64, pattern: '^[a-z0-9]([a-z0-9-]*[a-z0-9])?(\.[a-z0-9]([a-z0-9-]*[a-z0-9])?)*$'}}
    clients: []
    # Adds key stores with a password to the applications' Secrets, as in a Certificate's `keystores`: `jks` or `pkcs12`, each
    # with `create: true` and a `passwordSecretRef`. cert-manager renews no application's certificate while that Secret is missing.
    # schema: {type: object, additionalProperties: false, properties: {jks: &store {type: object, required: [create], properties: {create: {type: boolean}, password: {type: string, minLength: 1}, passwordSecretRef: {type: object, required: [name, key], properties: {name: {type: string, minLength: 1}, key: {type: string, minLength: 1}}}}, oneOf: [{required: [passwordSecretRef]}, {required: [password]}]}, pkcs12: *store}}
    keystores: {}
    # The common name of the members' certificates, evaluated as a template. SelfSigned issuers and many others need one. The
    # default is `<fullname>` with `createIssuers`, and otherwise none.
    commonName: ""
    # Further fields of the members' and applications' subjects, such as `{ organizations: [Example] }`. ACLs name the whole
    # subject, so a later change locks applications out of their znodes.
    # schema: {type: object, additionalProperties: false, properties: {organizations: &names {type: array, items: {type: string}}, organizationalUnits: *names, countries: *names, provinces: *names, localities: *names, streetAddresses: *names, postalCodes: *names, serialNumber: {type: string}}}
    subject: {}
    privateKey:
      # The key algorithm of the members' and applications' certificates.
      # schema: {enum: [ECDSA, RSA]}
      algorithm: ECDSA
      # The key size in bits. The default is 256 for ECDSA, and 2048 for RSA.
      # schema: {type: [integer, "null"], enum: [256, 384, 521, 2048, 3072, 4096, 8192]}
      size: null
    # The lifetime of the members' and applications' certificates, such as `720h`. The default is 90 days.
    # schema: {pattern: "^([0-9]+h)?$"}
    duration: ""
    # How long before expiry they are renewed, such as `360h`. It must be less than `duration`. The default is a third of the lifetime.
    # schema: {pattern: "^([0-9]+h)?$"}
    renewBefore: ""
    # Additional DNS names for the certificate that clients see.
    # schema: {items: {type: string}}
    extraDnsNames: []

## Authentication

auth:
  client:
    # Whether to enable SASL authentication for clients, with passwords or Kerberos.
    enabled: false
    # Whether to reject clients that do not authenticate. It applies only if `enabled` is true.
    required: true
    # A Secret with the client users, one `user:password` per line. `helm test` authenticates as the first user.
    existingSecret: ""
    # The Secret key that contains the client users.
    # schema: {minLength: 1}
    existingSecretUsersKey: users
  quorum:
    # Whether a new ensemble without quorum TLS gets a random password for SASL between its members. See "The members'
    # password" in docs/authentication.md.
    generatePassword: true
    # Whether to enable SASL between members with your own credentials. To enable it on a running ensemble, roll out each
    # value of `mode` in order.
    enabled: false
    # The migration step. Members accept authentication but do not authenticate themselves (`accept`), authenticate but
    # still accept members that do not (`both`), or require authentication (`require`).
    # schema: {enum: [accept, both, require]}
    mode: require
    # The user name with which members authenticate. It is not needed with Kerberos.
    # schema: {pattern: "^([A-Za-z0-9][A-Za-z0-9._-]{0,63})?$"}
    user: ""
    # A Secret with the password of `auth.quorum.user`.
    existingSecret: ""
    # The Secret key that contains the password.
    # schema: {minLength: 1}
    existingSecretPasswordKey: password
    # The Secret key with additional users to accept during a password rotation, one `user:password` per line.
    existingSecretUsersKey: ""
  kerberos:
    # A Secret with the keytab for all members. Setting it enables Kerberos.
    existingSecret: ""
    # The Secret key that contains the keytab.
    # schema: {minLength: 1}
    existingSecretKeytabKey: zookeeper.keytab
    # The Kerberos principal of each member. `_HOST` is replaced with the member's host name.
    # schema: {pattern: "^[A-Za-z0-9._-]+/[A-Za-z0-9._-]+(@[A-Za-z0-9._-]+)?$"}
    principal: zookeeper/_HOST
    # A ConfigMap with `krb5.conf`. The image has none, so set this unless you mount one at `/etc/krb5.conf`.
    configMapName: ""
  peers:
    # A Secret with the shared peer key, which members use to sign their responses to each other on the health port.
    existingSecret: ""
    # The Secret key that contains the peer key.
    # schema: {minLength: 1}
    existingSecretKey: key
    # Whether unsigned responses from members are accepted (`want`, for rolling out the key) or rejected (`need`).
    # schema: {enum: [want, need]}
    mode: need
  # The SASL user that bypasses the ACLs of all znodes. With Kerberos, give the full principal, such as `ops@EXAMPLE.COM`.
  # schema: {pattern: "^([A-Za-z0-9][A-Za-z0-9._$-]{0,63}(/[A-Za-z0-9._-]+)?(@[A-Za-z0-9._-]+)?)?$"}
  superUser: ""
