import type { CodeDefinitions } from './definition.ts';

/** Codes that `check --manifest` reports about Kubernetes manifests and Compose files. */
export const manifestCodes = {
  'ZK-MANIFEST-001': {
    severity: 'note',
    title: 'A workload was not checked',
    cause:
      '`zk-entrypoint check --manifest` skipped a workload or Compose service, because its image and command do not appear to start a ZooKeeper server.',
    fix: 'If the workload runs a ZooKeeper server, pass its image with `--image`, or set its command to `zk-entrypoint start`.',
  },
  'ZK-MANIFEST-003': {
    severity: 'error',
    title: 'The startup order would deadlock',
    cause:
      'A startup or readiness probe of the first pod passes only when other members are running. With `podManagementPolicy: OrderedReady`, Kubernetes creates the other pods only after that probe has passed, so the ensemble never starts. In Compose, `depends_on` with `condition: service_healthy` causes the same deadlock.',
    fix: 'Set `podManagementPolicy: Parallel`. Alternatively, use `/readyz` as the readiness probe and set `ZK_READINESS=ruok`, so that a pod becomes ready without a quorum. In Compose, use `condition: service_started`.',
  },
  'ZK-MANIFEST-004': {
    severity: 'warning',
    strict: 'always',
    title: 'The headless Service does not publish unready pods',
    cause:
      'Without `publishNotReadyAddresses`, a pod has a DNS name only while it is ready, so members cannot find each other at startup.',
    fix: 'Set `publishNotReadyAddresses: true` in the headless Service.',
  },
  'ZK-MANIFEST-005': {
    severity: 'warning',
    strict: 'always',
    title: 'The PodDisruptionBudget allows quorum loss',
    cause:
      'The budget allows so many simultaneous evictions that a node drain can take down a majority of the voters.',
    fix: 'In the PodDisruptionBudget, set `maxUnavailable: 1` and remove `minAvailable`.',
  },
  'ZK-MANIFEST-006': {
    severity: 'note',
    title: 'No PodDisruptionBudget covers the pods',
    cause:
      'None of the checked files has a PodDisruptionBudget that selects these pods, so a node drain can evict several members at once.',
    fix: 'Add a PodDisruptionBudget with `maxUnavailable: 1`. If you already have one in another file, include that file in the check with an additional `--manifest` option.',
  },
  'ZK-MANIFEST-009': {
    severity: 'warning',
    strict: 'always',
    title: 'The termination grace period is too short',
    cause:
      'A graceful shutdown can take as long as `terminationGracePeriodSeconds` or longer, so the kubelet could send SIGKILL before the shutdown is complete. The maximum shutdown time is the sum of the preStop hook, `ZK_STOP_WAIT`, `ZK_STOP_DELAY`, `ZK_STOP_TIMEOUT` and a margin of 2 seconds.',
    fix: 'Raise `terminationGracePeriodSeconds` to the value in the message, or lower `ZK_STOP_WAIT`, `ZK_STOP_DELAY` or `ZK_STOP_TIMEOUT`.',
  },
  'ZK-MANIFEST-011': {
    severity: 'warning',
    strict: 'always',
    title: 'A liveness or startup probe depends on quorum',
    cause:
      'The probe fails whenever the ensemble has no quorum, so the kubelet would restart the healthy members during an outage.',
    fix: 'Use `/livez` for the liveness probe and `/startupz` for the startup probe, on the health port.',
  },
  'ZK-MANIFEST-014': {
    severity: 'warning',
    strict: 'always',
    title: 'A data directory is not on a persistent volume',
    cause:
      'The data or transaction log directory is not on a volume, or is on a volume that is deleted with the pod, such as an `emptyDir`.',
    fix: 'Mount a PVC from `volumeClaimTemplates` at /var/lib/zookeeper. In Compose, mount a named volume or a host directory.',
  },
  'ZK-MANIFEST-015': {
    severity: 'error',
    title: 'Each replica would run as a separate standalone server',
    cause:
      'The workload has several replicas, but its settings describe a single member. Each pod would serve its own data.',
    fix: 'Use a StatefulSet and set `ZK_REPLICAS` to `spec.replicas`, or run one replica. In Compose, define one service for each member.',
  },
  'ZK-MANIFEST-016': {
    severity: 'warning',
    strict: 'always',
    title: 'The server list has members without a pod',
    cause:
      '`ZK_REPLICAS` or `ZK_ENSEMBLE` includes a member for which the checked files define no pod. A member that never runs reduces fault tolerance.',
    fix: 'Make `ZK_REPLICAS` and `ZK_ORDINALS_START` match the StatefulSet. If the ensemble spans several StatefulSets, pass the file of each one with `--manifest`.',
  },
  'ZK-MANIFEST-018': {
    severity: 'note',
    title: 'A value cannot be determined from the files',
    cause:
      'A variable or mounted file comes from a source that is not in the checked files, such as a Secret or ConfigMap, or it is a script, which this check never runs. The manifest is checked as if that variable or file were not set.',
    fix: 'Include the missing file in the check with an additional `--manifest` option, or check the running pod with `kubectl exec zk-0 -- zk-entrypoint check`.',
  },
  'ZK-MANIFEST-026': {
    severity: 'error',
    title: 'A probe can never succeed',
    cause:
      'The probe or Compose health check uses a port, path, program or four-letter command that the container does not provide. The pod would never become ready, or would end up in CrashLoopBackOff.',
    fix: 'Use HTTP probes on the health port, with the paths `/livez`, `/readyz` and `/startupz`. For exec probes and Compose health checks, use the commands `zk-live` and `zk-ready`.',
  },
  'ZK-MANIFEST-031': {
    severity: 'note',
    title: 'The manifest uses another ZooKeeper image',
    cause:
      'The image is a known third-party ZooKeeper image. The manifest is checked as if it used the zk-entrypoint image, to show what a migration requires.',
    fix: 'Resolve the other errors and warnings for this manifest, and then replace the image with the zk-entrypoint image.',
  },
  'ZK-MANIFEST-033': {
    severity: 'warning',
    title: "The previous image's data is not on a volume",
    cause:
      'The ZooKeeper image that you are migrating from keeps its data in a directory that the manifest does not mount. A new container would start without that data.',
    fix: 'Before you change the image, copy the data to a volume, and mount that volume at the directory that the message names. In an ensemble, you can instead replace the members one at a time, so that each syncs from the others.',
  },
  'ZK-MANIFEST-034': {
    severity: 'note',
    title: 'POD_UID is not set',
    cause:
      'With `ZK_MEMBERSHIP=dynamic`, zk-entrypoint needs `POD_UID` to tell a restarted container from a new pod. Without `POD_UID`, a member that you removed with `zk-entrypoint scale` would rejoin the ensemble when its container restarts.',
    fix: 'Add the variable `POD_UID` with `valueFrom.fieldRef.fieldPath: metadata.uid`.',
  },
  'ZK-MANIFEST-036': {
    severity: 'warning',
    title: 'A rolling update can cause quorum loss',
    cause:
      'The readiness probe is missing, or passes while a member is still loading its data. Kubernetes would stop the next member before the previous one has rejoined.',
    fix: 'Use an HTTP readiness probe with the path `/readyz` on the health port, or an exec probe with the command `zk-ready`.',
  },
  'ZK-MANIFEST-040': {
    severity: 'warning',
    title: 'A probe can restart a member that is still loading its data',
    cause:
      'The startup or liveness probe gives up in less than 60 seconds, but loading a large snapshot can take minutes. The member would be restarted again and again (CrashLoopBackOff).',
    fix: 'Add a startup probe on `/startupz` with `failureThreshold: 60`.',
  },
  'ZK-MANIFEST-041': {
    severity: 'warning',
    title: 'All members may be scheduled on one node',
    cause:
      'No pod anti-affinity or topology spread constraint selects these pods, so the failure of one node could stop the whole ensemble.',
    fix: "Add a `podAntiAffinity` with `topologyKey: kubernetes.io/hostname` that selects the pods' labels.",
  },
  'ZK-MANIFEST-042': {
    severity: 'error',
    title: 'The command starts ZooKeeper in the background',
    cause:
      "The container's last command, such as `zkServer.sh start`, returns immediately, so the container exits.",
    fix: 'Use `zk-entrypoint start` or `zkServer.sh start-foreground`.',
  },
  'ZK-MANIFEST-043': {
    severity: 'note',
    title: 'A custom command was not checked',
    cause:
      'The container runs a custom command or script. zk-entrypoint does not interpret scripts, so it cannot tell whether the server would start. The script may need programs or files that the zk-entrypoint image does not contain.',
    fix: 'If the custom command only sets the server id or writes zoo.cfg, remove it, because zk-entrypoint does both. Otherwise, test the command in a container that runs the zk-entrypoint image.',
  },
  'ZK-MANIFEST-044': {
    severity: 'error',
    title: 'The user of a Compose service cannot write to a directory',
    cause:
      "The service's `user` has no write permission for a directory that ZooKeeper needs. For a bind mount, the `check` command reads the permissions of the host directory on the machine where it runs. For a named volume, it assumes the permissions of a newly created volume.",
    fix: "Change the owner of the directory, or the service's `user`, as the message suggests.",
  },
  'ZK-MANIFEST-045': {
    severity: 'error',
    title: 'The members of a Compose ensemble cannot query each other',
    cause:
      "Before a new ensemble starts for the first time, each member asks the others whether they have data. With this Compose file, those queries would not get through, so the members would wait forever. For example, a service does not publish a port on which members on other hosts can query it, services on the host network cannot reach each other's `ZK_HEALTH_PORT`, or the server list names a service that does not exist. If the health port is unreachable, the members can normally ask on the client port instead, but not if `ZK_HEALTH_ADDRESS` or `ZK_PEER_KEY` is set.",
    fix: 'Make the change that the message describes: publish the health port, add the missing service, or correct the server list. On the host network, remove `ZK_HEALTH_PORT` from all members, so that each picks a free port. Otherwise, use the same `ZK_HEALTH_PORT` on all members. Do not set `ZK_HEALTH_ADDRESS` to a loopback address.',
  },
  'ZK-MANIFEST-046': {
    severity: 'warning',
    title: 'Compose services have server ids but no server list',
    cause:
      'The services have different server ids, which suggests an ensemble. Without a server list, each runs standalone with its own data.',
    fix: 'Set the same list in `ZK_ENSEMBLE`, `ZOO_SERVERS` or `ZOOKEEPER_SERVERS` on every service.',
  },
  'ZK-MANIFEST-047': {
    severity: 'note',
    title: 'The data volume may not be writable',
    cause:
      'The pod has no `fsGroup`. With most storage drivers, root owns a new volume, and the server cannot write to it (`ZK-VOLUME-003`). The manifest does not show who owns the volume.',
    fix: "Set `fsGroup: 1000` in the pod's security context. No action is needed if the cluster assigns an `fsGroup`, as OpenShift does, or if the container's user already owns the volume.",
  },
  'ZK-MANIFEST-048': {
    severity: 'error',
    title: 'The members would not wait for the restore Job',
    cause:
      'The manifest has a restore Job, which sends a backup archive to the members of a new ensemble. The members wait for that archive only if they have `ZK_RESTORE_FROM=upload`, but the variable is not set. They would start as an empty ensemble, and the Job would restore nothing.',
    fix: "Set `ZK_RESTORE_FROM=upload` in the members' container, or remove the Job. With kustomize, the component `restore` sets this variable in the ConfigMap `zk-config`, so if your overlay replaces the container's `envFrom` list, keep `zk-config` in that list.",
  },
  'ZK-MANIFEST-049': {
    severity: 'warning',
    title: 'A Service selects the pods of two ensembles',
    cause:
      'The selector of a Service matches the pods of two different ensembles. A client of that Service could reach either ensemble, and so see different data from one connection to the next.',
    fix: "Add a label to the Service's selector that only the pods of one ensemble have. If you use zk-entrypoint's kustomize base, add the component `own-pods` to your overlay, which does that for you.",
  },
  'ZK-MANIFEST-050': {
    severity: 'note',
    title: 'All clients share the address of a sidecar',
    cause:
      'The pods have a service mesh sidecar, whose proxy forwards every client connection to ZooKeeper from the same IP address. `ZK_MAX_CLIENT_CNXNS`, the limit on connections per client address, therefore applies to all clients of a member together. If the proxy connects from 127.0.0.1, as the probes do, the clients can also use up the connections that the probes need.',
    fix: 'Set `ZK_MAX_CLIENT_CNXNS` higher than the total number of clients, or to 0 for no limit.',
  },
  'ZK-MANIFEST-051': {
    severity: 'error',
    title: 'A resource request is above its limit',
    cause:
      "The pod or one of its containers requests more of a resource than its limit allows. Kubernetes may accept such a StatefulSet, but it refuses to create the pods. A rolling update would therefore delete a member's pod, and then be unable to replace it.",
    fix: 'Lower the request, or raise the limit.',
  },
  'ZK-MANIFEST-052': {
    severity: 'error',
    title: 'The image does not contain zk-entrypoint',
    cause:
      "The container's command is `zk-entrypoint`, but its image is another project's ZooKeeper image, which does not contain that program. This happens if your own Helm chart now depends on the zk-entrypoint chart, but still sets the `image` values for the ZooKeeper chart that it used before.",
    fix: 'Use the zk-entrypoint image. If the zk-entrypoint chart is a dependency of your chart, remove or replace the `image` values under the key `zookeeper`. If the image is your own build of the zk-entrypoint image, pass its name to `check` with `--image`.',
  },
  'ZK-MANIFEST-053': {
    severity: 'warning',
    title: 'The stop grace period of a Compose service is too short',
    cause:
      'Before it stops ZooKeeper, a member waits up to `ZK_STOP_WAIT` for a quorum without it, and then for `ZK_STOP_DELAY`. If `stop_grace_period` ends first, Docker kills the container, which exits with code 137.',
    fix: 'Raise `stop_grace_period` to the value in the message, or lower `ZK_STOP_WAIT` and `ZK_STOP_DELAY`.',
  },
  'ZK-MANIFEST-054': {
    severity: 'warning',
    title: 'No headless Service gives the members their names',
    cause:
      'The members find each other by DNS names, which come from the Service that `serviceName` in the StatefulSet names. The files have a headless Service for the pods under another name, or the named Service selects other pods.',
    fix: 'Give the headless Service the name in `serviceName`, which cannot be changed in an existing StatefulSet, and make it select the pods.',
  },
  'ZK-MANIFEST-055': {
    severity: 'error',
    title: 'The command needs a program that the image lacks',
    cause:
      "The container's command calls a program of another ZooKeeper image, such as `gosu`, so the container would exit with code 127.",
    fix: 'Remove the call, or build an image that adds the program. `gosu` and `su-exec` are not needed, because zk-entrypoint switches from root to `ZK_USER` by itself.',
  },
  'ZK-MANIFEST-056': {
    severity: 'warning',
    strict: 'never',
    title: 'A load balancer has neither authentication nor a restriction',
    cause:
      'A Service of the type LoadBalancer leads to a port that admits anyone. It has no source ranges, and no annotation that is known to make it internal, so it may be reachable from the internet. Clouds ignore an annotation that is not spelled exactly, and most do so if the Service has a `loadBalancerClass`. On AWS, the scheme `internal` counts only with a class or the `aws-load-balancer-type` `external`, because the default controller ignores it. A NetworkPolicy counts only with `externalTrafficPolicy: Local`, because it otherwise sees the addresses of nodes.',
    fix: 'Require authentication, set `loadBalancerSourceRanges`, or remove the port from the Service. Ignore this warning if something outside the manifest, such as a firewall, restricts the load balancer.',
  },
  'ZK-MANIFEST-057': {
    severity: 'warning',
    strict: 'never',
    title: 'A network restriction has no effect or can be bypassed',
    cause:
      'Source ranges and internal load balancers restrict only their own Service, and only if its type is LoadBalancer. They do not cover its node ports, which it has unless `allocateLoadBalancerNodePorts` is false (in the chart, `service.allocateLoadBalancerNodePorts`). NetworkPolicies add up, so a rule that admits everyone defeats a narrower one. Most network plugins do not apply them to pods with `hostNetwork`.',
    fix: 'Give every route to the port the same restriction, or remove the route that the message names.',
  },
} satisfies CodeDefinitions;
